import { startDiskBroker } from '@ottla/broker/testing'
import { connect, type Serde, string, TransientError, topic } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { KafkaStreams, logAndContinue, StreamsBuilder } from '../../index.ts'

test('a stream and a global table wait for an unavailable deserializer, and skip only bad data', async () => {
  const broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  const stateDir = temporaryDirectory(onTestFinished)
  const failuresLeft = new Map([
    ['orders', 2],
    ['prices', 1],
  ])
  const flaky: Serde<string> = {
    serialize: (value) => value,
    deserialize(bytes, { topic }) {
      const left = failuresLeft.get(topic) ?? 0
      failuresLeft.set(topic, left - 1)
      if (left > 0) return Promise.reject(new TransientError('the registry responded with 503'))
      if (Buffer.from(bytes).toString() === 'bad') throw new SyntaxError('not a record')
      return Buffer.from(bytes).toString()
    },
  }
  const [orders, prices] = ['orders', 'prices'].map((name) => topic(name, { key: string(), value: flaky }))
  await client.produce('prices', [{ key: 'tea', value: '3' }])
  await client.produce(
    'orders',
    ['first', 'bad', 'last'].map((value) => ({ key: 'tea', value })),
  )
  const seen: unknown[] = []
  const builder = new StreamsBuilder()
  builder
    .stream(orders!)
    .leftJoin(
      builder.globalTable(prices!),
      (key) => key,
      (order, price) => `${order} ${price}`,
    )
    .foreach((value) => void seen.push(value))
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'outage',
    bootstrapServers: broker.bootstrap,
    stateDir,
    connection: { logger: { error() {}, warn() {}, info() {}, debug() {} } },
    deserializationExceptionHandler: logAndContinue,
  })
  onTestFinished(async () => {
    await streams.close()
    await client.close()
    await broker.stop()
  })
  await streams.start()
  await vi.waitFor(() => expect(seen).toEqual(['first 3', 'last 3']), 15_000)
})
