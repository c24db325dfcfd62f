// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { Kafka } from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Library, outcomeOf, sideBySide, type Untyped } from './side-by-side.ts'
import { until } from './until.ts'

let broker: DiskBroker
let count = 0

beforeAll(async () => {
  const settings = {
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'auto.create.topics.enable': 'false',
  }
  broker = await startDiskBroker({ settings })
})

afterAll(() => broker.stop())

interface Stage {
  readonly library: Library
  readonly kafka: Untyped
  readonly admin: Untyped
  /** A topic with two partitions and three records in the first. Its name is also the group ID. */
  readonly topic: string
  /** Creates a connected consumer. */
  consumer(config?: object): Promise<Untyped>
}

/** Runs a scenario with KafkaJS and with Ottla, each on its own topic, and disconnects the clients afterwards. */
function compare(scenario: (stage: Stage) => Promise<unknown>): Promise<unknown> {
  count += 1
  const prefix = `topic-${count}`
  return sideBySide(async (library, side) => {
    const kafka = new library.Kafka({ brokers: [broker.bootstrap], logLevel: 0, connectionTimeout: 20_000 })
    const [topic, admin] = [`${prefix}-${side}`, kafka.admin()]
    const clients: { disconnect(): Promise<void> }[] = [admin]
    const consumer = async (config = {}) => {
      const created = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50, ...config })
      clients.push(created)
      await created.connect()
      return created
    }
    try {
      await admin.connect()
      await admin.createTopics({ topics: [{ topic, numPartitions: 2 }], timeout: 20_000 })
      const messages = [0, 1, 2].map((n) => ({
        partition: 0,
        key: n === 0 ? null : `customer-${n}`,
        value: n === 2 ? null : `{"total":"${n}.50"}`,
        timestamp: String(1_700_000_000_000 + n),
        headers: { trace: 'abc', tag: ['a', 'b'] },
      }))
      // Produce with KafkaJS for both libraries, so that the record batches are identical.
      await write(topic, messages)
      return await scenario({ library, kafka, admin, topic, consumer })
    } finally {
      await Promise.all(clients.map((client) => client.disconnect()))
    }
  })
}

/** Runs the consumer without awaiting `run`, and returns the offsets that it has received. */
function start(consumer: Untyped, config: object = {}): string[] {
  const offsets: string[] = []
  void consumer.run({ ...config, eachMessage: async ({ message }: Untyped) => void offsets.push(message.offset) })
  return offsets
}

async function write(topic: string, messages: kafkajs.Message[]): Promise<void> {
  const producer = new kafkajs.Kafka({ brokers: [broker.bootstrap], logLevel: 0, connectionTimeout: 20_000 }).producer()
  await producer.connect()
  await producer.send({ topic, messages })
  await producer.disconnect()
}

async function commit(topic: string, offset: string): Promise<void> {
  const admin = new Kafka({ brokers: [broker.bootstrap], logLevel: 0, connectionTimeout: 20_000 }).admin()
  await admin.setOffsets({ groupId: topic, topic, partitions: [{ partition: 0, offset }] })
  await admin.disconnect()
}

function record(client: Untyped, ...names: string[]): Untyped[] {
  const events: Untyped[] = []
  for (const name of names) client.on(client.events[name], (event: Untyped) => void events.push(event))
  return events
}

const untilLast = (offsets: string[], last = '2') => until(() => expect(offsets).toContain(last))
const byPartition = (list: Untyped[]) => list.toSorted((a, b) => a.partition - b.partition)

