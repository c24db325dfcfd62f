import { type BrokerConfig, resolveTopicConfig, SAME_AS_TOTAL, type TopicConfig } from '@ottla/broker-config'
import { ConfigResourceType, configKey, isInternalTopic, type MetadataImage } from '@ottla/metadata'
import type { LogCleanerConfig, LogConfig, StorageConfig, TieringConfig } from '@ottla/storage'
import { DEFAULT_STORAGE_CONFIG } from '@ottla/storage'

/** The topic that lists the segments in remote storage. As in Kafka, it is not marked as internal. */
export const REMOTE_LOG_METADATA = '__remote_log_metadata'

/** Resolves a topic's config from its overrides in the metadata image and the broker's defaults. */
export function topicConfigIn(image: MetadataImage, broker: BrokerConfig, topic: string): TopicConfig {
  const own = image.configs.get(configKey(ConfigResourceType.TOPIC, topic))
  return own === undefined ? broker.topicDefaults : resolveTopicConfig(broker, own).config
}

/** Converts a topic config to the storage layer's log config. */
export function logConfigOf(topic: TopicConfig, name: string, broker: BrokerConfig): LogConfig {
  // The broker needs its own topics before it can read remote storage, so they are never tiered.
  const isTiered = topic.remoteStorageEnable && !isInternalTopic(name) && name !== REMOTE_LOG_METADATA
  const usesStore = isTiered && broker.remoteLogStorageSystemEnable
  // A tiered topic cannot be set to `compact`, but inherits it if the broker's default changes.
  const isCompacted = topic.cleanupPolicy.includes('compact') && !usesStore
  return Object.freeze({
    segmentSizeBytes: topic.segmentBytes,
    // The active segment is never compacted, so it must roll within `max.compaction.lag.ms`.
    segmentMs: isCompacted ? Math.min(topic.segmentMs, topic.maxCompactionLagMs) : topic.segmentMs,
    segmentJitterMs: topic.segmentJitterMs,
    indexSizeBytesMax: topic.segmentIndexBytes,
    indexIntervalBytes: topic.indexIntervalBytes,
    maxMessageBytes: topic.maxMessageBytes,
    maxDecompressedRecordBytes: topic.maxDecompressedMessageBytes,
    timestampType: topic.messageTimestampType === 'LogAppendTime' ? 'append' : 'create',
    timestampBeforeMaxMs: topic.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: topic.messageTimestampAfterMaxMs,
    compressionType: topic.compressionType === 'uncompressed' ? 'none' : topic.compressionType,
    compressionLevels: Object.freeze({
      gzip: topic.compressionGzipLevel,
      lz4: topic.compressionLz4Level,
      zstd: topic.compressionZstdLevel,
    }),
    isCompacted,
    minCleanableDirtyRatio: topic.minCleanableDirtyRatio,
    minCompactionLagMs: topic.minCompactionLagMs,
    maxCompactionLagMs: topic.maxCompactionLagMs,
    deleteRetentionMs: topic.deleteRetentionMs,
    isDeleted: topic.cleanupPolicy.includes('delete'),
    retentionMs: limitOf(topic.retentionMs),
    retentionBytes: limitOf(topic.retentionBytes),
    flushMessages: topic.flushMessages,
    flushMs: topic.flushMs,
    fileDeleteDelayMs: topic.fileDeleteDelayMs,
    isPreallocated: topic.preallocate,
    isTiered,
    tiering: usesStore ? tieringConfigOf(topic) : undefined,
  })
}

function tieringConfigOf(topic: TopicConfig): TieringConfig {
  const localLimit = (local: number, total: number) => {
    if (local === SAME_AS_TOTAL) return topic.cleanupPolicy.includes('delete') ? limitOf(total) : limitOf(-1)
    return limitOf(local)
  }
  const localRetentionMs = localLimit(topic.localRetentionMs, topic.retentionMs)
  const localRetentionBytes = localLimit(topic.localRetentionBytes, topic.retentionBytes)
  // A lag from the broker's defaults may exceed a topic's local retention, which then could not delete anything.
  const lagMs = Math.min(limitOf(topic.remoteCopyLagMs), localRetentionMs)
  const lagBytes = Math.min(limitOf(topic.remoteCopyLagBytes), localRetentionBytes)
  return Object.freeze({
    isCopying: !topic.remoteLogCopyDisable,
    localRetentionMs,
    localRetentionBytes,
    ...(lagMs > 0 && lagBytes > 0 && { copyLag: { lagMs, lagBytes } }),
  })
}

function limitOf(value: number): number {
  return value < 0 ? Number.POSITIVE_INFINITY : value
}

/**
 * The number of logs that are recovered concurrently for each configured recovery thread. A Kafka thread blocks on the
 * disk, whereas Ottla overlaps those waits.
 */
const LOGS_PER_RECOVERY_THREAD = 8

/** Converts the broker config to the storage layer's config. */
export function storageConfigOf(broker: BrokerConfig, hasNetworkThreads = false): StorageConfig {
  return Object.freeze({
    ...DEFAULT_STORAGE_CONFIG,
    cleaner: broker.logCleanerEnable ? cleanerConfigOf(broker) : undefined,
    recoveryParallelism: broker.numRecoveryThreadsPerDataDir * LOGS_PER_RECOVERY_THREAD,
    directWriteBytesMax:
      hasNetworkThreads && !broker.layers.static.has('log.direct.write.max.bytes')
        ? THREADED_DIRECT_WRITE_BYTES
        : broker.logDirectWriteMaxBytes,
    truncatedRetentionBytes: broker.logTruncatedRetentionBytes,
    truncatedRetentionMs: broker.logTruncatedRetentionMs,
    recoveryPointCheckpointMs: broker.logFlushOffsetCheckpointIntervalMs,
    logStartOffsetCheckpointMs: broker.logFlushStartOffsetCheckpointIntervalMs,
    highWatermarkCheckpointMs: broker.replicaHighWatermarkCheckpointIntervalMs,
    retentionCheckMs: broker.logRetentionCheckIntervalMs,
    flushCheckMs: broker.logFlushSchedulerIntervalMs,
    initialTaskDelayMs: broker.logInitialTaskDelayMs,
    moveBytesPerSecondMax: broker.replicaAlterLogDirsIoMaxBytesPerSecond,
    moveParallelism: broker.numReplicaAlterLogDirsThreads,
    producerIdExpirationMs: broker.producerIdExpirationMs,
    producerIdExpirationCheckMs: broker.producerIdExpirationCheckIntervalMs,
  })
}

function cleanerConfigOf(broker: BrokerConfig): LogCleanerConfig {
  return Object.freeze({
    threads: broker.logCleanerThreads,
    ioMaxBytesPerSecond: broker.logCleanerIoMaxBytesPerSecond,
    dedupeBufferBytes: broker.logCleanerDedupeBufferSize,
    ioBufferBytes: broker.logCleanerIoBufferSize,
    loadFactor: broker.logCleanerIoBufferLoadFactor,
    backoffMs: broker.logCleanerBackoffMs,
  })
}

/** A larger write takes more of the main thread's time than handing it to the thread pool. */
const THREADED_DIRECT_WRITE_BYTES = 24 * 1024
