// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Consumer, Kafka, type Producer } from '@ottla/client/kafkajs'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { until } from './until.ts'

let broker: DiskBroker
let kafka: Kafka
const open: (Consumer | Producer)[] = []

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  // The retries must outlast the creation of a topic on a busy machine.
  kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: 0, retry: { initialRetryTime: 10, retries: 10 } })
})

afterEach(async () => {
  await Promise.all(open.splice(0).map((one) => one.disconnect()))
})

afterAll(() => broker.stop())

async function producerOf(transactionalId: string): Promise<Producer> {
  const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
  open.push(producer)
  await producer.connect()
  return producer
}

/** Starts a read-committed consumer and returns a live array of the values that it receives. */
async function reading(topic: string): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `reader of ${topic}`, maxWaitTimeInMs: 100 })
  open.push(consumer)
  await consumer.subscribe({ topic, fromBeginning: true })
  const seen: string[] = []
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
  return seen
}

it('exposes committed records and hides aborted ones', async () => {
  const producer = await producerOf('one')
  const seen = await reading('written')
  for (const value of ['a', 'b', 'c']) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'written', messages: [{ value }] })
    await transaction.sendBatch({ topicMessages: [{ topic: 'written', messages: [{ value: `${value}${value}` }] }] })
    await expect(producer.transaction()).rejects.toThrow('already an ongoing transaction')
    expect(transaction.isActive()).toBe(true)
    await (value === 'b' ? transaction.abort() : transaction.commit())
    expect(transaction.isActive()).toBe(false)
    await expect(transaction.send({ topic: 'written', messages: [{ value }] })).rejects.toThrow('once ended')
  }
  // A transactional producer can also send outside a transaction.
  await producer.send({ topic: 'written', messages: [{ value: 'd' }] })
  await until(() => expect(seen).toEqual(['a', 'aa', 'c', 'cc', 'd']))
})

it('continues after a transaction that cannot be committed', async () => {
  const producer = await producerOf('two')
  const seen = await reading('second')
  const failing = await producer.transaction()
  await failing.send({ topic: 'second', messages: [{ value: 'lost' }] })
  const tooMuch = failing.send({ topic: 'second', messages: [{ value: Buffer.alloc(2_000_000) }] })
  await expect(tooMuch).rejects.toMatchObject({ type: 'MESSAGE_TOO_LARGE' })
  await expect(failing.commit()).rejects.toThrow()
  const next = await producer.transaction()
  await next.send({ topic: 'second', messages: [{ value: 'kept' }] })
  await next.commit()
  await until(() => expect(seen).toEqual(['kept']))
})

it('is fenced by a new producer with the same transactional ID', async () => {
  const [before, after] = [await producerOf('three'), await producerOf('three')]
  const old = await before.transaction()
  await old.send({ topic: 'third', messages: [{ value: 'old' }] })
  await (await after.transaction()).commit()
  await expect(old.commit()).rejects.toMatchObject({
    name: 'KafkaJSProtocolError',
    type: expect.stringMatching(/PRODUCER_FENCED|INVALID_PRODUCER_EPOCH/),
  })
})

it('commits consumed offsets together with produced records', async () => {
  const source = await producerOf('source')
  await source.send({ topic: 'orders', messages: [{ value: '1' }, { value: '2' }] })
  const producer = await producerOf('four')
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  open.push(consumer)
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'bills', messages: [{ value: `bill ${message.value}` }] })
      const partitions = [{ partition, offset: String(Number(message.offset) + 1) }]
      await transaction.sendOffsets({ consumerGroupId: 'billing', topics: [{ topic, partitions }] })
      await transaction.commit()
    },
  })
  const seen = await reading('bills')
  await until(() => expect(seen).toEqual(['bill 1', 'bill 2']))
  const admin = kafka.admin()
  const committed = await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] })
  expect(committed).toMatchObject([{ partitions: [{ offset: '2' }] }])
  await admin.disconnect()
})

it('keeps a send that is not awaited in its own transaction, whether or not it waits for metadata', async () => {
  const producer = await producerOf('not-awaited')
  const seen = await reading('refunds')
  const run = async (value: string, end: 'commit' | 'abort', topic = 'refunds') => {
    const transaction = await producer.transaction()
    const outcome = transaction.send({ topic, messages: [{ value }] }).then(() => 'sent', String)
    await transaction[end]()
    return outcome
  }
  expect(await run('a', 'abort')).toContain('The transaction was aborted before the metadata of topic "refunds"')
  expect(await run('b', 'commit', 'credit-notes')).toBe('sent')
  expect(await run('c', 'commit')).toBe('sent')
  await run('d', 'abort')
  expect(await run('e', 'commit')).toBe('sent')
  const notes = await reading('credit-notes')
  await until(() => expect([seen, notes]).toEqual([['c', 'e'], ['b']]))
})

it('fails a commit if a pending send fails, and finishes a commit before it disconnects', async () => {
  const producer = await producerOf('pending')
  const seen = await reading('payouts')
  const failing = await producer.transaction()
  const sends = ['payouts', 'not a name'].map((topic) => failing.send({ topic, messages: [{ value: 'half' }] }))
  const results = await Promise.allSettled([...sends, failing.commit()])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected'])
  const next = await producer.transaction()
  const topicMessages = ['payouts', 'fees'].map((topic) => ({ topic, messages: [{ value: 'whole' }] }))
  await Promise.all([next.sendBatch({ topicMessages }), next.commit(), producer.disconnect()])
  await until(() => expect(seen).toEqual(['whole']))
})

it('rejects the offsets of a replaced topic, and restarts at the start of the new one', async () => {
  const topic = 'replaced'
  const write = async (values: string) =>
    (await producerOf(`source of ${values}`)).send({ topic, messages: [...values].map((value) => ({ value })) })
  await write('ab')
  const producer = await producerOf('replacing')
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 })
  open.push(consumer)
  await consumer.subscribe({ topic, fromBeginning: true })
  let committed = ''
  await consumer.run({
    autoCommit: false,
    async eachMessage({ partition, message }) {
      if (String(message.value) === 'b') {
        const admin = kafka.admin()
        await admin.deleteTopics({ topics: [topic] })
        await admin.disconnect()
        await write('xyz')
      }
      const transaction = await producer.transaction()
      try {
        const partitions = [{ partition, offset: String(Number(message.offset) + 1) }]
        await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions }] })
        await transaction.commit()
        committed += message.value
      } catch (error) {
        await transaction.abort()
        throw error
      }
    },
  })
  await until(() => expect(committed).toContain('z'))
  expect(committed).toBe('axyz')
})
