import { TransientError } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import {
  type ShareAcknowledgeRequest,
  type ShareFetchRequest,
  type ShareGroupHeartbeatRequest,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ConnectionError } from '../connection/connection-error.ts'
import { json, string } from '../serde/index.ts'
import { StubCluster } from '../testing/stub-cluster.ts'
import { type AcknowledgementOutcome, acknowledgeTypes } from './acknowledgements.ts'
import { ShareConsumer, type ShareConsumerOptions } from './share-consumer.ts'
import type { ShareRecord } from './share-record.ts'

type Worker = ShareConsumer<ShareRecord<unknown, unknown>>

const LOCK_MS = 30_000
let world: World
let stub: StubCluster
/** The responses to the next fetches of partition 0. */
let offers: object[]
/** The acknowledgements that the broker has received, such as `accept 0-2`. */
let told: string[]
let acknowledgeError: ErrorName | undefined
let outcomes: AcknowledgementOutcome[]
const open: Worker[] = []

beforeEach(() => {
  world = new World(5)
  stub = new StubCluster(world.node('worker').platform)
  stub.createTopic('t', 1)
  offers = []
  told = []
  outcomes = []
  acknowledgeError = undefined
  const topicId = stub.metadata.topic('t')!.id!
  const answer = (partition: object) => [{ topicId, partitions: [{ partitionIndex: 0, ...partition }] }]
  stub.answers.set(shareGroupHeartbeatApi.key, ({ memberEpoch }: ShareGroupHeartbeatRequest) => ({
    memberEpoch: memberEpoch === 0 ? 1 : memberEpoch,
    heartbeatIntervalMs: 5_000,
    assignment: memberEpoch === 0 ? { topicPartitions: [{ topicId, partitions: [0] }] } : null,
  }))
  stub.answers.set(shareFetchApi.key, async (request: ShareFetchRequest) => {
    const acknowledgeErrorCode = note(request)
    await world.sleep(offers.length === 0 ? request.maxWaitMs : 1)
    return { acquisitionLockTimeoutMs: LOCK_MS, responses: answer({ acknowledgeErrorCode, ...offers.shift() }) }
  })
  stub.answers.set(shareAcknowledgeApi.key, (request: ShareAcknowledgeRequest) => ({
    responses: answer({ errorCode: note(request) }),
  }))
})

afterEach(async () => {
  for (const consumer of open.splice(0)) await world.run(() => consumer.close({ timeoutMs: 0 }))
})

function note({ topics }: Pick<ShareAcknowledgeRequest, 'topics'>): number {
  const batches = topics.flatMap(({ partitions }) => partitions.flatMap((one) => one.acknowledgementBatches))
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    told.push(`${Object.keys(acknowledgeTypes)[types[0]!]} ${firstOffset}-${lastOffset}`)
  }
  return acknowledgeError === undefined || batches.length === 0 ? 0 : errorCodes[acknowledgeError]
}

function batchOf(baseOffset: number, values: readonly string[]): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset })
  for (const value of values) builder.append(0, null, Buffer.from(value), [])
  return builder.buildSync()
}

function offer(firstOffset: number, ...values: string[]): void {
  const acquiredRecords = [{ firstOffset, lastOffset: firstOffset + values.length - 1, deliveryCount: 1 }]
  offers.push({ records: batchOf(firstOffset, values), acquiredRecords })
}

function consume(options: ShareConsumerOptions<unknown, unknown> = {}): Worker {
  const onAcknowledged = (outcome: AcknowledgementOutcome) => void outcomes.push(outcome)
  const settings = { groupId: 'g', topics: 't', value: string(), onAcknowledged, ...options }
  const consumer: Worker = new ShareConsumer(stub.cluster, settings)
  open.push(consumer)
  return consumer
}

const asked = (api: string, field: string) =>
  stub.asked.filter((one) => one.api === api).map(({ request }) => request[field])
const values = async (consumer: Worker, recordsMax = 500) =>
  (await consumer.poll({ timeoutMs: 5_000, recordsMax })).map(({ value }) => value)
const explicit = { shareAcknowledgementMode: 'explicit' } as const

