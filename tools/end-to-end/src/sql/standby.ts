import assert from 'node:assert/strict'
import { join } from 'node:path'
import { BrokerProcess, type BrokerProgram, SqlProcess } from '@ottla/rig'
import { until } from './until.ts'

const KEYS = [...'abcdefgh']

type Lags = Record<string, { lagByPartition: Record<string, { currentOffsetPosition: number }> }>
interface ServerStatus {
  readonly activeStandbyPerQuery: Record<string, { activePartitions: unknown[]; standByPartitions: unknown[] }>
  readonly hostStoreLags: { readonly stateStoreLags: Lags }
}

/**
 * Freezes and then kills one of two servers, and reads all rows of a table through the other one. The session timeout is
 * longer than the check, so the rows of the lost server can only come from standbys. Returns the time of each lookup.
 */
export async function readStandbys(program: BrokerProgram): Promise<number[]> {
  const broker = await BrokerProcess.launch(program, { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const start = (name: string) =>
    SqlProcess.start({
      'bootstrap.servers': broker.bootstrap,
      'state.dir': join(broker.folder, name),
      'session.timeout.ms': 280_000,
      'heartbeat.interval.ms': 500,
      'task.assignor': 'sticky',
      'num.standby.replicas': 1,
      'statestore.cache.max.bytes': 0,
      'ksql.query.pull.routing.timeout.ms': 2000,
    })
  const servers: SqlProcess[] = []
  try {
    for (const name of ['reader', 'owner']) servers.push(await start(name))
    const [reader, owner] = servers as [SqlProcess, SqlProcess]
    const readStale = (select: string) => reader.query(`SET 'ksql.query.pull.enable.standby.reads' = 'true'; ${select}`)
    await reader.execute(`
      CREATE STREAM events (id STRING KEY, n INT) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='JSON', PARTITIONS=4);
      CREATE TABLE sums AS SELECT id, SUM(n) AS n FROM events GROUP BY id;`)
    await until('each server has two active tasks and two standbys', async () => {
      const queries = (await describeServers(reader)).flatMap((one) => Object.values(one.activeStandbyPerQuery))
      return (
        queries.filter((one) => one.activePartitions.length === 2 && one.standByPartitions.length === 2).length === 2
      )
    })
    await reader.execute(KEYS.map((key, index) => `INSERT INTO events VALUES ('${key}', ${index});`).join('\n'))
    await until('the standbys have every row', async () => {
      const stores = (await describeServers(reader)).flatMap((one) => Object.values(one.hostStoreLags.stateStoreLags))
      const offsets = stores.flatMap(({ lagByPartition }) => Object.values(lagByPartition))
      return offsets.reduce((sum, one) => sum + one.currentOffsetPosition, 0) === 2 * KEYS.length
    })
    const timesMs: number[] = []
    for (const signal of ['SIGSTOP', 'SIGKILL'] as const) {
      process.kill(owner.process.pid, signal)
      for (const [index, key] of KEYS.entries()) {
        const startMs = performance.now()
        assert.deepEqual(await readStale(`SELECT n FROM sums WHERE id = '${key}';`), [[index]])
        timesMs.push(performance.now() - startMs)
      }
      assert.deepEqual(await readStale('SELECT COUNT(*) FROM sums;'), [[KEYS.length]])
      await assert.rejects(reader.query('SELECT COUNT(*) FROM sums;'), /cannot be read now/)
    }
    return timesMs
  } finally {
    await Promise.all(servers.map((server) => server.process.kill()))
    await broker.dispose()
  }
}

async function describeServers({ url }: SqlProcess): Promise<ServerStatus[]> {
  const response = await fetch(`${url}/clusterStatus`)
  return Object.values(((await response.json()) as { clusterStatus: Record<string, ServerStatus> }).clusterStatus)
}
