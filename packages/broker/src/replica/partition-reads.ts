import type { ErrorName, Uuid } from '@ottla/protocol'
import { type ReadLimit, ReadResult } from '@ottla/storage'
import type { Partition } from './partition.ts'
import { endOffsetFor, type Reader, readLimitOf } from './reader.ts'
import type { AskedPartition, FetchFromReplicas, FetchResult } from './replicas.ts'
import type { ReplicationCounters } from './replication-metrics.ts'
import type { ReplicationQuota } from './replication-quota.ts'

/** The memory budget for disk reads. `grant` may return less than requested, but never blocks a fetch. */
export interface ReadMemory {
  grant(wantedBytes: number, isFollower: boolean): number
  releaseWhole(bytes: number): void
}

/** The most partitions of one fetch that are read from disk concurrently. Appends use the same thread pool. */
const CONCURRENT_READS_MAX = 4

export interface PartitionReadsOptions {
  readonly memory: ReadMemory
  /** The leader replication quota for out-of-sync followers. Without it, they are not throttled. */
  readonly leaderQuota?: ReplicationQuota | undefined
  readonly counters?: Pick<ReplicationCounters, 'bytesOut'> | undefined
  /** Returns the partition, or the error that explains why it is missing. */
  readonly find: (topicId: Uuid, partition: number) => Partition | ErrorName
}

/** Reads the partitions of a fetch, within the per-partition and total size limits. */
export class PartitionReads {
  readonly #options: PartitionReadsOptions

  constructor(options: PartitionReadsOptions) {
    this.#options = options
  }

  /**
   * Records a follower's fetch offsets. This is done only when the request arrives, not again after it has waited: by
   * then, the follower may have lost records and sent a lower offset in a newer request.
   */
  noteFollower({ partitions, reader }: FetchFromReplicas): void {
    if (reader.kind !== 'follower') return
    for (const asked of partitions) {
      const partition = this.#options.find(asked.topicId, asked.partition)
      // A fetch offset counts only if the follower's log has not diverged from the leader's.
      if (typeof partition === 'string' || resultWithoutRead(partition, asked, reader) !== undefined) continue
      partition.noteFetch(reader.brokerId, asked.fetchOffset, reader.brokerEpoch, asked.logStartOffset)
    }
  }

  read(request: FetchFromReplicas): ReadRound | Promise<ReadRound> {
    const round: ReadRound = {
      results: [],
      sizeBytes: 0,
      rangeBytes: 0,
      grantedBytes: 0,
      hasEarlyResult: false,
      hasMore: false,
    }
    const read = this.#readFrom(request, 0, round)
    if (!(read instanceof Promise)) return read
    // Release the memory that was reserved for the disk reads, because from here on it is counted as part of the
    // response.
    return read.finally(() => this.#options.memory.releaseWhole(round.grantedBytes))
  }

  /**
   * Reads the partitions from index `start`. Disk reads run concurrently, but only while the total limit has room for
   * the full `maxBytes` of each of them.
   */
  #readFrom(
    request: FetchFromReplicas,
    start: number,
    round: ReadRound,
    concurrency = CONCURRENT_READS_MAX,
  ): ReadRound | Promise<ReadRound> {
    const { partitions, reader } = request
    const upTo = readLimitOf(reader)
    const readings: Promise<IndexedRead>[] = []
    let readingBytes = 0
    let index = start
    for (; index < partitions.length && readings.length < concurrency; index += 1) {
      const asked = partitions[index]!
      const leftBytes = remainingBytes(request, round) - readingBytes
      if (readings.length > 0 && leftBytes < asked.maxBytes) break
      const partition = this.#options.find(asked.topicId, asked.partition)
      const early = typeof partition === 'string' ? failedFetch(partition) : resultWithoutRead(partition, asked, reader)
      if (early !== undefined || typeof partition === 'string') {
        round.hasEarlyResult = true
        round.results[index] = early!
        continue
      }
      const { logEndOffset } = partition.log
      if (reader.kind === 'follower' && (asked.fetchOffset === logEndOffset || this.#isThrottled(partition, reader))) {
        round.results[index] = withoutRecordsOf(partition, reader, logEndOffset)
        continue
      }
      const options = {
        offset: asked.fetchOffset,
        maxBytes: Math.max(0, Math.min(asked.maxBytes, leftBytes)),
        minOneBatch: round.sizeBytes === 0 && readings.length === 0,
        upTo,
        takesRange: request.takesRanges,
      }
      const read = partition.readFromMemory(options)
      if (read !== undefined) {
        this.#addRead(request, round, { index, partition, read })
        continue
      }
      const grantedBytes = this.#options.memory.grant(options.maxBytes, reader.kind === 'follower')
      round.grantedBytes += grantedBytes
      readingBytes += options.maxBytes
      const place = { index, partition }
      readings.push(partition.read({ ...options, maxBytes: grantedBytes }).then((found) => ({ ...place, read: found })))
    }
    if (readings.length === 0) return round
    return Promise.all(readings).then((placed) => {
      for (const each of placed) {
        // Check again: leadership may have changed during the read, and the records may have been truncated.
        const late = reader.kind === 'follower' && resultWithoutRead(each.partition, partitions[each.index]!, reader)
        if (!late) {
          this.#addRead(request, round, each)
          continue
        }
        if (each.read.errorName === 'NONE') each.read.release()
        round.hasEarlyResult = true
        round.results[each.index] = late
      }
      // Only the first partition that returns records may exceed the size limit with its first batch. If the concurrent
      // reads returned nothing, that exception belongs to a later partition, so repeat the reads one at a time.
      const needsSerialReads = round.sizeBytes === 0 && concurrency > 1 && index > start + 1
      return needsSerialReads ? this.#readFrom(request, start, round, 1) : this.#readFrom(request, index, round)
    })
  }

  #isThrottled(partition: Partition, reader: Reader): boolean {
    const { leaderQuota } = this.#options
    if (leaderQuota === undefined || reader.kind !== 'follower') return false
    return partition.isThrottledFor(reader.brokerId) && leaderQuota.waitMs > 0
  }

