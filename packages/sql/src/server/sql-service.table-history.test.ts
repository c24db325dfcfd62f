import { describe, expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

/** Three days before the simulated clock starts. */
const START = Date.UTC(2025, 11, 29)
const on = (topic: string, more = '') => `WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON', PARTITIONS=2${more});`
const ITEMS = ['tea', 'rice', 'salt']
/** The price of every item in each minute. */
const PRICES = [null, 10, 11, null, 13]
const join = (stream: string, table: string, key = 'k', type = 'LEFT') =>
  `CREATE OR REPLACE STREAM r AS SELECT o.${key}, m, price FROM ${stream} o ${type} JOIN ${table} p ON o.${key} = p.k;`
const STRICT = "SET 'join.tables.first'='false';"

/** Writes the prices and one order for each item and minute, and then runs the statements. */
function replay(text: string, check: (sql: SimulatedService) => Promise<void>, isTombstoneNew = false): Promise<void> {
  return SimulatedService.run(
    async (sql) => {
      await sql.execute(`CREATE STREAM orders (k STRING KEY, item STRING, m INT) ${on('orders')}
        CREATE TABLE prices (k STRING PRIMARY KEY, price INT) ${on('prices')}`)
      const events = PRICES.flatMap((price, m) => ITEMS.map((key) => ({ key, price, m, ts: START + m * 60_000 })))
      await sql.write(
        'prices',
        events.slice(ITEMS.length).map(({ key, price, ts }) => ({
          key,
          value: price === null ? null : { price, ts },
          ...(!isTombstoneNew && { timestampMs: ts }),
        })),
      )
      await sql.write(
        'orders',
        events.map(({ key, m, ts }) => ({ key, value: { item: key, m }, timestampMs: ts })),
      )
      await sql.execute(text)
      await sql.world.sleep(5000)
      await check(sql)
    },
    { 'auto.offset.reset': 'earliest' },
  )
}

async function expectPrices(sql: SimulatedService, prices: readonly (number | null | undefined)[]): Promise<void> {
  const rows = await sql.query('SELECT m, price, COUNT(*) FROM r GROUP BY m, price ORDER BY m;')
  expect(rows.slice(0, -1)).toEqual(prices.flatMap((price, m) => (price === undefined ? [] : [m, price, 3].join())))
}

describe('a backlog joins the version of its time', { tags: 'slow' }, () => {
  test.each([
    ['the two have the same timestamp', join('orders', 'prices')],
    ['the stream is repartitioned', STRICT + join('orders', 'prices', 'item')],
    ['both sides are repartitioned', `${STRICT} SET 'ksql.source.repartition'='always'; ${join('orders', 'prices')}`],
    [
      'a query writes the stream',
      `CREATE STREAM d AS SELECT * FROM orders PARTITION BY item; PAUSE ALL; ${join('d', 'prices', 'item')} RESUME ALL;`,
    ],
    [
      'queries write both sides',
      `SET 'statestore.cache.max.bytes'='0'; CREATE TABLE t WITH (PARTITIONS=1) AS SELECT * FROM prices;
      CREATE STREAM d WITH (PARTITIONS=1) AS SELECT * FROM orders; ${join('d', 't')}`,
    ],
    ['the table is a subquery', STRICT + join('orders', '(SELECT * FROM prices WHERE price > 0)', 'item')],
  ])('if %s', (_, text) => replay(text, (sql) => expectPrices(sql, PRICES)))

  test('or else the oldest one, which is counted, also after a replacement and the loss of the state', () =>
    replay(join('orders', 'prices', 'item', 'INNER'), async (sql) => {
      expect((await sql.describeLastQuery()).newerTableRows).toBe(3)
      await sql.execute(join('orders', 'prices', 'item', 'INNER'))
      await sql.service.stop()
      await sql.start('one', { 'state.dir': '/empty' })
      await sql.write(
        'orders',
        ITEMS.flatMap((item) => [{ value: { item, m: 5 }, timestampMs: START + 150_000 }, { value: { item, m: 6 } }]),
      )
      await sql.world.sleep(20_000)
      await expectPrices(sql, [10, 10, 11, undefined, 13, 11, 13])
    }))

  test('although a tombstone without an event time comes before that version', () =>
    replay(
      `CREATE TABLE t (k STRING PRIMARY KEY, price INT, ts BIGINT) ${on('prices', ", TIMESTAMP='ts'")} ${join('orders', 't')}`,
      (sql) => expectPrices(sql, [null, 10, 11, 11, 13]),
      true,
    ))
})

test('a join without a history counts the records that meet a newer row', { tags: 'slow' }, () =>
  replay(`SET 'auto.offset.reset'='latest'; ${join('orders', 'prices', 'item')}`, async (sql) => {
    await sql.write(
      'orders',
      ITEMS.flatMap((item) => [{ value: { item, m: 0 }, timestampMs: START }, { value: { item, m: 1 } }]),
    )
    await expectPrices(sql, [13, 13])
    expect((await sql.describeLastQuery()).newerTableRows).toBe(3)
  }),
)

test("a join goes on after the topic of another query's table was created again", { tags: 'slow' }, () =>
  replay(`CREATE TABLE t AS SELECT * FROM prices; ${join('orders', 't')}`, async (sql) => {
    await sql.client.admin.topics.delete(['T'])
    await sql.client.admin.createTopic({ name: 'T', partitions: 2 })
    // A query that sees the topic missing restarts after about 15 seconds.
    await sql.world.sleep(20_000)
    await sql.write('orders', [{ key: 'tea', value: { m: 9 } }])
    await sql.world.sleep(5000)
    expect((await sql.query('SELECT o_k FROM r WHERE m = 9;')).slice(0, -1)).toEqual(['tea'])
  }),
)
