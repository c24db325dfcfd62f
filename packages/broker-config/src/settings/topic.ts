import { boolean, double, int32, int64, list, setting, string } from '@ottla/platform/config'
import { areThrottledReplicas, isGzipLevel, THROTTLED_REPLICAS } from '../limits.ts'
import { parseRestoreSource } from '../values/restore-source.ts'
import { subjectStrategies } from '../values/subject-strategies.ts'

const TOPIC_NAME_STRATEGY = 'io.confluent.kafka.serializers.subject.TopicNameStrategy'
const strategies = Object.keys(subjectStrategies) as (keyof typeof subjectStrategies)[]

/** Per-topic settings. If a topic does not set one, it inherits the broker setting named in `synonym`. */
export const topicSettings = {
  'segment.bytes': setting(
    int32().min(1048576).default('1073741824'),
    'cluster-wide',
    'The size at which a new log segment is started.',
    { synonym: 'log.segment.bytes' },
  ),
  'segment.ms': setting(
    int64().min(1).default('604800000'),
    'cluster-wide',
    'The age at which a new log segment is started even if the active one is not full.',
    { synonym: 'log.roll.ms' },
  ),
  'segment.jitter.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'The maximum random time subtracted from segment.ms, so that logs do not all roll at once.',
    { synonym: 'log.roll.jitter.ms' },
  ),
  'segment.index.bytes': setting(
    int32().min(4).default('10485760'),
    'cluster-wide',
    "The maximum size of a segment's index. A full index starts a new segment.",
    { synonym: 'log.index.size.max.bytes' },
  ),
  'flush.messages': setting(
    int64().min(1).default('9223372036854775807'),
    'cluster-wide',
    'The number of appended records after which the log is synced to disk.',
    { synonym: 'log.flush.interval.messages' },
  ),
  'flush.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'The age of the oldest unsynced record at which the log is synced to disk.',
    { synonym: 'log.flush.interval.ms' },
  ),
  'retention.bytes': setting(
    int64().default('-1'),
    'cluster-wide',
    "The size of a partition's log above which its oldest segments are deleted; -1 means no limit.",
    { synonym: 'log.retention.bytes' },
  ),
  'retention.ms': setting(
    int64().min(-1).default('604800000'),
    'cluster-wide',
    'The age at which log segments are deleted; -1 keeps them forever.',
    { synonym: 'log.retention.ms' },
  ),
  'max.message.bytes': setting(
    int32().min(0).default('1048588'),
    'cluster-wide',
    'The maximum size of a record batch, as the broker receives it.',
    { synonym: 'message.max.bytes' },
  ),
  'max.decompressed.message.bytes': setting(
    int32().min(1).max(2_147_483_639).default('2147483639'),
    'cluster-wide',
    'The maximum size of one record, after decompression, in a batch that arrives compressed.',
    { synonym: 'max.decompressed.message.bytes' },
  ),
  'index.interval.bytes': setting(
    int32().min(0).default('4096'),
    'cluster-wide',
    'The number of appended bytes after which an entry is added to the offset index.',
    { synonym: 'log.index.interval.bytes' },
  ),
  'delete.retention.ms': setting(
    int64().min(0).default('86400000'),
    'cluster-wide',
    'How long tombstones are kept, so that slow consumers see the deletion.',
    { synonym: 'log.cleaner.delete.retention.ms' },
  ),
  'min.compaction.lag.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'The minimum age of a record before it can be compacted.',
    { synonym: 'log.cleaner.min.compaction.lag.ms' },
  ),
  'max.compaction.lag.ms': setting(
    int64().min(1).default('9223372036854775807'),
    'cluster-wide',
    'The age of the oldest uncompacted record at which the log is compacted regardless of the dirty ratio.',
    { synonym: 'log.cleaner.max.compaction.lag.ms' },
  ),
  'file.delete.delay.ms': setting(
    int64().min(0).default('60000'),
    'cluster-wide',
    'How long a deleted segment stays on disk, renamed, before its files are removed.',
    { synonym: 'log.segment.delete.delay.ms' },
  ),
  'min.cleanable.dirty.ratio': setting(
    double().min(0).max(1).default('0.5'),
    'cluster-wide',
    'The fraction of the log that must have been written since its last compaction before it is compacted again.',
    { synonym: 'log.cleaner.min.cleanable.ratio' },
  ),
  'cleanup.policy': setting(
    list().oneOf(['compact', 'delete']).default('delete'),
    'cluster-wide',
    'The cleanup policy: delete removes old segments, and compact keeps the latest record of each key. Both may be set; an empty list keeps all records.',
    { synonym: 'log.cleanup.policy' },
  ),
  'unclean.leader.election.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a replica outside the ISR may become leader when no other is available. This can lose records.',
    { synonym: 'unclean.leader.election.enable' },
  ),
  'min.insync.replicas': setting(
    int32().min(1).default('1'),
    'cluster-wide',
    'The minimum number of in-sync replicas for a write with acks=all to be accepted.',
    { synonym: 'min.insync.replicas' },
  ),
  'compression.type': setting(
    string().oneOf(['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer']).default('producer'),
    'cluster-wide',
    'The codec with which batches are stored; producer keeps the codec that the producer used.',
    { synonym: 'compression.type' },
  ),
  'compression.gzip.level': setting(
    int32().refine('a level from 1 to 9, or -1', isGzipLevel).default('-1'),
    'cluster-wide',
    'The gzip level used when the broker compresses.',
    { synonym: 'compression.gzip.level' },
  ),
  'compression.lz4.level': setting(
    int32().min(1).max(17).default('9'),
    'cluster-wide',
    'The lz4 level used when the broker compresses. Ottla always behaves as with level 9.',
    { synonym: 'compression.lz4.level', support: 'no-effect' },
  ),
  'compression.zstd.level': setting(
    int32().min(-131072).max(22).default('3'),
    'cluster-wide',
    'The zstd level used when the broker compresses.',
    { synonym: 'compression.zstd.level' },
  ),
  preallocate: setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a new segment file is allocated at its full size, and trimmed when the next segment starts.',
    { synonym: 'log.preallocate' },
  ),
  'message.timestamp.type': setting(
    string().oneOf(['CreateTime', 'LogAppendTime']).default('CreateTime'),
    'cluster-wide',
    "Whether records keep the producer's timestamp (CreateTime) or get the broker's time when they are appended (LogAppendTime).",
    { synonym: 'log.message.timestamp.type' },
  ),
  'message.timestamp.before.max.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    "How far a record's timestamp may be before the broker's clock. Older records are rejected.",
    { synonym: 'log.message.timestamp.before.max.ms' },
  ),
  'message.timestamp.after.max.ms': setting(
    int64().min(0).default('3600000'),
    'cluster-wide',
    "How far a record's timestamp may be after the broker's clock. Later records are rejected.",
    { synonym: 'log.message.timestamp.after.max.ms' },
  ),
  'leader.replication.throttled.replicas': setting(
    list().refine(THROTTLED_REPLICAS, areThrottledReplicas).default(''),
    'cluster-wide',
    'The replicas whose replication is throttled on the leader, as PARTITION:BROKER pairs, or * for all.',
  ),
  'follower.replication.throttled.replicas': setting(
    list().refine(THROTTLED_REPLICAS, areThrottledReplicas).default(''),
    'cluster-wide',
    'The replicas whose replication is throttled on the follower, as PARTITION:BROKER pairs, or * for all.',
  ),
  'remote.storage.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether old segments of this topic are kept in remote storage.',
  ),
  'local.retention.ms': setting(
    int64().min(-2).default('-2'),
    'cluster-wide',
    'The age at which local copies of tiered segments are deleted; -2 uses retention.ms.',
    { synonym: 'log.local.retention.ms' },
  ),
  'local.retention.bytes': setting(
    int64().min(-2).default('-2'),
    'cluster-wide',
    'The size of the local log above which local copies of tiered segments are deleted; -2 uses retention.bytes.',
    { synonym: 'log.local.retention.bytes' },
  ),
  'remote.copy.lag.ms': setting(
    int64().min(-1).default('0'),
    'cluster-wide',
    'The age at which a closed segment is copied to remote storage, unless the lag in bytes is reached first; -1 uses the local retention.',
    { synonym: 'log.remote.copy.lag.ms' },
  ),
  'remote.copy.lag.bytes': setting(
    int64().min(-1).default('-1'),
    'cluster-wide',
    'The size of the newer local records at which a closed segment is copied to remote storage, unless the lag in time is reached first; -1 uses the local retention.',
    { synonym: 'log.remote.copy.lag.bytes' },
  ),
  'remote.log.copy.disable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether copying further segments to remote storage is stopped.',
  ),
  'remote.log.delete.on.disable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether the remote segments are deleted when remote.storage.enable is turned off.',
  ),
  'remote.log.restore.from': setting(
    string()
      .refine('a topic id and a leader epoch, as ID:EPOCH', (text) => parseRestoreSource(text) !== undefined)
      .unset(),
    'cluster-wide',
    'Set by ottla tiered restore. The topic is created with this id and leader epoch, and its empty partitions take over the segments in remote storage. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'remote.log.restore.takeover': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a restored topic owns its objects in remote storage. Until then it only reads them, and copies and deletes nothing. Set it only if the original cluster will never run again. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'errors.deadletterqueue.group.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether share groups may use this topic as their dead letter topic.',
  ),
  'confluent.value.schema.validation': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a record is rejected unless its value refers to a schema of its subject in the registry at confluent.schema.registry.url. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.key.schema.validation': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a record is rejected unless its key refers to a schema of its subject. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.value.subject.name.strategy': setting(
    string().oneOf(strategies).default(TOPIC_NAME_STRATEGY),
    'cluster-wide',
    'How the subject name for record values is derived. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'confluent.key.subject.name.strategy': setting(
    string().oneOf(strategies).default(TOPIC_NAME_STRATEGY),
    'cluster-wide',
    'How the subject name for record keys is derived. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'internal.segment.bytes': setting(
    int32().unset(),
    'cluster-wide',
    'The segment size, without the minimum that segment.bytes enforces.',
    { isInternal: true },
  ),
  'message.format.version': setting(
    string().default('3.0-IV1'),
    'cluster-wide',
    'Formerly selected the record format. New records are always written in format 2.',
    { support: 'no-effect', isLegacy: true, synonym: 'log.message.format.version' },
  ),
  'message.timestamp.difference.max.ms': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'The former single setting for message.timestamp.before.max.ms and message.timestamp.after.max.ms.',
    { isLegacy: true, synonym: 'log.message.timestamp.difference.max.ms' },
  ),
  'message.downconversion.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether records are converted to an older format for clients that use an old Fetch version.',
    { importance: 'low', isLegacy: true, synonym: 'log.message.downconversion.enable' },
  ),
}