/** Overrides the response to the next request of an API. */
function once(key: number, answer: () => unknown): void {
  const usual = stub.answers.get(key)!
  stub.answers.set(key, () => {
    stub.answers.set(key, usual)
    return answer()
  })
}

describe('acknowledgements', () => {
  it('accepts a record when the loop requests the next, and releases the record at which it exits', () =>
    world.run(async () => {
      offer(0, 'a', 'b', 'c', 'd', 'e', 'f')
      const consumer = consume()
      for await (const record of consumer) {
        if (record.value === 'c') record.reject()
        if (record.value !== 'e') continue
        await world.sleep(1_000)
        expect(told).toEqual(['accept 0-1', 'reject 2-2', 'accept 3-3'])
        break
      }
      await consumer.close()
      expect(told.slice(3)).toEqual(['release 4-5'])
      expect(asked('ShareAcknowledge', 'shareSessionEpoch')).toEqual([1, -1])
      expect(asked('ShareGroupHeartbeat', 'memberEpoch')).toEqual([0, -1])
    }))

  it("sends a batch's acknowledgements with the next fetch, as one range", () =>
    world.run(async () => {
      offer(0, 'a', 'b', 'c')
      offer(3, 'd')
      const consumer = consume()
      for await (const batch of consumer.batches()) if (batch.recordCount === 1) void consumer.close()
      await consumer.close()
      expect(told).toEqual(['accept 0-2', 'accept 3-3'])
      expect(stub.asked.flatMap(({ request }) => request.shareSessionEpoch ?? [])).toEqual([0, 1, -1])
    }))

  it("sends only explicit acknowledgements in explicit mode, sorted, and keeps each record's first one", () =>
    world.run(async () => {
      offer(0, 'a', 'b', 'c', 'd')
      const consumer = consume(explicit)
      const [a, b, c] = await consumer.poll()
      await consumer.poll({ timeoutMs: 100 })
      c!.release()
      b!.accept()
      a!.accept()
      expect(() => a!.reject()).toThrow('cannot reject t-0 at offset 0: it is already accepted')
      await consumer.commit()
      expect(told).toEqual(['accept 0-1', 'release 2-2'])
    }))

  it('rejects the next commit once after a failed acknowledgement', () =>
    world.run(async () => {
      offer(0, 'a')
      const consumer = consume()
      acknowledgeError = 'INVALID_RECORD_STATE'
      await values(consumer)
      await values(consumer)
      expect(outcomes).toMatchObject([{ topic: 't', error: { errorName: 'INVALID_RECORD_STATE' } }])
      await expect(consumer.commit()).rejects.toMatchObject({ errorName: 'INVALID_RECORD_STATE' })
      await consumer.commit()
    }))
})

describe('acquired records', () => {
  it('delivers only acquired records, with their delivery counts, and acknowledges gaps of any size', () =>
    world.run(async () => {
      const far = 2 ** 40
      offers.push({
        records: Buffer.concat([batchOf(0, ['a', 'b', 'c', 'd']), batchOf(far, ['e', 'f'])]),
        acquiredRecords: [
          { firstOffset: 1, lastOffset: 1, deliveryCount: 3 },
          { firstOffset: 3, lastOffset: far, deliveryCount: 1 },
        ],
      })
      const consumer = consume()
      const records = await consumer.poll()
      expect(records.map(({ value, deliveryCount }) => `${value}${deliveryCount}`)).toEqual(['b3', 'd1', 'e1'])
      await consumer.commit()
      expect(told).toEqual(['accept 1-1', 'accept 3-3', `gap 4-${far - 1}`, `accept ${far}-${far}`])
    }))

  it('releases corrupt or missing records, and reports the corruption after the valid ones', () =>
    world.run(async () => {
      const damaged = batchOf(1, ['b', 'c'])
      damaged[damaged.length - 2]! ^= 1
      const acquiredRecords = [{ firstOffset: 0, lastOffset: 5, deliveryCount: 1 }]
      offers.push({ records: Buffer.concat([batchOf(0, ['a']), damaged]), acquiredRecords })
      const consumer = consume()
      expect(await values(consumer)).toEqual(['a'])
      await expect(values(consumer)).rejects.toThrow('t-0 at offset 1: the checksum is wrong')
      await consumer.commit()
      expect(told).toEqual(['accept 0-0', 'release 1-5'])
    }))

  it('releases an undecodable record, or rejects it if such records are skipped', () =>
    world.run(async () => {
      offer(0, '1', '{', '3')
      const stopping = consume({ value: json() })
      expect(await values(stopping)).toEqual([1, 3])
      await expect(values(stopping)).rejects.toMatchObject({ name: 'DeserializationError', offset: 1 })
      await stopping.close()
      offer(3, '{', '5')
      const later = { deserialize: async (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()) }
      const skipping = consume({ value: later, undecodable: 'skip' })
      expect(await values(skipping)).toEqual([5])
      await skipping.commit()
      expect(told).toEqual(['accept 0-0', 'release 1-1', 'accept 2-2', 'reject 3-3', 'accept 4-4'])
    }))
})

