import type { ErrorName, Uuid } from '@ottla/protocol'
import { type ReadLimit, ReadResult } from '@ottla/storage'
import type { Partition } from './partition.ts'
import { endOffsetFor, type Reader, readLimitOf } from './reader.ts'
import type { FetchFromReplicas, FetchResult } from './replicas.ts'
import type { ReplicationCounters } from './replication-metrics.ts'
import type { ReplicationQuota } from './replication-quota.ts'

/** The memory that reads from the disk may take; a grant never makes a fetch wait. */
export interface ReadMemory {
  grant(wantedBytes: number, isFollower: boolean): number
  releaseWhole(bytes: number): void
}

type AskedPartition = FetchFromReplicas['partitions'][number]

/** Partitions of one fetch that are read from the disk at the same time. Appends are written by the same threads. */
const READS_TOGETHER_MAX = 4

export interface PartitionReadsOptions {
  readonly memory: ReadMemory
  /** Of what followers copy that are behind; without one there is no limit. */
  readonly leaderQuota?: ReplicationQuota | undefined
  readonly counters?: Pick<ReplicationCounters, 'bytesOut'> | undefined
  /** The partition, or why there is none. */
  readonly find: (topicId: Uuid, partition: number) => Partition | ErrorName
}

/** What the partitions of one fetch have to give, within the limits of each and of all. */
export class PartitionReads {
  readonly #options: PartitionReadsOptions

  constructor(options: PartitionReadsOptions) {
    this.#options = options
  }

  /**
   * A follower says what it has by what it asks for. It is noted once, before anything is read: by the time that a fetch has
   * waited, the follower may have lost some of it and said so.
   */
  noteFollower({ partitions, reader }: FetchFromReplicas): void {
    if (reader.kind !== 'follower') return
    for (const asked of partitions) {
      const partition = this.#options.find(asked.topicId, asked.partition)
      // Only a follower that went the same way has what its leader has up to there.
      if (typeof partition === 'string' || beforeRead(partition, asked, reader) !== undefined) continue
      partition.noteFetch(reader.brokerId, asked.fetchOffset, reader.brokerEpoch, asked.logStartOffset)
    }
  }

  read(request: FetchFromReplicas): ReadRound | Promise<ReadRound> {
    const round: ReadRound = { results: [], sizeBytes: 0, grantedBytes: 0, hasNews: false, hasMore: false }
    const read = this.#readFrom(request, 0, round)
    if (!(read instanceof Promise)) return read
    // From here on the answer counts itself.
    return read.finally(() => this.#options.memory.releaseWhole(round.grantedBytes))
  }

  /**
   * Partitions that need the disk are read some at a time, as long as each may have all that it asks for whatever the
   * others before it turn out to have.
   */
  #readFrom(
    request: FetchFromReplicas,
    start: number,
    round: ReadRound,
    togetherMax = READS_TOGETHER_MAX,
  ): ReadRound | Promise<ReadRound> {
    const { partitions, maxBytes, reader } = request
    const upTo = readLimitOf(reader)
    const readings: Promise<PlacedRead>[] = []
    let leftBytes = maxBytes - round.sizeBytes
    let index = start
    for (; index < partitions.length && readings.length < togetherMax; index += 1) {
      const asked = partitions[index]!
      if (readings.length > 0 && leftBytes < asked.maxBytes) break
      const partition = this.#options.find(asked.topicId, asked.partition)
      const early = typeof partition === 'string' ? failedFetch(partition) : beforeRead(partition, asked, reader)
      if (early === undefined && this.#isHeldBack(partition as Partition, reader)) {
        const { logEndOffset: endOffset } = (partition as Partition).log
        round.results[index] = { ...withoutRecordsOf(partition as Partition, reader), endOffset }
        continue
      }
      if (early !== undefined || typeof partition === 'string') {
        round.hasNews = true
        round.results[index] = early!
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
        leftBytes -= read.sizeBytes
        continue
      }
      const grantedBytes = this.#options.memory.grant(options.maxBytes, reader.kind === 'follower')
      round.grantedBytes += grantedBytes
      leftBytes -= options.maxBytes
      const place = { index, partition }
      readings.push(partition.read({ ...options, maxBytes: grantedBytes }).then((found) => ({ ...place, read: found })))
    }
    if (readings.length === 0) return round
    return Promise.all(readings).then((placed) => {
      for (const each of placed) {
        // Another broker may have begun to lead meanwhile, and what was read may have been truncated.
        const late = reader.kind === 'follower' && beforeRead(each.partition, partitions[each.index]!, reader)
        if (!late) {
          this.#addRead(request, round, each)
          continue
        }
        if (each.read.errorName === 'NONE') each.read.letGo()
        round.hasNews = true
        round.results[each.index] = late
      }
      // The first one may have had nothing to give. Then a batch larger than what was asked for is due from the next.
      const isUnsure = round.sizeBytes === 0 && togetherMax > 1 && index > start + 1
      return isUnsure ? this.#readFrom(request, start, round, 1) : this.#readFrom(request, index, round)
    })
  }

