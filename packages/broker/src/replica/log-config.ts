import { type BrokerConfig, resolveTopicConfig, type TopicConfig } from '@ottla/broker-config'
import { ConfigResourceType, configKey, type MetadataImage } from '@ottla/metadata'
import type { LogCleanerConfig, LogConfig, StorageConfig } from '@ottla/storage'
import { DEFAULT_STORAGE_CONFIG } from '@ottla/storage'

/** Resolves a topic's config from its overrides in the metadata image and the broker's defaults. */
export function topicConfigIn(image: MetadataImage, broker: BrokerConfig, topic: string): TopicConfig {
  const own = image.configs.get(configKey(ConfigResourceType.TOPIC, topic))
  return own === undefined ? broker.topicDefaults : resolveTopicConfig(broker, own).config
}

/** Converts a topic config to the storage layer's log config. */
export function logConfigOf(topic: TopicConfig): LogConfig {
  const isCompacted = topic.cleanupPolicy.includes('compact')
  return Object.freeze({
    segmentSizeBytes: topic.segmentBytes,
    // The active segment is never compacted, so it must roll within `max.compaction.lag.ms`.
    segmentMs: isCompacted ? Math.min(topic.segmentMs, topic.maxCompactionLagMs) : topic.segmentMs,
    segmentJitterMs: topic.segmentJitterMs,
    indexSizeBytesMax: topic.segmentIndexBytes,
    indexIntervalBytes: topic.indexIntervalBytes,
    maxMessageBytes: topic.maxMessageBytes,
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
    retentionMs: topic.retentionMs < 0 ? Number.POSITIVE_INFINITY : topic.retentionMs,
    retentionBytes: topic.retentionBytes < 0 ? Number.POSITIVE_INFINITY : topic.retentionBytes,
    flushMessages: topic.flushMessages,
    flushMs: topic.flushMs,
    fileDeleteDelayMs: topic.fileDeleteDelayMs,
    isPreallocated: topic.preallocate,
    isTiered: topic.remoteStorageEnable,
  })
}

/**
 * The number of logs that are recovered concurrently for each configured recovery thread. A Kafka thread blocks on the
 * disk, whereas Ottla overlaps those waits.
 */
const LOGS_PER_RECOVERY_THREAD = 8

/** Converts the broker config to the storage layer's config. */
export function storageConfigOf(broker: BrokerConfig): StorageConfig {
  return Object.freeze({
    ...DEFAULT_STORAGE_CONFIG,
    cleaner: broker.logCleanerEnable ? cleanerConfigOf(broker) : undefined,
    recoveryParallelism: broker.numRecoveryThreadsPerDataDir * LOGS_PER_RECOVERY_THREAD,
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
