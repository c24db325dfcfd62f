import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { startBroker, startCluster, startPlatform, useKafka } from './start.ts'

const timeout = '2m'

function folder(): string {
  const path = temporaryDirectory(onTestFinished)
  return path
}

describe('startBroker', () => {
  test('serves KafkaJS and records what it produces and commits', async () => {
    await using kafka = await startBroker({ topics: { orders: 2 }, timeout })
    const client = new Kafka({ brokers: kafka.brokers, clientId: 'shop', logLevel: logLevel.NOTHING })
    const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    await producer.send({ topic: 'orders', acks: 1, messages: [{ key: 'a', value: '{"total":7}' }] })
    await producer.disconnect()
    await kafka.topic('orders').expectRecords([{ key: 'a', value: { total: 7 } }])
    expect(kafka.requests('Produce')).toMatchObject([{ clientId: 'shop', topics: ['orders'], body: { acks: 1 } }])

    const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
    const seen: string[] = []
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) })
    await kafka.topic('orders').produce('second')
    await kafka.group('billing').expectCaughtUp()
    await consumer.disconnect()
    expect(seen.sort()).toEqual(['second', '{"total":7}'])
  })

  test('concurrent brokers share nothing', async () => {
    const all = await Promise.all(Array.from({ length: 10 }, () => startBroker()))
    await Promise.all(all.map((kafka, index) => kafka.topic('t').produce(`${index}`)))
    const values = await Promise.all(all.map(async (kafka) => (await kafka.topic('t').records()).map((r) => r.value)))
    await Promise.all(all.map(({ close }) => close()))
    expect(values).toEqual(all.map((_, index) => [`${index}`]))
  })

  test('keeps its address and its records through a restart and a kill', async () => {
    await using kafka = await startBroker()
    const orders = kafka.topic('orders')
    await orders.produce('a')
    await kafka.broker().restart()
    await orders.produce('b')
    await kafka.broker().kill()
    await expect(orders.records()).rejects.toThrow('no broker runs')
    await kafka.broker().start()
    expect(await orders.snapshot()).toBe("0@0 value='a'\n0@1 value='b'")
  })

  test('reloads its data from a directory, and locks out a second broker', async () => {
    const directory = folder()
    const first = await startBroker({ directory })
    const { clusterId } = first
    await first.topic('orders').produce('kept')
    await expect(startBroker({ directory })).rejects.toThrow('is in use')
    await first.close()
    await using second = await startBroker({ directory })
    expect([second.clusterId, await second.topic('orders').snapshot()]).toEqual([clusterId, "0@0 value='kept'"])
    expect(() => first.brokers).toThrow('closed')
  })

  test('works while the test has fake timers', async () => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    await using kafka = await startBroker({ timeout })
    await kafka.topic('orders').produce('a')
    await kafka.topic('orders').expectRecords(['a'])
  })

  test.each([
    [{ topic: ['a'] }, "has no 'topic'"],
    [{ settings: { 'num.partitons': 3 } }, 'num.partitons'],
    [{ settings: { 'num.partitions': 'many' } }, 'num.partitions'],
    [{ settings: { listeners: 'PLAINTEXT://:1' } }, 'use the option host and port'],
    [{ topics: ['not valid'] }, 'not valid'],
    [{ port: -1 }, 'port must be'],
    [{ timeout: '5 minutes' }, 'not a valid duration'],
  ])('rejects %j', async (options, message) => {
    await expect(startBroker(options as never)).rejects.toThrow(message)
  })

  test('reports a port that is in use', async () => {
    await using kafka = await startBroker()
    await expect(startBroker({ port: kafka.broker().port })).rejects.toThrow(`${kafka.broker().port}: address-in-use`)
  })
})

test('a cluster reloads its data from a directory', { tags: 'slow' }, async () => {
  const options = { brokers: 2, directory: folder(), timeout } as const
  const first = await startCluster(options)
  await first.topic('orders').produce('kept')
  await first.close()
  await using second = await startCluster(options)
  await second.topic('orders').expectRecords(['kept'])
})

test('a platform has a registry and a Connect worker', async () => {
  await using kafka = await startPlatform({ registry: true, connect: true, timeout })
  const registered = await fetch(`${kafka.registry.url}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  })
  expect(await registered.json()).toMatchObject({ id: 1 })
  const file = join(folder(), 'orders.txt')
  await kafka.topic('orders').produce('"hello"')
  await kafka.connect.putConnector('to-file', { 'connector.class': 'FileStreamSink', topics: 'orders', file })
  await kafka.group('connect-to-file').expectCaughtUp()
  expect(readFileSync(file, 'utf8')).toBe('hello\n')
  expect(await (await fetch(`${kafka.connect.url}/connectors`)).json()).toEqual(['to-file'])
  expect(kafka.requests()).toEqual([])
})

test('useKafka starts and closes in the hooks that it is given', async () => {
  const hooks: (() => Promise<void>)[] = []
  const kafka = useKafka({}, { before: (run) => hooks.push(run), after: (run) => hooks.push(run) })
  const orders = kafka.topic('orders')
  expect(() => kafka.brokers).toThrow('has not started yet')
  await hooks[0]!()
  expect(await orders.produce('a')).toMatchObject([{ offset: 0 }])
  expect(() => kafka.registry).toThrow('startPlatform({ registry: true })')
  await hooks[1]!()
  await expect(orders.records()).rejects.toThrow('closed')
  expect(() => useKafka()).toThrow('no global hooks')
})
