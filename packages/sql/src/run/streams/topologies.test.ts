// @ts-nocheck
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SqlTestDriver } from '../../testing/index.ts'

const T0 = Date.UTC(2026, 2, 1)
const SHOP = `
  CREATE STREAM orders (id BIGINT KEY, customer STRING, shop STRING, total DECIMAL(9, 2), tags ARRAY<STRING>) WITH (KAFKA_TOPIC='orders', FORMAT='JSON');
  CREATE STREAM payments (customer STRING, shop STRING, amount DECIMAL(9, 2)) WITH (KAFKA_TOPIC='payments', FORMAT='JSON');
  CREATE TABLE accounts (shop STRING PRIMARY KEY, customer STRING PRIMARY KEY, credit DECIMAL(9, 2)) WITH (KAFKA_TOPIC='accounts', FORMAT='JSON');`

async function start(statements = '', options = {}) {
  const sql = new SqlTestDriver(options)
  await sql.execute(SHOP + statements)
  return sql
}
const order = (id, customer, total, more = {}) => ({
  ID: 2n ** 60n + BigInt(id),
  CUSTOMER: customer,
  SHOP: 'eu',
  TOTAL: total,
  ROWTIME: T0 + id * 1000,
  ...more,
})
const valuesOf = async (sql, name) => (await sql.read(name)).map(({ value }) => value && Object.values(value))
const rowsOf = async (sql, query) => (await sql.query(query)).map(Object.values)

test('runs the classic example with the older KEY property', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(`
    CREATE STREAM pageviews (viewtime BIGINT, userid VARCHAR, pageid VARCHAR) WITH (KAFKA_TOPIC='pageviews', VALUE_FORMAT='JSON');
    CREATE TABLE users (registertime BIGINT, gender VARCHAR, regionid VARCHAR, userid VARCHAR) WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON', KEY='userid');
    CREATE STREAM pageviews_female AS SELECT users.userid AS userid, pageid, regionid, gender
      FROM pageviews LEFT JOIN users ON pageviews.userid = users.userid WHERE gender = 'FEMALE';
    INSERT INTO users VALUES (1, 'FEMALE', 'Region_1', 'User_1');
    INSERT INTO users VALUES (2, 'MALE', 'Region_2', 'User_2');`)
  await sql.insert('PAGEVIEWS', ...['User_1', 'User_2', 'User_3'].map((USERID) => ({ USERID, PAGEID: 'Page_7' })))
  expect(await sql.read('PAGEVIEWS_FEMALE')).toMatchObject([
    { key: { USERID: 'User_1' }, value: { PAGEID: 'Page_7', REGIONID: 'Region_1', GENDER: 'FEMALE' } },
  ])
  expect(JSON.parse(Buffer.from(sql.recordsOf('users')[0].value)).USERID).toBe('User_1')
})

describe('joins', () => {
  test('emit an unmatched record at once without GRACE PERIOD, and after the window with it', async () => {
    const join = (name, grace) =>
      `CREATE STREAM ${name} AS SELECT o.customer, total, amount FROM orders o LEFT JOIN payments p WITHIN 1 MINUTE ${grace} ON o.customer = p.customer;`
    const sql = await start(join('eager', '') + join('patient', 'GRACE PERIOD 0 SECONDS'))
    await sql.insert('ORDERS', order(1, 'ann', '5.00'), order(2, 'bob', '7.00'))
    await sql.insert(
      'PAYMENTS',
      { CUSTOMER: 'ann', AMOUNT: '4.99', ROWTIME: T0 + 3000 },
      { CUSTOMER: 'cy', AMOUNT: '1.00', ROWTIME: T0 + 600_000 },
    )
    expect(await valuesOf(sql, 'EAGER')).toEqual([
      ['5.00', null],
      ['7.00', null],
      ['5.00', '4.99'],
    ])
    expect(await valuesOf(sql, 'PATIENT')).toEqual([
      ['5.00', '4.99'],
      ['7.00', null],
    ])
  })

  test('take several equalities in any order, and further conditions', async () => {
    const join = (name, type) =>
      `CREATE STREAM ${name} AS SELECT o.shop, o.customer, total, credit FROM orders o ${type} JOIN accounts a ON a.customer = o.customer AND total <= credit AND o.shop = a.shop;`
    const sql = await start(
      `${join('covered', 'INNER')}${join('checked', 'LEFT')} INSERT INTO accounts VALUES ('eu', 'ann', 10);`,
    )
    await sql.insert(
      'ORDERS',
      order(1, 'ann', '5.00'),
      order(2, 'ann', '50.00'),
      order(3, 'ann', '1.00', { SHOP: 'us' }),
    )
    expect(await valuesOf(sql, 'COVERED')).toEqual([['5.00', '10.00']])
    expect(await valuesOf(sql, 'CHECKED')).toEqual([
      ['5.00', '10.00'],
      ['50.00', null],
      ['1.00', null],
    ])
  })

  test('generate a key column for each equality of a FULL JOIN', async () => {
    const sql = await start(
      'CREATE STREAM j AS SELECT rowkey, rowkey_1, total, amount FROM orders o FULL JOIN payments p WITHIN 1 HOUR ON o.shop = p.shop AND o.customer = p.customer;',
    )
    await sql.insert('PAYMENTS', { CUSTOMER: 'ann', SHOP: 'eu', AMOUNT: '4.99', ROWTIME: T0 })
    expect(await sql.read('J')).toMatchObject([
      { key: { ROWKEY: 'eu', ROWKEY_1: 'ann' }, value: { TOTAL: null, AMOUNT: '4.99' } },
    ])
  })
})

