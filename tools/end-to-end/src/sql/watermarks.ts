import { join } from 'node:path'
import { connect, succeeded } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, freePorts, SqlProcess } from '@ottla/rig'
import { oldSqlBuild } from '../upgrade/old-build.ts'
import { until } from './until.ts'

const PARTITIONS = 4
const COUNTS =
  'SELECT shop, COUNT(*) AS n FROM sales WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 DAY, GRACE PERIOD 2 SECONDS) GROUP BY shop'
const STATEMENTS = `CREATE STREAM sales (shop STRING) WITH (KAFKA_TOPIC='sales', VALUE_FORMAT='JSON', PARTITIONS=${PARTITIONS});
  CREATE TABLE finals AS ${COUNTS} EMIT FINAL;
  CREATE STREAM closed (n BIGINT) WITH (KAFKA_TOPIC='FINALS', VALUE_FORMAT='JSON');`

/**
 * Starts a windowed query on two servers of an earlier commit, upgrades them in turn, and kills one while event time
 * races ahead. The final windows must count every record once.
 */
export async function checkWatermarks(
  program: BrokerProgram,
  from: string,
  say: (line: string) => void,
): Promise<void> {
  const oldProgram = await oldSqlBuild(from, say)
  const settings = {
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  }
  const broker = await BrokerProcess.launch(program, { settings })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  const ports = await freePorts(2)
  const servers: SqlProcess[] = []
  const start = async (index: number, path?: string) => {
    const own = {
      'bootstrap.servers': broker.bootstrap,
      listeners: `http://127.0.0.1:${ports[index]}`,
      'state.dir': join(broker.folder, `sql-${index}`),
      'processing.guarantee': 'exactly_once_v2',
      'auto.offset.reset': 'earliest',
      'task.assignor': 'sticky',
      'watermark.idle.timeout.ms': 3_600_000,
    }
    servers[index] = await SqlProcess.start(own, [], path)
  }
  let [count, timestampMs] = [0, Date.now() - 3_600_000]
  const write = async (stepMs: number) => {
    timestampMs += stepMs
    const records = Array.from({ length: 40 }, (_, shop) => ({
      value: `{"shop":"s${shop}"}`,
      partition: shop % PARTITIONS,
      timestampMs,
    }))
    await client.produce('sales', records)
    count += records.length
  }
  const untilResult = (select: string, expected: number) =>
    until(`${select} returns ${expected}`, async () => (await servers[0]!.query(`${select};`))[0]?.[0] === expected)
  const writeToBoth = async (stage: string) => {
    await until('both servers have source partitions', async () => {
      const { clusterStatus } = (await (await fetch(`${servers[0]!.url}/clusterStatus`)).json()) as {
        clusterStatus: object
      }
      return Object.values(clusterStatus).filter((server) => JSON.stringify(server).includes('"sales"')).length === 2
    })
    // A server without watermarks may skip records that are further apart than the grace period.
    await write(1_500)
    await untilResult('SELECT SUM(n) FROM finals', count)
    say(`${stage}: ${count} records are counted`)
  }
  try {
    for (const index of [0, 1]) await start(index, oldProgram)
    await servers[0]!.execute(STATEMENTS)
    await writeToBoth(from)
    for (const index of [0, 1]) {
      await servers[index]!.process.stop()
      await start(index)
      await writeToBoth(`upgraded server ${index}`)
    }
    await servers[1]!.process.kill()
    for (let round = 0; round < 60; round++) await write(1_000)
    const closedCount = count
    await write(60_000)
    await untilResult('SELECT SUM(n) FROM closed', closedCount)
    say(`killed server 1: the final windows have all ${closedCount} records`)

    succeeded(
      await client.admin.topics.create([
        { name: 'KEYED', partitions: PARTITIONS, configs: { 'cleanup.policy': 'compact' } },
      ]),
    )
    await servers[0]!.execute(`SET 'ksql.fail.on.production.error'='false';
      CREATE STREAM keyed AS SELECT NULLIF(shop, 's7') k, shop FROM sales PARTITION BY NULLIF(shop, 's7');`)
    await untilResult('SELECT COUNT(*) FROM keyed', count - count / 40)
    say(`transactions have skipped only the ${count / 40} rows that the broker rejected`)
  } finally {
    await Promise.allSettled(servers.map((server) => server.process.kill()))
    await client.close()
    await broker.dispose()
  }
}