  #addRead(request: FetchFromReplicas, round: ReadRound, { index, partition, read: found }: IndexedRead): void {
    const { reader, partitions } = request
    // An oversized first batch may have used up the space of the partitions that were read concurrently.
    const hasRoom = round.sizeBytes === 0 || found.sizeBytes <= remainingBytes(request, round)
    const read = hasRoom ? found : withoutRecords(found)
    round.sizeBytes += read.sizeBytes
    if (read.range !== undefined) round.rangeBytes += read.sizeBytes
    round.hasMore ||= found.hasMore
    if (read.errorName !== 'NONE') {
      round.hasEarlyResult = true
      // Decide after the read, because local retention may have deleted the segment during the read.
      const isRemote = read.errorName === 'OFFSET_OUT_OF_RANGE' && partition.isRemote(partitions[index]!.fetchOffset)
      round.results[index] = isRemote ? movedToRemote(partition, reader) : failedFetch(read.errorName)
      return
    }
    if (reader.kind === 'follower') {
      this.#options.counters?.bytesOut.add(read.sizeBytes)
      if (partition.isThrottledFor(reader.brokerId)) this.#options.leaderQuota?.record(read.sizeBytes)
    }
    // Send a follower the start offset of all retained records, including those in remote storage. A follower deletes
    // everything below the log start offset that it receives, and for a tiered log it would otherwise lose the leader
    // epochs of the remote part.
    const startOffset = Math.min(read.logStartOffset, startOffsetFor(partition, reader))
    round.results[index] = new FetchedRecords(read, partition.leaderEpoch, readLimitOf(reader), startOffset)
  }
}

/** The result of reading one partition. Its records are valid until they are released. */
export class FetchedRecords implements FetchResult {
  readonly errorName = 'NONE'
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly endOffset: number
  readonly leaderEpoch: number
  readonly abortedTransactions: FetchResult['abortedTransactions']
  readonly #read: ReadResult

  constructor(read: ReadResult, leaderEpoch: number, upTo: ReadLimit, logStartOffset = read.logStartOffset) {
    this.highWatermark = read.highWatermark
    this.lastStableOffset = read.lastStableOffset
    this.logStartOffset = logStartOffset
    this.endOffset = endOffsetFor(read, upTo)
    this.leaderEpoch = leaderEpoch
    this.abortedTransactions = upTo === 'last-stable' ? read.abortedTransactions : null
    this.#read = read
  }

  get records(): readonly Uint8Array[] {
    return this.#read.chunks
  }

  get range(): FetchResult['range'] {
    return this.#read.range
  }

  /** Whether the read stopped before the last record that the reader may see. */
  get hasMore(): boolean {
    return this.#read.hasMore
  }

  release(): void {
    this.#read.release()
  }

  /** Releases the records, and returns the same result without them. */
  withoutRecords(): FetchResult {
    const { highWatermark, lastStableOffset, logStartOffset, leaderEpoch, abortedTransactions } = this
    this.release()
    const offsets = { highWatermark, lastStableOffset, logStartOffset, leaderEpoch }
    return { ...failedFetch('NONE'), ...offsets, abortedTransactions: abortedTransactions && [] }
  }
}

interface IndexedRead {
  /** The partition's index in the request. */
  readonly index: number
  readonly partition: Partition
  readonly read: ReadResult
}

export interface ReadRound {
  readonly results: FetchResult[]
  sizeBytes: number
  /** The part of `sizeBytes` that is sent straight from files. */
  rangeBytes: number
  /** The memory reserved for disk reads. */
  grantedBytes: number
  /** Whether a result must be returned even without records, such as an error or a diverging epoch. */
  hasEarlyResult: boolean
  /** Whether the fetch's size limits left records unread. */
  hasMore: boolean
}