it('returns the same results and broker errors from the admin', async () => {
  const outcome = await compare(async ({ admin, topic }) => {
    const config = { type: 2, name: topic }
    const offsets = (partition: number, offset: string) => ({
      topic,
      partitions: [{ partition, offset }],
    })
    const calls: Record<string, () => unknown> = {
      existing: () => admin.createTopics({ topics: [{ topic }] }),
      invalidTopics: () =>
        admin.createTopics({ topics: [{ topic: 'a b' }, { topic: `${topic}-x`, replicationFactor: 9 }] }),
      fewerPartitions: () => admin.createPartitions({ topicPartitions: [{ topic, count: 1, assignments: [] }] }),
      unknownPartitions: () => admin.createPartitions({ topicPartitions: [{ topic: 'none', count: 2 }] }),
      metadata: () => admin.fetchTopicMetadata({ topics: [topic] }),
      cluster: () => admin.describeCluster(),
      offsets: async () => byPartition(await admin.fetchTopicOffsets(topic)),
      offsetsAt: async () => byPartition(await admin.fetchTopicOffsetsByTimestamp(topic, 1_700_000_000_001)),
      noCommits: () => admin.fetchOffsets({ groupId: topic, topics: null }),
      // Commit directly, because KafkaJS's setOffsets runs a consumer for five seconds.
      set: () => commit(topic, '2'),
      commits: () => admin.fetchOffsets({ groupId: topic, topics: [topic] }),
      groups: () => admin.describeGroups(['none']),
      deleteUnknownGroup: () => admin.deleteGroups(['none']),
      deleteNoGroups: () => admin.deleteGroups([]),
      deleteGroup: () => admin.deleteGroups([topic]),
      alter: () =>
        admin.alterConfigs({ resources: [{ ...config, configEntries: [{ name: 'retention.ms', value: '-1' }] }] }),
      alterInvalid: () =>
        admin.alterConfigs({ resources: [{ ...config, configEntries: [{ name: 'retention.ms', value: 'x' }] }] }),
      configs: async () =>
        (await admin.describeConfigs({ resources: [{ ...config, configNames: [] }], includeSynonyms: true })).resources,
      unknownConfigs: () => admin.describeConfigs({ resources: [{ type: 2, name: 'none' }] }),
      unknownBroker: () => admin.describeConfigs({ resources: [{ type: 4, name: '77' }] }),
      deleteRecords: () => admin.deleteTopicRecords(offsets(0, '1')),
      deleteUnknownRecords: () => admin.deleteTopicRecords(offsets(7, '1')),
      reassignments: () => admin.listPartitionReassignments({}),
      reassign: () =>
        admin.alterPartitionReassignments({
          topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [77] }] }],
        }),
      deleteTopic: () => admin.deleteTopics({ topics: [topic] }),
    }
    const outcomes: Record<string, unknown> = {}
    for (const [name, call] of Object.entries(calls)) outcomes[name] = await outcomeOf(call)
    return outcomes
  })
  expect(outcome).toHaveProperty('result.existing.result', false)
})

it('returns the same results from the producer, also for unusual options', async () => {
  const outcome = await compare(async ({ kafka, topic }) => {
    const retry = { retries: Number.POSITIVE_INFINITY, initialRetryTime: 0.5, maxRetryTime: 100.5 }
    const producer = kafka.producer({ retry, metadataMaxAge: 0, maxInFlightRequests: null })
    await producer.connect()
    const message = { partition: 1, value: 'v' }
    const outcomes = []
    for (const options of [
      { messages: [] },
      { messages: [message], acks: 1, timeout: 3_600_000 },
      { messages: [{ ...message, partition: '1', timestamp: 1_700_000_000_000 }] },
      { messages: [message], acks: 2 },
      { messages: [{ ...message, value: Buffer.alloc(2_000_000) }] },
      { messages: [message], acks: 0 },
    ]) {
      outcomes.push(await outcomeOf(() => producer.send({ topic, ...options })))
    }
    await producer.disconnect()
    return outcomes
  })
  expect(outcome).toHaveProperty('result.1.result.0.baseOffset', '0')
})

