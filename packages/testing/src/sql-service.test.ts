import { expect, test } from 'vitest'
import { startPlatform } from './index.ts'

test('runs SQL over the topics of a test', { tags: 'slow', timeout: 120_000 }, async () => {
  await using kafka = await startPlatform({ sql: true, topics: ['orders'] })
  await kafka.topic('orders').produce({ key: 'a', value: { total: 7 } })
  await kafka.sql.execute(`
    CREATE STREAM orders (id STRING KEY, total INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');
    CREATE STREAM doubled AS SELECT id, total * 2 AS total FROM orders;`)
  expect(await kafka.sql.query('SELECT * FROM doubled EMIT CHANGES LIMIT 1;')).toEqual([{ ID: 'a', TOTAL: 14 }])
  await expect(kafka.sql.query('SELECT * FROM missing;')).rejects.toThrow('MISSING')
})