  #isHeldBack(partition: Partition, reader: Reader): boolean {
    const { leaderQuota } = this.#options
    if (leaderQuota === undefined || reader.kind !== 'follower') return false
    return partition.isThrottledFor(reader.brokerId) && leaderQuota.waitMs > 0
  }

  #addRead(
    { maxBytes, reader }: FetchFromReplicas,
    round: ReadRound,
    { index, partition, ...found }: PlacedRead,
  ): void {
    // A batch larger than what was asked for, given because it came first, may have taken the room of those read with it.
    const hasRoom = round.sizeBytes === 0 || round.sizeBytes + found.read.sizeBytes <= maxBytes
    const read = hasRoom ? found.read : withoutRecords(found.read)
    round.sizeBytes += read.sizeBytes
    round.hasMore ||= found.read.hasMore
    if (read.errorName !== 'NONE') {
      round.hasNews = true
      round.results[index] = failedFetch(read.errorName)
      return
    }
    if (reader.kind === 'follower') {
      this.#options.counters?.bytesOut.add(read.sizeBytes)
      if (partition.isThrottledFor(reader.brokerId)) this.#options.leaderQuota?.record(read.sizeBytes)
    }
    // A follower deletes what lies below the start that it is told, and with it the leader epochs of a tiered log's remote part.
    const startOffset =
      reader.kind === 'follower' ? Math.min(read.logStartOffset, partition.log.retainedStartOffset) : undefined
    round.results[index] = new FetchedRecords(read, partition.leaderEpoch, readLimitOf(reader), startOffset)
  }
}

/** What was read of one partition, whose records can be looked at until they are let go. */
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

  letGo(): void {
    this.#read.letGo()
  }
}

interface PlacedRead {
  /** Which partition of the request. */
  readonly index: number
  readonly partition: Partition
  readonly read: ReadResult
}

export interface ReadRound {
  readonly results: FetchResult[]
  sizeBytes: number
  /** Memory that was taken for what is read from the disk. */
  grantedBytes: number
  /** Something that is worth an answer without any record: an error, or a log that went another way. */
  hasNews: boolean
  /** There is more to read than the limits of the fetch let into one answer. */
  hasMore: boolean
}

function withoutRecords(read: ReadResult): ReadResult {
  if (read.errorName !== 'NONE') return read
  read.letGo()
  return new ReadResult(read, { hasMore: read.hasMore })
}

/** The answer of a partition that needs no look into the log; `undefined` where it needs one. */
function beforeRead(partition: Partition, asked: AskedPartition, reader: Reader): FetchResult | undefined {
  const rack = reader.kind === 'consumer' ? reader.rack : undefined
  const mayUseFollower = reader.kind === 'consumer' && reader.mayUseFollower === true
  const refusal = partition.refusalOf(asked.currentLeaderEpoch, rack !== undefined || mayUseFollower)
  if (refusal !== undefined) return failedFetch(refusal)
  if (reader.kind === 'follower' && !partition.hasFollower(reader.brokerId, reader.brokerEpoch)) {
    return failedFetch('NOT_LEADER_OR_FOLLOWER')
  }
  if (!Number.isSafeInteger(asked.fetchOffset)) return failedFetch('OFFSET_OUT_OF_RANGE')
  const preferredReadReplica = rack === undefined ? undefined : partition.nearestReplica(rack, asked.fetchOffset)
  if (preferredReadReplica !== undefined) return { ...withoutRecordsOf(partition, reader), preferredReadReplica }
  return asked.lastFetchedEpoch === -1 ? undefined : divergenceOf(partition, asked, reader)
}

/** Where the reader has records that the log does not have (KIP-595). */
function divergenceOf(partition: Partition, asked: AskedPartition, reader: Reader): FetchResult | undefined {
  const { log } = partition
  const end = log.endOffsetForEpoch(asked.lastFetchedEpoch)
  if (end === undefined) return failedFetch('OFFSET_OUT_OF_RANGE')
  if (end.epoch >= asked.lastFetchedEpoch && end.endOffset >= asked.fetchOffset) return undefined
  return { ...withoutRecordsOf(partition, reader), divergingEpoch: end }
}

function withoutRecordsOf({ log, leaderEpoch }: Partition, reader: Reader): FetchResult {
  const { highWatermark, lastStableOffset } = log
  const logStartOffset = reader.kind === 'follower' ? log.retainedStartOffset : log.logStartOffset
  return {
    errorName: 'NONE',
    highWatermark,
    lastStableOffset,
    logStartOffset,
    endOffset: -1,
    leaderEpoch,
    abortedTransactions: null,
    records: NO_RECORDS,
  }
}

function failedFetch(errorName: ErrorName): FetchResult {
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
