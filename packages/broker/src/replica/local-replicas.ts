import { type Clock, endsWithin, type MemoryPool, noteSituation, SharedMemory, SLICE_BYTES_MAX } from '@ottla/platform'
import { type ErrorName, KafkaError, type Uuid } from '@ottla/protocol'
import { type LogManager, NO_GUARD, StorageError, type TimestampedOffset, type VerifiedProducer } from '@ottla/storage'
import { failedProduce } from './failed-produce.ts'
import type { Partition } from './partition.ts'
import { FetchedRecords, isIdle, PartitionReads, type ReadMemory } from './partition-reads.ts'
import { endOffsetFor, type Reader, readLimitOf } from './reader.ts'
import type { RemoteRecords } from './remote-records.ts'
import type {
  AlterLogDir,
  AskedPartition,
  DeleteRecords,
  DeleteRecordsResult,
  DescribeProducersResult,
  EndIdleWatch,
  EndOffsetForEpoch,
  EndOffsetForEpochResult,
  FetchFromReplicas,
  FetchResult,
  IdleWatcher,
  ListOffset,
  ListOffsetResult,
  LogDirDescription,
  OnePerRequest,
  PartitionId,
  ProducedRecords,
  ProduceResult,
  ProduceToReplicas,
  Replicas,
} from './replicas.ts'
import type { ReplicationCounters } from './replication-metrics.ts'
import type { ReplicationQuota } from './replication-quota.ts'
import type { TopicMeter } from './topic-meter.ts'
import { AppendGroups } from './waits/append-group.ts'
import { FetchWait, type WaitedPartition } from './waits/fetch-wait.ts'

/** The partitions of this broker, all in the current thread. */
export class LocalReplicas implements Replicas {
  /** Tiered storage. It is set before any log is opened, and only if the broker has it turned on. */
  remote: RemoteRecords | undefined
  readonly #clock: Clock
  readonly #logs: LogManager
  readonly #pool: MemoryPool
  readonly #byTopicId = new Map<Uuid, (Partition | undefined)[]>()
  /** Replicas whose log cannot be opened. */
  readonly #offline = new Map<Uuid, Set<number>>()
  readonly #meter: TopicMeter | undefined
  readonly #reads: PartitionReads
  readonly #waits = new Map<number, Set<FetchWait>>()

