import { readFileSync } from 'node:fs'
import { ConnectionError } from '@ottla/client/connection'
import { ssdLatency, World } from '@ottla/platform/simulated'
import { type ErrorName, errorCodes, type MessageInput, type Uuid } from '@ottla/protocol'
import {
  type FetchRequest,
  type FetchResponse,
  fetchApi,
  fetchResponse,
  type ListOffsetsRequest,
  listOffsetsResponse,
} from '@ottla/protocol/messages'
import { DEFAULT_LOG_CONFIG, type PartitionLog } from '@ottla/storage'
import { openTestManager } from '@ottla/storage/testing'
import { expect, it } from 'vitest'
import { Partition } from '../replica/partition.ts'
import { ReplicationQuota } from '../replica/replication-quota.ts'
import { partitionImage } from '../testing/partition-image.ts'
import { batchOf, type Conversation, RecordedLeader } from '../testing/recorded-leader.ts'
import { TestInSync } from '../testing/test-in-sync.ts'
import { testConfig } from '../testing/test-settings.ts'
import { FollowedPartition } from './followed-partition.ts'
import { type LeaderConnection, ReplicaFetcher } from './replica-fetcher.ts'

const TOPIC = '62CVufFbAod23_ZEY5Iqlg'
const LEADER = 2
const BYTES_PER_SECOND = 10

type Answer = MessageInput<FetchResponse['responses'][number]['partitions'][number]>

/** A fake leader that sends the scripted responses, and then empty ones. */
class ScriptedLeader {
  readonly answers: Answer[] = []
  /** The fetch offset and last fetched epoch of each request that listed the partition. */
  readonly asked: [offset: number, lastEpoch: number][] = []
  /** The log start offset in the last such request. */
  startOffset = -1
  fetchCount = 0
  /** ListOffsets results by special timestamp. If undefined, ListOffsets never gets a response. */
  offsets: Readonly<Record<number, number>> | undefined
  readonly #hanging: ((error: ConnectionError) => void)[] = []
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  readonly connection = {
    isOpen: true,
    close: () => {
      for (const reject of this.#hanging) reject(new ConnectionError('closed', 'closed'))
    },
    send: (api: { key: number }, request: unknown) =>
      api.key === fetchApi.key ? this.#fetched(request as FetchRequest) : this.#offset(request as ListOffsetsRequest),
  } as unknown as LeaderConnection

  async #fetched({ topics, maxWaitMs }: FetchRequest): Promise<FetchResponse> {
    const [partition] = topics[0]?.partitions ?? []
    this.startOffset = partition?.logStartOffset ?? this.startOffset
    this.fetchCount += 1
    await this.#world.sleep(topics.length > 0 ? 1 : maxWaitMs)
    if (partition !== undefined) this.asked.push([partition.fetchOffset, partition.lastFetchedEpoch])
    const answer = partition === undefined ? undefined : this.answers.shift()
    const partitions = answer === undefined ? [] : [{ partitionIndex: 0, records: null, ...answer }]
    return fetchResponse.create({ sessionId: 7, responses: [{ topicId: TOPIC, partitions }] })
  }

  async #offset({ topics }: ListOffsetsRequest) {
    if (this.offsets === undefined) return new Promise<never>((_, reject) => this.#hanging.push(reject))
    const offset = this.offsets[topics[0]!.partitions[0]!.timestamp]!
    return listOffsetsResponse.create({ topics: [{ partitions: [{ offset }] }] })
  }
}

const batch = (baseOffset: number, epoch: number, count = 1) => batchOf(baseOffset, baseOffset + count - 1, epoch)

const rejection = (errorName: ErrorName): Answer => ({ errorCode: errorCodes[errorName], highWatermark: -1 })

interface Bench {
  readonly world: World
  readonly leader: ScriptedLeader
  readonly log: PartitionLog
  readonly followed: FollowedPartition
  readonly fetcher: ReplicaFetcher
}

/** Runs a test as broker 1, which opens logs and follows other brokers. */
async function withFollower(
  body: (follower: {
    readonly world: World
    readonly follow: (topicId: Uuid, leaderEpoch: number) => Promise<FollowedPartition>
    readonly fetchFrom: (connection: LeaderConnection) => ReplicaFetcher
  }) => Promise<void>,
): Promise<void> {
  const world = new World('fetcher')
  await world.run(async () => {
    const { platform } = world.node('broker')
    const { clock, logger } = platform
    const logs = await openTestManager(platform, { directories: ['/data'] })
    const fetchers: ReplicaFetcher[] = []
    await body({
      world,
      async follow(topicId, leaderEpoch) {
        const log = await logs.createLog({ topic: `t${topicId}`, topicId, partition: 0, config: DEFAULT_LOG_CONFIG })
        const image = partitionImage([1, LEADER], { leader: LEADER, leaderEpoch })
        const settings = { minInsyncReplicas: 1 }
        return new FollowedPartition(
          new Partition({ log, brokerId: 1, clock, image, settings, inSync: new TestInSync() }),
        )
      },
      fetchFrom(connection) {
        const fetcher = new ReplicaFetcher({
          leaderId: LEADER,
          connect: async () => connection,
          clock,
          logger,
          config: testConfig({ host: 'broker', port: 9092, directory: '/data' }),
          brokerEpoch: () => 11,
          quota: new ReplicationQuota(
            () => clock.monotonicMs(),
            () => BYTES_PER_SECOND,
          ),
        })
        fetchers.push(fetcher)
        return fetcher
      },
    })
    for (const fetcher of fetchers) fetcher.close()
  })
}