it('passes the same messages and offsets to eachBatch, and emits the same events', async () => {
  const outcome = await compare(async ({ topic, consumer: create }) => {
    const consumer = await create()
    const events = record(
      consumer,
      'CONNECT',
      'START_BATCH_PROCESS',
      'END_BATCH_PROCESS',
      'COMMIT_OFFSETS',
      'STOP',
      'DISCONNECT',
    )
    await consumer.subscribe({ topic, fromBeginning: true })
    const seen: unknown[] = []
    await consumer.run({
      autoCommit: false,
      async eachBatch({ batch, resolveOffset, uncommittedOffsets, commitOffsetsIfNecessary }: Untyped) {
        resolveOffset('1')
        const { partitions } = uncommittedOffsets().topics[0]
        const uncommitted = {
          topics: [{ topic, partitions: partitions.filter(({ offset }: Untyped) => offset !== '0') }],
        }
        seen.push(
          batch.messages,
          batch.highWatermark,
          batch.firstOffset(),
          batch.lastOffset(),
          batch.offsetLagLow(),
          uncommitted,
        )
        await commitOffsetsIfNecessary(uncommitted)
      },
    })
    await until(() => expect(events.map(({ type }) => type)).toContain('consumer.end_batch_process'))
    await consumer.disconnect()
    const steady = ({ duration, memberId, ...rest }: Untyped) => ({
      ...rest,
      types: [typeof duration, typeof memberId],
    })
    return { seen, events: events.map(({ type, payload }) => [type, payload && steady(payload)]) }
  })
  expect(outcome).toHaveProperty('result.seen.0.2.magicByte', 2)
})

it.each(['1', '-2'])('seeks to %s right after a run that is not awaited', async (offset) => {
  const outcome = await compare(async ({ topic, consumer: create }) => {
    const consumer = await create()
    await commit(topic, '3')
    await consumer.subscribe({ topic, fromBeginning: true })
    const offsets = start(consumer)
    consumer.seek({ topic, partition: 0, offset })
    await untilLast(offsets)
    return offsets
  })
  expect(outcome).toEqual({ result: offset === '1' ? ['1', '2'] : ['0', '1', '2'] })
})

it('delivers nothing from the old position after a seek to the end, and commits the seek', async () => {
  const outcome = await compare(async ({ admin, topic, consumer: create }) => {
    const consumer = await create()
    const fetches = record(consumer, 'FETCH')
    await commit(topic, '0')
    await consumer.subscribe({ topic })
    const offsets = start(consumer)
    consumer.seek({ topic, partition: 0, offset: '-1' })
    consumer.seek({ topic, partition: 1, offset: '0' })
    await until(() => expect(fetches.length).toBeGreaterThan(3))
    await consumer.stop()
    const [{ partitions }] = await admin.fetchOffsets({ groupId: topic, topics: [topic] })
    return [offsets, byPartition(partitions)[1].offset]
  })
  expect(outcome).toEqual({ result: [[], '0'] })
})

it('pauses right after a run that is not awaited, and keeps emitting fetch events', async () => {
  const outcome = await compare(async ({ topic, consumer: create }) => {
    const consumer = await create()
    const fetches = record(consumer, 'FETCH_START')
    await consumer.subscribe({ topic, fromBeginning: true })
    const offsets = start(consumer)
    consumer.pause([{ topic }])
    const early = [consumer.paused(), await outcomeOf(() => consumer.subscribe({ topic })), await consumer.run()]
    await until(() => expect(fetches.length).toBeGreaterThan(2))
    const whilePaused = [[...offsets], consumer.paused(), fetches[0].payload]
    consumer.resume([{ topic }])
    await untilLast(offsets)
    return { early, whilePaused, offsets }
  })
  expect(outcome).toHaveProperty('result.whilePaused.0', [])
})