describe('subqueries', () => {
  test('aggregate an aggregate, and take back its earlier rows', async () => {
    const sql = await start(
      'CREATE TABLE h AS WITH counts AS (SELECT customer, COUNT(*) n FROM orders GROUP BY customer) SELECT n, COUNT(*) customers FROM counts GROUP BY n;',
    )
    await sql.insert('ORDERS', order(1, 'ann', '1.00'), order(2, 'bob', '1.00'), order(3, 'ann', '1.00'))
    expect(await rowsOf(sql, 'SELECT * FROM h ORDER BY n')).toEqual([
      [1n, 1n],
      [2n, 1n],
    ])
  })

  test('group the results of a table function', async () => {
    const sql = await start(
      'CREATE TABLE t AS SELECT tag, SUM(total) total FROM (SELECT EXPLODE(tags) tag, total FROM orders) GROUP BY tag;',
    )
    await sql.insert(
      'ORDERS',
      order(1, 'ann', '1.10', { TAGS: ['gift', 'sale'] }),
      order(2, 'bob', '2.20', { TAGS: ['sale'] }),
      order(3, 'cy', '9.00'),
    )
    expect(await rowsOf(sql, "SELECT total FROM t WHERE tag = 'sale'")).toEqual([['3.30']])
  })

  test('join a stream with an aggregate of another', async () => {
    const sql = await start(
      'CREATE STREAM s AS SELECT o.customer, total, paid FROM orders o JOIN (SELECT customer, SUM(amount) paid FROM payments GROUP BY customer) p ON o.customer = p.customer;',
    )
    await sql.insert('PAYMENTS', { CUSTOMER: 'ann', AMOUNT: '1.00' }, { CUSTOMER: 'ann', AMOUNT: '2.50' })
    await sql.insert('ORDERS', order(1, 'ann', '5.00'), order(2, 'bob', '7.00'))
    expect(await valuesOf(sql, 'S')).toEqual([['5.00', '3.50']])
  })

  test('merge streams with UNION ALL', async () => {
    const sql = await start(`CREATE TABLE balances AS SELECT customer, SUM(amount) balance
      FROM (SELECT customer, amount FROM payments UNION ALL SELECT customer, -total AS spent FROM orders) GROUP BY customer;`)
    await sql.insert('PAYMENTS', { CUSTOMER: 'ann', AMOUNT: '10.00' })
    await sql.insert('ORDERS', order(1, 'ann', '2.75'))
    expect(await valuesOf(sql, 'BALANCES')).toEqual([['10.00'], ['7.25']])
  })
})

