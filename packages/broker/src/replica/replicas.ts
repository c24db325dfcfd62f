import type { ErrorName, Uuid } from '@ottla/protocol'
import type { TieringReport } from '@ottla/protocol/records'
import type { FileRange, Precheck, TimestampedOffset, VerifiedProducer } from '@ottla/storage'
import type { Reader } from './reader.ts'

/**
 * The interface to this broker's partitions. Apart from the watches of fetch sessions, it passes only plain data and
 * bytes, and no callbacks into a connection. Calls take effect in the order in which they
 * are made, before their promises resolve.
 */
export interface Replicas {
  /**
   * Starts a transaction verification and returns its guard. Call it before asking the transaction coordinator about a
   * batch, and pass the guard to `produce`, which rejects the batch if the transaction ended in between. Returns
   * `IN_OPEN_TRANSACTION` if no verification is needed. The method is synchronous because it runs for every
   * transactional batch.
   */
  beginVerification(partition: PartitionId, producer: VerifiedProducer): number
  /** Whether this broker has a replica of the partition, but does not lead it. */
  isFollowing(partition: PartitionId): boolean
  /**
   * Appends to several partitions. With acks=-1, resolves when the high watermark has passed the records, or at the
   * timeout.
   */
  produce(request: ProduceToReplicas): Promise<ProduceResult[]>
  /** Reads several partitions, waiting up to `maxWaitMs` for `minBytes`. */
  fetch(request: FetchFromReplicas): Promise<FetchResult[]>
  listOffsets<const Requests extends readonly ListOffset[]>(
    requests: Requests,
  ): Promise<OnePerRequest<Requests, ListOffsetResult>>
  endOffsetsForEpochs(requests: readonly EndOffsetForEpoch[]): Promise<EndOffsetForEpochResult[]>
  /** Deletes records, and resolves when the followers have deleted them too, or at the timeout. */
  deleteRecords(requests: readonly DeleteRecords[], timeoutMs: number): Promise<DeleteRecordsResult[]>
  /**
   * Lets a fetch session skip a partition until it changes. Returns `undefined` if the next fetch must read it, because
   * it could have records or another result.
   */
  watchIdle(asked: AskedPartition, reader: Reader, result: FetchResult, watcher: IdleWatcher): EndIdleWatch | undefined
  /** Completes the waiting fetches that were made with this `ownerId`, using the records that are available now. */
  endWaits(ownerId: number): void
  /**
   * Releases the records of results from `fetch`, so that their memory can be reused. Omitting the call only costs
   * performance.
   */
  release(results: readonly FetchResult[]): void
  /** Returns the producer states of the partitions. */
  describeProducers(requests: readonly PartitionId[], mayUseFollower?: boolean): Promise<DescribeProducersResult[]>
  /** Starts the repair of a replica whose batch has a wrong checksum. Returns whether another replica is in sync. */
  reportDamage(partition: PartitionId, offset: number): boolean
  /** Starts moving replicas to other log directories. */
  alterLogDirs(requests: readonly AlterLogDir[]): Promise<ErrorName[]>
  describeLogDirs(partitions: readonly PartitionId[] | undefined): Promise<LogDirDescription[]>
  /** Describes the tiered topics, or returns `undefined` if tiered storage is off. */
  describeTiering(): TieringReport['topics'] | undefined
}

/** Identifies a partition by topic id, because a topic name can be deleted and reused. */
export interface PartitionId {
  readonly topicId: Uuid
  readonly partition: number
}

export interface ProducedRecords extends PartitionId {
  readonly records: Uint8Array
  readonly leaderEpoch?: number
  /** The guard from `beginVerification`. Absent if the records are not transactional or are not verified. */
  readonly guard?: number | undefined
  /** See `AppendOptions`. */
  readonly startsAtZero?: boolean | undefined
  readonly precheck?: Precheck | undefined
}

export interface ProduceToReplicas {
  readonly acks: -1 | 0 | 1
  readonly timeoutMs: number
  /** The records for each partition. A partition's `leaderEpoch` is not checked if it is -1 or absent. */
  readonly partitions: readonly ProducedRecords[]
  /** Whether all records are in one buffer that nothing else uses, so that it can be returned to the pool later. */
  readonly ownsMemory?: boolean
  /** The writer. Defaults to a client. Markers and internal records from this broker's coordinators are trusted. */
  readonly origin?: 'client' | 'coordinator'
  /** Whether the markers carry the producer's next epoch (KIP-890, transaction version 2). */
  readonly raisesEpoch?: boolean | undefined
}

/** The result for one partition. Results are in request order. */
export interface ProduceResult {
  readonly errorName: ErrorName
  readonly errorMessage: string | null
  readonly recordErrors: readonly { readonly batchIndex: number; readonly message: string | null }[]
  /** The offset of the first record, or -1 on an error. */
  readonly baseOffset: number
  /** The append time, or -1 unless the topic uses LogAppendTime. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
}

export interface AskedPartition extends PartitionId {
  /** -1 skips the leader epoch check. */
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  /** -1 skips the divergence check (KIP-595). */
  readonly lastFetchedEpoch: number
  /** The follower's log start offset. */
  readonly logStartOffset?: number
  readonly maxBytes: number
}

