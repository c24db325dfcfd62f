// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { type Consumer, type ConsumerConfig, Kafka, logLevel } from '@ottla/client/kafkajs'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { until } from './until.ts'

let broker: DiskBroker
let client: Client
let count = 0
const consumers: Consumer[] = []

beforeAll(async () => {
  // Disable the initial rebalance delay.
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: broker.bootstrap })
})

afterEach(async () => {
  await Promise.all(consumers.splice(0).map((consumer) => consumer.disconnect()))
})

afterAll(async () => {
  await client.close()
  await broker.stop()
})

/** Creates a topic with these values, spread round-robin over its partitions. */
async function topicOf(values: readonly string[], partitions = 1): Promise<string> {
  count += 1
  const name = `topic-${count}`
  await client.admin.createTopic({ name, partitions })
  await write(name, values, partitions)
  return name
}

async function write(topic: string, values: readonly string[], partitions = 1): Promise<void> {
  if (values.length === 0) return
  const records = values.map((value, index) => ({
    value,
    partition: index % partitions,
    headers: { n: String(index) },
  }))
  const producer = client.producer()
  await producer.send(topic, records)
  await producer.close()
}

async function consumerOf(topic: string, config: Partial<ConsumerConfig> = {}): Promise<Consumer> {
  const kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING, retry: { initialRetryTime: 5 } })
  const consumer = kafka.consumer({ groupId: `group of ${topic}`, maxWaitTimeInMs: 100, ...config })
  consumers.push(consumer)
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  return consumer
}

async function committedOf(topic: string): Promise<number[]> {
  const offsets = await client.admin.groups.committed(`group of ${topic}`)
  return offsets.sort((a, b) => a.partition - b.partition).map(({ offset }) => offset)
}

describe('eachMessage', () => {
  it('commits no unhandled message if it stops while a seek looks up its offset', async () => {
    const topic = await topicOf(['a', 'b', 'c', 'd'])
    const consumer = await consumerOf(topic)
    let stopping: Promise<void> | undefined
    await consumer.run({
      eachMessage: async ({ message }) => {
        if (message.offset !== '1') return
        consumer.seek({ topic, partition: 0, offset: '-2' })
        stopping = consumer.stop()
      },
    })
    await until(() => expect(stopping).toBeDefined())
    await stopping
    expect(await committedOf(topic)).toEqual([1])
  })

  it('delivers every message once with all KafkaJS fields, and commits handled messages', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const seen: unknown[] = []
    await consumer.run({ eachMessage: async ({ partition, message }) => void seen.push({ partition, ...message }) })
    await until(() => expect(seen).toHaveLength(3))
    expect(seen[1]).toMatchObject({
      partition: 0,
      key: null,
      value: Buffer.from('b'),
      offset: '1',
      attributes: 0,
      timestamp: expect.stringMatching(/^\d{13}$/),
      headers: { n: Buffer.from('1') },
    })
    await until(async () => expect(await committedOf(topic)).toEqual([3]))
    await consumer.stop()
    await write(topic, ['d'])
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
    await until(() => expect(seen.slice(3)).toEqual(['d']))
  })

  it('retries a message whose handler throws, and crashes when retries are exhausted', async () => {
    const topic = await topicOf(['good', 'bad', 'good'])
    const consumer = await consumerOf(topic, { retry: { retries: 2, restartOnFailure: async () => false } })
    const crash = new Promise<Record<string, unknown>>((resolve) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => resolve({ ...payload }))
    })
    const seen: string[] = []
    await consumer.run({
      async eachMessage({ message }) {
        seen.push(message.value!.toString())
        if (seen.at(-1) === 'bad') throw new Error('cannot')
      },
    })
    expect(await crash).toMatchObject({
      error: { name: 'KafkaJSNumberOfRetriesExceeded', message: 'cannot', retryCount: 2 },
      restart: false,
    })
    expect(seen).toEqual(['good', 'bad', 'bad', 'bad'])
    expect(await committedOf(topic)).toEqual([1])
  })

  it('pauses a partition after the current message and resumes at the next one', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const seen: string[] = []
    let resume = () => {}
    await consumer.run({
      async eachMessage({ message, pause }) {
        seen.push(message.value!.toString())
        if (seen.length === 2) resume = pause()
      },
    })
    await until(async () => expect(await committedOf(topic)).toEqual([2]))
    expect(consumer.paused()).toEqual([{ topic, partitions: [0] }])
    expect(seen).toEqual(['a', 'b'])
    resume()
    await until(() => expect(seen).toEqual(['a', 'b', 'c']))
    expect(consumer.paused()).toEqual([])
  })

  it('seeks backward and forward, including right after run', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const seen: string[] = []
    await consumer.run({
      async eachMessage({ message }) {
        seen.push(message.value!.toString())
        if (seen.join('') === 'c') consumer.seek({ topic, partition: 0, offset: '0' })
      },
    })
    consumer.seek({ topic, partition: 0, offset: '2' })
    await until(() => expect(seen.join('')).toMatch(/cabc$/))
    consumer.seek({ topic, partition: 0, offset: '-2' })
    await until(() => expect(seen.join('')).toMatch(/cabcabc$/))
  })

  it('starts at the offset that the application seeks to when it joins the group', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const seen: string[] = []
    consumer.on(consumer.events.GROUP_JOIN, () => consumer.seek({ topic, partition: 0, offset: '1' }))
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
    await until(() => expect(seen).toEqual(['b', 'c']))
  })

  it('commits before the next message once autoCommitThreshold is reached', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const committed: number[][] = []
    await consumer.run({
      autoCommitThreshold: 1,
      eachMessage: async () => void committed.push(await committedOf(topic)),
    })
    await until(() => expect(committed).toEqual([[], [1], [2]]))
  })
})

