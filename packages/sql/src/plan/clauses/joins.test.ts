import { describe, expect, it } from 'vitest'
import { SqlTestDriver } from '../../testing/sql-test-driver.ts'

const WITHIN = 'WITHIN 1 SECOND GRACE PERIOD 0 SECONDS'

/** Declares `A`, `B` and `C` with the given key columns, and starts a query. */
async function start(types: readonly string[], statement: string, key = ['id']) {
  const sql = new SqlTestDriver()
  for (const [index, type] of types.entries()) {
    const columns = key.map((name) => `${name} INT ${type === 'TABLE' ? 'PRIMARY ' : ''}KEY`)
    await sql.execute(
      `CREATE ${type} ${'abc'[index]} (${columns}, n INT) WITH (KAFKA_TOPIC='t${index}', FORMAT='JSON');`,
    )
  }
  await sql.execute(statement)
  return sql
}

const valuesOf = async (sql: SqlTestDriver) => (await sql.read('R')).flatMap(({ value }) => value ?? [])

it.each(['RIGHT', 'FULL'])('counts the unmatched rows of a %s JOIN with COUNT(*)', async (type) => {
  const select = `SELECT b.n, CAST(COUNT(*) AS INT) total FROM a ${type} JOIN b ON a.id = b.id GROUP BY b.n`
  const sql = await start(['TABLE', 'TABLE'], `CREATE TABLE r AS ${select};`)
  await sql.insert('B', { ID: 1, N: 5 })
  expect(await valuesOf(sql)).toEqual([{ TOTAL: 1 }])
})

describe('the key column of the missing side of an outer join', () => {
  it('forms no group', async () => {
    const select = 'SELECT b.id, SUM(a.n) total FROM a LEFT JOIN b ON a.id = b.id GROUP BY b.id'
    const sql = await start(['STREAM', 'TABLE'], `CREATE TABLE r AS ${select};`)
    await sql.insert('B', { ID: 2, N: 0 })
    await sql.insert('A', { ID: 1, N: 5 }, { ID: 2, N: 7 })
    expect(await valuesOf(sql)).toEqual([{ TOTAL: 7 }])
  })

  it.each([
    ['STREAM', 'TABLE', 'JOIN c', []],
    ['STREAM', 'TABLE', 'LEFT JOIN c', [{ N: null }]],
    ['STREAM', 'STREAM', `JOIN c ${WITHIN}`, []],
    ['STREAM', 'STREAM', `LEFT JOIN c ${WITHIN}`, [{ N: null }]],
    ['TABLE', 'TABLE', 'JOIN c', []],
    ['TABLE', 'TABLE', 'LEFT JOIN c', [{ N: null }]],
  ])('matches nothing in a %s with a %s in %s', async (first, last, join, unmatched) => {
    const select = `SELECT a.id, c.n n FROM a LEFT JOIN b ON a.id = b.id ${join} ON b.id = c.id`
    const sql = await start([first, 'TABLE', last], `CREATE ${first} r AS ${select};`)
    await sql.insert('C', { ID: 1, N: 10 }, { ID: 2, N: 20 })
    await sql.insert('B', { ID: 2, N: 0 })
    await sql.insert('A', { ID: 1, N: 0 }, { ID: 2, N: 0 })
    expect(await valuesOf(sql)).toEqual([...unmatched, { N: 20 }])
  })

  it('is rejected in a FULL JOIN of tables', async () => {
    const select = 'SELECT * FROM a LEFT JOIN b ON a.id = b.id FULL JOIN c ON b.id = c.id'
    await expect(start(['TABLE', 'TABLE', 'TABLE'], `CREATE TABLE r AS ${select};`)).rejects.toThrow('optional side')
  })
})

describe('a key with a null column', () => {
  it('keeps its other columns in an unmatched row', async () => {
    const select = `SELECT a.id id, a.n n, b.ROWTIME t FROM a LEFT JOIN b ${WITHIN} ON a.id = b.id AND a.n = b.n`
    const sql = await start(['STREAM', 'STREAM'], `CREATE STREAM r AS ${select};`)
    await sql.insert('A', { ID: 1, N: null })
    expect(await sql.read('R')).toMatchObject([{ key: { ID: 1, N: null } }])
  })

  it.each([
    ['STREAM', 'STREAM', WITHIN],
    ['STREAM', 'TABLE', ''],
    ['TABLE', 'TABLE', ''],
  ])('matches nothing in a join of a %s and a %s', async (left, right, within) => {
    const select = `SELECT a.id, a.shop, b.n n FROM a LEFT JOIN b ${within} ON a.id = b.id AND a.shop = b.shop`
    const sql = await start([left, right], `CREATE ${left} r AS ${select};`, ['id', 'shop'])
    for (const topic of ['t1', 't0']) await sql.produce(topic, { key: '{"ID":1,"SHOP":null}', value: '{"N":5}' })
    expect(await valuesOf(sql)).toEqual([{ N: null }])
  })

  it.each([
    'SELECT id, shop, SUM(n) n FROM a GROUP BY id, shop',
    'SELECT shop, n FROM a QUALIFY ROW_NUMBER() OVER (PARTITION BY shop ORDER BY n) = 1',
  ])('is logged and left out of %s', async (select) => {
    const sql = await start(['STREAM'], `CREATE TABLE r AS ${select};`, ['id', 'shop'])
    await sql.insert('A', { ID: 1, SHOP: null, N: 5 }, { ID: 1, SHOP: 2, N: 7 })
    expect(await valuesOf(sql)).toEqual([{ N: 7 }])
    expect(sql.processingLog).toMatchObject([{ message: expect.stringContaining('is left out') }])
  })
})
