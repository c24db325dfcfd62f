import { PassThrough } from 'node:stream'
import { finished } from 'node:stream/promises'
import * as api from '@opentelemetry/api'
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node'
import { World } from '@ottla/platform/simulated'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Client } from '../client.ts'
import { Consumer } from '../consumer/consumer.ts'
import { createWriteStream } from '../node-streams.ts'
import { ModelBroker } from '../testing/model-broker.ts'
import { StubCluster } from '../testing/stub-cluster.ts'
import { Tracing } from './tracing.ts'

const exporter = new InMemorySpanExporter()
const [traceId, spanId] = ['0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331']
const traceparent = `00-${traceId}-${spanId}-01`

function trace(): void {
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register()
}

/** Returns a summary of the finished spans. */
function ended() {
  return exporter.getFinishedSpans().map(({ name, kind, attributes, links, status, parentSpanContext }) => ({
    name,
    kind: api.SpanKind[kind],
    links: links.map(({ context }) => context.spanId),
    parent: parentSpanContext?.spanId,
    isFailed: status.code === api.SpanStatusCode.ERROR,
    attributes,
  }))
}

let world: World
let stub: StubCluster
beforeEach(() => {
  world = new World(1)
  stub = new StubCluster(world.node('consumer').platform)
  stub.tracing = new Tracing(api, 'shop')
  stub.createTopic('orders')
})
afterEach(() => {
  api.trace.disable()
  api.context.disable()
  api.propagation.disable()
  exporter.reset()
})

const consume = () => new Consumer(stub.cluster, { groupId: 'billing', topics: 'orders', autoOffsetReset: 'earliest' })

it('injects the trace context into records that have none, and records failures', () =>
  world.run(async () => {
    trace()
    const broker = new ModelBroker({ topic: 'orders' })
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const { platform } = world.node('client')
    const client = new Client({ bootstrapServers, platform, openTelemetry: api, clientId: 'shop' })
    const producer = client.producer()
    await producer.send('orders', { key: 'ann', value: 'a', headers: { own: 'x' } })
    await producer.send('orders', [{ value: 'b' }, { value: null, headers: [{ key: 'traceparent', value: '?' }] }])
    // The first byte of each header.
    expect(broker.headers).toEqual([['x', '0'], ['0'], ['?']].map((list) => list.map((one) => one.charCodeAt(0))))
    broker.fault = () => 'INVALID_RECORD'
    await expect(producer.send('orders', { value: 'c' })).rejects.toThrow()
    const [first, second, third] = ended()
    expect(first).toMatchObject({
      name: 'send orders',
      kind: 'PRODUCER',
      isFailed: false,
      attributes: {
        'messaging.system': 'kafka',
        'messaging.operation.name': 'send',
        'messaging.operation.type': 'send',
        'messaging.destination.name': 'orders',
        'messaging.destination.partition.id': '0',
        'messaging.client.id': 'shop',
        'messaging.kafka.message.key': 'ann',
        'messaging.kafka.offset': 0,
      },
    })
    expect(second?.attributes).toMatchObject({ 'messaging.batch.message_count': 2 })
    expect(third).toMatchObject({ isFailed: true, attributes: { 'error.type': 'INVALID_RECORD' } })
    await client.close()
  }))

it('continues the trace of a record in its handler', () =>
  world.run(async () => {
    trace()
    stub.append('orders', 0, ['a'], { traceparent })
    const consumer = consume()
    let inside: string | undefined
    await consumer.run({
      eachRecord: async () => {
        await world.sleep(1)
        inside = api.trace.getActiveSpan()?.spanContext().traceId
        void consumer.close()
      },
    })
    expect(inside).toBe(traceId)
    expect(ended()).toMatchObject([{ name: 'process orders', kind: 'CONSUMER', parent: spanId, links: [spanId] }])
    expect(ended()[0]?.attributes).toMatchObject({ 'messaging.consumer.group.name': 'billing' })
  }))

it("links poll and batch spans to the producers' spans", () =>
  world.run(async () => {
    trace()
    stub.append('orders', 0, ['a', 'b'], { traceparent })
    stub.append('orders', 0, ['c'])
    const consumer = consume()
    expect(await consumer.poll({ recordsMax: 2 })).toHaveLength(2)
    for await (const _batch of consumer.batches()) break
    await consumer.close()
    expect(ended()).toMatchObject([
      { name: 'poll orders', kind: 'CLIENT', links: [spanId], attributes: { 'messaging.batch.message_count': 2 } },
      { name: 'poll orders', kind: 'CLIENT', links: [], attributes: { 'messaging.batch.message_count': 1 } },
    ])
  }))

it('stays off until the application registers a tracer provider', async () => {
  const { tracing } = stub
  expect(tracing?.isOn).toBe(false)
  trace()
  expect(tracing?.isOn).toBe(true)
})

function asUser<Result>(value: string, act: () => Result): Result {
  const baggage = api.propagation.createBaggage({ user: { value } })
  return api.context.with(api.propagation.setBaggage(api.ROOT_CONTEXT, baggage), act)
}
const activeUser = () => api.propagation.getActiveBaggage()?.getEntry('user')?.value

it('sends each record of a write stream in the context of its own writer', () =>
  world.run(async () => {
    trace()
    const broker = new ModelBroker({ topic: 'orders' })
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform: world.node('client').platform, openTelemetry: api })
    const users: Record<string, string | undefined> = {}
    const onSend = <R extends { value: unknown }>(record: R) => {
      users[String(record.value)] = activeUser()
      return record
    }
    const stream = createWriteStream(client.producer({ interceptors: [{ onSend }] }), 'orders')
    const shared = new PassThrough({ objectMode: true })
    asUser('service', () => shared.pipe(stream, { end: false }))
    for (const value of ['ann', 'bob']) asUser(value, () => stream.write({ value }))
    asUser('cy', () => stream.write({ value: 'cy' }, () => stream.write({ value: 'callback' })))
    await world.sleep(1_000)
    shared.pause().write({ value: 'piped' })
    asUser('dan', () => shared.resume())
    await world.sleep(1_000)
    await finished(asUser('eve', () => stream.end({ value: 'eve' })))
    expect(users).toStrictEqual({ ann: 'ann', bob: 'bob', cy: 'cy', eve: 'eve', callback: undefined, piped: 'service' })
    await client.close()
  }))

it('gives handlers nothing of the request that has started the consumer', () =>
  world.run(async () => {
    trace()
    stub.append('orders', 0, ['a'], { traceparent, baggage: 'user=ann' })
    stub.append('orders', 0, ['b'], { traceparent })
    const consumer = consume()
    const users: unknown[] = []
    await asUser('admin', () =>
      consumer.run({ eachRecord: () => users.push(activeUser()) === 2 && void consumer.close() }),
    )
    expect(users).toEqual(['ann', undefined])
  }))

it('runs eachRecords in one span that links to the producers', () =>
  world.run(async () => {
    trace()
    stub.append('orders', 0, ['a', 'b'], { traceparent })
    const consumer = consume()
    await consumer.run({ eachRecords: () => void consumer.close() })
    expect(ended()).toMatchObject([
      { name: 'process orders', links: [spanId], attributes: { 'messaging.batch.message_count': 2 } },
    ])
  }))