  /** Produced records are not copied: they stay in their request buffers, which are later returned to `pool`. */
  constructor(options: {
    clock: Clock
    logs: LogManager
    memory: ReadMemory
    pool: MemoryPool
    leaderQuota?: ReplicationQuota
    counters?: Pick<ReplicationCounters, 'bytesOut'>
    meter?: TopicMeter | undefined
  }) {
    this.#meter = options.meter
    this.#reads = new PartitionReads({
      memory: options.memory,
      leaderQuota: options.leaderQuota,
      counters: options.counters,
      find: (topicId, partition) => this.get(topicId, partition) ?? this.#missingPartitionError(topicId, partition),
    })
    this.#pool = options.pool
    this.#clock = options.clock
    this.#logs = options.logs
  }

  get(topicId: Uuid, partition: number): Partition | undefined {
    return this.#byTopicId.get(topicId)?.[partition]
  }

  *partitions(): IterableIterator<Partition> {
    for (const partitions of this.#byTopicId.values()) {
      for (const partition of partitions) if (partition !== undefined) yield partition
    }
  }

  add(partition: Partition): void {
    const partitions = this.#byTopicId.get(partition.topicId)
    if (partitions === undefined) {
      const created: (Partition | undefined)[] = []
      created[partition.partition] = partition
      this.#byTopicId.set(partition.topicId, created)
      this.#meter?.add(partition.topic)
    } else {
      partitions[partition.partition] = partition
    }
  }

  /** Marks a replica of this broker as offline because its disk failed. */
  addOffline(topicId: Uuid, partition: number): void {
    const partitions = this.#offline.get(topicId)
    if (partitions === undefined) this.#offline.set(topicId, new Set([partition]))
    else partitions.add(partition)
  }

  isOffline(topicId: Uuid, partition: number): boolean {
    return this.#offline.get(topicId)?.has(partition) === true
  }

  /** The number of replicas on this broker that cannot be served. */
  get offlineCount(): number {
    let count = 0
    for (const partitions of this.#offline.values()) count += partitions.size
    for (const { log } of this.partitions()) if (log.failure !== undefined) count += 1
    return count
  }

  /** The number of replicas that are damaged, or are being copied again. */
  get damagedCount(): number {
    return [...this.partitions()].filter(({ log }) => log.needsCopy || log.isCopying).length
  }

  /** The number of producer states in this broker's logs. */
  get producerCount(): number {
    let count = 0
    for (const { log } of this.partitions()) count += log.producerCount
    return count
  }

  removeOffline(topicId: Uuid, partition: number): void {
    const offline = this.#offline.get(topicId)
    if (offline?.delete(partition) && offline.size === 0) this.#offline.delete(topicId)
  }

  /** Removes a partition and completes all requests that are waiting on it. Does not delete its log. */
  remove(topicId: Uuid, partitionNumber: number): void {
    this.removeOffline(topicId, partitionNumber)
    const partitions = this.#byTopicId.get(topicId)
    const partition = partitions?.[partitionNumber]
    if (partitions === undefined || partition === undefined) return
    partitions[partitionNumber] = undefined
    if (partitions.findLast((other) => other !== undefined) === undefined) {
      this.#byTopicId.delete(topicId)
      this.#meter?.remove(partition.topic)
    }
    partition.leave()
  }

  beginVerification({ topicId, partition }: PartitionId, producer: VerifiedProducer): number {
    // If the partition is missing, `produce` reports the error. A linked partition drops markers, so its guard would
    // outlast the transaction.
    const found = this.get(topicId, partition)
    return found === undefined || found.linked !== undefined ? NO_GUARD : found.log.beginVerification(producer)
  }

  isFollowing({ topicId, partition }: PartitionId): boolean {
    return this.get(topicId, partition)?.isLeader === false
  }

  produce(request: ProduceToReplicas): Promise<ProduceResult[]> {
    const { partitions, ownsMemory } = request
    const first = partitions[0]
    if (first === undefined) return Promise.resolve([])
    if (partitions.length === 1) {
      // The memory of a small request is not pooled, so it needs no reference count.
      const isPooled = ownsMemory && first.records.length > SLICE_BYTES_MAX
      return this.#append(first, request, isPooled ? new SharedMemory(this.#pool, first.records, 1) : undefined).then(
        listOf,
      )
    }
    const memory = ownsMemory ? new SharedMemory(this.#pool, first.records, partitions.length) : undefined
    const groups = new AppendGroups()
    return Promise.all(partitions.map((partition) => this.#append(partition, request, memory, groups)))
  }

  #append(
    { topicId, partition, records, guard, startsAtZero, precheck, leaderEpoch = -1 }: ProducedRecords,
    { acks, timeoutMs, origin, raisesEpoch }: ProduceToReplicas,
    memory: SharedMemory | undefined,
    groups?: AppendGroups,
  ): Promise<ProduceResult> {
    const found = this.get(topicId, partition)
    if (found === undefined) {
      const errorName = this.#missingPartitionError(topicId, partition)
      return Promise.resolve(failedProduce(errorName, errorName === 'KAFKA_STORAGE_ERROR' ? UNOPENED : null))
    }
    const count = this.#meter?.producing(found.topic, records)
    const appended = found.append(records, {
      acks,
      timeoutMs,
      memory,
      origin,
      raisesEpoch,
      guard,
      startsAtZero,
      precheck,
      leaderEpoch,
      groups,
    })
    return count === undefined ? appended : appended.then(count)
  }

  async fetch(initial: FetchFromReplicas): Promise<FetchResult[]> {
    const { skipped } = initial
    let request = initial
    const startedMs = this.#clock.monotonicMs()
    let leftMs = request.maxWaitMs
    this.#reads.noteFollower(request)
    for (let isLast = false; ;) {
      if (skipped?.hasWoken) request = { ...initial, partitions: skipped.include() }
      const read = this.#reads.read(request)
      const { results, sizeBytes, hasEarlyResult, hasMore } = read instanceof Promise ? await read : read
      if (hasEarlyResult) this.#noteFollowerMisses(request, results)
      const remote = hasEarlyResult && request.reader.kind === 'consumer' ? this.remote : undefined
      const isUrgent = remote === undefined ? hasEarlyResult : await remote.completeFetch(request, results)
      // If a size limit truncated the response, waiting cannot make it larger.
      const isEnough = isUrgent || sizeBytes >= request.minBytes || (sizeBytes > 0 && hasMore)
      if (isLast || isEnough || leftMs <= 0 || (results.length === 0 && skipped === undefined))
        return this.#recordFetchMetrics(request, results)
      // A skipped partition may have changed while the others were read from disk.
      const needsRecheck = skipped?.hasWoken || (await this.#wait(request, leftMs, results, sizeBytes))
      this.release(results)
      isLast = !needsRecheck
      if (needsRecheck) leftMs = request.maxWaitMs - (this.#clock.monotonicMs() - startedMs)
    }
  }

  watchIdle(
    asked: AskedPartition,
    reader: Reader,
    result: FetchResult,
    watcher: IdleWatcher,
  ): EndIdleWatch | undefined {
    const partition = this.get(asked.topicId, asked.partition)
    if (partition === undefined || !isIdle(partition, asked, reader, result)) return undefined
    return partition.watchIdle(watcher, reader, asked)
  }

  #noteFollowerMisses({ reader, partitions }: FetchFromReplicas, results: readonly FetchResult[]): void {
    if (reader.kind !== 'follower') return
    for (const [index, { errorName }] of results.entries()) {
      if (errorName !== 'OFFSET_MOVED_TO_TIERED_STORAGE') continue
      const asked = partitions[index]!
      const partition = this.get(asked.topicId, asked.partition)
      if (partition !== undefined) this.remote?.noteFollowerMiss(partition, reader.brokerId, asked.fetchOffset)
    }
  }

  release(results: readonly FetchResult[]): void {
    for (const result of results) if (result instanceof FetchedRecords) result.release()
  }

  endWaits(ownerId: number): void {
    const waits = this.#waits.get(ownerId)
    if (waits === undefined) return
    for (const wait of waits) wait.end()
  }

  /** Ends all waiting fetches, at shutdown. */
  endAllWaits(): void {
    for (const ownerId of [...this.#waits.keys()]) this.endWaits(ownerId)
  }

  get waitCount(): number {
    let count = 0
    for (const waits of this.#waits.values()) count += waits.size
    return count
  }

  listOffsets<const Requests extends readonly ListOffset[]>(
    requests: Requests,
  ): Promise<OnePerRequest<Requests, ListOffsetResult>> {
    const results = Promise.all(requests.map((request) => this.#listOffset(request)))
    return results as Promise<OnePerRequest<Requests, ListOffsetResult>>
  }

  endOffsetsForEpochs(requests: readonly EndOffsetForEpoch[]): Promise<EndOffsetForEpochResult[]> {
    return Promise.resolve(
      requests.map(({ topicId, partition, currentLeaderEpoch, leaderEpoch }) => {
        const found = this.get(topicId, partition)
        const errorName =
          found === undefined ? this.#missingPartitionError(topicId, partition) : found.requestError(currentLeaderEpoch)
        if (found === undefined || errorName !== undefined) {
          return { errorName: errorName ?? 'NONE', leaderEpoch: -1, endOffset: -1 }
        }
        const end = found.log.endOffsetForEpoch(leaderEpoch)
        return { errorName: 'NONE' as const, leaderEpoch: end?.epoch ?? -1, endOffset: end?.endOffset ?? -1 }
      }),
    )
  }

  deleteRecords(requests: readonly DeleteRecords[], timeoutMs: number): Promise<DeleteRecordsResult[]> {
    return Promise.all(
      requests.map(async ({ topicId, partition: number, offset }): Promise<DeleteRecordsResult> => {
        const partition = this.get(topicId, number)
        if (partition === undefined)
          return { errorName: this.#missingPartitionError(topicId, number), lowWatermark: -1 }
        const wanted = offset === DELETE_TO_HIGH_WATERMARK ? partition.log.highWatermark : offset
        const result = await partition.deleteRecords(wanted, timeoutMs)
        if (result.errorName !== 'NONE' || timeoutMs <= 0) return result
        // Until the new start is checkpointed, a crash would bring the records back.
        const isStored = partition.log.checkpointLogStart()
        if (!(await endsWithin(this.#clock, timeoutMs, isStored))) return { ...result, errorName: 'REQUEST_TIMED_OUT' }
        if (await isStored) return result
        noteSituation('delete-records-cannot-checkpoint')
        return { ...result, errorName: 'KAFKA_STORAGE_ERROR' }
      }),
    )
  }

  reportDamage({ topicId, partition }: PartitionId, offset: number): boolean {
    const found = this.get(topicId, partition)
    found?.log.checkForDamage(offset)
    return found === undefined || found.image.isr.length > 1
  }

  describeProducers(requests: readonly PartitionId[], mayUseFollower = false): Promise<DescribeProducersResult[]> {
    return Promise.resolve(
      requests.map(({ topicId, partition }) => {
        const found = this.get(topicId, partition)
        const rejection =
          found === undefined ? this.#missingPartitionError(topicId, partition) : found.requestError(-1, mayUseFollower)
        if (found === undefined || rejection !== undefined) return { errorName: rejection ?? 'NONE', producers: [] }
        const producers = found.log.producers().map((entry) => ({
          producerId: entry.producerId,
          producerEpoch: entry.producerEpoch,
          lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
          lastTimestamp: entry.lastTimestamp,
          coordinatorEpoch: entry.coordinatorEpoch,
          currentTxnStartOffset: entry.currentTxnFirstOffset,
        }))
        return { errorName: 'NONE' as const, producers }
      }),
    )
  }

  alterLogDirs(requests: readonly AlterLogDir[]): Promise<ErrorName[]> {
    return Promise.all(
      requests.map(async (request) => {
        if (this.#offline.get(request.topicId)?.has(request.partition)) return 'KAFKA_STORAGE_ERROR'
        return MOVE_ERRORS[await this.#logs.moveLog(request, request.path)]
      }),
    )
  }

  describeTiering(): ReturnType<Replicas['describeTiering']> {
    return this.remote?.describeTopics()
  }

  async describeLogDirs(partitions: readonly PartitionId[] | undefined): Promise<LogDirDescription[]> {
    const wanted = partitions && new Set(partitions.map(({ topicId, partition }) => `${topicId}/${partition}`))
    const directories = await this.#logs.describe()
    return directories.map(({ path, failure, isCordoned, totalBytes, usableBytes, logs }) => ({
      errorName: failure === undefined ? 'NONE' : 'KAFKA_STORAGE_ERROR',
      path,
      totalBytes,
      usableBytes,
      isCordoned,
      writeFailure: logs.map((log) => this.get(log.topicId, log.partition)?.writeFailure).find(Boolean),
      partitions: logs
        .filter(({ topicId, partition }) => wanted === undefined || wanted.has(`${topicId}/${partition}`))
        .map(({ topicId, partition, sizeBytes, offsetLag, isFuture }) => ({
          topicId,
          partition,
          sizeBytes,
          offsetLag: this.get(topicId, partition) === undefined ? -1 : offsetLag,
          isFuture,
        })),
    }))
  }

  #recordFetchMetrics({ partitions, reader }: FetchFromReplicas, results: FetchResult[]): FetchResult[] {
    if (this.#meter === undefined) return results
    for (const [index, { topicId, partition }] of partitions.entries()) {
      const found = this.get(topicId, partition)
      if (found !== undefined) this.#meter.fetched(found, reader, results[index]!)
    }
    return results
  }

  #missingPartitionError(topicId: Uuid, partition: number): ErrorName {
    return this.#offline.get(topicId)?.has(partition) ? 'KAFKA_STORAGE_ERROR' : 'UNKNOWN_TOPIC_OR_PARTITION'
  }

  /**
   * Waits for more records. Resolves to true if the byte count is uncertain, so that the fetch may have to wait again.
   */
  #wait(
    request: FetchFromReplicas,
    maxWaitMs: number,
    results: readonly FetchResult[],
    sizeBytes: number,
  ): Promise<boolean> {
    const { ownerId, minBytes, reader, skipped } = request
    const limit = readLimitOf(reader)
    const partitions: WaitedPartition[] = []
    for (const { topicId, partition, maxBytes, fetchOffset } of request.partitions) {
      const found = this.get(topicId, partition)
      if (found === undefined) return Promise.resolve(false)
      partitions.push({ partition: found, maxBytes })
      // Do not wait if a partition's end offset has changed: a partition that was read first may have received records
      // while the others were read from disk.
      const endOffset = endOffsetFor(found.log, limit)
      const readEndOffset = results[partitions.length - 1]!.endOffset
      const isChanged = endOffset !== readEndOffset && readEndOffset !== -1
      if (isChanged && fetchOffset <= endOffset) return Promise.resolve(false)
    }
    return new Promise((resolve) => {
      const wait = new FetchWait({
        ownerId,
        partitions,
        missingBytes: minBytes - sizeBytes,
        maxWaitMs,
        limit,
        clock: this.#clock,
        onEnd: () => {
          this.#forget(wait)
          if (skipped !== undefined) skipped.onWake = undefined
          if (wait.isExpired) this.#meter?.fetchExpired(reader)
          resolve(wait.needsRecheck)
        },
      })
      if (skipped !== undefined) {
        skipped.onWake = (asked) => {
          const woken = this.get(asked.topicId, asked.partition)
          if (woken === undefined) wait.end()
          else wait.add(woken, asked)
        }
      }
      const waits = this.#waits.get(ownerId)
      if (waits === undefined) this.#waits.set(ownerId, new Set([wait]))
      else waits.add(wait)
    })
  }

  #forget(wait: FetchWait): void {
    const waits = this.#waits.get(wait.ownerId)
    if (waits === undefined) return
    waits.delete(wait)
    if (waits.size === 0) this.#waits.delete(wait.ownerId)
  }

  async #listOffset(request: ListOffset): Promise<ListOffsetResult> {
    const partition = this.get(request.topicId, request.partition)
    const rejection =
      partition === undefined
        ? this.#missingPartitionError(request.topicId, request.partition)
        : partition.requestError(request.currentLeaderEpoch, request.mayUseFollower)
    if (partition === undefined || rejection !== undefined) return noOffset(rejection)
    const { log } = partition
    const endOffset = endOffsetFor(log, LIMITS[request.isolation])
    const isEndUnknown = request.isolation !== 'log-end' && partition.hasStaleHighWatermark
    switch (request.timestampMs) {
      case ListOffsetsTimestamp.LATEST:
        if (isEndUnknown) return noOffset('OFFSET_NOT_AVAILABLE')
        return { errorName: 'NONE', offset: endOffset, timestampMs: -1, leaderEpoch: partition.leaderEpoch }
      case ListOffsetsTimestamp.EARLIEST:
      case ListOffsetsTimestamp.EARLIEST_LOCAL: {
        const offset =
          request.timestampMs === ListOffsetsTimestamp.EARLIEST ? log.servedStartOffset : log.logStartOffset
        return { errorName: 'NONE', offset, timestampMs: -1, leaderEpoch: log.epochAt(offset) }
      }
      default: {
        const found = await this.#findOffset(partition, request).catch(lookupErrorOf)
        if (typeof found === 'string') return noOffset(found)
        if (found === undefined || found.offset >= endOffset) {
          return noOffset(isEndUnknown ? 'OFFSET_NOT_AVAILABLE' : 'NONE')
        }
        return { errorName: 'NONE', ...found }
      }
    }
  }

  async #findOffset(partition: Partition, request: ListOffset): Promise<TimestampedOffset | ErrorName | undefined> {
    const { log } = partition
    const { timestampMs } = request
    if (this.remote !== undefined && log.config.tiering !== undefined) return this.remote.findOffset(partition, request)
    if (timestampMs === ListOffsetsTimestamp.MAX_TIMESTAMP) return log.offsetForMaxTimestamp()
    // The other special timestamps ask about remote storage, which holds no part of this log.
    return timestampMs < 0 ? 'NONE' : log.offsetForTimestamp(timestampMs)
  }
}

const LIMITS = {
  'read-uncommitted': 'high-watermark',
  'read-committed': 'last-stable',
  'log-end': 'log-end',
} as const

const MOVE_ERRORS = {
  accepted: 'NONE',
  'no-directory': 'LOG_DIR_NOT_FOUND',
  offline: 'KAFKA_STORAGE_ERROR',
  cordoned: 'INVALID_REPLICA_ASSIGNMENT',
  'no-log': 'REPLICA_NOT_AVAILABLE',
  'long-name': 'INVALID_TOPIC_EXCEPTION',
} as const satisfies Record<Awaited<ReturnType<LogManager['moveLog']>>, ErrorName>

/** The special timestamps of ListOffsets. */
export const ListOffsetsTimestamp = {
  LATEST: -1,
  EARLIEST: -2,
  MAX_TIMESTAMP: -3,
  EARLIEST_LOCAL: -4,
  LATEST_TIERED: -5,
  EARLIEST_PENDING_UPLOAD: -6,
} as const

const UNOPENED = "the broker cannot open the partition's log; see the broker's error log"

const DELETE_TO_HIGH_WATERMARK = -1

/** A damaged log, which reports its damage itself, must not fail the other partitions of a request. */
function lookupErrorOf(error: unknown): ErrorName {
  if (error instanceof KafkaError) return error.errorName
  if (error instanceof StorageError && error.kind === 'corrupt') return 'KAFKA_STORAGE_ERROR'
  throw error
}

function listOf(result: ProduceResult): ProduceResult[] {
  return [result]
}

function noOffset(errorName: ErrorName | undefined): ListOffsetResult {
  return { errorName: errorName ?? 'NONE', offset: -1, timestampMs: -1, leaderEpoch: -1 }
}