it('consumes after a subscribe that is not awaited, with intervals of 0', async () => {
  const outcome = await compare(async ({ topic, consumer: create }) => {
    const consumer = await create({ heartbeatInterval: 0, metadataMaxAge: 0, minBytes: 0, rackId: '' })
    const heartbeats = record(consumer, 'HEARTBEAT')
    void consumer.subscribe({ topics: [topic], fromBeginning: true })
    const offsets = start(consumer, { autoCommitInterval: 0, autoCommitThreshold: 0 })
    await untilLast(offsets)
    await until(() => expect(heartbeats).not.toEqual([]))
    return offsets
  })
  expect(outcome).toEqual({ result: ['0', '1', '2'] })
})

it('begins a transaction before connect is called or has finished', async () => {
  const outcome = await compare(async ({ kafka, topic }) => {
    const offsets = []
    for (const isConnecting of [false, true]) {
      const producer = kafka.producer({ transactionalId: `${topic}-${isConnecting}` })
      const connecting = isConnecting ? producer.connect() : undefined
      const transaction = await producer.transaction()
      await (connecting ?? producer.connect())
      const [{ baseOffset }] = await transaction.send({
        topic,
        messages: [{ partition: Number(isConnecting), value: 'v' }],
      })
      offsets.push(baseOffset)
      await transaction.commit()
      await producer.disconnect()
      // A late transaction must not open the producer again.
      const late = async () => (await producer.transaction()).send({ topic, messages: [{ value: 'late' }] })
      await expect(late()).rejects.toThrow('The producer is disconnected')
    }
    return offsets
  })
  expect(outcome).toEqual({ result: ['3', '0'] })
})

it('commits offsets in a transaction, and marks its messages as transactional', async () => {
  const outcome = await compare(async ({ kafka, admin, topic, consumer: create }) => {
    const producer = kafka.producer({ transactionalId: topic })
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ partition: 1, value: 'v' }] })
    await transaction.sendOffsets({
      consumerGroupId: topic,
      topics: [{ topic, partitions: [{ partition: '0', offset: '3' }] }],
    })
    await transaction.commit()
    await producer.disconnect()
    await until(async () =>
      expect(await admin.fetchOffsets({ groupId: topic })).toHaveProperty('0.partitions.0.offset', '3'),
    )
    const consumer = await create()
    await consumer.subscribe({ topic, fromBeginning: true })
    const { partition, message } = await new Promise<Untyped>((eachMessage) => consumer.run({ eachMessage }))
    const { inTransaction, producerId, firstSequence } = message.batchContext
    return [partition, inTransaction, typeof producerId, firstSequence]
  })
  expect(outcome).toEqual({ result: [1, true, 'string', 0] })
})

it.each<[string, (library: Library) => Error]>([
  ['an ordinary error', () => new Error('database is down')],
  ['a TypeError', () => new TypeError('x is not a function')],
  ['an error that is not retriable', ({ KafkaJSError }) => new KafkaJSError('poison', { retriable: false })],
])('crashes in the same way when a handler throws %s', async (_, failure) => {
  const outcome = await compare(async ({ library, topic, consumer: create }) => {
    const consumer = await create()
    await consumer.subscribe({ topic })
    // The group exists now, so the few retries below are not spent on finding its coordinator.
    await consumer.describeGroup()
    const failing = await create({ retry: { retries: 1, initialRetryTime: 1, restartOnFailure: async () => false } })
    const crashes = record(failing, 'CRASH')
    await failing.subscribe({ topic, fromBeginning: true })
    await failing.run({ eachMessage: () => Promise.reject(failure(library)) })
    await until(() => expect(crashes).toHaveLength(1))
    return [crashes[0].payload, crashes[0].payload.error.cause]
  })
  expect(outcome).toHaveProperty('result.0.restart', false)
})

