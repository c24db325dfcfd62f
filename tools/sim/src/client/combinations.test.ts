// @module-tag sim
import { type Client, type ConsumedRecord, failureHeaders, succeeded, valueAsString } from '@ottla/client'
import {
  AssignerProtocol,
  Kafka,
  type KafkaConfig,
  logLevel,
  type PartitionAssigner,
  PartitionAssigners,
} from '@ottla/client/kafkajs'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from './stage.ts'

const inGroup = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest' } as const
const byKey = { by: 'key', concurrency: 4 } as const
const first = { topic: 'a', partition: 0 }
const write = (client: Client, keys: string) =>
  client.produce(
    'a',
    [...keys].map((key) => ({ key, value: key })),
  )
const committed = async (client: Client) =>
  (await client.consumer({ groupId: 'billing' }).committed([first]))[0]?.offset
const fail = () => Promise.reject(new Error('no such customer'))

describe('run by key', () => {
  it.each(['commit', 'sendOffsets'])('lets %s pass no unfinished record', (call) =>
    play(async (stage, client) => {
      await write(client, 'xy')
      const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
      const producer = client.producer({ transactionalId: 'billing-1' })
      const offsets: unknown[] = []
      void consumer.run({
        ...byKey,
        async eachRecord(record) {
          if (record.offset === 0) await stage.until(() => offsets.length === 1)
          if (call === 'commit') await consumer.commit(record)
          else await producer.transaction((transaction) => transaction.sendOffsets([record], consumer))
          offsets.push(await committed(client))
        },
      })
      await stage.until(() => offsets.length === 2)
      expect(offsets).toEqual([0, 2])
    }),
  )

  it('commits the end if all handlers commit at once', () =>
    play(async (stage, client) => {
      await write(client, 'xyz')
      const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
      void consumer.run({
        ...byKey,
        eachRecord: (record) => stage.world.sleep(1 - record.offset / 1_000).then(() => consumer.commit(record)),
      })
      await stage.world.sleep(5_000)
      expect(await committed(client)).toBe(3)
    }))

  it('commits no further than a record whose handler has returned', () =>
    play(async (stage, client) => {
      await write(client, 'xyz')
      const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
      const buffered: ConsumedRecord[] = []
      void consumer.run({ ...byKey, eachRecord: (record) => buffered.push(record) })
      await stage.until(() => buffered.length === 3)
      await consumer.commit(buffered[0])
      expect(await committed(client)).toBe(1)
    }))

  it('drops the waiting records at a seek', () =>
    play(async (stage, client) => {
      await write(client, 'xxxx')
      const consumer = client.consumer(inGroup)
      const offsets: number[] = []
      void consumer.run({ ...byKey, eachRecord: ({ offset }) => offsets.push(offset) && stage.world.sleep(1_000) })
      await stage.until(() => offsets.length === 1)
      await consumer.seek(first, 3)
      await stage.world.sleep(10_000)
      expect(offsets).toEqual([0, 3])
    }))
})

it.each(['close', 'rebalance'])('waits at a %s for a handler that began before a seek', (ending) =>
  play(async (stage, client) => {
    await write(client, 'x')
    const steps: string[] = []
    const consumer = client.consumer({ ...inGroup, onRevoked: () => void steps.push('revoked') })
    void consumer.run({
      async eachRecord() {
        await consumer.seek(first, 1)
        steps.push('sought')
        await stage.world.sleep(10_000)
        steps.push('handled')
      },
    })
    await stage.until(() => steps.length === 1)
    void (ending === 'close' ? consumer.close() : stage.client().consumer(inGroup).poll())
    await stage.until(() => steps.length === 3)
    expect(steps).toEqual(['sought', 'handled', 'revoked'])
  }),
)

it.each([
  ['seek', [2]],
  ['pause', ['resumed', 0, 1, 2]],
])('applies a %s to the records that poll is deserializing', (call, expected) =>
  play(async (stage, client) => {
    await write(client, 'xyz')
    let count = 0
    const deserialize = async (): Promise<void> => {
      await stage.world.sleep(1)
      if (++count === 2) await (call === 'seek' ? consumer.seek(first, 2) : consumer.pause())
    }
    const consumer = client.consumer({ ...inGroup, value: { deserialize } })
    const poll = async () => (await consumer.poll({ timeoutMs: 10_000 })).map(({ offset }) => offset)
    const before = await poll()
    consumer.resume()
    expect([...before, ...(call === 'pause' ? ['resumed'] : []), ...(await poll())]).toEqual(expected)
  }),
)