describe('eachBatch', () => {
  it('processes partitions concurrently, each in order', async () => {
    const values = Array.from({ length: 40 }, (_, index) => String(index))
    const topic = await topicOf(values, 4)
    const consumer = await consumerOf(topic)
    const seen = new Map<number, string[]>()
    let activeCount = 0
    let activeMax = 0
    await consumer.run({
      partitionsConsumedConcurrently: 4,
      async eachBatch({ batch }) {
        activeCount += 1
        activeMax = Math.max(activeMax, activeCount)
        expect([batch.firstOffset(), batch.lastOffset(), batch.offsetLag(), batch.highWatermark]).toEqual([
          ...['0', '9', '0', '10'],
        ])
        seen.set(
          batch.partition,
          batch.messages.map(({ value }) => value!.toString()),
        )
        await until(() => expect(activeMax).toBe(4))
        activeCount -= 1
      },
    })
    await until(async () => expect(await committedOf(topic)).toEqual([10, 10, 10, 10]))
    expect(seen.get(1)).toEqual(values.filter((value) => Number(value) % 4 === 1))
  })

  it('redelivers messages that the handler has not resolved', async () => {
    const topic = await topicOf(['a', 'b', 'c', 'd'])
    const consumer = await consumerOf(topic)
    const seen: string[] = []
    await consumer.run({
      eachBatchAutoResolve: false,
      async eachBatch({ batch, resolveOffset, heartbeat, uncommittedOffsets, commitOffsetsIfNecessary }) {
        seen.push(batch.messages.map(({ value }) => value).join(''))
        if (seen.length === 2) throw new Error('once')
        resolveOffset(batch.messages[0]!.offset)
        const next = String(Number(batch.messages[0]!.offset) + 1)
        expect(uncommittedOffsets()).toEqual({ topics: [{ topic, partitions: [{ partition: 0, offset: next }] }] })
        await commitOffsetsIfNecessary(uncommittedOffsets())
        expect(uncommittedOffsets()).toEqual({ topics: [] })
        await heartbeat()
      },
    })
    await until(() => expect(seen).toEqual(['abcd', 'bcd', 'bcd', 'cd', 'd']))
    await until(async () => expect(await committedOf(topic)).toEqual([4]))
  })

  it('delivers no empty batch after a handler resolves everything and then throws', async () => {
    const topic = await topicOf(['a', 'b'])
    const consumer = await consumerOf(topic)
    const sizes: number[] = []
    await consumer.run({
      async eachBatch({ batch, resolveOffset }) {
        sizes.push(batch.messages.length)
        resolveOffset(batch.lastOffset())
        if (sizes.length === 1) throw new Error('once')
      },
    })
    await until(async () => expect(await committedOf(topic)).toEqual([2]))
    consumer.seek({ topic, partition: 0, offset: '1' })
    await until(() => expect(sizes).toEqual([2, 1]))
  })

  it('reports a rebalance through heartbeat and loses no unhandled messages', async () => {
    const topic = await topicOf(['a', 'b', 'c', 'd'], 2)
    const seen: string[] = []
    const first = await consumerOf(topic, { heartbeatInterval: 50 })
    let isWaiting = false
    await first.run({
      partitionsConsumedConcurrently: 2,
      async eachBatch({ batch, heartbeat, resolveOffset }) {
        for (const message of batch.messages) {
          seen.push(message.value!.toString())
          resolveOffset(message.offset)
          isWaiting = true
          // Only a rebalance ends this loop.
          if (seen.length < 3) for (;;) await heartbeat()
        }
      },
    })
    await until(() => expect(isWaiting).toBe(true))
    const second = await consumerOf(topic)
    await second.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
    await until(() => expect([...seen].sort()).toEqual(['a', 'b', 'c', 'd']))
  })

  it('stops after the current message', async () => {
    const topic = await topicOf(['a', 'b', 'c'])
    const consumer = await consumerOf(topic)
    const seen: string[] = []
    let stopping: Promise<void> | undefined
    await consumer.run({
      async eachBatch({ batch, resolveOffset, isRunning }) {
        for (const message of batch.messages) {
          if (!isRunning()) return
          seen.push(message.value!.toString())
          resolveOffset(message.offset)
          stopping = consumer.stop()
        }
      },
    })
    await until(() => expect(stopping).toBeDefined())
    await stopping
    expect(seen).toEqual(['a'])
    expect(await committedOf(topic)).toEqual([1])
  })
})