it('commits nothing for a run without a handler', async () => {
  const outcome = await compare(async ({ admin, topic, consumer: create }) => {
    const consumer = await create()
    const batches = record(consumer, 'END_BATCH_PROCESS')
    await commit(topic, '1')
    await consumer.subscribe({ topic })
    await consumer.run()
    await until(() => expect(batches).not.toEqual([]))
    await consumer.stop()
    const [{ partitions }] = await admin.fetchOffsets({ groupId: topic, topics: [topic] })
    return byPartition(partitions)[0].offset
  })
  expect(outcome).toEqual({ result: '1' })
})

it('joins its group when the pattern matches no topic', async () => {
  const outcome = await compare(async ({ consumer: create }) => {
    const consumer = await create()
    const joins = record(consumer, 'GROUP_JOIN')
    await consumer.subscribe({ topics: [/^no-such-topic/] })
    await consumer.run({ eachMessage: async () => undefined })
    return joins.map(({ payload }) => payload.memberAssignment)
  })
  expect(outcome).toEqual({ result: [{}] })
})

it.each(['takes back a higher offset', 'comes after the handler has returned'])(
  'follows a resolveOffset that %s',
  async (kind) => {
    const outcome = await compare(async ({ topic, consumer: create }) => {
      const consumer = await create()
      const ends = record(consumer, 'END_BATCH_PROCESS')
      await consumer.subscribe({ topic, fromBeginning: true })
      const firstOffsets: string[] = []
      let finishLater = () => {}
      await consumer.run({
        eachBatchAutoResolve: false,
        async eachBatch({ batch, resolveOffset, pause }: Untyped) {
          if (firstOffsets.push(batch.firstOffset()) > 1) resolveOffset('2')
          else if (kind.startsWith('takes')) for (const offset of ['2', '0']) resolveOffset(offset)
          else {
            const resume = pause()
            finishLater = () => {
              resolveOffset('0')
              resume()
            }
          }
        },
      })
      await until(() => expect(ends).not.toEqual([]))
      finishLater()
      await until(() => expect(firstOffsets).toHaveLength(2))
      return firstOffsets
    })
    expect(outcome).toEqual({ result: ['0', '1'] })
  },
)

it('removes offsets that a transaction has committed from uncommittedOffsets', async () => {
  const outcome = await compare(async ({ kafka, topic, consumer: create }) => {
    const [producer, consumer] = [kafka.producer({ transactionalId: topic }), await create()]
    await producer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    const { resolveOffset, uncommittedOffsets } = await new Promise<Untyped>((eachBatch) =>
      consumer.run({ autoCommit: false, eachBatch }),
    )
    resolveOffset('2')
    const transaction = await producer.transaction()
    await transaction.sendOffsets({ consumerGroupId: topic, ...uncommittedOffsets() })
    await transaction.commit()
    await producer.disconnect()
    return uncommittedOffsets()
  })
  expect(outcome).toEqual({ result: { topics: [] } })
})

it('accepts numbers as strings, and rejects values that are not bytes with the same errors', async () => {
  const outcome = await compare(async ({ kafka, admin, topic }) => {
    const producer = kafka.producer()
    await producer.connect()
    const send = (message: object, options = {}) =>
      producer.send({ topic, messages: [{ partition: 1, value: 'v', ...message }], ...options })
    const outcomes = []
    for (const call of [
      () => admin.createTopics({ topics: [{ topic: `${topic}-2` }], timeout: '20000' }),
      () => send({}, { acks: '1', timeout: '20000' }),
      () => send({ value: { total: 7 } }),
      () => send({ key: 7 }),
      () => send({ headers: { attempt: 1 } }),
      () => admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '99' }] }),
      () => send({ timestamp: '2024-01-01T00:00:00Z' }).catch(() => 'rejected'),
      () => send({}, { topic: 'a b' }),
    ]) {
      outcomes.push(await outcomeOf(call))
    }
    await producer.disconnect()
    return outcomes
  })
  expect(outcome).toHaveProperty('result.2.rejected.class', 'TypeError')
  expect(outcome).toHaveProperty('result.6.result', 'rejected')
})
