import { type Client, connect, succeeded } from '@ottla/client'
import { type DatabaseServer, findPostgres, startPostgres } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, cpuSecondsOf, ottla, ottlaConnect, ToolError } from '@ottla/rig'
import pg from 'pg'
import { type CommonOptions, inTurn } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'

export interface DatabasesOptions extends CommonOptions {
  readonly rows: number
  readonly only?: readonly string[]
}

export const databasesColumns: readonly Column[] = [
  { measure: 'rowsPerSecond', title: 'rows/s', digits: 0, better: 'more' },
  { measure: 'cpuUs', title: 'CPU µs/row, without the servers', digits: 1, better: 'less' },
]

interface Stage {
  readonly rows: number
  readonly server: DatabaseServer
  readonly driver: pg.Client
  readonly client: Client
  readonly worker: ConnectProcess
}

type Mode = 'insert' | 'upsert'

/** The default number of records that a sink task receives per call. */
const BATCH_ROWS = 500
const TABLE = '(id bigint PRIMARY KEY, customer text, quantity int, price double precision, placed timestamp)'
const UPSERT = `ON CONFLICT (id) DO UPDATE SET ${['customer', 'quantity', 'price', 'placed'].map((name) => `${name} = EXCLUDED.${name}`)}`
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const SCHEMA = JSON.stringify({
  type: 'struct',
  fields: [
    { field: 'id', type: 'int64' },
    { field: 'customer', type: 'string' },
    { field: 'quantity', type: 'int32' },
    { field: 'price', type: 'double' },
    { field: 'placed', type: 'int64', name: 'org.apache.kafka.connect.data.Timestamp' },
  ],
})

function orderOf(id: number) {
  return { id, customer: `customer ${id % 9973} of the shop`, quantity: id % 17, price: id / 8, placed: 1.7e12 + id }
}

/** Benchmarks a Connect worker between a JSON topic and PostgreSQL. The sink is compared with the plain driver. */
export async function benchDatabases(options: DatabasesOptions, onRound: (round: Round) => void): Promise<void> {
  if (options.bootstrap !== undefined || options.peer !== undefined)
    throw new ToolError('databases starts its own broker, and its peer is always the driver')
  if (findPostgres() === undefined)
    throw new ToolError("databases needs PostgreSQL: install Debian's package postgresql")
  const isChosen = (part: string) => options.only?.includes(part) ?? true
  await withStage(options.rows, async (stage) => {
    await fillTopic(stage)
    for (let round = 0; round < options.rounds; round += 1) {
      for (const mode of (['insert', 'upsert'] as const).filter(isChosen)) {
        const measures = new Map<unknown, Measures>()
        for (const write of inTurn([throughSink, throughDriver], round))
          measures.set(write, await write(stage, mode, round))
        onRound({ row: `JDBC sink, ${mode}`, broker: 'ottla', measures: measures.get(throughSink)! })
        onRound({ row: `JDBC sink, ${mode}`, broker: 'pg', measures: measures.get(throughDriver)! })
      }
      if (isChosen('source'))
        onRound({ row: 'JDBC source, incrementing', broker: 'ottla', measures: await throughSource(stage, round) })
      if (isChosen('cdc'))
        onRound({ row: 'change data capture', broker: 'ottla', measures: await throughLog(stage, round) })
    }
  })
}

async function withStage(rows: number, work: (stage: Stage) => Promise<void>): Promise<void> {
  const undo: (() => unknown)[] = []
  try {
    const server = await startPostgres({ fsync: 'on', autovacuum: 'off', max_wal_size: '8GB' })
    undo.push(server.stop)
    const driver = new pg.Client({
      host: '127.0.0.1',
      port: server.port,
      user: server.user,
      password: server.password,
      database: 'postgres',
    })
    await driver.connect()
    undo.push(() => driver.end())
    const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    undo.push(() => broker.dispose())
    const client = await connect({ bootstrapServers: broker.bootstrap })
    undo.push(() => client.close())
    const settings = { 'key.converter': JSON_CONVERTER, 'value.converter': JSON_CONVERTER }
    const worker = await ConnectProcess.prepare(ottlaConnect(), {
      bootstrap: broker.bootstrap,
      folder: broker.folder,
      groupId: 'bench',
      settings,
    })
    undo.push(() => worker.end('SIGKILL'))
    await worker.start()
    await work({ rows, server, driver, client, worker })
  } finally {
    for (const step of undo.reverse()) await step()
  }
}

async function fillTopic({ client, rows }: Stage): Promise<void> {
  succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 1 }]))
  const producer = client.producer()
  for (let from = 1; from <= rows; from += 10_000) {
    const orders = Array.from({ length: Math.min(10_000, rows - from + 1) }, (_, index) => orderOf(from + index))
    await producer.send(
      'orders',
      orders.map((order) => ({ value: `{"schema":${SCHEMA},"payload":${JSON.stringify(order)}}` })),
    )
  }
}

