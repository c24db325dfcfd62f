import { expect, test } from 'vitest'
import { defineScalarFunction } from '../functions/user/define.ts'
import { SqlTestDriver } from './sql-test-driver.ts'

const ORDERS = `CREATE STREAM orders (id BIGINT KEY, customer STRING, total DECIMAL(9, 2))
  WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');`

test('passes records through a chain of queries, and answers pull and push queries', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(`${ORDERS}
    INSERT INTO orders VALUES (1, 'ann', 1.50);
    CREATE STREAM large WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM orders WHERE total > 1;
    CREATE TABLE totals AS SELECT customer, SUM(total) AS total FROM large GROUP BY customer;`)
  await sql.insert(
    'ORDERS',
    { ID: 2n ** 62n, CUSTOMER: 'ann', TOTAL: '2.25', ROWTIME: 7 },
    { ID: 3, CUSTOMER: 'bob', TOTAL: 0.5 },
  )
  expect(await sql.read('TOTALS')).toEqual([
    { key: { CUSTOMER: 'ann' }, value: { TOTAL: '1.50' }, timestamp: 0 },
    { key: { CUSTOMER: 'ann' }, value: { TOTAL: '3.75' }, timestamp: 7 },
  ])
  expect(await sql.read('TOTALS')).toEqual([])
  expect(await sql.query("SELECT total FROM totals WHERE customer = 'ann'")).toEqual([{ TOTAL: '3.75' }])
  expect(await sql.query('SELECT id FROM large')).toEqual([{ ID: 1n }, { ID: 2n ** 62n }])
  expect(await sql.query('SELECT customer FROM orders EMIT CHANGES LIMIT 1')).toEqual([{ CUSTOMER: 'ann' }])
})

test('reports windows and deleted rows', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(`${ORDERS}
    CREATE TABLE counts AS SELECT id, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY id;
    CREATE TABLE users (id INT PRIMARY KEY, name STRING) WITH (KAFKA_TOPIC='users', FORMAT='PROTOBUF');
    CREATE TABLE names AS SELECT * FROM users;`)
  await sql.insert('ORDERS', { ID: 1, ROWTIME: 1500 })
  expect(await sql.read('COUNTS')).toMatchObject([{ value: { N: 1n }, window: { startMs: 1000, endMs: 2000 } }])
  await sql.insert('USERS', { ID: 1, NAME: 'ann' })
  await sql.delete('USERS', { ID: 1 })
  expect((await sql.read('NAMES')).map(({ value }) => value)).toEqual([{ NAME: 'ann' }, null])
  expect(await sql.query('SELECT * FROM names')).toEqual([])
})

test('logs and skips a malformed record, and lets a paused query catch up', async () => {
  const shout = defineScalarFunction({
    name: 'SHOUT',
    parameters: ['text STRING'],
    returns: 'STRING',
    run: (text) => `${text}!`,
  })
  const sql = new SqlTestDriver({ functions: [shout] })
  await sql.execute(
    `${ORDERS} DEFINE sink = 'loud'; CREATE STREAM \${sink} AS SELECT id, SHOUT(customer) AS c FROM orders; PAUSE ALL;`,
  )
  await sql.produce('orders', { value: '{"total":true}' }, { value: '{"customer":"ann"}' })
  expect(sql.recordsOf('LOUD')).toEqual([])
  await sql.execute('RESUME ALL;')
  expect(sql.recordsOf('LOUD').map(({ value }) => String(value))).toEqual(['{"C":"ann!"}'])
  expect(sql.processingLog.map(({ message }) => message)).toEqual([expect.stringContaining('Column TOTAL')])
})

test('rejects a call that it cannot carry out, and says why', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(`${ORDERS} CREATE STREAM copy AS SELECT * FROM orders; INSERT INTO orders (id) VALUES (1);`)
  await expect(sql.insert('orders', {})).rejects.toThrow('Did you mean `ORDERS`?')
  await expect(sql.insert('ORDERS', { ID: 'one' })).rejects.toThrow('The value for ID is not valid')
  await expect(sql.execute('SHOW STREAMS;')).rejects.toMatchObject({ code: 'unsupported' })
  await expect(sql.execute('CREATE OR REPLACE STREAM copy AS SELECT * FROM orders WHERE id > 1;')).rejects.toThrow(
    'after it has processed records',
  )
})

test('keeps the start position and the overrides of a query that is replaced', async () => {
  const sql = new SqlTestDriver()
  await sql.execute(`
    CREATE STREAM events (n INT) WITH (KAFKA_TOPIC='events', VALUE_FORMAT='JSON');
    SET 'auto.offset.reset' = 'earliest';
        SET 'processing.guarantee' = 'exactly_once_v2';
    CREATE STREAM copied AS SELECT * FROM events;
    UNSET 'auto.offset.reset';
    UNSET 'processing.guarantee';
    SET 'commit.interval.ms' = '100';
    CREATE OR REPLACE STREAM copied AS SELECT * FROM events WHERE n > 0;`)
  expect(sql.catalog.creatorOf('COPIED')?.settings).toEqual({
    'ksql.streams.auto.offset.reset': 'earliest',
    'ksql.streams.commit.interval.ms': '100',
    'ksql.streams.processing.guarantee': 'exactly_once_v2',
  })
})
