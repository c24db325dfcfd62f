import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, type Serde, string, topic } from '@ottla/client'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { avro, jsonSchema, protobuf, RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { QueryableStoreTypes, StreamsBuilder } from './index.ts'
import { TopologyTestDriver } from './testing/index.ts'

interface Sum {
  readonly total: number
}

let broker: DiskBroker
let client: Client
let server: SchemaRegistryServer
let registry: RegistryClient

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
  server = await SchemaRegistryServer.start({ ...broker.platform, client, listeners: [{ host: '127.0.0.1', port: 0 }] })
  registry = new RegistryClient({ urls: `http://127.0.0.1:${server.listeners[0]!.port}` })
})

afterAll(async () => {
  registry.close()
  await server.stop()
  await client.close()
  await broker.stop()
})

const sumSchema = (...more: object[]) => ({
  type: 'record',
  name: 'Sum',
  fields: [{ name: 'total', type: 'int' }, ...more],
})
const add = (a: Sum, b: Sum) => ({ ...a, total: a.total + b.total })

function summing(applicationId: string, value: Serde<Sum>) {
  const input = topic(`${applicationId}-in`, { key: string(), value })
  const builder = new StreamsBuilder()
  builder.stream(input).groupByKey().reduce(add, { store: 'sums' })
  const driver = new TopologyTestDriver(builder.build(), { applicationId })
  return {
    driver,
    input: driver.createInputTopic(input),
    sums: driver.store('sums', QueryableStoreTypes.keyValueStore()),
  }
}

test.each<[string, () => Serde<Sum>]>([
  ['avro', () => avro({ registry, schema: sumSchema(), latestTtlMs: 0 })],
  ['json', () => jsonSchema({ registry, schema: { type: 'object' } })],
  [
    'protobuf',
    () =>
      protobuf<Sum>({
        registry,
        schema: 'syntax = "proto3"; message A {} message Sum { int32 total = 1; }',
        message: 'Sum',
      }),
  ],
])('a store keeps values in %s, under the subject of its changelog', async (format, serde) => {
  const { input, sums } = summing(format, serde())
  for (const total of [1, 2]) await input.pipeInput('a', { total })
  expect(sums.get('a')).toMatchObject({ total: 3 })
  expect(await registry.latest(`${format}-sums-changelog-value`)).toMatchObject({ version: 1 })
})

test('a store reads restored values of an older schema', async () => {
  const older = summing('evolving', avro({ registry, schema: sumSchema() }))
  await older.input.pipeInput('a', { total: 5 })
  const newer = summing(
    'evolving',
    avro({ registry, schema: sumSchema({ name: 'unit', type: 'string', default: 'kg' }) }),
  )
  for (const record of older.driver.written) newer.driver.getStateStore('sums').restore({ ...record, key: record.key! })
  await newer.input.pipeInput('a', { total: 1 })
  expect(newer.sums.get('a')).toEqual({ total: 6, unit: 'kg' })
})

test('foreign-key joins and regrouped tables work with different schemas on each side', async () => {
  const serdes = {
    key: avro<string>({ registry, schema: { type: 'string' } }),
    value: avro<Sum>({ registry, schema: sumSchema() }),
  }
  const orders = topic('orders', { key: serdes.key, value: serdes.key })
  const [prices, revenue] = [topic('prices', serdes), topic('revenue', serdes)]
  const builder = new StreamsBuilder()
  builder
    .table(orders)
    .joinByForeignKey(
      builder.table(prices),
      (item) => item,
      (_, price) => price,
      serdes,
    )
    .groupBy((_, price) => ['all', price], serdes)
    .reduce(add, (a, b) => ({ total: a.total - b.total }))
    .toStream()
    .to(revenue)
  const driver = new TopologyTestDriver(builder.build())
  for (const id of ['1', '2']) await driver.createInputTopic(orders).pipeInput(id, 'tea')
  for (const total of [3, 4]) await driver.createInputTopic(prices).pipeInput('tea', { total })
  const output = await driver.createOutputTopic(revenue).prepare()
  expect(output.readKeyValuesToMap().get('all')).toEqual({ total: 8 })
})

test('a store refuses schema ids in headers, which it would lose', async () => {
  const { driver } = summing('headers', avro({ registry, schema: sumSchema(), schemaIdIn: 'header' }))
  await expect(driver.prepare()).rejects.toThrow('a state store cannot use schema ids in headers')
})