describe('duplicates', () => {
  test('are removed by SELECT DISTINCT', async () => {
    const sql = await start()
    await sql.insert(
      'ORDERS',
      order(1, 'ann', '1.00'),
      order(2, null, '1.00'),
      order(3, 'ann', '2.00'),
      order(4, null, '1.00'),
    )
    expect(await rowsOf(sql, 'SELECT DISTINCT customer FROM orders EMIT CHANGES')).toEqual([['ann'], [null]])
  })

  test('are remembered for the time after WITHIN, and records keep their keys', async () => {
    const sql = await start(
      'CREATE STREAM firsts AS SELECT id, customer FROM orders QUALIFY ROW_NUMBER() OVER (PARTITION BY customer) = 1 WITHIN 10 SECONDS;',
    )
    await sql.insert('ORDERS', ...[1, 5, 11, 12, 20].map((id) => order(id, 'ann', '1.00')))
    expect((await sql.read('FIRSTS')).map(({ key }) => key.ID - 2n ** 60n)).toEqual([1n, 12n])
  })
})

describe('top-N', () => {
  const scores = fc.option(fc.integer({ min: -3, max: 3 }), { nil: null })
  const updates = fc.array(
    fc.record({
      id: fc.nat(7),
      team: fc.constantFrom('a', 'b'),
      score: scores,
      isDelete: fc.nat(4).map((n) => n === 0),
    }),
    { maxLength: 40, size: 'max' },
  )
  const leadersOf = (rows) =>
    ['a', 'b'].flatMap((team) =>
      rows
        .filter((row) => row.team === team)
        .sort((x, y) => (y.score ?? -9) - (x.score ?? -9))
        .slice(0, 3)
        .map(({ id }, index) => [team, BigInt(index + 1), id]),
    )

  test.each(['STREAM', 'TABLE'])(
    'over a %s has the rows that sorting all of them would give',
    { tags: 'slow' },
    async (type) => {
      const property = fc.property(updates, async (all) => {
        const sql = new SqlTestDriver()
        await sql.execute(`CREATE ${type} s (id INT ${type === 'TABLE' ? 'PRIMARY' : ''} KEY, team STRING, score INT) WITH (KAFKA_TOPIC='s', FORMAT='JSON');
        CREATE TABLE top AS SELECT team, ROW_NUMBER() OVER (PARTITION BY team ORDER BY score DESC) AS place, id FROM s QUALIFY place <= 3;`)
        let rows = []
        for (const update of all) {
          if (type === 'TABLE') rows = rows.filter(({ id }) => id !== update.id)
          if (!update.isDelete) rows.push(update)
          await (update.isDelete
            ? sql.delete('S', { ID: update.id })
            : sql.insert('S', { ID: update.id, TEAM: update.team, SCORE: update.score }))
        }
        if (type === 'TABLE') rows.sort((x, y) => x.id - y.id)
        expect(await rowsOf(sql, 'SELECT * FROM top ORDER BY 1, 2')).toEqual(leadersOf(rows))
      })
      await fc.assert(property, { seed: 3, numRuns: 15 })
    },
  )

  test('ranks the final results of each window', async () => {
    const sql = await start(`CREATE TABLE best AS SELECT WINDOWSTART AS since, customer
      FROM (SELECT customer, SUM(total) spent FROM orders WINDOW TUMBLING (SIZE 10 SECONDS) GROUP BY customer EMIT FINAL)
      QUALIFY ROW_NUMBER() OVER (PARTITION BY WINDOWSTART ORDER BY spent DESC) = 1;`)
    await sql.insert(
      'ORDERS',
      order(1, 'ann', '3.00'),
      order(2, 'bob', '2.00'),
      order(3, 'bob', '2.00'),
      order(11, 'ann', '1.00'),
      order(60, 'cy', '1.00'),
    )
    expect(await rowsOf(sql, 'SELECT * FROM best ORDER BY since')).toEqual([
      [BigInt(T0), 'bob'],
      [BigInt(T0 + 10_000), 'ann'],
    ])
  })
})