it('begins a transaction after an outage has prevented the abort of the previous one', () =>
  play(async (stage, client) => {
    const producer = client.producer({ transactionalId: 'billing-1', maxBlockMs: 5_000 })
    const failing = producer.transaction(async (transaction) => {
      await transaction.send('a', { value: 'aborted' })
      await stage.broker.stop()
      await fail()
    })
    await expect(failing).rejects.toThrow('no such customer')
    await stage.broker.start()
    await producer.transaction((transaction) => transaction.send('a', { value: 'committed' }))
    await stage.world.sleep(1_000)
    expect((await readAll(client, 'a', 'read-committed')).map(valueAsString)).toEqual(['committed'])
  }))

it('reads all its partitions after exceeding max.poll.interval.ms during a cooperative rebalance', () =>
  play(async (stage, client) => {
    await client.produce(
      'b',
      [0, 1].map((partition) => ({ partition, value: 'x' })),
    )
    const options = { ...inGroup, topics: ['b'], partitionAssignmentStrategy: ['cooperative-sticky'] }
    const partitions: number[] = []
    void client.consumer({ ...options, maxPollIntervalMs: 10_000 }).run({
      concurrency: 2,
      eachRecord: ({ partition }) => partitions.push(partition) <= 2 && stage.world.sleep(15_000),
    })
    await stage.until(() => partitions.length === 2)
    const visitor = stage.client().consumer(options)
    await visitor.poll({ timeoutMs: 6_000 })
    await visitor.close()
    await stage.world.sleep(30_000)
    expect(partitions.sort()).toEqual([0, 0, 1, 1])
  }))

it('warns once of each misspelt field of a record, but not of the fields of a consumed one', () =>
  play(async (stage, client) => {
    const producer = client.producer()
    const misspelt = { value: 'x', header: { trace: '1' }, timestamp: 1 }
    await producer.send('a', [{ value: 'x' }, misspelt, misspelt])
    await producer.send('b', await client.consumer(inGroup).poll({ timeoutMs: 10_000 }))
    expect(await readAll(client, 'b')).toHaveLength(3)
    expect(stage.warnings.map(({ fields }) => fields.problem)).toEqual([
      'header is not an option of a record; did you mean headers?',
      'timestamp is not an option of a record; did you mean timestampMs?',
    ])
  }))