/** Runs a test with a follower whose log has three records of epoch 0. */
function withFetcher(body: (bench: Bench) => Promise<void>): Promise<void> {
  return withFollower(async ({ world, follow, fetchFrom }) => {
    const followed = await follow(TOPIC, 1)
    const { log } = followed
    for (const offset of [0, 1, 2]) await log.appendAsFollower(batch(offset, 0))
    const leader = new ScriptedLeader(world)
    await body({ world, leader, log, followed, fetcher: fetchFrom(leader.connection) })
  })
}

const conversations = JSON.parse(
  readFileSync(new URL('../../testdata/fetch-conversations.json', import.meta.url), 'utf8'),
) as Conversation[]

it.each(conversations)('sends the same requests as an Apache Kafka follower: $name', (conversation) =>
  withFollower(async ({ world, follow, fetchFrom }) => {
    const leader = new RecordedLeader(conversation, world)
    const fetcher = fetchFrom(leader.connection)
    const { partitions } = conversation.calls[0]!.asked
    const followed = await Promise.all(
      partitions.map(async ({ topicId, currentLeaderEpoch, fetchOffset, lastFetchedEpoch }) => {
        const one = await follow(topicId, currentLeaderEpoch)
        for (let offset = 0; offset < fetchOffset; offset += 1) {
          await one.log.appendAsFollower(batch(offset, lastFetchedEpoch))
        }
        return one
      }),
    )
    for (const one of followed) fetcher.add(one)
    await world.sleep(1_000)
    expect(leader.asked).toEqual(conversation.calls.map(({ asked }) => asked))
  }),
)

it("appends the leader's records and adopts its high watermark", () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    leader.answers.push({ highWatermark: 3, logStartOffset: 1, records: batch(3, 1) }, { highWatermark: 4 })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect([log.logEndOffset, log.highWatermark, log.logStartOffset]).toEqual([4, 4, 1])
    // The last request reports the log start offset, once it is stored.
    expect(leader.asked).toEqual([
      [3, 0],
      [4, 1],
      [4, 1],
    ])
  }))

it('skips a throttled partition until the quota allows more', () =>
  withFetcher(async ({ world, leader, followed, fetcher }) => {
    followed.partition.setSettings({ minInsyncReplicas: 1, followerReplicationThrottledReplicas: ['0:1'] })
    const records = batch(3, 1)
    leader.answers.push({ highWatermark: 9, logStartOffset: 0, records })
    fetcher.add(followed)
    const waitMs = (records.length / BYTES_PER_SECOND) * 1_000
    await world.sleep(waitMs - 500)
    expect(leader.asked).toHaveLength(1)
    await world.sleep(2_000)
    expect(leader.asked).toHaveLength(2)
  }))

it('truncates at the point of divergence, and fetches from there', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    leader.answers.push({ highWatermark: 1, divergingEpoch: { epoch: 0, endOffset: 1 } })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect([log.logEndOffset, leader.asked.at(-1)]).toEqual([1, [1, 0]])
  }))

it('ignores the high watermark in a response with a diverging epoch (KAFKA-14704)', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    const { logEndOffset, highWatermark } = log
    leader.answers.push({ highWatermark: logEndOffset, divergingEpoch: { epoch: 0, endOffset: 1 } })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect([log.logEndOffset, log.highWatermark]).toEqual([1, highWatermark])
    expect(highWatermark).toBeLessThan(1)
  }))

it('confirms a deletion only when the new log start offset is stored, and replicates meanwhile', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    world.node('broker').disk.latency = { ...ssdLatency, sync: [2_000, 2_000] }
    leader.answers.push(
      { highWatermark: 3, logStartOffset: 2, records: batch(3, 1) },
      { highWatermark: 4, logStartOffset: 2, records: batch(4, 1) },
    )
    fetcher.add(followed)
    await world.sleep(1_500)
    expect([log.logStartOffset, log.logEndOffset, leader.startOffset]).toEqual([2, 5, 0])
    expect(leader.fetchCount).toBeLessThan(20)
    await world.sleep(10_000)
    expect(leader.startOffset).toBe(2)
  }))