export interface FetchFromReplicas {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly reader: Reader
  readonly partitions: readonly AskedPartition[]
  /** Whether results may have a file `range` instead of records. */
  readonly takesRanges?: boolean
  /** If set, file ranges count only against this limit of all results, and not against `maxBytes`. */
  readonly maxBytesWithRanges?: number
  /** Identifies the caller for `endWaits`, usually by connection id. */
  readonly ownerId: number
  readonly skipped?: SkippedPartitions | undefined
}

/** The idle partitions of a session. They are not in a fetch's `partitions`, and join it when they change. */
export interface SkippedPartitions {
  /** Whether partitions have changed that the fetch does not have yet. */
  readonly hasWoken: boolean
  /** Returns all partitions of the fetch including those, in read order. The results belong to the last such list. */
  include(): readonly AskedPartition[]
  /** The fetch sets this while it waits. */
  onWake: ((asked: AskedPartition) => void) | undefined
}

export interface IdleWatcher {
  /** Must end the watch, and must not read the partition. */
  wake(): void
}

/** Takes the monotonic time of the session's last fetch, until which a follower counts as caught up. */
export type EndIdleWatch = (fetchedMs: number) => void

export interface FetchResult {
  readonly errorName: ErrorName
  /** The high watermark, or -1 on an error. */
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  /** The exclusive end offset that this reader may see, or -1 if the log was not read. */
  readonly endOffset: number
  readonly leaderEpoch: number
  readonly divergingEpoch?: { readonly epoch: number; readonly endOffset: number }
  /** A closer replica that has the records, and from which the consumer should fetch instead. */
  readonly preferredReadReplica?: number
  readonly abortedTransactions: readonly { readonly producerId: number; readonly firstOffset: number }[] | null
  /** Complete batches exactly as stored, or empty if there is nothing to read. Invalid after `release`. */
  readonly records: readonly Uint8Array[]
  /** The batches' position in the segment file, if they were not read into memory. `records` is then empty. */
  readonly range?: FileRange | undefined
}

export interface ListOffset extends PartitionId {
  readonly currentLeaderEpoch: number
  /** A timestamp in milliseconds, or a negative `ListOffsetsTimestamp` value. */
  readonly timestampMs: number
  /** Determines the last offset that the caller may see. Followers use `log-end`. */
  readonly isolation: 'read-uncommitted' | 'read-committed' | 'log-end'
  /** Whether a follower may respond too. */
  readonly mayUseFollower?: boolean
  /** How long a lookup may wait for remote storage. Without a positive value, the broker's setting applies. */
  readonly timeoutMs?: number
}

export interface ListOffsetResult extends TimestampedOffset {
  readonly errorName: ErrorName
}

export interface EndOffsetForEpoch extends PartitionId {
  readonly currentLeaderEpoch: number
  readonly leaderEpoch: number
}

export interface EndOffsetForEpochResult {
  readonly errorName: ErrorName
  readonly leaderEpoch: number
  readonly endOffset: number
}

export interface DeleteRecords extends PartitionId {
  /** The new log start offset. -1 means the high watermark. */
  readonly offset: number
}

export interface DeleteRecordsResult {
  readonly errorName: ErrorName
  /** The smallest log start offset among live replicas. */
  readonly lowWatermark: number
}

export interface DescribeProducersResult {
  readonly errorName: ErrorName
  readonly producers: readonly {
    readonly producerId: number
    readonly producerEpoch: number
    /** -1 if only a transaction marker is known for this producer epoch. */
    readonly lastSequence: number
    readonly lastTimestamp: number
    /** The coordinator epoch of the last marker, or -1 before the first one. */
    readonly coordinatorEpoch: number
    /** The first offset of the open transaction, or -1 if there is none. */
    readonly currentTxnStartOffset: number
  }[]
}

export interface AlterLogDir extends PartitionId {
  readonly topic: string
  /** The target directory, as written in `log.dirs`. */
  readonly path: string
}

export interface LogDirDescription {
  readonly errorName: ErrorName
  readonly path: string
  readonly totalBytes: number
  readonly usableBytes: number
  readonly isCordoned: boolean
  /** The reason that writes to one of the directory's partitions fail although it is online, such as a full disk. */
  readonly writeFailure?: string | undefined
  readonly partitions: readonly (PartitionId & {
    readonly sizeBytes: number
    readonly offsetLag: number
    readonly isFuture: boolean
  })[]
}

/** One result for each request, in the same order. */
export type OnePerRequest<Requests extends readonly unknown[], Result> = { [Index in keyof Requests]: Result }