test.each([
  'TUMBLING (SIZE 2 SECONDS)',
  'HOPPING (SIZE 4 SECONDS, ADVANCE BY 4 SECONDS, GRACE PERIOD 1 SECOND)',
  'SESSION (2 SECONDS)',
])('EMIT FINAL counts every record once in %s, however far time jumps', async (window) => {
  const gaps = fc.array(fc.constantFrom(0, 1, 3, 70, 100_000), { minLength: 1, maxLength: 25, size: 'max' })
  const property = fc.property(gaps, async (seconds) => {
    const sql = await start(
      `CREATE TABLE c AS SELECT customer, COUNT(*) n FROM orders WINDOW ${window} GROUP BY customer EMIT FINAL;`,
    )
    let time = 0
    for (const [index, gap] of [...seconds, 1_000_000].entries()) {
      time += gap
      await sql.insert('ORDERS', order(time, index % 3 ? 'ann' : 'bob', '1.00'))
    }
    expect((await valuesOf(sql, 'C')).reduce((sum, [n]) => sum + Number(n), 0)).toBe(seconds.length)
  })
  await fc.assert(property, { seed: 4, numRuns: 15 })
})

test('reports the key and the window of a row that a push query deletes', async () => {
  const sql = await start()
  await sql.insert('ORDERS', order(1, 'ann', '1.00'), order(2, 'ann', '-1.00'))
  const query =
    'SELECT SUM(total), WINDOWEND, customer FROM orders WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY customer HAVING SUM(total) > 0 EMIT CHANGES'
  expect((await rowsOf(sql, query)).at(-1)).toEqual([null, BigInt(T0 + 3_600_000), 'ann'])
})

test('starts at an offset or a time', async () => {
  const sql = await start('', { nowMs: T0 + 4000 })
  await sql.insert(
    'ORDERS',
    order(1, 'ann', '1.00'),
    order(3, 'bob', '1.00'),
    order(2, 'cy', '1.00'),
    order(4, 'di', '1.00'),
  )
  const customers = async (clause) => (await rowsOf(sql, `SELECT customer FROM orders STARTING AT ${clause}`)).flat()
  expect(await customers('OFFSET 2 EMIT CHANGES')).toEqual(['cy', 'di'])
  expect(await customers("TIMESTAMP '2026-03-01T00:00:03' EMIT CHANGES")).toEqual(['bob', 'di'])
  expect(await customers('TIMESTAMP UNIX_TIMESTAMP() - 500')).toEqual(['di'])
})

describe('finite queries', () => {
  const fill = async (options) => {
    const sql = await start('', options)
    await sql.insert(
      'ORDERS',
      order(1, 'ann', '1.50'),
      order(2, 'bob', '9.00'),
      order(3, 'ann', '2.25'),
      order(4, null, null),
    )
    return sql
  }

  test.each([
    [
      'SELECT customer, SUM(total) spent FROM orders GROUP BY customer ORDER BY spent DESC',
      [
        ['bob', '9.00'],
        ['ann', '3.75'],
        [null, '0.00'],
      ],
    ],
    ['SELECT customer FROM orders GROUP BY customer HAVING COUNT(*) > 1', [['ann']]],
    ["SELECT COUNT(*), MAX(total) FROM orders WHERE customer = 'nobody'", [[0n, null]]],
    ['SELECT customer FROM orders ORDER BY total DESC NULLS FIRST LIMIT 2', [[null], ['bob']]],
    ['SELECT DISTINCT customer FROM orders ORDER BY 1', [['ann'], ['bob'], [null]]],
    ["SELECT ROWOFFSET FROM orders WHERE ROWOFFSET < 3 AND ROWTIME >= '2026-03-01T00:00:02'", [[1n], [2n]]],
  ])('answer %s', async (query, expected) => expect(await rowsOf(await fill(), query)).toEqual(expected))

  test('stop at their memory limit', async () => {
    const sql = await fill({ settings: { 'ksql.query.pull.max.memory.bytes': '500' } })
    await expect(sql.query('SELECT id, COUNT(*) FROM orders GROUP BY id')).rejects.toThrow('needs more than 500 bytes')
  })
})

test('applies a tombstone to a table whose time comes from a column', async () => {
  const sql = await start(
    `CREATE SOURCE TABLE stock (sku STRING PRIMARY KEY, seen BIGINT) WITH (KAFKA_TOPIC='stock', VALUE_FORMAT='JSON', TIMESTAMP='seen');`,
  )
  await sql.produce(
    'stock',
    { key: 'a', value: '{"seen":5}' },
    { key: 'b', value: '{"seen":6}' },
    { key: 'a', value: null },
  )
  expect(await rowsOf(sql, 'SELECT sku, ROWTIME FROM stock')).toEqual([['b', 6n]])
})