describe('locks', () => {
  it('renews the locks of unacknowledged records while the application is working', () =>
    world.run(async () => {
      offer(0, 'a', 'b', 'c')
      const consumer = consume()
      await values(consumer, 1)
      await values(consumer, 1)
      await world.sleep(LOCK_MS + 5_000)
      expect(told).toEqual(['accept 0-0', 'renew 1-2', 'renew 1-2'])
      expect(await values(consumer)).toEqual(['c'])
      await consumer.commit()
    }))

  it('lets the locks of undelivered records expire after the loop exits', () =>
    world.run(async () => {
      offer(0, 'a', 'b')
      for await (const _ of consume()) break
      await world.sleep(LOCK_MS)
      expect(told).toEqual(['release 0-0'])
    }))

  it('delivers no record whose lock has expired, and fails its acknowledgement locally', () =>
    world.run(async () => {
      offer(0, 'a', 'b')
      const consumer = consume({ shareAutoRenew: false })
      const [first] = await consumer.poll({ recordsMax: 1 })
      await world.sleep(LOCK_MS - 1_000)
      first!.renew()
      await world.sleep(LOCK_MS + 1_000)
      expect(await values(consumer)).toEqual([])
      await expect(consumer.commit()).rejects.toThrow('t-0: the lock on the records expired after 30000 ms')
      expect(told).toEqual(['renew 0-1'])
    }))

  it.each(['refuses', 'is too old for'])(
    'stops renewing at a broker that %s renewal, and still accepts records',
    (kind) =>
      world.run(async () => {
        offer(0, 'a')
        const consumer = consume()
        await values(consumer)
        if (kind === 'refuses') acknowledgeError = 'INVALID_RECORD_STATE'
        else stub.versions.set(shareAcknowledgeApi.key, 1)
        await world.sleep(LOCK_MS - 1_000)
        acknowledgeError = undefined
        await consumer.commit()
        expect(outcomes.map(({ ranges, error }) => `${ranges[0]!.type} ${error === undefined}`)).toEqual([
          'renew false',
          'accept true',
        ])
      }),
  )

  it('releases all records and leaves if the application is stuck, and rejoins on the next read', () =>
    world.run(async () => {
      offer(0, 'a', 'b')
      const consumer = consume({ maxPollIntervalMs: 4_000 })
      await values(consumer, 1)
      await world.sleep(4_500)
      expect(asked('ShareAcknowledge', 'shareSessionEpoch')).toEqual([-1])
      offer(2, 'c')
      expect(await values(consumer)).toEqual(['c'])
      expect(asked('ShareGroupHeartbeat', 'memberEpoch')).toEqual([0, -1, 0])
      expect(told).toEqual(['release 1-1'])
    }))
})

