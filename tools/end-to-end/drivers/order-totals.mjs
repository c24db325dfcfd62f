/**
 * A Streams application that writes a customer's running totals after each order. It loads its libraries from the
 * workspace at `--build`, so that the same source runs before and after an upgrade.
 */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

const names = ['build', 'registry', 'bootstrap-server', 'state-dir', 'defaults']
const { values: flags } = parseArgs({ options: Object.fromEntries(names.map((name) => [name, { type: 'string' }])) })
const { resolve } = createRequire(join(flags.build, 'packages/streams/package.json'))
const load = (name) => import(pathToFileURL(resolve(name)).href)
const { connect, string, topic } = await load('@ottla/client')
const { avro, RegistryClient } = await load('@ottla/schema-registry/serde')
const { KafkaStreams, StreamsBuilder } = await load('@ottla/streams')

const orderFields = [
  { name: 'customer', type: 'string' },
  { name: 'id', type: 'long' },
  { name: 'placedAt', type: { type: 'long', logicalType: 'timestamp-millis' } },
  { name: 'cents', type: 'long' },
  { name: 'coupon', type: ['null', 'string'], default: null },
  { name: 'channel', type: ['null', 'string'], default: null },
]
const totalFields = [...orderFields, { name: 'orderCount', type: 'int' }, { name: 'totalCents', type: 'long' }]

const registry = new RegistryClient({ urls: flags.registry })
const recordSerde = (name, fields) => avro({ registry, longs: 'bigint', schema: { type: 'record', name, fields } })
const total = recordSerde('Total', totalFields)

const builder = new StreamsBuilder()
builder
  .stream(topic('orders', { key: string(), value: recordSerde('Order', orderFields) }))
  .groupBy((_, order) => order.customer, string())
  .aggregate(
    () => ({ orderCount: 0, totalCents: 0n }),
    (_, order, sum) => ({ ...order, orderCount: sum.orderCount + 1, totalCents: sum.totalCents + order.cents }),
    { store: 'totals', value: total },
  )
  .toStream()
  .to(topic('totals', { key: string(), value: total }))

function logRestore({ kind, partition, offset }) {
  if (kind === 'start') console.log(`store ${partition} resumes at ${offset}`)
}

const client = await connect({ bootstrapServers: flags['bootstrap-server'] })
const app = new KafkaStreams(builder.build(), {
  applicationId: 'order-totals',
  client,
  ...(flags.defaults && { defaults: flags.defaults }),
  processingGuarantee: 'exactly_once_v2',
  stateDir: flags['state-dir'],
  replicationFactor: 3,
  numStandbyReplicas: 1,
  // Without a cache, every order has exactly one result.
  cacheMaxBytes: 0,
  consumer: { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 1000 },
  onStateChange: (state) => console.log(`order-totals is ${state}`),
  onRestore: logRestore,
  onStandbyUpdate: logRestore,
})
process.on('SIGTERM', () => void app.close())
try {
  await app.start()
  await app.waitUntil('stopped')
} finally {
  registry.close()
  await client.close()
}
