import type { CompressionType } from '@ottla/protocol/compression'
import { DEFAULT_LOG_CLEANER_CONFIG, type LogCleanerConfig } from './cleaner-config.ts'

/**
 * A topic's parsed log settings, shared by all its partitions. An unlimited time or size is always
 * `Number.POSITIVE_INFINITY`, however Kafka's setting spells it.
 */
export interface LogConfig {
  /** `segment.bytes` */
  readonly segmentSizeBytes: number
  /** `segment.ms` */
  readonly segmentMs: number
  /** `segment.jitter.ms`: each segment rolls up to this much earlier, so that not all roll at once. */
  readonly segmentJitterMs: number
  /** `segment.index.bytes` */
  readonly indexSizeBytesMax: number
  /** `index.interval.bytes` */
  readonly indexIntervalBytes: number
  /** `max.message.bytes`: the size limit of one batch as stored. */
  readonly maxMessageBytes: number
  /** `max.decompressed.message.bytes` */
  readonly maxDecompressedRecordBytes?: number
  /** `message.timestamp.type` */
  readonly timestampType: 'create' | 'append'
  /** `message.timestamp.before.max.ms` */
  readonly timestampBeforeMaxMs: number
  /** `message.timestamp.after.max.ms` */
  readonly timestampAfterMaxMs: number
  /** `compression.type`; `producer` keeps what the producer chose, `none` is Kafka's `uncompressed`. */
  readonly compressionType: 'producer' | CompressionType
  /** `compression.gzip.level`, `compression.lz4.level`, `compression.zstd.level` */
  readonly compressionLevels: { readonly gzip: number; readonly lz4: number; readonly zstd: number }
  /** Whether `cleanup.policy` includes `compact`. Every record then needs a key. */
  readonly isCompacted: boolean
  /** `min.cleanable.dirty.ratio` */
  readonly minCleanableDirtyRatio: number
  /** `min.compaction.lag.ms` */
  readonly minCompactionLagMs: number
  /** `max.compaction.lag.ms` */
  readonly maxCompactionLagMs: number
  /** `delete.retention.ms`: how long compaction retains tombstones. */
  readonly deleteRetentionMs: number
  /** Whether `cleanup.policy` includes `delete`, which enables retention by time and size. */
  readonly isDeleted: boolean
  /** `retention.ms` */
  readonly retentionMs: number
  /** `retention.bytes` */
  readonly retentionBytes: number
  /** `flush.messages`: the number of unsynced records that triggers a flush. */
  readonly flushMessages: number
  /** `flush.ms`: how long records may stay unsynced. */
  readonly flushMs: number
  /** `preallocate`: whether a new segment file is created at the full segment size. */
  readonly isPreallocated: boolean
  /** `file.delete.delay.ms` */
  readonly fileDeleteDelayMs: number
  /** `remote.storage.enable`: the records below the first segment may be in remote storage. */
  readonly isTiered?: boolean
  /** Set if the topic is tiered and this broker has remote storage, so that it serves the remote records. */
  readonly tiering?: TieringConfig | undefined
}

export interface TieringConfig {
  /** False with `remote.log.copy.disable`. The local log then follows `retention.ms` and `retention.bytes`. */
  readonly isCopying: boolean
  /** `local.retention.ms` */
  readonly localRetentionMs: number
  /** `local.retention.bytes` */
  readonly localRetentionBytes: number
  /** `remote.copy.lag.ms` and `remote.copy.lag.bytes`, unless closed segments are copied at once. */
  readonly copyLag?: { readonly lagMs: number; readonly lagBytes: number }
}