it("restarts its log at the leader's log start offset, even within a batch", () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    leader.offsets = { [-1]: 20, [-2]: 12 }
    leader.answers.push(rejection('OFFSET_OUT_OF_RANGE'), {
      highWatermark: 15,
      logStartOffset: 12,
      records: batch(10, 1, 5),
    })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect(leader.asked).toEqual([
      [3, 0],
      [12, -1],
      [15, 1],
      [15, 1],
    ])
    expect([log.logStartOffset, log.logEndOffset, log.highWatermark]).toEqual([12, 15, 15])
  }))

it('truncates to the log end offset of an uncleanly elected leader', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    leader.offsets = { [-1]: 2, [-2]: 0 }
    leader.answers.push(rejection('OFFSET_OUT_OF_RANGE'))
    fetcher.add(followed)
    await world.sleep(1_000)
    expect([log.logEndOffset, leader.asked.at(-1)]).toEqual([2, [2, 0]])
  }))

it('retries quickly if the leader has not seen its election yet, and backs off after other errors', () =>
  withFetcher(async ({ world, leader, followed, fetcher }) => {
    leader.answers.push(rejection('UNKNOWN_LEADER_EPOCH'), rejection('UNKNOWN_LEADER_EPOCH'))
    fetcher.add(followed)
    await world.sleep(100)
    expect(leader.asked).toHaveLength(3)
    leader.answers.push(rejection('KAFKA_STORAGE_ERROR'))
    await fetcher.remove(followed)
    const again = new FollowedPartition(followed.partition)
    fetcher.add(again)
    await world.sleep(900)
    expect(leader.asked).toHaveLength(4)
    await world.sleep(1_000)
    expect(leader.asked).toHaveLength(5)
  }))

it('does not block a role change on an unresponsive leader', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    leader.answers.push(rejection('OFFSET_OUT_OF_RANGE'))
    fetcher.add(followed)
    await world.sleep(100)
    expect(leader.asked).toHaveLength(1)
    expect(fetcher.remove(followed)).toBeUndefined()
    expect(log.logEndOffset).toBe(3)
  }))

/** The ListOffsets results of a leader without tiered storage, whose local log has the offsets from `start` to 30. */
const withoutTiering = (start: number) => ({ [-1]: 30, [-2]: start, [-4]: start, [-5]: -1, [-6]: -1 })

it.each([
  ['ignores the start of a leader without tiered storage', {}, 0],
  ['adopts the start of a leader that knows what it has to copy', { [-6]: 2 }, 2],
  ['adopts the start of a leader that has copied segments', { [-5]: 29 }, 2],
  ['adopts the start of a leader that has not loaded its remote metadata', { [-4]: 20 }, 2],
])('%s, and follows a later DeleteRecords, in a tiered log', (_, offsets, expected) =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    log.setConfig({ ...DEFAULT_LOG_CONFIG, isTiered: true })
    leader.offsets = { ...withoutTiering(2), ...offsets }
    leader.answers.push({ highWatermark: 4, logStartOffset: 2, records: batch(3, 1) })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect([log.retainedStartOffset, log.logEndOffset]).toEqual([expected, 4])
    followed.adopt({ highWatermark: 4, logStartOffset: 3 })
    expect(log.retainedStartOffset).toBe(3)
  }),
)

it('keeps the remote part when it restarts at the local start of a leader without tiered storage', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    log.setConfig({ ...DEFAULT_LOG_CONFIG, isTiered: true })
    leader.offsets = withoutTiering(20)
    leader.answers.push(rejection('OFFSET_OUT_OF_RANGE'), {
      highWatermark: 21,
      logStartOffset: 20,
      records: batch(20, 1),
    })
    fetcher.add(followed)
    await world.sleep(1_000)
    expect(log).toMatchObject({
      retainedStartOffset: 0,
      logStartOffset: 20,
      logEndOffset: 21,
      areRemoteEpochsLost: true,
    })
  }))

it('reports a remedy if it must copy its log again but stays an eligible leader replica', () =>
  withFetcher(async ({ world, leader, log, followed, fetcher }) => {
    const { partition } = followed
    log.setConfig({ ...log.config, isCompacted: true })
    log.markOutdated()
    partition.update({ ...partition.image, isr: [LEADER], eligibleLeaderReplicas: [1] })
    for (let count = 0; count < 100; count += 1) leader.answers.push({ highWatermark: 3 })
    fetcher.add(followed)
    await world.sleep(50_000)
    expect(world.log.errors()).toEqual([])
    await world.sleep(20_000)
    expect(world.log.errors().map(({ message }) => message)).toEqual([expect.stringContaining('min.insync.replicas')])
    expect(log.logEndOffset).toBe(3)
    partition.update({ ...partition.image, eligibleLeaderReplicas: [] })
    await world.sleep(3_000)
    expect(log.isCopying).toBe(true)
  }))
