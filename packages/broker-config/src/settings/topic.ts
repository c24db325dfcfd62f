import { boolean, double, int32, int64, list, setting, string } from '@ottla/platform/config'
import { areThrottledReplicas, isGzipLevel, THROTTLED_REPLICAS } from '../limits.ts'
import { subjectStrategies } from '../subject-strategies.ts'

const TOPIC_NAME_STRATEGY = 'io.confluent.kafka.serializers.subject.TopicNameStrategy'
const strategies = Object.keys(subjectStrategies) as (keyof typeof subjectStrategies)[]

/** Settings of one topic; each takes the value of the broker setting in its `synonym` where the topic says nothing. */
export const topicSettings = {
  'segment.bytes': setting(
    int32().min(1048576).default('1073741824'),
    'cluster-wide',
    'Begin a new file of the log at this size.',
    { synonym: 'log.segment.bytes' },
  ),
  'segment.ms': setting(
    int64().min(1).default('604800000'),
    'cluster-wide',
    'Begin a new file of the log after this time, even when it is not full.',
    { synonym: 'log.roll.ms' },
  ),
  'segment.jitter.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'Shorten that time by a random part of this, so that logs do not all roll at once.',
    { synonym: 'log.roll.jitter.ms' },
  ),
  'segment.index.bytes': setting(
    int32().min(4).default('10485760'),
    'cluster-wide',
    'Let an index file grow to this size; a full one makes the log begin a new file.',
    { synonym: 'log.index.size.max.bytes' },
  ),
  'flush.messages': setting(
    int64().min(1).default('9223372036854775807'),
    'cluster-wide',
    'Force the log to disk when this many records have come since the last time.',
    { synonym: 'log.flush.interval.messages' },
  ),
  'flush.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'Force the log to disk when its oldest unforced record is this old.',
    { synonym: 'log.flush.interval.ms' },
  ),
  'retention.bytes': setting(
    int64().default('-1'),
    'cluster-wide',
    "Delete the oldest files of a partition's log while it is larger than this; -1 sets no limit.",
    { synonym: 'log.retention.bytes' },
  ),
  'retention.ms': setting(
    int64().min(-1).default('604800000'),
    'cluster-wide',
    'Delete files of the log that are older than this; -1 keeps them.',
    { synonym: 'log.retention.ms' },
  ),
  'max.message.bytes': setting(
    int32().min(0).default('1048588'),
    'cluster-wide',
    'Refuse a batch of records larger than this, as it arrives.',
    { synonym: 'message.max.bytes' },
  ),
  'index.interval.bytes': setting(
    int32().min(0).default('4096'),
    'cluster-wide',
    'Add one offset-index entry for at most this many bytes of appended records.',
    { synonym: 'log.index.interval.bytes' },
  ),
  'delete.retention.ms': setting(
    int64().min(0).default('86400000'),
    'cluster-wide',
    'Keep the mark of a deleted key for this long, so that slow readers see the deletion.',
    { synonym: 'log.cleaner.delete.retention.ms' },
  ),
  'min.compaction.lag.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'Leave a record uncompacted for at least this long.',
    { synonym: 'log.cleaner.min.compaction.lag.ms' },
  ),
  'max.compaction.lag.ms': setting(
    int64().min(1).default('9223372036854775807'),
    'cluster-wide',
    'Compact the log at the latest when its oldest uncompacted record is this old.',
    { synonym: 'log.cleaner.max.compaction.lag.ms' },
  ),
  'file.delete.delay.ms': setting(
    int64().min(0).default('60000'),
    'cluster-wide',
    'Leave a deleted file on disk for this long, under another name.',
    { synonym: 'log.segment.delete.delay.ms' },
  ),
  'min.cleanable.dirty.ratio': setting(
    double().min(0).max(1).default('0.5'),
    'cluster-wide',
    'Compact the log when at least this share of it has come since the last time.',
    { synonym: 'log.cleaner.min.cleanable.ratio' },
  ),
  'cleanup.policy': setting(
    list().oneOf(['compact', 'delete']).default('delete'),
    'cluster-wide',
    'Delete old files, compact them to the newest value of each key, or both; nothing keeps all.',
    { synonym: 'log.cleanup.policy' },
  ),
  'unclean.leader.election.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Let a replica that is not in sync become leader when no other is left, at the price of records.',
    { synonym: 'unclean.leader.election.enable' },
  ),
  'min.insync.replicas': setting(
    int32().min(1).default('1'),
    'cluster-wide',
    'Refuse a write with acks=all while fewer replicas than this are in sync.',
    { synonym: 'min.insync.replicas' },
  ),
  'compression.type': setting(
    string().oneOf(['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer']).default('producer'),
    'cluster-wide',
    'Store batches compressed by this codec; producer keeps each as it was sent.',
    { synonym: 'compression.type' },
  ),
  'compression.gzip.level': setting(
    int32().refine('a level from 1 to 9, or -1', isGzipLevel).default('-1'),
    'cluster-wide',
    'Compress by this level of gzip where the broker compresses.',
    { synonym: 'compression.gzip.level' },
  ),
  'compression.lz4.level': setting(
    int32().min(1).max(17).default('9'),
    'cluster-wide',
    'Compress by this level of lz4 where the broker compresses. It always does as by level 9.',
    { synonym: 'compression.lz4.level', support: 'no-effect' },
  ),
  'compression.zstd.level': setting(
    int32().min(-131072).max(22).default('3'),
    'cluster-wide',
    'Compress by this level of zstd where the broker compresses.',
    { synonym: 'compression.zstd.level' },
  ),
  preallocate: setting(
    boolean().default('false'),
    'cluster-wide',
    'Make the file of a new segment as long as a segment may get, and cut it to what is in it when the next one begins.',
    { synonym: 'log.preallocate' },
  ),
  'message.timestamp.type': setting(
    string().oneOf(['CreateTime', 'LogAppendTime']).default('CreateTime'),
    'cluster-wide',
    'Keep the timestamp that the producer gave (CreateTime), or stamp records as they are appended (LogAppendTime).',
    { synonym: 'log.message.timestamp.type' },
  ),
  'message.timestamp.before.max.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    "Refuse a record whose timestamp lies further than this before the broker's clock.",
    { synonym: 'log.message.timestamp.before.max.ms' },
  ),
  'message.timestamp.after.max.ms': setting(
    int64().min(0).default('3600000'),
    'cluster-wide',
    "Refuse a record whose timestamp lies further than this after the broker's clock.",
    { synonym: 'log.message.timestamp.after.max.ms' },
  ),
  'leader.replication.throttled.replicas': setting(
    list().refine(THROTTLED_REPLICAS, areThrottledReplicas).default(''),
    'cluster-wide',
    'Count the copying from the leaders of these replicas against the throttle, as PARTITION:BROKER pairs, or * for all.',
  ),
  'follower.replication.throttled.replicas': setting(
    list().refine(THROTTLED_REPLICAS, areThrottledReplicas).default(''),
    'cluster-wide',
    'Count the copying to these replicas against the throttle, as PARTITION:BROKER pairs, or * for all.',
  ),
  'remote.storage.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Keep old records of this topic in remote storage.',
    { support: 'not-yet' },
  ),
  'local.retention.ms': setting(
    int64().min(-2).default('-2'),
    'cluster-wide',
    'Delete local files that are in remote storage when they are older than this; -2 takes retention.ms.',
    { support: 'not-yet', synonym: 'log.local.retention.ms' },
  ),
  'local.retention.bytes': setting(
    int64().min(-2).default('-2'),
    'cluster-wide',
    'Delete local files that are in remote storage while the log is larger than this; -2 takes retention.bytes.',
    { support: 'not-yet', synonym: 'log.local.retention.bytes' },
  ),
  'remote.log.copy.disable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Copy nothing more to remote storage.',
    { support: 'not-yet' },
  ),
  'remote.log.delete.on.disable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Delete what is in remote storage when remote.storage.enable is taken away.',
    { support: 'not-yet' },
  ),
  'errors.deadletterqueue.group.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Let share groups write their dead letters to this topic. Apache Kafka 4.3 does not have this setting.',
    { isInternal: true },
  ),
  'confluent.value.schema.validation': setting(
    boolean().default('false'),
    'cluster-wide',
    'Refuse a record whose value does not name a schema of its subject, by the registry in confluent.schema.registry.url. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.key.schema.validation': setting(
    boolean().default('false'),
    'cluster-wide',
    'The same for keys. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.value.subject.name.strategy': setting(
    string().oneOf(strategies).default(TOPIC_NAME_STRATEGY),
    'cluster-wide',
    'What the subject of a value is named after. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.key.subject.name.strategy': setting(
    string().oneOf(strategies).default(TOPIC_NAME_STRATEGY),
    'cluster-wide',
    'What the subject of a key is named after. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'internal.segment.bytes': setting(
    int32().unset(),
    'cluster-wide',
    'Begin a new file of the log at this size, without the lower limit that segment.bytes has.',
    { isInternal: true },
  ),
  'message.format.version': setting(
    string().default('3.0-IV1'),
    'cluster-wide',
    'Former choice of the record format; new records are written in format 2 throughout.',
    { support: 'no-effect', isLegacy: true, synonym: 'log.message.format.version' },
  ),
  'message.timestamp.difference.max.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'Former setting of both message.timestamp.before.max.ms and message.timestamp.after.max.ms.',
    { isLegacy: true, synonym: 'log.message.timestamp.difference.max.ms' },
  ),
  'message.downconversion.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Rewrite records in an older format for a client that asks with an old version of Fetch.',
    { importance: 'low', isLegacy: true, synonym: 'log.message.downconversion.enable' },
  ),
}