it('commits explicit offsets with metadata, and describes its group', async () => {
  const topic = await topicOf(['a', 'b', 'c'])
  const consumer = await consumerOf(topic)
  expect(() => consumer.seek({ topic, partition: 0, offset: '1' })).toThrow('run must be called first')
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  await consumer.commitOffsets([{ topic, partition: 0, offset: '2', metadata: 'so far' }])
  expect(await client.admin.groups.committed(`group of ${topic}`)).toMatchObject([{ offset: 2, metadata: 'so far' }])
  const described = await consumer.describeGroup()
  expect(described).toMatchObject({ protocol: 'RoundRobinAssigner', protocolType: 'consumer', state: 'Stable' })
  expect(described.members).toHaveLength(1)
  await consumer.stop()
  expect(await committedOf(topic)).toEqual([2])
})

it('keeps a subscription that was rejected for a missing topic, and reads it despite an invalid one', async () => {
  const consumer = await consumerOf(await topicOf([]), { allowAutoTopicCreation: false })
  for (const topic of ['created-later', 'not valid!'])
    await expect(consumer.subscribe({ topic, fromBeginning: true })).rejects.toThrow()
  await client.admin.createTopic({ name: 'created-later', partitions: 1 })
  await write('created-later', ['a'])
  const value = await new Promise(
    (resolve) => void consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }),
  )
  expect(String(value)).toBe('a')
})
