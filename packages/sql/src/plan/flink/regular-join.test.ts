import { expect, test } from 'vitest'
import { SqlTestDriver } from '../../testing/sql-test-driver.ts'

// Random joins are compared with SQLite in tools/sim.

async function open(statements: string): Promise<SqlTestDriver> {
  const sql = new SqlTestDriver()
  await sql.execute(`
    SET 'ksql.dialect'='flink';
    CREATE TABLE orders (id INT, total DECIMAL(9, 2), pt AS PROCTIME());
    CREATE TABLE payments (id INT PRIMARY KEY NOT ENFORCED, order_id BIGINT);
    CREATE TABLE result (id INT PRIMARY KEY NOT ENFORCED, n BIGINT);
    ${statements}`)
  return sql
}

test("the target of an outer join keeps a preserved row while that row's matches come and go", async () => {
  const sql = await open(
    'INSERT INTO result SELECT o.id, p.id FROM orders o LEFT JOIN payments p ON o.id = p.order_id;',
  )
  await sql.insert('orders', { id: 1 })
  await sql.insert('payments', { id: 7, order_id: 1 })
  await sql.delete('payments', { id: 7 })
  const values = (await sql.read('result')).map(({ value }) => (value === null ? 'deleted' : value.n))
  expect(values.filter((value, index) => value !== values[index - 1])).toEqual([null, 7n, null])
})

test('an outer join whose padded rows WHERE rejects can append its rows', async () => {
  const sql = await open(`
    CREATE TABLE pairs AS SELECT a.id FROM orders a LEFT JOIN orders b ON a.id = b.total WHERE b.id IS NOT NULL;
    INSERT INTO orders VALUES (1, 2.00), (2, 1.50);`)
  expect((await sql.read('pairs')).map(({ value }) => value)).toEqual([{ id: 2 }])
})

test('a lookup reads an aggregate that has a time to live', async () => {
  const sql = await open(`SET 'table.exec.state.ttl'='36h';
    CREATE VIEW counts AS SELECT order_id, COUNT(*) AS n FROM payments GROUP BY order_id;
    INSERT INTO payments VALUES (7, 1), (8, 1); INSERT INTO orders VALUES (1, 0);`)
  expect(
    await sql.query('SELECT n FROM orders o JOIN counts FOR SYSTEM_TIME AS OF o.pt c ON o.id = c.order_id'),
  ).toEqual([{ n: 2n }])
})

test('rejects a time to live that is no duration', async () => {
  await expect(
    open("SET 'table.exec.state.ttl'='1 week'; INSERT INTO result SELECT id, COUNT(*) FROM orders GROUP BY id;"),
  ).rejects.toThrow('not a duration')
})

test('the group of null finds its match in a LEFT JOIN of two aggregates on another column', async () => {
  const sql = await open('INSERT INTO orders VALUES (NULL, 0); INSERT INTO payments VALUES (7, 1);')
  const rows = await sql.query(`SELECT b.id FROM (SELECT id, COUNT(*) AS n FROM orders GROUP BY id) a
    LEFT JOIN (SELECT order_id, MAX(id) AS id FROM payments GROUP BY order_id) b ON a.n = b.order_id`)
  expect(rows).toEqual([{ id: 7 }])
})

test('a row matches all rows of its key, however many there are', async () => {
  const sql = await open('CREATE TABLE pairs AS SELECT a.id FROM orders a JOIN orders b ON a.id = b.id;')
  for (let count = 0; count < 20; count++) await sql.insert('orders', { id: 1 })
  expect(await sql.read('pairs')).toHaveLength(400)
})