describe('onFailure', () => {
  const onFailure = { retryTopics: [{ topic: 'retry', delayMs: 10_000 }], deadLetterTopic: 'dead' }
  const writeRetries = (client: Client, ...delays: number[]) =>
    client.produce(
      'retry',
      delays.map((ms) => ({
        key: 'x',
        value: 'x',
        headers: [{ key: failureHeaders.due, value: `${client.clock.now() + ms}` }],
      })),
    )

  it('holds back a due retry during a pause', () =>
    play(async (stage, client) => {
      await writeRetries(client, 5_000)
      const consumer = client.consumer(inGroup)
      let count = 0
      void consumer.run({ onFailure, eachRecord: () => count++ })
      await stage.world.sleep(3_000)
      consumer.pause()
      await stage.world.sleep(10_000)
      expect(count).toBe(0)
      consumer.resume()
      await stage.until(() => count === 1)
    }))

  it.each([[[]], [[{ topic: 'retry', delayMs: 10 }]]])(
    'reads its own dead letter topic without an endless loop, with retry topics %j',
    (retryTopics) =>
      play(async (stage, client) => {
        await write(client, 'xy')
        succeeded(await client.admin.topics.create([{ name: 'retry' }]))
        let attemptCount = 0
        const running = client.consumer(inGroup).run({
          onFailure: { retryTopics, deadLetterTopic: 'a' },
          eachRecord: (record) => (valueAsString(record) === 'x' || ++attemptCount < 3) && fail(),
        })
        await Promise.race([running, stage.world.sleep(30_000)])
        const values = (await readAll(client, 'a')).map(valueAsString)
        expect([attemptCount, await committed(client)]).toEqual([3, values.length])
        expect(values.filter((value) => value === 'x')).toHaveLength(11)
        expect(stage.messages).toEqual([
          ...retryTopics.map(() => 'sent a record to a retry topic'),
          'sent a record to the dead letter topic',
          expect.stringContaining('leaving a record in the dead letter topic'),
        ])
      }),
  )

  it('keeps the retries of one key in order', () =>
    play(async (stage, client) => {
      await writeRetries(client, 0, 8_000, 4_000)
      const offsets: number[] = []
      void client
        .consumer(inGroup)
        .run({ ...byKey, onFailure, eachRecord: ({ offset }) => offsets.push(offset) && stage.world.sleep(100) })
      await stage.until(() => offsets.length === 3)
      expect(offsets).toEqual([0, 1, 2])
    }))

  it('forwards a record whose backoffs would exceed max.poll.interval.ms', () =>
    play(async (stage, client) => {
      await write(client, 'x')
      void client.consumer(inGroup).run({ onFailure: { attempts: 20, deadLetterTopic: 'dead' }, eachRecord: fail })
      await stage.world.sleep(310_000)
      expect(stage.messages).toEqual([
        ...Array(6).fill('a handler failed; trying the record again'),
        expect.stringContaining('forwarding a failed record early'),
        'sent a record to the dead letter topic',
      ])
      expect(await readAll(client, 'dead')).toHaveLength(1)
    }))

  it.each([35_000, 90_000])('outlasts an outage of %d ms while it forwards a record', (outageMs) =>
    play(async (stage, client) => {
      await write(client, 'x')
      succeeded(await client.admin.topics.create([{ name: 'dead' }]))
      let outage: Promise<unknown> | undefined
      const eachRecord = () => {
        if (outage === undefined) stage.broker.kill()
        outage ??= stage.world.sleep(outageMs).then(() => stage.broker.start())
        return fail()
      }
      const running = client.consumer(inGroup).run({ onFailure: { deadLetterTopic: 'dead' }, eachRecord })
      await Promise.race([running, stage.world.sleep(outageMs + 90_000)])
      expect(await committed(client)).toBe(1)
      expect(await readAll(client, 'dead')).not.toEqual([])
    }),
  )
})