/** The same defaults as in Kafka. */
export const DEFAULT_LOG_CONFIG: LogConfig = Object.freeze({
  segmentSizeBytes: 1_073_741_824,
  segmentMs: 604_800_000,
  segmentJitterMs: 0,
  indexSizeBytesMax: 10_485_760,
  indexIntervalBytes: 4096,
  maxMessageBytes: 1_048_588,
  timestampType: 'create',
  timestampBeforeMaxMs: Number.POSITIVE_INFINITY,
  timestampAfterMaxMs: 3_600_000,
  compressionType: 'producer',
  compressionLevels: Object.freeze({ gzip: -1, lz4: 9, zstd: 3 }),
  isCompacted: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.POSITIVE_INFINITY,
  deleteRetentionMs: 86_400_000,
  isDeleted: true,
  retentionMs: 604_800_000,
  retentionBytes: Number.POSITIVE_INFINITY,
  flushMessages: Number.POSITIVE_INFINITY,
  flushMs: Number.POSITIVE_INFINITY,
  fileDeleteDelayMs: 60_000,
  isPreallocated: false,
})

/** The storage settings that apply to all logs of a node. */
export interface StorageConfig {
  /** The log cleaner settings, or undefined for `log.cleaner.enable=false`. */
  readonly cleaner: LogCleanerConfig | undefined
  /**
   * The number of logs opened concurrently in each log directory: a multiple of `num.recovery.threads.per.data.dir`.
   */
  readonly recoveryParallelism: number
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointMs: number
  /** `log.flush.start.offset.checkpoint.interval.ms` */
  readonly logStartOffsetCheckpointMs: number
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointMs: number
  /** `log.retention.check.interval.ms` */
  readonly retentionCheckMs: number
  /** `log.flush.scheduler.interval.ms`. Infinity disables the periodic flush check. */
  readonly flushCheckMs: number
  /** `log.initial.task.delay.ms`: the delay before the periodic tasks first run. */
  readonly initialTaskDelayMs: number
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerIdExpirationCheckMs: number
  /** `replica.alter.log.dirs.io.max.bytes.per.second`: the combined limit for all moves between log directories. */
  readonly moveBytesPerSecondMax: number
  /**
   * `num.replica.alter.log.dirs.threads`: the number of concurrent log moves. Undefined means one per log directory.
   */
  readonly moveParallelism: number | undefined
  /** The maximum number of open segment files, across all logs. */
  readonly openFilesMax: number
  /**
   * A log starts writing immediately once this many bytes are queued. Smaller appends wait until the end of the event
   * loop turn and share one write.
   */
  readonly writeAtOnceBytes: number
  /** `log.direct.write.max.bytes`: the largest write that may run on the main thread while the disk is fast. */
  readonly directWriteBytesMax?: number
  /** `log.truncated.retention.bytes` and `.ms`: the limits on the records that truncations set aside in a directory. */
  readonly truncatedRetentionBytes?: number
  readonly truncatedRetentionMs?: number
  /**
   * The size limit of the cache of recently written batches, across all logs. `recentBytesPerLogMax` limits a single
   * log.
   */
  readonly recentBytesMax: number
  readonly recentBytesPerLogMax: number
  /** The memory limit for the loaded indexes of inactive segments. */
  readonly loadedIndexBytesMax: number
}

export const DEFAULT_STORAGE_CONFIG: StorageConfig = Object.freeze({
  cleaner: DEFAULT_LOG_CLEANER_CONFIG,
  recoveryParallelism: 16,
  recoveryPointCheckpointMs: 60_000,
  logStartOffsetCheckpointMs: 60_000,
  highWatermarkCheckpointMs: 5_000,
  retentionCheckMs: 300_000,
  flushCheckMs: Number.POSITIVE_INFINITY,
  initialTaskDelayMs: 30_000,
  producerIdExpirationMs: 86_400_000,
  producerIdExpirationCheckMs: 600_000,
  moveBytesPerSecondMax: Number.POSITIVE_INFINITY,
  moveParallelism: undefined,
  openFilesMax: 20_000,
  writeAtOnceBytes: 64 * 1024,
  directWriteBytesMax: 2 * 1024 * 1024,
  truncatedRetentionBytes: 10 * 1024 ** 3,
  truncatedRetentionMs: 7 * 24 * 3_600_000,
  recentBytesMax: 32 * 1024 * 1024,
  recentBytesPerLogMax: 8 * 1024 * 1024,
  loadedIndexBytesMax: 16 * 1024 * 1024,
})
