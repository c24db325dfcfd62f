import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect, type Serde, string, type Topic, topic } from '@ottla/client'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { avro, jsonSchema, protobuf, RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { JoinWindows, type KStream, QueryableStoreTypes, SessionWindows, StreamsBuilder, TimeWindows } from './index.ts'
import { prepareSerdes } from './serde-calls.ts'
import { TopologyTestDriver } from './testing/index.ts'

interface Sum {
  readonly total: number
}

interface Label {
  readonly label: string
}

const labelSchema = { type: 'record', name: 'Label', fields: [{ name: 'label', type: 'string' }] }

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

type Stream = KStream<string, Sum>
type Sides = { left: Stream; right: KStream<string, Label>; builder: StreamsBuilder; labels: Topic<string, Label> }
const window = JoinWindows.ofTimeDifferenceWithNoGrace(5)
const first = (left: Sum | null) => left ?? { total: -1 }

const programs: Record<string, (sides: Sides) => { foreach(act: (sum: Sum | null) => void): void }> = {
  leftJoin: ({ left, right }) => left.leftJoin(right, first, window),
  outerJoin: ({ left, right }) => left.outerJoin(right, first, window),
  repartition: ({ left }) => left.repartition(),
  suppressedWindows: ({ left }) =>
    left
      .groupByKey()
      .windowedBy(TimeWindows.ofSizeWithNoGrace(5))
      .reduce(add)
      .suppress({ until: 'windowCloses' })
      .toStream(),
  sessions: ({ left }) =>
    left.groupByKey().windowedBy(SessionWindows.ofInactivityGapWithNoGrace(5)).reduce(add).toStream(),
  grace: ({ left, right }) => left.leftJoin(right.toTable({ store: 'versions', history: 50 }), first, { grace: 5 }),
  foreignKey: ({ left, right }) =>
    left
      .toTable()
      .leftJoinByForeignKey(right.toTable(), () => 'b', first)
      .toStream(),
  global: ({ left, builder, labels }) => left.leftJoin(builder.globalTable(labels), () => 'b', first),
}

describe.each<[string, { schemaIdIn?: 'header' | 'prefix'; autoRegister?: boolean; schema?: undefined }]>([
  ['registers its schema', {}],
  ['has schema ids in headers', { schemaIdIn: 'header' }],
  ['registers nothing', { autoRegister: false }],
  ['has no schema', { schema: undefined }],
])('a serde that %s', (variant, options) => {
  test.each(Object.keys(programs))(
    'works in the stores and topics of %s, also after a restart',
    { tags: 'slow' },
    async (program) => {
      const applicationId = `${variant.replaceAll(' ', '-')}-${program}`
      const typed = <T>(name: string, schema: object, more: typeof options) =>
        topic(`${variant.replaceAll(' ', '-')}-${name}`, {
          key: avro<string>({ registry, schema: { type: 'string' }, ...more } as never),
          value: avro<T>({ registry, schema, ...more } as never),
        })
      const topicsFor = (more: typeof options) => ({
        sums: typed<Sum>('sums', sumSchema(), more),
        labels: typed<Label>('labels', labelSchema, more),
        global: typed<Label>('global', labelSchema, more),
      })
      const [written, read] = [topicsFor({ schemaIdIn: options.schemaIdIn ?? 'prefix' }), topicsFor(options)]
      for (const { name, key, value } of Object.values(written)) await prepareSerdes(name, key, value)
      const builder = new StreamsBuilder()
      const sides = {
        builder,
        left: builder.stream(read.sums),
        right: builder.stream(read.labels),
        labels: read.global,
      }
      const totals: unknown[] = []
      programs[program]!(sides).foreach((sum) => void totals.push(sum?.total))
      const driver = new TopologyTestDriver(builder.build(), { applicationId })
      const producers = topicsFor({ schemaIdIn: options.schemaIdIn ?? 'prefix' })
      await driver.createInputTopic(producers.labels).pipeInput('b', { label: 'tea' }, 1)
      await driver.createInputTopic(producers.sums).pipeInput('a', { total: 7 }, 2)
      await driver.restart()
      await driver.createInputTopic(producers.sums).pipeInput('a', { total: 1 }, 20)
      expect(totals).toContain(7)
      expect(totals.includes(-1)).toBe(program === 'outerJoin')
    },
  )
})
