// @module-tag slow
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { PATIENCE, startSqlBroker, TestServer } from '../../testing/test-server.ts'

const SETTING = 'ksql.preaggregate.max.keys'
const ROW_COUNT = 300
let broker: Awaited<ReturnType<typeof startSqlBroker>>
let server: TestServer
let client: Client

beforeAll(async () => {
  broker = await startSqlBroker()
  client = await connect({ bootstrapServers: broker.bootstrap })
  server = await TestServer.start(broker, { 'auto.offset.reset': 'earliest', 'commit.interval.ms': '100' })
  await server.execute(`CREATE STREAM sales (shop BIGINT, city STRING, price DECIMAL(12, 2), weight DOUBLE)
    WITH (KAFKA_TOPIC='sales', VALUE_FORMAT='JSON', PARTITIONS=2);`)
  const rows = Array.from({ length: ROW_COUNT }, (_, n) => ({
    shop: [0, 7, 5e12, '9007199254740993'][n % 4],
    city: ['Köln', 'Oslo', null][n % 3],
    price: n % 7 === 0 ? null : n / 4,
    weight: n,
  }))
  await client.produce(
    'sales',
    rows.map((row, n) => ({ value: JSON.stringify(row), partition: (n >> 2) % 2 })),
  )
})

afterAll(async () => {
  await server?.stop()
  await client?.close()
  await broker?.stop()
})

async function countRepartitioned(table: string): Promise<number> {
  const { name: topic, partitions } = (await client.admin.topics.list()).find(({ name }) =>
    new RegExp(`CTAS_${table}_.*repartition`).test(name),
  )!
  const ends = await client.admin.partitions.offsetsAt(
    partitions.map(({ partition }) => ({ topic, partition })),
    'latest',
  )
  return ends.reduce((sum, end) => sum + end)
}

test.each([
  ['ALL_KEYS', 'shop', 'SUM(price), MIN(price), MAX(weight), AVG(LEN(city)), COUNT(city)', 100, [4, 150]],
  ['FEW_KEYS', 'shop', 'SUM(price)', 1, [100, 299]],
  ['TWO_COLUMNS', 'shop, city', 'SUM(price)', 100, [8, 199]],
  ['DOUBLES', 'shop', 'SUM(weight)', 100, [ROW_COUNT, ROW_COUNT]],
  ['STRINGS', 'shop', 'MAX(city)', 100, [ROW_COUNT, ROW_COUNT]],
] as const)(
  'combines rows before the repartition topic if the result stays the same: %s',
  async (table, keys, calls, maxKeys, [min, max]) => {
    const select = `SELECT ${keys}, COUNT(*), ${calls} FROM sales GROUP BY ${keys};`
    await server.execute(`CREATE TABLE ${table} WITH (FORMAT='JSON') AS ${select}`, { [SETTING]: maxKeys })
    // Only a pull query has groups with a null.
    const expected = (await server.rows(select)).filter((row) => !row.includes(null)).sort()
    await expect.poll(async () => (await server.rows(`SELECT * FROM ${table};`)).sort(), PATIENCE).toEqual(expected)
    const count = await countRepartitioned(table)
    expect(count).toBeGreaterThanOrEqual(min)
    expect(count).toBeLessThanOrEqual(max)
  },
)

test('keeps its state when the setting changes, and stops older servers only once it is on', async () => {
  await server.execute("CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', FORMAT='JSON', PARTITIONS=1);")
  const [{ commandStatus }] = await server.execute(
    'CREATE TABLE views AS SELECT page, COUNT(*) FROM clicks GROUP BY page;',
  )
  for (const [round, maxKeys] of [0, 10, 0].entries()) {
    await server.execute(`ALTER QUERY ${commandStatus.queryId} SET '${SETTING}'='${maxKeys}';`)
    await client.produce('clicks', new Array(5).fill({ value: '{"page":"home"}' }))
    await expect.poll(() => server.rows('SELECT * FROM views;'), PATIENCE).toEqual([['home', 5 * (round + 1)]])
  }
  const commands = client.read({
    topic: '_confluent-ksql-default__command_topic',
    partition: 0,
    from: 'earliest',
    until: 'end',
  })
  const versions = []
  for await (const { value } of commands) versions.push(JSON.parse(Buffer.from(value!).toString()).version)
  expect(versions.slice(-3)).toEqual([1, 3, 1])
})
