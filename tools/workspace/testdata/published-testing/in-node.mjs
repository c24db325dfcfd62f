import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { ClientError } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { startBroker, startPlatform, useKafka } from '@ottla/testing'
import placeOrder from './place-order.cjs'

const shared = useKafka({ topics: ['orders'] }, { before, after })

test('a broker for the file', async () => {
  await placeOrder(shared.brokers, { id: 'a' })
  await shared.topic('orders').expectRecords([{ key: 'a' }])
})

test('a broker for the test, with mocked timers', async (t) => {
  t.mock.timers.enable()
  const kafka = await startBroker()
  t.after(kafka.close)
  await kafka.topic('orders').produce('a')
  await kafka.topic('orders').expectRecords(['a'])
})

test("errors are instances of the application's classes", async (t) => {
  const kafka = await startBroker()
  t.after(kafka.close)
  await assert.rejects(kafka.topic('no spaces').create(), KafkaError)
  await assert.rejects(kafka.topic('orders').produce({ value: 'a', partition: 9 }), ClientError)
  await assert.rejects(kafka.topic('orders').produce('a'.repeat(2_000_000)), ClientError)
})

test('TLS, logins and compression', async (t) => {
  const kafka = await startBroker({ tls: true, users: { ann: 'secret' }, topics: ['orders'] })
  t.after(kafka.close)
  await kafka.topic('zipped', { settings: { 'compression.type': 'zstd' } }).produce('a')
  await kafka.topic('zipped').expectRecords(['a'])
})

test('a platform', async (t) => {
  const kafka = await startPlatform({ registry: true, connect: true, sql: true })
  t.after(kafka.close)
  await kafka.sql.execute("CREATE STREAM a (id INT) WITH (kafka_topic='a', partitions=1, value_format='AVRO');")
  await kafka.sql.execute('INSERT INTO a VALUES (7);')
  assert.deepEqual(await kafka.sql.query('SELECT * FROM a EMIT CHANGES LIMIT 1;'), [{ ID: 7 }])
  assert.equal(await (await fetch(`${kafka.connect.url}/connectors`)).text(), '[]')
})
