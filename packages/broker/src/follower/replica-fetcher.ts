import type { BrokerConfig } from '@ottla/broker-config'
import { type Connection, ConnectionError } from '@ottla/client/connection'
import {
  assert,
  backoffAfter,
  type Clock,
  endsWithin,
  type Logger,
  type MemoryPool,
  noteSituation,
  rateLimited,
  SharedMemory,
} from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError } from '@ottla/protocol'
import { type FetchResponse, fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { BatchView, CorruptBatchError } from '@ottla/protocol/record'
import { StorageError } from '@ottla/storage'
import type { RemoteRecords } from '../replica/remote-records.ts'
import type { ReplicationCounters } from '../replica/replication-metrics.ts'
import type { ReplicationQuota } from '../replica/replication-quota.ts'
import { acceptableBatches, truncationOffset } from './followed-log.ts'
import type { FollowedPartition } from './followed-partition.ts'
import { FollowerSession } from './follower-session.ts'

type PartitionData = FetchResponse['responses'][number]['partitions'][number]
/** The part of a connection that a fetcher uses. */
export type LeaderConnection = Pick<Connection, 'send' | 'isOpen' | 'close'> & Partial<Pick<Connection, 'isPrechecked'>>

export interface ReplicaFetcherOptions {
  readonly leaderId: number
  readonly connect: () => Promise<LeaderConnection>
  readonly clock: Clock
  readonly logger: Logger
  readonly config: BrokerConfig
  readonly brokerEpoch: () => number
  /** The follower replication quota, shared by all fetchers of this broker. */
  readonly quota: ReplicationQuota
  /** The pool that the connection reads responses into. They return to it when the logs no longer need them. */
  readonly pool?: MemoryPool | undefined
  readonly counters?: Pick<ReplicationCounters, 'bytesIn' | 'reassignmentBytesIn'>
  readonly remote?: (() => RemoteRecords | undefined) | undefined
}

/**
 * Fetches partitions from one leader, one request at a time. The fetch offset tells the leader that this follower has
 * written all earlier records, which is what acks=all waits for. Fetched batches are appended unchanged, in one write
 * per partition.
 */
export class ReplicaFetcher {
  /** The monotonic time of the leader's last response, or of this fetcher's start. */
  lastResponseMs: number
  readonly #options: ReplicaFetcherOptions
  readonly #session: FollowerSession
  readonly #warningLogger: Logger
  #connection: LeaderConnection | undefined
  #partitionCount = 0
  #isClosed = false
  /** The time of the first request in a row that could not report a new log start offset yet. */
  #storingStartSinceMs: number | undefined
  /** Wakes the fetch loop from its backoff or idle wait. */
  #wake: (() => void) | undefined

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options
    this.#session = new FollowerSession(options.config.replicaFetchMaxBytes)
    this.#warningLogger = rateLimited(options.logger, options.clock, WARNING_INTERVAL_MS)
    this.lastResponseMs = options.clock.monotonicMs()
    void this.#run()
  }

  get leaderId(): number {
    return this.#options.leaderId
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  /**
   * Adds a partition to the next request. This also ends any backoff of the fetcher, since the leader is evidently
   * active.
   */
  add(followed: FollowedPartition): void {
    this.#partitionCount += 1
    const { backoffRemainingMs } = followed.partition
    if (backoffRemainingMs > 0)
      followed.retry = this.#options.clock.setTimer(backoffRemainingMs, () => this.#begin(followed))
    else this.#begin(followed)
  }

  /** Makes the next request list a partition although its offsets have not changed. */
  listAgain(followed: FollowedPartition): void {
    this.#session.moved(followed)
  }

  /** Stops following a partition. Returns a promise for its append or truncation in progress, if there is one. */
  remove(followed: FollowedPartition): Promise<void> | undefined {
    this.#partitionCount -= 1
    followed.end()
    this.#session.remove(followed)
    return followed.work
  }

  /**
   * Closes the fetcher after all its partitions are removed. Does not wait, because a connection attempt to a dead
   * machine can take long.
   */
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
        this.#warningLogger.warn({ leaderId: this.#options.leaderId, error }, 'fetching from a leader failed; retrying')
        await this.#pause(this.#options.config.replicaFetchBackoffMs)
      }
    }
  }

  /** Waits until a partition is added, or for at most `maxMs`. */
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
    // Do not fetch for a failed log, which can go offline while its directory stays online. The fetch offset would tell
    // the leader that this replica has records that it cannot serve.
    if (followed.isStopped || followed.log.failure !== undefined) return
    if (followed.log.isStalled) this.#retryLater(followed, 'KAFKA_STORAGE_ERROR', 'the log directory does not respond')
    else void this.#retryOnFailure(followed, this.#prepare(followed))
  }

  async #prepare(followed: FollowedPartition): Promise<void> {
    const { log } = followed
    // This broker may have been the leader until just now, and its appends as leader may still be in flight.
    await log.whenWritten()
    // Without a leader epoch, divergence cannot be detected. Truncate to the high watermark, below which both logs are
    // the same.
    if (!followed.isStopped && !log.needsCopy && log.leaderEpoch === -1 && log.highWatermark < log.logEndOffset) {
      await this.#truncate(followed, log.highWatermark)
    }
    if (followed.isStopped) return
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
        maxWaitMs: this.#chooseWaitMs(),
        minBytes: config.replicaFetchMinBytes,
        maxBytes: config.replicaFetchResponseMaxBytes,
        ...asked,
      },
      { timeoutMs: config.replicaSocketTimeoutMs },
    )
    this.lastResponseMs = this.#options.clock.monotonicMs()
    const errorName = errorNameOf(response.errorCode)
    if (errorName !== 'NONE') {
      this.#session.restart()
      if (SESSION_ERRORS.includes(errorName)) return
      throw new KafkaError(errorName, `the leader rejected a fetch`)
    }
    this.#session.answered(response.sessionId)
    await this.#applyResponse(response, connection.isPrechecked?.(response) === true)
  }

  /**
   * A new log start offset is reported after its checkpoint, which must neither delay replication nor be followed by a
   * whole wait on the leader. So a fetch waits only about as long as the checkpoint has taken so far.
   */
  #chooseWaitMs(): number {
    const { clock, config } = this.#options
    if (!this.#session.isStoringStart) {
      this.#storingStartSinceMs = undefined
      return config.replicaFetchWaitMaxMs
    }
    this.#storingStartSinceMs ??= clock.monotonicMs()
    const elapsedMs = Math.round(clock.monotonicMs() - this.#storingStartSinceMs)
    return Math.min(STORING_START_WAIT_MS + elapsedMs, config.replicaFetchWaitMaxMs)
  }

  async #connected(): Promise<LeaderConnection> {
    if (this.#connection?.isOpen) return this.#connection
    const connection = await this.#options.connect()
    this.#connection = connection
    // A fetch session from a previous connection cannot be trusted.
    this.#session.restart()
    if (this.#isClosed) connection.close()
    return connection
  }

  async #applyResponse(response: FetchResponse, isPrechecked: boolean): Promise<void> {
    const { pool } = this.#options
    const works = new Map<FollowedPartition, Promise<void>>()
    let memory: SharedMemory | undefined
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const followed = this.#session.asked(topicId, data.partitionIndex)
        if (followed === undefined || followed.isStopped) {
          this.#session.missed(topicId, data.partitionIndex)
          continue
        }
        if (pool !== undefined && data.records?.length) memory ??= new SharedMemory(pool, data.records, 1)
        const work = this.#apply(followed, data, memory, isPrechecked)
        if (work !== undefined) works.set(followed, work)
      }
    }
    const applied = Promise.all(works.values()).then(() => memory?.release())
    if (works.size === 0 || (await endsWithin(this.#options.clock, SLOW_WORK_MS, applied))) return
    for (const [followed, work] of works) void this.#leaveOutUntil(followed, work)
  }

  /** Leaves a partition out of requests until its work has ended, so that a slow disk does not delay the others. */
  async #leaveOutUntil(followed: FollowedPartition, work: Promise<void>): Promise<void> {
    const { retry } = followed
    // A partition that has left the session has a retry of its own.
    if (!this.#session.remove(followed)) return
    await work
    if (followed.retry === retry) this.#begin(followed)
  }

  /** Applies one partition's fetch response. Returns a promise if the log has to be appended to or truncated. */
  #apply(
    followed: FollowedPartition,
    data: PartitionData,
    memory: SharedMemory | undefined,
    isPrechecked = false,
  ): Promise<void> | undefined {
    const errorName = errorNameOf(data.errorCode)
    if (followed.hasReportedDamage && READ_RESULTS.includes(errorName)) {
      return this.#finishWork(followed, this.#copyAgain(followed, data))
    }
    if (errorName === 'OFFSET_OUT_OF_RANGE') return this.#finishWork(followed, this.#handleOutOfRange(followed))
    if (errorName === 'OFFSET_MOVED_TO_TIERED_STORAGE') {
      // Do not await this: remote storage can be slow, and the other partitions must keep replicating meanwhile.
      this.#session.remove(followed)
      void this.#retryOnFailure(followed, this.#restartAfterRemote(followed))
      return undefined
    }
    if (errorName !== 'NONE') {
      this.#retryLater(followed, errorName)
      return undefined
    }
    followed.failureCount = 0
    followed.leaderHighWatermark = data.highWatermark
    if (data.divergingEpoch.endOffset >= 0) {
      return this.#finishWork(followed, this.#truncate(followed, truncationOffset(followed.log, data.divergingEpoch)))
    }
    if (this.#mustCheckStart(followed, data.logStartOffset)) {
      const checkAndApply = async () => {
        const isChecked = await this.#checkStart(followed, data.logStartOffset)
        if (isChecked && !followed.isStopped) await this.#apply(followed, data, memory)
      }
      return this.#finishWork(followed, checkAndApply())
    }
    if (data.records === null || data.records.length === 0) {
      followed.adopt(data)
      // Report the new log start offset, because a DeleteRecords request on the leader may be waiting for it. This
      // replica's own retention may have moved it earlier.
      if (followed.log.servedStartOffset !== followed.reportedStartOffset) this.#session.startMoved(followed)
      return undefined
    }
    return this.#finishWork(followed, this.#append(followed, data, data.records, memory, isPrechecked))
  }

  /**
   * Whether the leader's log start offset must be checked before it is adopted. One check per leader epoch is enough,
   * because later changes come only from retention and DeleteRecords.
   */
  #mustCheckStart(followed: FollowedPartition, leaderStart: number): boolean {
    const { log } = followed
    followed.isStartChecked ||= log.config.isTiered !== true || leaderStart <= log.retainedStartOffset
    return !followed.isStartChecked
  }

  /**
   * A leader that does not know of remote storage, such as an earlier release, reports its local start as the log start
   * offset. If this replica adopted that, it would delete the remote records once it leads. Returns false if the
   * partition is no longer being fetched.
   */
  async #checkStart(followed: FollowedPartition, leaderStart: number): Promise<boolean> {
    const isTiering = await this.#isLeaderTiering(followed)
    if (isTiering === undefined || followed.isStopped) return false
    followed.isStartChecked = true
    if (isTiering || !this.#mayHaveRemoteRecordsBelow(followed, leaderStart)) return true
    followed.ignoredStartOffset = leaderStart
    this.#adoptStartOnceDeleted(followed, leaderStart)
    const { topic, partition } = followed.partition
    const facts = { topic, partition, leaderId: followed.leaderId, leaderStart }
    this.#warningLogger.warn(
      facts,
      'the leader does not appear to use tiered storage; ignoring its log start offset to keep the remote records below it',
    )
    return true
  }

  /**
   * Adopts an ignored log start offset once no finished remote segment is below it. A leader whose records were all
   * deleted looks like one without tiered storage, but it does delete the remote segments. This polls with a timer,
   * because the responses of a fetch session omit idle partitions.
   */
  #adoptStartOnceDeleted(followed: FollowedPartition, leaderStart: number): void {
    followed.startCheck = this.#options.clock.setTimer(START_CHECK_MS, async () => {
      const isDeleted = await this.#isDeletedRemotely(followed, leaderStart)
      if (followed.isStopped) return
      if (!isDeleted) return this.#adoptStartOnceDeleted(followed, leaderStart)
      noteSituation('follower-adopts-ignored-log-start')
      followed.ignoredStartOffset = undefined
      const { log } = followed
      if (log.failure === undefined) log.incrementLogStartOffset(Math.min(leaderStart, log.highWatermark))
      this.#session.moved(followed)
    })
  }

  async #isDeletedRemotely({ partition }: FollowedPartition, offset: number): Promise<boolean> {
    try {
      return (await this.#options.remote?.()?.isDeletedBelow(partition, offset)) === true
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      const facts = { topic: partition.topic, partition: partition.partition, error }
      this.#options.logger.debug(facts, 'cannot read the remote metadata; retrying')
      return false
    }
  }

  #mayHaveRemoteRecordsBelow({ partition }: FollowedPartition, offset: number): boolean {
    return this.#options.remote?.()?.mayHaveRecordsBelow(partition, offset) ?? true
  }

  /**
   * Whether the leader reports any records in remote storage. Returns `undefined` after an error, like `#leaderOffset`.
   */
  async #isLeaderTiering(followed: FollowedPartition): Promise<boolean | undefined> {
    for (const timestamp of [EARLIEST_PENDING_UPLOAD, LATEST_TIERED]) {
      const offset = await this.#leaderOffset(followed, timestamp)
      if (offset !== -1) return offset === undefined ? undefined : true
    }
    // A leader that is still loading its remote metadata knows neither offset, so compare its log start offsets.
    const localStart = await this.#leaderOffset(followed, EARLIEST_LOCAL)
    const start = localStart === undefined ? undefined : await this.#leaderOffset(followed, EARLIEST)
    return localStart === undefined || start === undefined ? undefined : start < localStart
  }

  async #finishWork(followed: FollowedPartition, work: Promise<void>): Promise<void> {
    await this.#retryOnFailure(followed, work)
    this.#session.moved(followed)
  }

  async #retryOnFailure(followed: FollowedPartition, work: Promise<void>): Promise<void> {
    try {
      await work
    } catch (error) {
      // The storage layer has already logged the disk error. Retry, because a full disk may have space later.
      if (error instanceof StorageError) this.#retryLater(followed, 'KAFKA_STORAGE_ERROR')
      else if (error instanceof ConnectionError) this.#retryLater(followed, 'NETWORK_EXCEPTION', error.message)
      else throw error
    }
  }

  /**
   * Runs an append or truncation and stores its promise in `followed.work`. A change of the replica's role waits for
   * this disk work, but never for a response from the leader.
   */
  async #change<Result>(followed: FollowedPartition, change: () => Promise<Result>): Promise<Result> {
    assert(!followed.isStopped, 'a follower appends and truncates only for its current leader')
    const changing = change()
    const ended = () => {
      followed.work = undefined
    }
    followed.work = changing.then(ended, ended)
    return changing
  }

  async #append(
    followed: FollowedPartition,
    data: PartitionData,
    records: Uint8Array,
    memory: SharedMemory | undefined,
    isPrechecked: boolean,
  ): Promise<void> {
    const { log, partition } = followed
    let batches: Uint8Array
    try {
      batches = acceptableBatches(records, followed.leaderEpoch)
    } catch (error) {
      if (!(error instanceof CorruptBatchError)) throw error
      this.#retryLater(followed, 'CORRUPT_MESSAGE', error.message)
      return
    }
    let appended = await this.#change(followed, () => log.appendAsFollower(batches, memory, isPrechecked))
    if (appended.errorName === 'OFFSET_OUT_OF_RANGE' && !followed.isStopped) {
      // The follower's log ends in the middle of the first fetched batch, so truncate it to the start of that batch.
      // This happens if the log was truncated or restarted at such an offset: after DeleteRecords, the leader's log
      // start offset can be in the middle of a batch.
      await this.#change(followed, () => log.truncateTo(new BatchView(batches).baseOffset))
      if (followed.isStopped) return
      appended = await this.#change(followed, () => log.appendAsFollower(batches, memory))
    }
    const { errorName, errorMessage } = appended
    if (followed.isStopped) return
    if (errorName !== 'NONE') {
      if (errorName === 'KAFKA_STORAGE_ERROR') partition.noteFailedWrite(errorMessage ?? errorName)
      this.#retryLater(followed, errorName, errorMessage)
      return
    }
    this.#options.counters?.bytesIn.add(batches.length)
    if (partition.isBeingAdded) this.#options.counters?.reassignmentBytesIn.add(batches.length)
    followed.adopt(data, batches.length)
    if (partition.isThrottledFollower) this.#chargeQuota(followed, data, batches.length)
  }

  /** Charges the replication quota. A lagging partition is left out of requests until the quota allows more. */
  #chargeQuota(followed: FollowedPartition, { highWatermark }: PartitionData, sizeBytes: number): void {
    const { clock, quota } = this.#options
    quota.record(sizeBytes)
    const { waitMs } = quota
    if (waitMs === 0 || highWatermark <= followed.log.logEndOffset) return
    this.#session.remove(followed)
    // Check the quota again periodically, because it may be raised during the wait.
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
    else if (offset < logEndOffset) this.#options.logger.info(facts, 'truncating records that the leader does not have')
    await this.#change(followed, () => log.truncateDiverged(offset))
  }

  /**
   * Sets a damaged or outdated log aside once it can no longer be elected. Until then, it may be the best copy that is
   * left. The first response only starts a backoff, in which an ISR change in flight reaches this broker.
   */
  async #copyAgain(followed: FollowedPartition, { highWatermark }: PartitionData): Promise<void> {
    const { log, partition, isDamageKnown } = followed
    followed.isDamageKnown = log.needsCopy
    if (!log.needsCopy) return
    this.#reportIfStuck(followed)
    const hasCommitted = highWatermark !== 0 || log.highWatermark > 0
    if (!isDamageKnown || (hasCommitted && partition.isElectable)) {
      this.#retryLater(followed, 'KAFKA_STORAGE_ERROR', 'the replica waits to leave the ISR, to be copied again')
      return
    }
    noteSituation('follower-copies-log-again')
    const facts = { topic: partition.topic, partition: partition.partition, leaderId: followed.leaderId }
    this.#options.logger.warn(facts, 'copying a log from its leader again; its old files are set aside')
    // A new replica can get here at every start, and its unfinished copies must not fill the disk.
    const keepsFiles = !(partition.isBeingAdded && log.isCopying)
    await this.#change(followed, () => log.restartCopy({ keepsFiles }))
    followed.isDamageKnown = false
  }

  /**
   * Reports a replica that stays in the ELR, from which Apache Kafka and Ottla 0.3.0 do not remove it. It must not copy
   * anyway: if it were elected with a partial copy, the intact replicas would truncate committed records.
   */
  #reportIfStuck(followed: FollowedPartition): void {
    const { clock, config } = this.#options
    const { topic, partition, image } = followed.partition
    if (!image.eligibleLeaderReplicas.includes(config.nodeId)) {
      followed.eligibleSinceMs = undefined
      return
    }
    const nowMs = clock.monotonicMs()
    followed.eligibleSinceMs ??= nowMs
    if (nowMs - followed.eligibleSinceMs < ELR_WAIT_MS) return
    this.#warningLogger.error(
      { topic, partition, leaderId: followed.leaderId, isrSize: image.isr.length },
      'a damaged replica cannot be copied again while it is an eligible leader replica. ' +
        "Lower the topic's min.insync.replicas to the size of the ISR, and restore it once the copy has started",
    )
  }

  /** Handles OFFSET_MOVED_TO_TIERED_STORAGE: the follower skips the records that its leader has only remotely. */
  async #restartAfterRemote(followed: FollowedPartition): Promise<void> {
    const { log, partition } = followed
    const remote = this.#options.remote?.()
    try {
      if (remote === undefined || log.config.tiering === undefined) {
        throw new KafkaError('OFFSET_MOVED_TO_TIERED_STORAGE', 'tiered storage is not turned on for this replica')
      }
      const base = await remote.findFollowerBase(partition)
      if (followed.isStopped) return
      const facts = { topic: partition.topic, partition: partition.partition, offset: base.endOffset }
      this.#options.logger.info(facts, 'restarting a log after its records in remote storage')
      await this.#change(followed, () => log.restartAfterRemote(base))
      this.#begin(followed)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#retryLater(followed, error.errorName, error.message)
    }
  }

  /** Handles OFFSET_OUT_OF_RANGE: the leader's log either ends before this log's end, or starts after it. */
  async #handleOutOfRange(followed: FollowedPartition): Promise<void> {
    const { log, partition } = followed
    const leaderEnd = await this.#leaderOffset(followed, LATEST)
    if (leaderEnd === undefined || followed.isStopped) return
    if (leaderEnd < log.logEndOffset) {
      await this.#truncate(followed, leaderEnd)
      return
    }
    // No checksum covers a batch's epoch. The leader rejects every fetch after an epoch that has not begun yet.
    const unknown = log.epochs.find(({ epoch }) => epoch > followed.leaderEpoch)
    if (unknown !== undefined) {
      if (!partition.isElectable) return this.#truncate(followed, unknown.startOffset)
      return this.#retryLater(followed, 'OFFSET_OUT_OF_RANGE', `the log has the unknown leader epoch ${unknown.epoch}`)
    }
    const leaderStart = await this.#leaderOffset(followed, EARLIEST)
    if (leaderStart === undefined || followed.isStopped || leaderStart <= log.logEndOffset) return
    if (this.#mustCheckStart(followed, leaderStart) && !(await this.#checkStart(followed, leaderStart))) return
    if (followed.isStopped) return
    const { topic, partition: index } = partition
    const facts = { topic, partition: index, offset: leaderStart, logEndOffset: log.logEndOffset }
    this.#options.logger.info(facts, "restarting a log at the leader's log start offset")
    const base = { startOffset: log.retainedStartOffset, endOffset: leaderStart, epochs: [] }
    await this.#change(followed, () =>
      leaderStart === followed.ignoredStartOffset
        ? log.restartAfterRemote(base)
        : log.truncateFullyAndStartAt(leaderStart),
    )
  }

  /** Sends ListOffsets to the leader. On an error, schedules a retry of the partition and returns `undefined`. */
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
    // Only Kafka before 4.2 rejects this timestamp, and it does not run a tiered topic without tiered storage.
    if (timestamp === EARLIEST_PENDING_UPLOAD && errorName === 'UNSUPPORTED_VERSION') return 0
    this.#retryLater(followed, errorName)
    return undefined
  }

  /**
   * Leaves the partition out of requests for a backoff. The backoff starts short for transient errors: a follower can
   * learn of an election a few milliseconds before the new leader does.
   */
  #retryLater(followed: FollowedPartition, errorName: ErrorName, detail: string | null = null): void {
    if (followed.isStopped) return
    const { clock, config } = this.#options
    const { topic, partition } = followed.partition
    const isTransient = TRANSIENT_ERRORS.includes(errorName)
    const facts = { topic, partition, leaderId: followed.leaderId, errorName, detail }
    if (isTransient) this.#options.logger.debug(facts, 'the leader is not ready to serve this follower yet')
    else this.#warningLogger.warn(facts, 'cannot replicate a partition; retrying')
    followed.failureCount += 1
    const backoff = { backoffMs: TRANSIENT_RETRY_MS, backoffMaxMs: config.replicaFetchBackoffMs }
    const delayMs = isTransient ? backoffAfter(followed.failureCount, backoff) : backoff.backoffMaxMs
    this.#session.remove(followed)
    followed.retry = clock.setTimer(delayMs, () => this.#begin(followed))
  }
}

/** The results of a fetch whose offset the leader has noted. */
const READ_RESULTS: readonly ErrorName[] = ['NONE', 'OFFSET_OUT_OF_RANGE', 'OFFSET_MOVED_TO_TIERED_STORAGE']

const SESSION_ERRORS: readonly ErrorName[] = [
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
  'FETCH_SESSION_TOPIC_ID_ERROR',
]

/** Transient errors that occur while only one of the two brokers has seen a metadata change. */
const TRANSIENT_ERRORS: readonly ErrorName[] = [
  'UNKNOWN_LEADER_EPOCH',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]
const ELR_WAIT_MS = 60_000
const SLOW_WORK_MS = 2_000
const TRANSIENT_RETRY_MS = 20
const STORING_START_WAIT_MS = 5
const START_CHECK_MS = 1_000
const QUOTA_CHECK_MS = 1_000
const WARNING_INTERVAL_MS = 60_000
/** Special timestamps of ListOffsets. */
const LATEST = -1
const EARLIEST = -2
const EARLIEST_LOCAL = -4
const LATEST_TIERED = -5
const EARLIEST_PENDING_UPLOAD = -6
