export type { AppendOptions, AppendOrigin, AppendResult, RecordError } from './batches/append.ts'
export { type Codecs, synchronousCodecs, threadedCodecs } from './batches/batch-validator.ts'
export { withinLimit } from './batches/large-batches.ts'
export { withoutLinkedBlocks } from './batches/lz4-linked-blocks.ts'
export { findCorruption, type Precheck, precheckBatch } from './batches/precheck.ts'
export { compactionTasks } from './cleaner/chunk-tasks.ts'
export type { CleanableLog, CleanableSegment, CleanedSegment, CompactionConfig } from './cleaner/cleanable-log.ts'
export { CleanerCheckpoint } from './cleaner/cleaner-checkpoint.ts'
export { LogCleaner, type LogCleanerOptions } from './cleaner/log-cleaner.ts'
export { cleanerMetrics } from './cleaner/metrics.ts'
export { DEFAULT_LOG_CLEANER_CONFIG, type LogCleanerConfig } from './cleaner-config.ts'
export { inParallel, Slots } from './concurrency/slots.ts'
export { Throttle } from './concurrency/throttle.ts'
export type { LogConfig, StorageConfig, TieringConfig } from './config.ts'
export { DEFAULT_LOG_CONFIG, DEFAULT_STORAGE_CONFIG } from './config.ts'
export type { StorageErrorKind } from './errors.ts'
export { StorageError, storageErrorNames, storageErrorOf } from './errors.ts'
export { readFileIfExists, readTextFile, replaceFile } from './files/atomic-file.ts'
export type { EpochEntry } from './files/checkpoint.ts'
export {
  keepReceivedSnapshot,
  listSnapshots,
  readSnapshot,
  readSnapshotPart,
  readSnapshotStart,
  receiveSnapshotPart,
  removeSnapshot,
  removeSnapshotLeftovers,
  type SnapshotFile,
  type SnapshotId,
  writeSnapshot,
} from './files/snapshot-files.ts'
export { WatchedDisk } from './files/watched-disk.ts'
export { type AbortedTransaction, TransactionIndex } from './indexes/transaction-index.ts'
export type { LogDirectory, LogDirectoryDescription } from './manager/directory-description.ts'
export { flushMetrics } from './manager/flush-metrics.ts'
export type { CreateLogOptions } from './manager/log-creator.ts'
export { LogManager, type LogManagerOptions } from './manager/log-manager.ts'
export { truncationMetrics } from './manager/truncated-retention.ts'
export type { ClosedSegment, SegmentContents } from './partition/closed-segments.ts'
export type { FileRange } from './partition/file-range.ts'
export { PartitionLog } from './partition/partition-log.ts'
export {
  type LogOffsets,
  type ReadLimit,
  type ReadOptions,
  ReadResult,
  type TimestampedOffset,
} from './partition/read.ts'
export type { RemoteBase } from './partition/truncation.ts'
export { partitionKey } from './partition-key.ts'
export { AbortAudit } from './producers/abort-audit.ts'
export { decodeProducerSnapshot, encodeProducerSnapshot } from './producers/producer-snapshot.ts'
export { type PromotionMarker, promotionMarkerBatch, promotionMarkerOf } from './producers/promotion-marker.ts'
export { findUnlistedAbort } from './producers/seen-aborts.ts'
export { IN_OPEN_TRANSACTION, NO_GUARD, type VerifiedProducer } from './producers/verification-guards.ts'
export { OFFSET_SPAN_MAX } from './segment/segment.ts'
