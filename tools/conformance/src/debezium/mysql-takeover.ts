import { type Client, connect } from '@ottla/client'
import { openMysqlSession } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, type ConnectProgram, ottla, ottlaConnect } from '@ottla/rig'
import type { ReplayedDatabase } from './database.ts'
import type { WorkerChoice } from './run-scenarios.ts'

const TOPIC = 'takeover.shop.orders'
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
/** A transaction of this size is still being read when the worker is stopped. */
const TRANSACTION_ROWS = 60_000

export interface TakeoverStep {
  readonly worker: string
  /** The offset that the worker found when it started. */
  readonly offset: unknown
  readonly missing: number
  readonly duplicates: number
  /** The number of records whose columns are not those that the table had at the time. */
  readonly wrong: number
}

/**
 * Runs one connector on Debezium, then on Ottla, and then on Debezium again, with the same offsets and schema history. Each
 * worker is stopped in the middle of a large transaction, and the table is altered while no worker runs.
 */
export async function runTakeover(database: ReplayedDatabase, debezium: WorkerChoice): Promise<TakeoverStep[]> {
  const server = await database.start()
  await using _server = { [Symbol.asyncDispose]: server.stop }
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  await using client = await connect({ bootstrapServers: broker.bootstrap })
  const { sql, close } = await openMysqlSession(server, 'mysql')
  using _session = { [Symbol.dispose]: close }
  await sql(`CREATE DATABASE shop; USE shop; CREATE TABLE digits (n int);
    INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
    CREATE TABLE orders (id bigint PRIMARY KEY, total decimal(10,2) NOT NULL DEFAULT 1.5, c0 int)`)

  /** The name of the table's third column when each row was inserted, by the row's ID. */
  const expected: string[] = []
  let column = 'c0'
  const insert = async (count: number) => {
    const number = 'a.n + 10 * b.n + 100 * c.n + 1000 * d.n + 10000 * e.n'
    await sql(`INSERT INTO orders (id, ${column}) SELECT ${expected.length} + ${number}, 7
      FROM digits a, digits b, digits c, digits d, digits e WHERE ${number} < ${count}`)
    for (let row = 0; row < count; row += 1) expected.push(column)
  }
  const renameColumn = async () => {
    await sql(`ALTER TABLE orders CHANGE ${column} c${expected.length} int`)
    column = `c${expected.length}`
  }
  const config = {
    'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    'database.server.id': '7001',
    'topic.prefix': 'takeover',
    'table.include.list': 'shop.orders',
    'schema.history.internal.kafka.topic': 'history',
    'schema.history.internal.kafka.bootstrap.servers': broker.bootstrap,
  }
  const converters = { 'value.converter': JSON_CONVERTER, 'value.converter.schemas.enable': 'false' }
  const seen = new SeenRows(client, expected)
  const steps: TakeoverStep[] = []
  const programs: ConnectProgram[] = [debezium.program, ottlaConnect(), debezium.program]
  await insert(1)
  for (const [index, program] of programs.entries()) {
    const settings = {
      ...converters,
      'key.converter': JSON_CONVERTER,
      ...(program === debezium.program && debezium.settings),
    }
    const worker = await ConnectProcess.prepare(program, {
      folder: broker.folder,
      bootstrap: broker.bootstrap,
      groupId: 'takeover',
      settings,
    })
    await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
    await worker.start()
    if (index === 0) await worker.put('orders', config)
    const offset = await worker.request<{ offsets: { offset: unknown }[] }>('GET /connectors/orders/offsets')
    const untilRead = (id: number) => worker.until(`row ${id}`, () => seen.has(id))
    await untilRead(expected.length - 1)
    steps.push({ worker: program.name, offset: offset.offsets[0]?.offset, ...seen.takeCounts() })
    if (index === programs.length - 1) break
    await renameColumn()
    const first = expected.length
    await insert(TRANSACTION_ROWS)
    await worker.until('the start of the transaction', () => seen.hasMoreThan(first))
    await worker.end('SIGTERM')
    await renameColumn()
    await insert(1)
  }
  return steps
}

/** Follows the table's topic, and counts how often each row has appeared. */
class SeenRows {
  readonly #client: Client
  readonly #expected: readonly string[]
  readonly #ids = new Set<number>()
  #nextOffset = 0
  #counts = { duplicates: 0, wrong: 0 }

  constructor(client: Client, expected: readonly string[]) {
    this.#client = client
    this.#expected = expected
  }

  async has(id: number): Promise<boolean> {
    await this.#read('end')
    return this.#ids.has(id)
  }

  /** Reads at most one record, so that the caller can act while the connector is still busy. */
  async hasMoreThan(count: number): Promise<boolean> {
    await this.#read('one')
    return this.#ids.size > count
  }

  takeCounts(): Pick<TakeoverStep, 'missing' | 'duplicates' | 'wrong'> {
    const counts = { missing: this.#expected.length - this.#ids.size, ...this.#counts }
    this.#counts = { duplicates: 0, wrong: 0 }
    return counts
  }

  async #read(until: 'one' | 'end'): Promise<void> {
    for await (const { offset, value } of this.#client.read({
      topic: TOPIC,
      partition: 0,
      from: this.#nextOffset,
      until: 'end',
    })) {
      const { after } = JSON.parse(Buffer.from(value!).toString()) as { after: Record<string, number> }
      if (this.#ids.has(after.id!)) this.#counts.duplicates += 1
      if (after[this.#expected[after.id!]!] !== 7) this.#counts.wrong += 1
      this.#ids.add(after.id!)
      this.#nextOffset = offset + 1
      if (until === 'one') return
    }
  }
}