describe('the KafkaJS API', () => {
  const kafkaOn = ({ world }: Stage, config: Partial<KafkaConfig> = {}) =>
    new Kafka({ brokers: ['broker:9092'], logLevel: logLevel.NOTHING, ...config }, world.node('worker').platform)

  it('continues after a session is lost inside a transaction', () =>
    play(async (stage, client) => {
      await write(client, 'x')
      const kafka = kafkaOn(stage)
      const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 6_000, heartbeatInterval: 500 })
      const producer = kafka.producer({ transactionalId: 'billing-1' })
      await producer.connect()
      await consumer.subscribe({ topic: 'a', fromBeginning: true })
      let count = 0
      await consumer.run({
        autoCommit: false,
        async eachMessage() {
          if (count++ === 0) {
            stage.world.network.cut('worker', 'broker')
            await stage.world.sleep(9_000)
            stage.world.network.heal()
          }
          const transaction = await producer.transaction()
          const topics = [{ topic: 'a', partitions: [{ partition: 0, offset: '1' }] }]
          await transaction.sendOffsets({ consumerGroupId: 'billing', topics }).then(
            () => transaction.commit(),
            (error: unknown) => transaction.abort().then(() => Promise.reject(error)),
          )
        },
      })
      await stage.world.sleep(60_000)
      expect([count, await committed(client)]).toEqual([2, 1])
    }))

  it.each([
    ['the same consumer', 1],
    ['another consumer of the process', 2],
  ])('rejects the offsets of a stalled handler after %s has got its partition', (_, consumerCount) =>
    play(async (stage, client) => {
      await write(client, 'x')
      const kafka = kafkaOn(stage)
      const outcomes: string[] = []
      let count = 0
      const eachMessage = async () => {
        const call = ++count
        if (call === 1) await stage.world.sleep(consumerCount === 1 ? 40_000 : 330_000)
        const producer = kafka.producer({ transactionalId: `billing-${call}` })
        await producer.connect()
        const transaction = await producer.transaction()
        const topics = [{ topic: 'a', partitions: [{ partition: 0, offset: '1' }] }]
        await transaction.sendOffsets({ consumerGroupId: 'billing', topics }).then(
          () => transaction.commit().then(() => outcomes.push(`${call} committed`)),
          () => transaction.abort().then(() => outcomes.push(`${call} rejected`)),
        )
      }
      for (let index = 0; index < consumerCount; index++) {
        const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 6_000, heartbeatInterval: 2_000 })
        await consumer.subscribe({ topic: 'a', fromBeginning: true })
        await consumer.run({ autoCommit: false, eachMessage })
        await stage.until(() => count > 0)
      }
      if (consumerCount === 1) {
        stage.world.network.cut('worker', 'broker')
        await stage.world.sleep(9_000)
        stage.world.network.heal()
      }
      await stage.until(() => outcomes.length === 2, 400_000)
      expect(outcomes.sort()).toEqual(['1 rejected', '2 committed'])
    }),
  )

  it('lets a handler await the stop of its own consumer', () =>
    play(async (stage, client) => {
      await write(client, 'x')
      const consumer = kafkaOn(stage).consumer({ groupId: 'billing' })
      await consumer.subscribe({ topic: 'a', fromBeginning: true })
      let isStopped = false
      await consumer.run({
        async eachMessage() {
          await consumer.stop()
          isStopped = true
        },
      })
      await stage.world.sleep(10_000)
      expect(isStopped).toBe(true)
    }))

  it('does not restart a consumer that is disconnected while it crashes', () =>
    play(async (stage, client) => {
      await write(client, 'x')
      const consumer = kafkaOn(stage).consumer({ groupId: 'billing', retry: { retries: 0 } })
      await consumer.subscribe({ topic: 'a', fromBeginning: true })
      let count = 0
      await consumer.run({ eachMessage: () => stage.world.sleep(1_000 * ++count).then(fail) })
      await stage.until(() => count === 1)
      await consumer.disconnect()
      await stage.world.sleep(20_000)
      expect(count).toBe(1)
    }))

  it('emits REQUEST_TIMEOUT if createTopics exceeds requestTimeout', () =>
    play(async (stage) => {
      const { disk } = stage.broker.node
      disk.latency = { ...disk.latency, sync: [500, 500] }
      const admin = kafkaOn(stage, { requestTimeout: 100, retry: { retries: 0 } }).admin()
      const apis: string[] = []
      admin.on(admin.events.REQUEST_TIMEOUT, ({ payload }) => apis.push(payload.apiName))
      await admin.connect()
      await Promise.allSettled([admin.createTopics({ topics: [{ topic: 'c' }], waitForLeaders: false })])
      expect(apis).toEqual(['CreateTopics'])
    }))

  it('emits RECEIVED_UNSUBSCRIBED_TOPICS if the leader assigns another topic', () =>
    play(async (stage) => {
      const assignment = { version: 0, assignment: { a: [0], b: [0] }, userData: Buffer.alloc(0) }
      const memberAssignment = AssignerProtocol.MemberAssignment.encode(assignment)
      const assigner: PartitionAssigner = (context) => ({
        ...PartitionAssigners.roundRobin(context),
        assign: async ({ members }) => members.map(({ memberId }) => ({ memberId, memberAssignment })),
      })
      const consumer = kafkaOn(stage).consumer({ groupId: 'billing', partitionAssigners: [assigner] })
      const events: unknown[] = []
      consumer.on(consumer.events.RECEIVED_UNSUBSCRIBED_TOPICS, ({ payload }) => events.push(payload))
      await consumer.subscribe({ topic: 'a' })
      await consumer.run({ eachMessage: fail })
      expect(events).toMatchObject([
        { assignedTopics: ['a', 'b'], topicsSubscribed: ['a'], topicsNotSubscribed: ['b'] },
      ])
    }))
})
