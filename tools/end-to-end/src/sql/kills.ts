import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, freePorts, lastLines, ottla, SqlProcess } from '@ottla/rig'
import { checkFeatures } from './features.ts'
import { listNames } from './list-names.ts'
import { until, WITHIN_MS } from './until.ts'

export interface SqlKillOptions {
  readonly rounds: number
  /** The broker. Defaults to Ottla. */
  readonly program?: BrokerProgram
  readonly say?: (line: string) => void
}

export interface SqlKillReport {
  readonly records: number
  /** The records that the at-least-once copy has written more than once. */
  readonly duplicates: number
}

const PARTITIONS = 4
const ACCOUNTS = 20
const STATEMENTS = `
  CREATE STREAM payments (id BIGINT KEY, account STRING, amount DECIMAL(12, 2)) WITH (KAFKA_TOPIC='payments', VALUE_FORMAT='JSON', PARTITIONS=${PARTITIONS});
  CREATE STREAM loose_copy AS SELECT * FROM payments;
  CREATE TABLE loose_counts AS SELECT account, COUNT(*) AS n FROM payments GROUP BY account;
  SET 'processing.guarantee' = 'exactly_once_v2';
  CREATE STREAM exact_copy AS SELECT * FROM payments;
  CREATE TABLE exact_counts AS SELECT account, COUNT(*) AS n FROM payments GROUP BY account;`

/**
 * Tries each kind of query on two SQL servers. Then kills them in turn while records arrive, and checks that their
 * queries have lost and duplicated nothing.
 */
export async function killSqlServers({
  rounds,
  program = ottla(),
  say = () => {},
}: SqlKillOptions): Promise<SqlKillReport> {
  const broker = await BrokerProcess.launch(program, { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  const ports = await freePorts(2)
  const start = (index: number) =>
    SqlProcess.start({
      'bootstrap.servers': broker.bootstrap,
      listeners: `http://127.0.0.1:${ports[index]}`,
      'state.dir': join(broker.folder, `sql-${index}`),
      'session.timeout.ms': 6000,
      'heartbeat.interval.ms': 1000,
      'task.assignor': 'sticky',
      'ksql.query.pull.routing.timeout.ms': WITHIN_MS,
      'ksql.transient.query.cleanup.service.period.seconds': 2,
    })
  const servers: SqlProcess[] = []
  const load = new Load(client)
  try {
    for (const index of [0, 1]) servers.push(await start(index))
    await checkFeatures(client, [servers[0]!, servers[1]!], say)
    await servers[0]!.execute(STATEMENTS)
    load.start()
    for (let round = 0; round < rounds; round++) {
      const [victim, survivor] = [servers[round % 2]!, servers[(round + 1) % 2]!]
      await until('both servers have tasks of every query', () => areBothBusy(survivor))
      const body = JSON.stringify({ sql: 'SELECT account, SUM(amount) FROM payments GROUP BY account EMIT CHANGES;' })
      const push = (await fetch(`${victim.url}/query-stream`, { method: 'POST', body }))
        .text()
        .catch((error: Error) => error.message)
      await until('the push query has topics', async () =>
        (await listNames(client, /transient/)).some((name) => name.endsWith('-changelog')),
      )
      await victim.process.kill()
      await push
      const wanted = load.count + 200
      await until('the survivor has taken over', async () => sum(await readCounts(survivor, 'exact_counts')) >= wanted)
      servers[round % 2] = await start(round % 2)
      say(`round ${round + 1}: killed ${victim.url}, ${load.count} records`)
    }
    await load.stop()
    const duplicates = await checkResults(servers, load.count)
    await until(
      'the push queries have left nothing behind',
      async () => (await listNames(client, /transient/)).length === 0,
    )
    for (const server of servers) await server.process.stop()
    return { records: load.count, duplicates }
  } catch (cause) {
    throw new Error(
      `the last output of the servers:\n${servers.map((server) => lastLines(server.process.output, 15)).join('\n\n')}`,
      { cause },
    )
  } finally {
    await Promise.allSettled([load.stop(), ...servers.map((server) => server.process.kill())])
    await client.close()
    await broker.dispose()
  }
}

/** Writes payments with consecutive ids, which go to the accounts in turn. */
class Load {
  /** The number of acknowledged records. It is always a multiple of the number of accounts. */
  count = 0
  readonly #client: Client
  #isStopping = false
  #running: Promise<unknown> | undefined

  constructor(client: Client) {
    this.#client = client
  }

  start(): void {
    this.#running = this.#run().catch((error: unknown) => error)
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    const failure = await this.#running
    if (failure !== undefined) throw failure
  }

  async #run(): Promise<void> {
    for (; !this.#isStopping; await delay(50)) {
      const records = Array.from({ length: ACCOUNTS }, (_, account) => {
        const key = Buffer.alloc(8)
        key.writeBigInt64BE(BigInt(this.count + account))
        return { key, value: `{"account":"a${account}","amount":12.50}` }
      })
      await this.#client.produce('payments', records)
      this.count += ACCOUNTS
    }
  }
}

/** Returns the number of duplicates in the at-least-once copy. */
async function checkResults(servers: readonly SqlProcess[], total: number): Promise<number> {
  const each = total / ACCOUNTS
  const readIds = async (stream: string) => (await servers[0]!.query(`SELECT id FROM ${stream};`)).map(([id]) => id)
  for (const stream of ['loose_copy', 'exact_copy'])
    await until(`${stream} has every record`, async () => new Set(await readIds(stream)).size === total)
  for (const table of ['loose_counts', 'exact_counts']) {
    await until(
      `${table} counts every record`,
      async () => (await readCounts(servers[0]!, table)).filter((count) => count >= each).length === ACCOUNTS,
    )
  }
  const { length } = await readIds('exact_copy')
  if (length !== total) throw new Error(`exact_copy has ${length} records instead of ${total}`)
  for (const server of servers) {
    for (let account = 0; account < ACCOUNTS; account++) {
      const [row] = await server.query(`SELECT n FROM exact_counts WHERE account = 'a${account}';`)
      if (row?.[0] !== each)
        throw new Error(`${server.url} counts ${row?.[0]} records of a${account} instead of ${each}`)
    }
  }
  return (await readIds('loose_copy')).length - total
}

async function readCounts(server: SqlProcess, table: string): Promise<number[]> {
  return (await server.query(`SELECT n FROM ${table};`)).map(([count]) => count as number)
}

async function areBothBusy(server: SqlProcess): Promise<boolean> {
  type Status = {
    clusterStatus: Record<string, { activeStandbyPerQuery: Record<string, { activePartitions: unknown[] }> }>
  }
  const { clusterStatus } = (await (await fetch(`${server.url}/clusterStatus`)).json()) as Status
  const queries = Object.values(clusterStatus).flatMap(({ activeStandbyPerQuery }) =>
    Object.values(activeStandbyPerQuery),
  )
  return queries.filter(({ activePartitions }) => activePartitions.length > 0).length === 8
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}
