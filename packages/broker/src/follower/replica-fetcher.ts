import type { BrokerConfig } from '@ottla/broker-config'
import { type Connection, ConnectionError } from '@ottla/client/connection'
import { assert, backoffAfter, type Clock, type Logger, rateLimited } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError } from '@ottla/protocol'
import { type FetchResponse, fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { BatchView, CorruptBatchError } from '@ottla/protocol/record'
import { StorageError } from '@ottla/storage'
import type { ReplicationCounters } from '../replica/replication-metrics.ts'
import type { ReplicationQuota } from '../replica/replication-quota.ts'
import { acceptableBatches, keptOffset } from './followed-log.ts'
import type { FollowedPartition } from './followed-partition.ts'
import { FollowerSession } from './follower-session.ts'

type PartitionData = FetchResponse['responses'][number]['partitions'][number]
/** As much of a connection as a fetcher uses. */
export type LeaderConnection = Pick<Connection, 'send' | 'isOpen' | 'close'>

export interface ReplicaFetcherOptions {
  readonly leaderId: number
  readonly connect: () => Promise<LeaderConnection>
  readonly clock: Clock
  readonly logger: Logger
  readonly config: BrokerConfig
  readonly brokerEpoch: () => number
  /** Shared by all fetchers of this broker. */
  readonly quota: ReplicationQuota
  readonly counters?: Pick<ReplicationCounters, 'bytesIn' | 'reassignmentBytesIn'>
}

/**
 * Fetches partitions from one leader, one request after the other: the offset in a request says that all below is written
 * here, which is what the leader counts for acks=all. What comes goes into the log as it is, in one write per partition.
 */
export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions
  readonly #session: FollowerSession
  readonly #troubleLogger: Logger
  #connection: LeaderConnection | undefined
  #partitionCount = 0
  #isClosed = false
  /** Ends a pause. */
  #wake: (() => void) | undefined

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options
    this.#session = new FollowerSession(options.config.replicaFetchMaxBytes)
    this.#troubleLogger = rateLimited(options.logger, options.clock, TROUBLE_INTERVAL_MS)
    void this.#run()
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  /** Begins with the next request. That the leader leads something is known by now, so there is no reason to pause. */
  add(followed: FollowedPartition): void {
    this.#partitionCount += 1
    const { restMs } = followed.partition
    if (restMs > 0) followed.retry = this.#options.clock.setTimer(restMs, () => this.#begin(followed))
    else this.#begin(followed)
  }

  /** Resolves when nothing that this leader has sent is on its way into the log; `undefined` where nothing is. */
  remove(followed: FollowedPartition): Promise<void> | undefined {
    this.#partitionCount -= 1
    followed.end()
    this.#session.remove(followed)
    return followed.work
  }

  /** Waits for nothing: an attempt to connect to a machine that is gone takes long. To be called when nothing is followed any more. */
  close(): void {
    this.#isClosed = true
    this.#connection?.close()
    this.#wake?.()
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      if (this.#session.isEmpty) {
        await this.#pause()
        continue
      }
      try {
        await this.#fetch()
      } catch (error) {
        if (!(error instanceof ConnectionError) && !(error instanceof KafkaError)) throw error
        this.#connection?.close()
        if (this.#isClosed) return
        this.#session.restart()
        this.#troubleLogger.warn({ leaderId: this.#options.leaderId, error }, 'no answer from a leader; retrying')
        await this.#pause(this.#options.config.replicaFetchBackoffMs)
      }
    }
  }

  /** Until there is a partition more, and at the most for so long. */
  #pause(maxMs?: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = maxMs === undefined ? undefined : this.#options.clock.setTimer(maxMs, () => this.#wake?.())
      this.#wake = () => {
        this.#wake = undefined
        timer?.cancel()
        resolve()
      }
    })
  }

  #begin(followed: FollowedPartition): void {
    // A log can also go offline without its directory. A fetch would claim records that it cannot serve.
    if (followed.isOver || followed.log.failure !== undefined) return
    void this.#unlessItFails(followed, this.#prepare(followed))
  }

  async #prepare(followed: FollowedPartition): Promise<void> {
    const { log } = followed
    // What this broker has appended as a leader may be on its way to the file.
    await log.whenWritten()
    // Nothing tells where such a log and the leader's part. What is committed is the same in both.
    if (!followed.isOver && log.leaderEpoch === -1 && log.highWatermark < log.logEndOffset) {
      await this.#truncate(followed, log.highWatermark)
    }
    if (followed.isOver) return
    this.#session.add(followed)
    this.#wake?.()
  }

  async #fetch(): Promise<void> {
    const { config, brokerEpoch } = this.#options
    const connection = await this.#connected()
    const asked = this.#session.next()
    const response = await connection.send(
      fetchApi,
      {
        replicaState: { replicaId: config.nodeId, replicaEpoch: brokerEpoch() },
        maxWaitMs: config.replicaFetchWaitMaxMs,
        minBytes: config.replicaFetchMinBytes,
        maxBytes: config.replicaFetchResponseMaxBytes,
        ...asked,
      },
      { timeoutMs: config.replicaSocketTimeoutMs },
    )
    const errorName = errorNameOf(response.errorCode)
    if (errorName !== 'NONE') {
      this.#session.restart()
      if (SESSION_ERRORS.includes(errorName)) return
      throw new KafkaError(errorName, `the leader refuses a fetch`)
    }
    this.#session.answered(response.sessionId)
    await this.#take(response)
  }

  async #connected(): Promise<LeaderConnection> {
    if (this.#connection?.isOpen) return this.#connection
    const connection = await this.#options.connect()
    this.#connection = connection
    // Nothing that was told over another connection holds here.
    this.#session.restart()
    if (this.#isClosed) connection.close()
    return connection
  }

  async #take(response: FetchResponse): Promise<void> {
    const works: Promise<void>[] = []
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const followed = this.#session.asked(topicId, data.partitionIndex)
        if (followed === undefined || followed.isOver) {
          this.#session.missed(topicId, data.partitionIndex)
          continue
        }
        const work = this.#apply(followed, data)
        if (work !== undefined) works.push(work)
      }
    }
    if (works.length > 0) await Promise.all(works)
  }

  /** What it gives resolves when the log has what the leader sent. */
  #apply(followed: FollowedPartition, data: PartitionData): Promise<void> | undefined {
    const errorName = errorNameOf(data.errorCode)
    if (errorName === 'OFFSET_OUT_OF_RANGE') return this.#done(followed, this.#findPlace(followed))
    if (errorName !== 'NONE') {
      this.#retryLater(followed, errorName)
      return undefined
    }
    followed.failureCount = 0
    followed.leaderHighWatermark = data.highWatermark
    if (data.divergingEpoch.endOffset >= 0) {
      return this.#done(followed, this.#truncate(followed, keptOffset(followed.log, data.divergingEpoch)))
    }
    if (data.records === null || data.records.length === 0) {
      const { logStartOffset } = followed.log
      followed.partition.follow(data)
      // The leader may wait for it to delete records as well.
      if (followed.log.logStartOffset !== logStartOffset) this.#session.moved(followed)
      return undefined
    }
    return this.#done(followed, this.#append(followed, data, data.records))
  }

  async #done(followed: FollowedPartition, work: Promise<void>): Promise<void> {
    await this.#unlessItFails(followed, work)
    this.#session.moved(followed)
  }

  async #unlessItFails(followed: FollowedPartition, work: Promise<void>): Promise<void> {
    try {
      await work
    } catch (error) {
      // The storage has logged what is wrong with a disk. Where that is full there may be room later.
      if (error instanceof StorageError) this.#retryLater(followed, 'KAFKA_STORAGE_ERROR')
      else if (error instanceof ConnectionError) this.#retryLater(followed, 'NETWORK_EXCEPTION', error.message)
      else throw error
    }
  }

  /** Does something to the log. The next role of the replica waits for that, and for nothing that a leader has to say. */
  async #change<Result>(followed: FollowedPartition, change: () => Promise<Result>): Promise<Result> {
    const changing = change()
    const ended = () => {
      followed.work = undefined
    }
    followed.work = changing.then(ended, ended)
    return changing
  }

  async #append(followed: FollowedPartition, data: PartitionData, records: Uint8Array): Promise<void> {
    const { log, partition } = followed
    let batches: Uint8Array
    try {
      batches = acceptableBatches(records, followed.leaderEpoch)
    } catch (error) {
      if (!(error instanceof CorruptBatchError)) throw error
      this.#retryLater(followed, 'CORRUPT_MESSAGE', error.message)
      return
    }
    let appended = await this.#change(followed, () => log.appendAsFollower(batches))
    if (appended.errorName === 'OFFSET_OUT_OF_RANGE' && !followed.isOver) {
      // The log was begun, or cut, within this batch: where records are deleted, the leader's begins anywhere.
      await this.#truncate(followed, new BatchView(batches).baseOffset)
      if (followed.isOver) return
      appended = await this.#change(followed, () => log.appendAsFollower(batches))
    }
    const { errorName, errorMessage } = appended
    if (followed.isOver) return
    if (errorName !== 'NONE') {
      this.#retryLater(followed, errorName, errorMessage)
      return
    }
    this.#options.counters?.bytesIn.add(batches.length)
    if (partition.isBeingAdded) this.#options.counters?.reassignmentBytesIn.add(batches.length)
    partition.follow(data, batches.length)
    if (partition.isThrottledFollower) this.#count(followed, data, batches.length)
  }

  /** A partition that is behind stays out of the requests until the quota allows more. */
  #count(followed: FollowedPartition, { highWatermark }: PartitionData, sizeBytes: number): void {
    const { clock, quota } = this.#options
    quota.record(sizeBytes)
    const { waitMs } = quota
    if (waitMs === 0 || highWatermark <= followed.log.logEndOffset) return
    this.#session.remove(followed)
    // The rate may be raised meanwhile.
    followed.retry = clock.setTimer(Math.min(waitMs, QUOTA_CHECK_MS), () => this.#resume(followed))
  }

  #resume(followed: FollowedPartition): void {
    const { clock, quota } = this.#options
    const { waitMs } = quota
    if (waitMs === 0) this.#begin(followed)
    else followed.retry = clock.setTimer(Math.min(waitMs, QUOTA_CHECK_MS), () => this.#resume(followed))
  }

  async #truncate(followed: FollowedPartition, offset: number): Promise<void> {
    const { log, partition, leaderId, leaderEpoch } = followed
    const { topic, partition: index } = partition
    const { logEndOffset, highWatermark } = log
    const facts = { topic, partition: index, leaderId, leaderEpoch, offset, logEndOffset, highWatermark }
    if (offset < highWatermark) this.#options.logger.warn(facts, 'truncating committed records: the leader lacks them')
    else if (offset < logEndOffset) this.#options.logger.info(facts, 'truncating what the leader has not')
    await this.#change(followed, () => log.truncateTo(offset))
  }

  /** The leader has nothing at the end of this log: it ends before, or begins behind. */
  async #findPlace(followed: FollowedPartition): Promise<void> {
    const { log, partition } = followed
    const leaderEnd = await this.#leaderOffset(followed, LATEST)
    if (leaderEnd === undefined || followed.isOver) return
    if (leaderEnd < log.logEndOffset) {
      await this.#truncate(followed, leaderEnd)
      return
    }
    const leaderStart = await this.#leaderOffset(followed, EARLIEST)
    if (leaderStart === undefined || followed.isOver || leaderStart <= log.logEndOffset) return
    const { topic, partition: index } = partition
    const facts = { topic, partition: index, offset: leaderStart, logEndOffset: log.logEndOffset }
    this.#options.logger.info(facts, 'restarting a log where that of the leader begins')
    await this.#change(followed, () => log.truncateFullyAndStartAt(leaderStart))
  }

  /** `undefined` where the leader does not say; it is asked again later. */
  async #leaderOffset(followed: FollowedPartition, timestamp: number): Promise<number | undefined> {
    const { partition, leaderEpoch: currentLeaderEpoch } = followed
    const asked = { partitionIndex: partition.partition, currentLeaderEpoch, timestamp }
    assert(this.#connection !== undefined, 'the leader is asked for an offset only after a fetch from it')
    const response = await this.#connection.send(
      listOffsetsApi,
      { replicaId: this.#options.config.nodeId, topics: [{ name: partition.topic, partitions: [asked] }] },
      { timeoutMs: this.#options.config.replicaSocketTimeoutMs },
    )
    const answer = response.topics[0]?.partitions[0]
    const errorName = answer === undefined ? 'UNKNOWN_SERVER_ERROR' : errorNameOf(answer.errorCode)
    if (answer !== undefined && errorName === 'NONE') return answer.offset
    this.#retryLater(followed, errorName)
    return undefined
  }

  /**
   * Leaves the partition out for a while. A leader that has not heard yet that it leads, as a follower may hear sooner, will know
   * within some milliseconds.
   */
  #retryLater(followed: FollowedPartition, errorName: ErrorName, detail: string | null = null): void {
    if (followed.isOver) return
    const { clock, config } = this.#options
    const { topic, partition } = followed.partition
    const isPassing = PASSING_ERRORS.includes(errorName)
    const facts = { topic, partition, leaderId: followed.leaderId, errorName, detail }
    if (isPassing) this.#options.logger.debug(facts, 'the leader does not serve a follower yet')
    else this.#troubleLogger.warn(facts, 'a partition cannot be followed; retrying')
    followed.failureCount += 1
    const backoff = { backoffMs: PASSING_RETRY_MS, backoffMaxMs: config.replicaFetchBackoffMs }
    const delayMs = isPassing ? backoffAfter(followed.failureCount, backoff) : backoff.backoffMaxMs
    this.#session.remove(followed)
    followed.retry = clock.setTimer(delayMs, () => this.#begin(followed))
  }
}

const SESSION_ERRORS: readonly ErrorName[] = [
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
  'FETCH_SESSION_TOPIC_ID_ERROR',
]

/** Errors between the moments in which two brokers hear of the same change. */
const PASSING_ERRORS: readonly ErrorName[] = [
  'UNKNOWN_LEADER_EPOCH',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]
const PASSING_RETRY_MS = 20
const QUOTA_CHECK_MS = 1_000
const TROUBLE_INTERVAL_MS = 60_000
/** Special timestamps of ListOffsets. */
const LATEST = -1
const EARLIEST = -2