async function throughDriver({ driver, rows }: Stage, mode: Mode): Promise<Measures> {
  await renewTable(driver)
  const sqlFor = (count: number) => {
    const tuples = Array.from(
      { length: count },
      (_, row) => `(${[1, 2, 3, 4, 5].map((column) => `$${row * 5 + column}`)})`,
    )
    return `INSERT INTO orders VALUES ${tuples} ${mode === 'upsert' ? UPSERT : ''}`
  }
  const full = sqlFor(BATCH_ROWS)
  const [sinceMs, sinceCpu] = [performance.now(), process.cpuUsage()]
  for (let from = 1; from <= rows; from += BATCH_ROWS) {
    const count = Math.min(BATCH_ROWS, rows - from + 1)
    const values: unknown[] = []
    for (let id = from; id < from + count; id += 1) {
      const { customer, quantity, price, placed } = orderOf(id)
      values.push(id, customer, quantity, price, new Date(placed).toISOString())
    }
    await driver.query(count === BATCH_ROWS ? full : sqlFor(count), values)
  }
  const { user, system } = process.cpuUsage(sinceCpu)
  return { rowsPerSecond: (rows * 1000) / (performance.now() - sinceMs), cpuUs: (user + system) / rows }
}

async function throughSink(stage: Stage, mode: Mode, round: number): Promise<Measures> {
  const { driver, server } = stage
  await renewTable(driver)
  const config = {
    ...jdbcSettings(server),
    'connector.class': 'JdbcSink',
    topics: 'orders',
    'insert.mode': mode,
    'pk.mode': 'record_value',
    'pk.fields': 'id',
  }
  return measure(stage, `${mode}-${round}`, config, async () =>
    Number((await driver.query('SELECT max(id) FROM orders')).rows[0].max),
  )
}

async function throughSource(stage: Stage, round: number): Promise<Measures> {
  await renewTable(stage.driver)
  await fillTable(stage)
  const config = {
    ...jdbcSettings(stage.server),
    'connector.class': 'JdbcSource',
    mode: 'incrementing',
    'incrementing.column.name': 'id',
    'topic.prefix': `polled-${round}-`,
    'batch.max.rows': '2000',
  }
  return measure(stage, `source-${round}`, config, await recordCount(stage, `polled-${round}-orders`))
}

/** Measures change data capture, with the changes already in the replication slot when the connector starts. */
async function throughLog(stage: Stage, round: number): Promise<Measures> {
  const { driver, server } = stage
  const name = `log_${round}`
  await renewTable(driver)
  await driver.query(`CREATE PUBLICATION ${name} FOR TABLE orders`)
  await driver.query(`SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`)
  await fillTable(stage)
  const config = {
    'connector.class': 'PostgresConnector',
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    'database.dbname': 'postgres',
    'topic.prefix': name,
    'slot.name': name,
    'slot.drop.on.stop': 'true',
    'publication.name': name,
    'snapshot.mode': 'never',
    // Omit the schema, which in Debezium's format is four times the size of the event.
    'value.converter': JSON_CONVERTER,
    'value.converter.schemas.enable': 'false',
  }
  return measure(stage, name, config, await recordCount(stage, `${name}.public.orders`))
}

/** Measures a connector's throughput, starting when the first row arrives. */
async function measure(
  { worker, rows }: Stage,
  name: string,
  config: Record<string, string>,
  arrived: () => Promise<number>,
): Promise<Measures> {
  await worker.put(name, config)
  await worker.until('the first row', arrived)
  const [first, sinceCpu] = await Promise.all([arrived(), cpuSecondsOf(worker.pid)])
  const sinceMs = performance.now()
  if (first >= rows) throw new ToolError('all rows arrived at once; use more --rows')
  await worker.until('the last row', async () => (await arrived()) >= rows)
  const rowsPerSecond = ((rows - first) * 1000) / (performance.now() - sinceMs)
  const cpuUs = (((await cpuSecondsOf(worker.pid)) - sinceCpu) * 1e6) / (rows - first)
  await worker.request(`DELETE /connectors/${name}`)
  return { rowsPerSecond, cpuUs }
}

async function recordCount({ client }: Stage, topic: string): Promise<() => Promise<number>> {
  succeeded(await client.admin.topics.create([{ name: topic, partitions: 1 }]))
  return async () => (await client.admin.partitions.bounds({ topic, partition: 0 })).latest
}

async function renewTable(driver: pg.Client): Promise<void> {
  await driver.query(`DROP TABLE IF EXISTS orders; CREATE TABLE orders ${TABLE}`)
  await driver.query('CHECKPOINT')
}

async function fillTable({ driver, rows }: Stage): Promise<void> {
  await driver.query(
    `INSERT INTO orders SELECT id, 'customer ' || id, id % 17, id / 8.0, now() FROM generate_series(1, ${rows}) id`,
  )
}

function jdbcSettings({ url, user, password }: DatabaseServer): Record<string, string> {
  return { 'connection.url': url('postgres'), 'connection.user': user, 'connection.password': password }
}