describe('failures', () => {
  it.each([
    ['session', () => ({ errorCode: errorCodes.SHARE_SESSION_NOT_FOUND })],
    ['connection', () => Promise.reject(new ConnectionError('closed', 'lost'))],
  ])('drops the records of a lost %s, and opens a new session', (_, failure) =>
    world.run(async () => {
      offer(0, 'a', 'b')
      const consumer = consume()
      await values(consumer, 1)
      once(shareAcknowledgeApi.key, failure)
      await expect(consumer.commit()).rejects.toThrow()
      offer(0, 'again')
      expect(await values(consumer)).toEqual(['again'])
      expect(asked('ShareFetch', 'shareSessionEpoch')).toEqual([0, 0])
      expect(asked('ShareFetch', 'topics')[1]).toMatchObject([{ partitions: [{ partitionIndex: 0 }] }])
    }),
  )

  it('drops the records of a partition whose leader has moved', () =>
    world.run(async () => {
      offer(0, 'a', 'b')
      const consumer = consume()
      await values(consumer, 1)
      acknowledgeError = 'NOT_LEADER_OR_FOLLOWER'
      await expect(consumer.commit()).rejects.toMatchObject({ errorName: 'NOT_LEADER_OR_FOLLOWER' })
      offers.push({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
      offer(0, 'again')
      expect(await values(consumer)).toEqual(['again'])
    }))

  it('keeps consuming without a coordinator, and rejoins when it is fenced', () =>
    world.run(async () => {
      const consumer = consume()
      await consumer.poll()
      once(shareGroupHeartbeatApi.key, () => ({ errorCode: errorCodes.NOT_COORDINATOR }))
      await values(consumer)
      once(shareGroupHeartbeatApi.key, () => ({ errorCode: errorCodes.FENCED_MEMBER_EPOCH }))
      await values(consumer)
      offer(0, 'a')
      expect(await values(consumer)).toEqual(['a'])
      expect(asked('ShareGroupHeartbeat', 'memberEpoch')).toEqual([0, 1, 1, 1, 0])
      expect(asked('ShareGroupHeartbeat', 'subscribedTopicNames')).toEqual([['t'], null, ['t'], null, ['t']])
    }))

  it('joins again if its group no longer exists', () =>
    world.run(async () => {
      const consumer = consume()
      await consumer.poll()
      once(shareGroupHeartbeatApi.key, () => ({ errorCode: errorCodes.GROUP_ID_NOT_FOUND }))
      await values(consumer)
      await values(consumer)
      expect(asked('ShareGroupHeartbeat', 'memberEpoch').slice(0, 3)).toEqual([0, 1, 0])
    }))

  it('reports broker errors to the application, and retries on the next read', () =>
    world.run(async () => {
      once(shareGroupHeartbeatApi.key, () => ({ errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage: 'other type' }))
      offers.push({ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED })
      offer(0, 'a')
      const consumer = consume()
      await expect(values(consumer)).rejects.toThrow('group g: other type')
      await expect(values(consumer)).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
      expect(await values(consumer)).toEqual(['a'])
    }))

  it('explains invalid options', () => {
    expect(() => consume({ groupId: undefined })).toThrow('needs a groupId')
    expect(() => consume({ autoOffsetReset: 'earliest' } as object)).toThrow('set share.auto.offset.reset on the group')
    expect(() => consume({ topics: /t/ as never })).toThrow('not by pattern')
  })
})

describe('run', () => {
  it('respects concurrency, applies onFailure, and finishes running handlers before it closes', () =>
    world.run(async () => {
      offer(0, 'a', 'bad', 'c', 'd', 'e', 'f', 'g')
      const consumer = consume()
      const active = new Set<unknown>()
      let activeMax = 0
      await consumer.run({
        concurrency: 3,
        onFailure: (_error, { deliveryCount }) => (deliveryCount === 1 ? 'reject' : 'release'),
        async eachRecord({ value }) {
          activeMax = Math.max(activeMax, active.add(value).size)
          if (value === 'f') void consumer.close()
          await world.sleep(2_000)
          active.delete(value)
          if (value === 'bad') throw new Error('bad')
        },
      })
      await consumer.close()
      expect(activeMax).toBe(3)
      expect(told).toEqual(['accept 0-0', 'reject 1-1', 'accept 2-2', 'release 6-6', 'accept 3-5'])
    }))

  it('rejects with the error if there is no onFailure, and releases the record after the backoff', () =>
    world.run(async () => {
      offer(0, 'a')
      const consumer = consume()
      const eachBatch = () => world.sleep(10).then(() => Promise.reject(new Error('bad')))
      await expect(consumer.run({ eachBatch, concurrency: 2 })).rejects.toThrow('bad')
      await consumer.commit()
      expect(told).toEqual([])
      await world.sleep(1_500)
      expect(told).toEqual(['release 0-0'])
    }))
})

describe('retry', () => {
  it('renews the lock during a long backoff, even after the loop exits, and then releases', () =>
    world.run(async () => {
      offer(0, 'a', 'b')
      const consumer = consume({ maxPollIntervalMs: 600_000 })
      for await (const record of consumer) {
        if (record.value === 'a') record.retry(new Error('busy'), { delayMs: 40_000 })
        else break
      }
      await consumer.commit()
      await world.sleep(41_000)
      expect(told).toEqual(['release 1-1', 'renew 0-0', 'renew 0-0', 'release 0-0'])
    }))

  it('reports no failure if the lock expires during the backoff', () =>
    world.run(async () => {
      offer(0, 'a')
      const consumer = consume({ shareAutoRenew: false, retry: { backoffMs: 2 * LOCK_MS } })
      const [record] = await consumer.poll()
      record!.retry()
      await world.sleep(3 * LOCK_MS)
      await consumer.commit()
      expect([told, outcomes]).toEqual([[], []])
    }))

  it.each(['skip', 'stop'] as const)('keeps records locked while a deserializer is unavailable (%s)', (undecodable) =>
    world.run(async () => {
      offer(0, 'a', 'b', 'c')
      let isDown = true
      const deserialize = async (bytes: Uint8Array) => {
        if (isDown && bytes[0] !== 0x61) throw new TransientError('503')
        return Buffer.from(bytes).toString()
      }
      const consumer = consume({ value: { deserialize }, undecodable })
      expect(await consumer.poll({ timeoutMs: LOCK_MS + 5_000 })).toEqual([])
      isDown = false
      expect((await consumer.poll({ timeoutMs: 10_000 })).map(({ value }) => value)).toEqual(['a', 'b', 'c'])
      await consumer.commit()
      expect(told).toEqual(['renew 0-2', 'renew 0-2', 'accept 0-2'])
    }),
  )

  it('rejects invalid options', () => {
    expect(() => consume({ retry: { backoffMs: -1 } })).toThrow('retry.backoffMs=-1: expected a number from 0')
    expect(() => consume({ retry: { attempts: 3 } as object })).toThrow('set share.delivery.count.limit on the group')
  })
})

it('delivers the intact batches after damaged ones, and releases only the damaged', () =>
  world.run(async () => {
    const batches = [...'abcd'].map((value, offset) => batchOf(offset, [value]))
    for (const index of [0, 2]) batches[index]!.fill(9, -2)
    offers.push({
      records: Buffer.concat(batches),
      acquiredRecords: [{ firstOffset: 0, lastOffset: 3, deliveryCount: 1 }],
    })
    const consumer = consume()
    expect(await values(consumer)).toEqual(['b', 'd'])
    await expect(values(consumer)).rejects.toMatchObject({ errorName: 'CORRUPT_MESSAGE' })
    await consumer.commit()
    expect(told.sort()).toEqual(['accept 1-1', 'accept 3-3', 'release 0-0', 'release 2-2'])
  }))

it('closes a session without partitions after its last acknowledgement (KAFKA-20736)', () =>
  world.run(async () => {
    offer(0, 'a')
    const [record] = await consume(explicit).poll()
    once(shareGroupHeartbeatApi.key, () => ({ memberEpoch: 2, assignment: { topicPartitions: [] } }))
    await world.sleep(6_000)
    record!.accept()
    await world.sleep(100)
    expect([told, asked('ShareAcknowledge', 'shareSessionEpoch').at(-1)]).toEqual([['accept 0-0'], -1])
  }))

it('goes on after onAcknowledged has thrown (KAFKA-19840)', () =>
  world.run(async () => {
    offer(0, 'a')
    offer(1, 'b')
    const consumer = consume({
      onAcknowledged: () => {
        throw new Error('no metrics')
      },
    })
    expect([await values(consumer), await values(consumer), await values(consumer)]).toEqual([['a'], ['b'], []])
  }))