/** Returns how many bytes the next partition may add. It is negative after an oversized first batch. */
function remainingBytes({ maxBytes, maxBytesWithRanges = maxBytes }: FetchFromReplicas, round: ReadRound): number {
  return Math.min(maxBytes + round.rangeBytes, maxBytesWithRanges) - round.sizeBytes
}

function withoutRecords(read: ReadResult): ReadResult {
  if (read.errorName !== 'NONE') return read
  read.release()
  return new ReadResult(read, { hasMore: read.hasMore })
}

/**
 * Returns the result for a partition that needs no log read (an error, a redirect or a divergence), or else
 * `undefined`.
 */
function resultWithoutRead(partition: Partition, asked: AskedPartition, reader: Reader): FetchResult | undefined {
  const rack = reader.kind === 'consumer' ? reader.rack : undefined
  const mayUseFollower = reader.kind === 'consumer' && reader.mayUseFollower === true
  const rejection = partition.requestError(asked.currentLeaderEpoch, rack !== undefined || mayUseFollower)
  if (rejection !== undefined) return failedFetch(rejection)
  if (reader.kind === 'consumer' && !reader.isDebugging && partition.turnsAway(rack !== undefined)) {
    // KafkaJS and kafka-python keep their preferred replica after an error, but every client follows a redirect.
    if (rack !== undefined) return { ...withoutRecordsOf(partition, reader), preferredReadReplica: partition.leaderId }
    return failedFetch('NOT_LEADER_OR_FOLLOWER')
  }
  if (reader.kind === 'follower' && !partition.hasFollower(reader.brokerId, reader.brokerEpoch)) {
    return failedFetch('NOT_LEADER_OR_FOLLOWER')
  }
  // A follower must not give up its own files for a log that it cannot copy.
  if (reader.kind === 'follower' && asked.fetchOffset === 0 && partition.log.damagedOffset >= 0) {
    return failedFetch('KAFKA_STORAGE_ERROR')
  }
  if (!Number.isSafeInteger(asked.fetchOffset)) return failedFetch('OFFSET_OUT_OF_RANGE')
  const preferredReadReplica = rack === undefined ? undefined : partition.nearestReplica(rack, asked.fetchOffset)
  if (preferredReadReplica !== undefined) return { ...withoutRecordsOf(partition, reader), preferredReadReplica }
  return asked.lastFetchedEpoch === -1 ? undefined : divergenceOf(partition, asked, reader)
}

/** Whether reading a partition again would return no records, and the same offsets as in `result`. */
export function isIdle(partition: Partition, asked: AskedPartition, reader: Reader, result: FetchResult): boolean {
  const { logEndOffset, highWatermark, lastStableOffset } = partition.log
  const limit = readLimitOf(reader)
  return (
    asked.fetchOffset === (limit === 'log-end' ? logEndOffset : highWatermark) &&
    (limit !== 'last-stable' || lastStableOffset === highWatermark) &&
    result.highWatermark === highWatermark &&
    result.logStartOffset === startOffsetFor(partition, reader) &&
    resultWithoutRead(partition, asked, reader) === undefined
  )
}

/** Returns a diverging epoch if the reader has records that this log does not have (KIP-595). */
function divergenceOf(partition: Partition, asked: AskedPartition, reader: Reader): FetchResult | undefined {
  const { log } = partition
  if (asked.lastFetchedEpoch === log.leaderEpoch && asked.fetchOffset <= log.logEndOffset) return undefined
  const end = log.endOffsetForEpoch(asked.lastFetchedEpoch)
  if (end === undefined) return failedFetch('OFFSET_OUT_OF_RANGE')
  if (end.epoch >= asked.lastFetchedEpoch && end.endOffset >= asked.fetchOffset) return undefined
  return { ...withoutRecordsOf(partition, reader), divergingEpoch: end }
}

function startOffsetFor({ log }: Partition, reader: Reader): number {
  return reader.kind === 'follower' ? log.retainedStartOffset : log.servedStartOffset
}

function movedToRemote(partition: Partition, reader: Reader): FetchResult {
  return { ...withoutRecordsOf(partition, reader), errorName: 'OFFSET_MOVED_TO_TIERED_STORAGE' }
}

export function withoutRecordsOf(partition: Partition, reader: Reader, endOffset = -1): FetchResult {
  const { log, leaderEpoch } = partition
  const { highWatermark, lastStableOffset } = log
  const logStartOffset = startOffsetFor(partition, reader)
  return {
    errorName: 'NONE',
    highWatermark,
    lastStableOffset,
    logStartOffset,
    endOffset,
    leaderEpoch,
    abortedTransactions: null,
    records: NO_RECORDS,
  }
}

export function failedFetch(errorName: ErrorName): FetchResult {
  return {
    errorName,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    endOffset: -1,
    leaderEpoch: -1,
    abortedTransactions: null,
    records: NO_RECORDS,
  }
}

const NO_RECORDS: readonly Uint8Array[] = Object.freeze([])
