// generated, do not edit: `pnpm --filter @ottla/cli generate` writes it
import type { OptionsOf } from '@ottla/client/parts'
import type { settingTable } from '../setting-table.ts'

type PlainStreamsSettingOptions = OptionsOf<typeof settingTable>

export type StreamsSettingOptions = {
  /** The table of default values. With `safe-v1` or `safe-v2`, no record is skipped or changed, and no state counts one twice, unless the part stops or sets the record aside. An explicit setting wins. Default: `compatible`. */
  readonly defaults?: PlainStreamsSettingOptions['defaults']
  /** The prefix of thread names. The default is the application id followed by the process id. */
  readonly clientId?: PlainStreamsSettingOptions['clientId']
  /** The prefix of thread names. The default is the application id followed by the process id. @deprecated In code, prefer `clientId`. Kafka's name stays supported. */
  readonly 'client.id'?: PlainStreamsSettingOptions['client.id']
  /** The `host:port` that this instance advertises to other instances for interactive queries. */
  readonly applicationServer?: PlainStreamsSettingOptions['applicationServer']
  /** The `host:port` that this instance advertises to other instances for interactive queries. @deprecated In code, prefer `applicationServer`. Kafka's name stays supported. */
  readonly 'application.server'?: PlainStreamsSettingOptions['application.server']
  /** The number of stream threads. Each is a group member with its own producer. Default: `1`. */
  readonly numStreamThreads?: PlainStreamsSettingOptions['numStreamThreads']
  /** The number of stream threads. Each is a group member with its own producer. @deprecated In code, prefer `numStreamThreads`. Kafka's name stays supported. */
  readonly 'num.stream.threads'?: PlainStreamsSettingOptions['num.stream.threads']
  /** The group protocol. With `streams`, the brokers assign tasks and create internal topics. Default: `classic`. */
  readonly groupProtocol?: PlainStreamsSettingOptions['groupProtocol']
  /** The group protocol. With `streams`, the brokers assign tasks and create internal topics. @deprecated In code, prefer `groupProtocol`. Kafka's name stays supported. */
  readonly 'group.protocol'?: PlainStreamsSettingOptions['group.protocol']
  /** Makes an instance with stores a static member of a classic group, named after its state directory. After a crash, it gets its tasks back without waiting for its old session to end. It still leaves the group when it closes. Default: `false`. */
  readonly groupInstanceIdFromState?: PlainStreamsSettingOptions['groupInstanceIdFromState']
  /** Makes an instance with stores a static member of a classic group, named after its state directory. After a crash, it gets its tasks back without waiting for its old session to end. It still leaves the group when it closes. @deprecated In code, prefer `groupInstanceIdFromState`. Kafka's name stays supported. */
  readonly 'group.instance.id.from.state'?: PlainStreamsSettingOptions['group.instance.id.from.state']
  /** With `exactly_once_v2`, results, changelogs and offsets are written in one transaction. Default: `at_least_once`. With `safe-v1`: `exactly_once_v2`. */
  readonly processingGuarantee?: PlainStreamsSettingOptions['processingGuarantee']
  /** With `exactly_once_v2`, results, changelogs and offsets are written in one transaction. @deprecated In code, prefer `processingGuarantee`. Kafka's name stays supported. */
  readonly 'processing.guarantee'?: PlainStreamsSettingOptions['processing.guarantee']
  /** Whether a task goes on after a certain gap, such as input that was deleted before it was read. Both report the gap. Default: `continue`. With `safe-v1`: `stop`. */
  readonly taskOnGap?: PlainStreamsSettingOptions['taskOnGap']
  /** Whether a task goes on after a certain gap, such as input that was deleted before it was read. Both report the gap. @deprecated In code, prefer `taskOnGap`. Kafka's name stays supported. */
  readonly 'task.on.gap'?: PlainStreamsSettingOptions['task.on.gap']
  /** The time between commits. The default is 30000, or 100 with `exactly_once_v2`. In milliseconds. */
  readonly commitIntervalMs?: PlainStreamsSettingOptions['commitIntervalMs']
  /** The time between commits. The default is 30000, or 100 with `exactly_once_v2`. @deprecated In code, prefer `commitIntervalMs`. Kafka's name stays supported. */
  readonly 'commit.interval.ms'?: PlainStreamsSettingOptions['commit.interval.ms']
  /** How often wall-clock punctuations are checked while there is no input. In milliseconds. Default: `100`. */
  readonly pollMs?: PlainStreamsSettingOptions['pollMs']
  /** How often wall-clock punctuations are checked while there is no input. @deprecated In code, prefer `pollMs`. Kafka's name stays supported. */
  readonly 'poll.ms'?: PlainStreamsSettingOptions['poll.ms']
  /** How long a task waits for producers when one of its inputs is empty. With -1 it does not even wait for records that the broker already has. In milliseconds. Default: `0`. */
  readonly maxTaskIdleMs?: PlainStreamsSettingOptions['maxTaskIdleMs']
  /** How long a task waits for producers when one of its inputs is empty. With -1 it does not even wait for records that the broker already has. @deprecated In code, prefer `maxTaskIdleMs`. Kafka's name stays supported. */
  readonly 'max.task.idle.ms'?: PlainStreamsSettingOptions['max.task.idle.ms']
  /** With `group.protocol=streams`, sends the names of processors, stores and topics to the broker, for tools to show. Default: `true`. */
  readonly topologyDescriptionPushEnabled?: PlainStreamsSettingOptions['topologyDescriptionPushEnabled']
  /** With `group.protocol=streams`, sends the names of processors, stores and topics to the broker, for tools to show. @deprecated In code, prefer `topologyDescriptionPushEnabled`. Kafka's name stays supported. */
  readonly 'topology.description.push.enabled'?: PlainStreamsSettingOptions['topology.description.push.enabled']
  /** Whether a stream-table join reads its table to the end before it joins a record, instead of reading both in timestamp order. Default: `false`. */
  readonly joinTablesFirst?: PlainStreamsSettingOptions['joinTablesFirst']
  /** Whether a stream-table join reads its table to the end before it joins a record, instead of reading both in timestamp order. @deprecated In code, prefer `joinTablesFirst`. Kafka's name stays supported. */
  readonly 'join.tables.first'?: PlainStreamsSettingOptions['join.tables.first']
  /** Closes windows only when all upstream partitions have passed them, on any thread or instance, and keeps the records of a thread in timestamp order across repartition topics. Default: `false`. With `safe-v1`: `true`. */
  readonly taskTimeAlignment?: PlainStreamsSettingOptions['taskTimeAlignment']
  /** Closes windows only when all upstream partitions have passed them, on any thread or instance, and keeps the records of a thread in timestamp order across repartition topics. @deprecated In code, prefer `taskTimeAlignment`. Kafka's name stays supported. */
  readonly 'task.time.alignment'?: PlainStreamsSettingOptions['task.time.alignment']
  /** With `task.time.alignment`, how long a fully processed partition without new records holds back the watermark. In milliseconds. Default: `10000`. */
  readonly watermarkIdleTimeoutMs?: PlainStreamsSettingOptions['watermarkIdleTimeoutMs']
  /** With `task.time.alignment`, how long a fully processed partition without new records holds back the watermark. @deprecated In code, prefer `watermarkIdleTimeoutMs`. Kafka's name stays supported. */
  readonly 'watermark.idle.timeout.ms'?: PlainStreamsSettingOptions['watermark.idle.timeout.ms']
  /** Skips input records whose timestamp is further ahead of the wall clock, and keeps stream time from passing the wall clock. By default there is no limit. In milliseconds. */
  readonly maxTimestampAheadMs?: PlainStreamsSettingOptions['maxTimestampAheadMs']
  /** Skips input records whose timestamp is further ahead of the wall clock, and keeps stream time from passing the wall clock. By default there is no limit. @deprecated In code, prefer `maxTimestampAheadMs`. Kafka's name stays supported. */
  readonly 'max.timestamp.ahead.ms'?: PlainStreamsSettingOptions['max.timestamp.ahead.ms']
  /** With `max.timestamp.ahead.ms`, how far stream time may pass the wall clock. Raise it if timestamps are local times. In milliseconds. Default: `0`. */
  readonly maxStreamTimeAheadMs?: PlainStreamsSettingOptions['maxStreamTimeAheadMs']
  /** With `max.timestamp.ahead.ms`, how far stream time may pass the wall clock. Raise it if timestamps are local times. @deprecated In code, prefer `maxStreamTimeAheadMs`. Kafka's name stays supported. */
  readonly 'max.stream.time.ahead.ms'?: PlainStreamsSettingOptions['max.stream.time.ahead.ms']
  /** The topics whose records get the time of writing as their timestamp, and their event time in the header `ottla.time`. Retention then keeps the results of old events. Default: `none`. With `safe-v1`: `all`. */
  readonly eventTimeHeader?: PlainStreamsSettingOptions['eventTimeHeader']
  /** The topics whose records get the time of writing as their timestamp, and their event time in the header `ottla.time`. Retention then keeps the results of old events. @deprecated In code, prefer `eventTimeHeader`. Kafka's name stays supported. */
  readonly 'event.time.header'?: PlainStreamsSettingOptions['event.time.header']
  /** The topic that receives the records that were late or too far ahead. Same as `lateRecordTopic`. */
  readonly lateRecordsTopicName?: PlainStreamsSettingOptions['lateRecordsTopicName']
  /** The topic that receives the records that were late or too far ahead. Same as `lateRecordTopic`. @deprecated In code, prefer `lateRecordsTopicName`. Kafka's name stays supported. */
  readonly 'late.records.topic.name'?: PlainStreamsSettingOptions['late.records.topic.name']
  /** A partition without a committed offset is read from its start, in spite of a reset to `latest`, if partition 0 of its topic has one. So is a partition whose next records retention has deleted. It requires that the offsets of all partitions are committed before the first start. Default: `false`. */
  readonly addedPartitionsFromStart?: PlainStreamsSettingOptions['addedPartitionsFromStart']
  /** A partition without a committed offset is read from its start, in spite of a reset to `latest`, if partition 0 of its topic has one. So is a partition whose next records retention has deleted. It requires that the offsets of all partitions are committed before the first start. @deprecated In code, prefer `addedPartitionsFromStart`. Kafka's name stays supported. */
  readonly 'added.partitions.from.start'?: PlainStreamsSettingOptions['added.partitions.from.start']
  /** How long writes or commits may keep failing before the thread fails. In milliseconds. Default: `300000`. With `safe-v2`: `2147483647`. */
  readonly taskTimeoutMs?: PlainStreamsSettingOptions['taskTimeoutMs']
  /** How long writes or commits may keep failing before the thread fails. @deprecated In code, prefer `taskTimeoutMs`. Kafka's name stays supported. */
  readonly 'task.timeout.ms'?: PlainStreamsSettingOptions['task.timeout.ms']
  /** The replication factor of internal topics. -1 uses the brokers' default. Default: `-1`. */
  readonly replicationFactor?: PlainStreamsSettingOptions['replicationFactor']
  /** The replication factor of internal topics. -1 uses the brokers' default. @deprecated In code, prefer `replicationFactor`. Kafka's name stays supported. */
  readonly 'replication.factor'?: PlainStreamsSettingOptions['replication.factor']
  /** How often committed records are deleted from repartition topics, and expired ones from changelogs. In milliseconds. Default: `30000`. */
  readonly repartitionPurgeIntervalMs?: PlainStreamsSettingOptions['repartitionPurgeIntervalMs']
  /** How often committed records are deleted from repartition topics, and expired ones from changelogs. @deprecated In code, prefer `repartitionPurgeIntervalMs`. Kafka's name stays supported. */
  readonly 'repartition.purge.interval.ms'?: PlainStreamsSettingOptions['repartition.purge.interval.ms']
  /** How much longer the changelog of a window store is retained than the store itself, in event time. In milliseconds. Default: `86400000`. */
  readonly windowstoreChangelogAdditionalRetentionMs?: PlainStreamsSettingOptions['windowstoreChangelogAdditionalRetentionMs']
  /** How much longer the changelog of a window store is retained than the store itself, in event time. @deprecated In code, prefer `windowstoreChangelogAdditionalRetentionMs`. Kafka's name stays supported. */
  readonly 'windowstore.changelog.additional.retention.ms'?: PlainStreamsSettingOptions['windowstore.changelog.additional.retention.ms']
  /** The size of the record cache that all tasks of the instance share. Same as `cacheMaxBytes`; the default is 10 MiB. In bytes. */
  readonly statestoreCacheMaxBytes?: PlainStreamsSettingOptions['statestoreCacheMaxBytes']
  /** The size of the record cache that all tasks of the instance share. Same as `cacheMaxBytes`; the default is 10 MiB. @deprecated In code, prefer `statestoreCacheMaxBytes`. Kafka's name stays supported. */
  readonly 'statestore.cache.max.bytes'?: PlainStreamsSettingOptions['statestore.cache.max.bytes']
  /** Turns on `statestore.uncommitted.max.bytes`. With or without it, stores return to a committed state after a failure, and are not rebuilt. Default: `false`. */
  readonly enableTransactionalStatestores?: PlainStreamsSettingOptions['enableTransactionalStatestores']
  /** Turns on `statestore.uncommitted.max.bytes`. With or without it, stores return to a committed state after a failure, and are not rebuilt. @deprecated In code, prefer `enableTransactionalStatestores`. Kafka's name stays supported. */
  readonly 'enable.transactional.statestores'?: PlainStreamsSettingOptions['enable.transactional.statestores']
  /** With `enable.transactional.statestores`, a thread commits early when it has written its share of these bytes to changelogs. -1 means no limit. In bytes. Default: `67108864`. */
  readonly statestoreUncommittedMaxBytes?: PlainStreamsSettingOptions['statestoreUncommittedMaxBytes']
  /** With `enable.transactional.statestores`, a thread commits early when it has written its share of these bytes to changelogs. -1 means no limit. @deprecated In code, prefer `statestoreUncommittedMaxBytes`. Kafka's name stays supported. */
  readonly 'statestore.uncommitted.max.bytes'?: PlainStreamsSettingOptions['statestore.uncommitted.max.bytes']
  /** Queries see uncommitted writes. `READ_COMMITTED` is rejected: use `whenCommitted`. Default: `READ_UNCOMMITTED`. */
  readonly defaultInteractiveQueryIsolationLevel?: PlainStreamsSettingOptions['defaultInteractiveQueryIsolationLevel']
  /** Queries see uncommitted writes. `READ_COMMITTED` is rejected: use `whenCommitted`. @deprecated In code, prefer `defaultInteractiveQueryIsolationLevel`. Kafka's name stays supported. */
  readonly 'default.interactive.query.isolation.level'?: PlainStreamsSettingOptions['default.interactive.query.isolation.level']
  /** The topic that receives input records that failed. Same as `deadLetterTopic`. */
  readonly errorsDeadLetterQueueTopicName?: PlainStreamsSettingOptions['errorsDeadLetterQueueTopicName']
  /** The topic that receives input records that failed. Same as `deadLetterTopic`. @deprecated In code, prefer `errorsDeadLetterQueueTopicName`. Kafka's name stays supported. */
  readonly 'errors.dead.letter.queue.topic.name'?: PlainStreamsSettingOptions['errors.dead.letter.queue.topic.name']
  /** With `discard`, a record that becomes a dead letter leaves no write and no result in its task. If that is not possible, its dead letter says so, and is not replayed. Default: `keep`. With `safe-v1`: `discard`. */
  readonly failedRecordEffects?: PlainStreamsSettingOptions['failedRecordEffects']
  /** With `discard`, a record that becomes a dead letter leaves no write and no result in its task. If that is not possible, its dead letter says so, and is not replayed. @deprecated In code, prefer `failedRecordEffects`. Kafka's name stays supported. */
  readonly 'failed.record.effects'?: PlainStreamsSettingOptions['failed.record.effects']
  /** Whether a task waits and repeats the record if an asynchronous function fails because of an outage, instead of calling the exception handler. Default: `false`. With `safe-v1`: `true`. */
  readonly waitsForOutages?: PlainStreamsSettingOptions['waitsForOutages']
  /** Whether a task waits and repeats the record if an asynchronous function fails because of an outage, instead of calling the exception handler. @deprecated In code, prefer `waitsForOutages`. Kafka's name stays supported. */
  readonly 'waits.for.outages'?: PlainStreamsSettingOptions['waits.for.outages']
  /** After this many dead letters of asynchronous functions without a success, a task retries its next failing record instead. By default there is no limit. With `safe-v2`: `25`. */
  readonly consecutiveDeadLettersMax?: PlainStreamsSettingOptions['consecutiveDeadLettersMax']
  /** After this many dead letters of asynchronous functions without a success, a task retries its next failing record instead. By default there is no limit. @deprecated In code, prefer `consecutiveDeadLettersMax`. Kafka's name stays supported. */
  readonly 'consecutive.dead.letters.max'?: PlainStreamsSettingOptions['consecutive.dead.letters.max']
  /** Whether `json()` rejects a value that JSON cannot hold, such as `NaN`, in stores and topics. Default: `false`. With `safe-v1`: `true`. */
  readonly strictJson?: PlainStreamsSettingOptions['strictJson']
  /** Whether `json()` rejects a value that JSON cannot hold, such as `NaN`, in stores and topics. @deprecated In code, prefer `strictJson`. Kafka's name stays supported. */
  readonly 'strict.json'?: PlainStreamsSettingOptions['strict.json']
  /** Whether a registry serde without its own `defaults` rejects a value that it would cut or misread. No bytes change. Default: `false`. With `safe-v2`: `true`. */
  readonly strictSchemas?: PlainStreamsSettingOptions['strictSchemas']
  /** Whether a registry serde without its own `defaults` rejects a value that it would cut or misread. No bytes change. @deprecated In code, prefer `strictSchemas`. Kafka's name stays supported. */
  readonly 'strict.schemas'?: PlainStreamsSettingOptions['strict.schemas']
  /** Whether `start` waits without a limit until the brokers can be reached. Default: `false`. With `safe-v1`: `true`. */
  readonly waitsForBrokers?: PlainStreamsSettingOptions['waitsForBrokers']
  /** Whether `start` waits without a limit until the brokers can be reached. @deprecated In code, prefer `waitsForBrokers`. Kafka's name stays supported. */
  readonly 'waits.for.brokers'?: PlainStreamsSettingOptions['waits.for.brokers']
  /** The new stores that may start empty although the application has processed their input, or `*` for all. Any other one is the gap `STORE_STARTED_LATE`. */
  readonly storesStartingEmpty?: PlainStreamsSettingOptions['storesStartingEmpty']
  /** The new stores that may start empty although the application has processed their input, or `*` for all. Any other one is the gap `STORE_STARTED_LATE`. @deprecated In code, prefer `storesStartingEmpty`. Kafka's name stays supported. */
  readonly 'stores.starting.empty'?: PlainStreamsSettingOptions['stores.starting.empty']
  /** Whether an application is not ready, and marks the responses of its query server, until it has caught up once since its first start or its last reset. Default: `false`. With `safe-v2`: `true`. */
  readonly tracksCatchUp?: PlainStreamsSettingOptions['tracksCatchUp']
  /** Whether an application is not ready, and marks the responses of its query server, until it has caught up once since its first start or its last reset. @deprecated In code, prefer `tracksCatchUp`. Kafka's name stays supported. */
  readonly 'tracks.catch.up'?: PlainStreamsSettingOptions['tracks.catch.up']
  /** The directory for state stores. The default is inside the temporary directory. */
  readonly stateDir?: PlainStreamsSettingOptions['stateDir']
  /** The directory for state stores. The default is inside the temporary directory. @deprecated In code, prefer `stateDir`. Kafka's name stays supported. */
  readonly 'state.dir'?: PlainStreamsSettingOptions['state.dir']
  /** How long the local state of a task is kept after the task has moved away. In milliseconds. Default: `600000`. */
  readonly stateCleanupDelayMs?: PlainStreamsSettingOptions['stateCleanupDelayMs']
  /** How long the local state of a task is kept after the task has moved away. @deprecated In code, prefer `stateCleanupDelayMs`. Kafka's name stays supported. */
  readonly 'state.cleanup.delay.ms'?: PlainStreamsSettingOptions['state.cleanup.delay.ms']
  /** Local state with an older checkpoint is deleted at startup, because compaction may have removed tombstones that it has not seen. -1 keeps it. In milliseconds. Default: `-1`. */
  readonly stateCleanupDirMaxAgeMs?: PlainStreamsSettingOptions['stateCleanupDirMaxAgeMs']
  /** Local state with an older checkpoint is deleted at startup, because compaction may have removed tombstones that it has not seen. -1 keeps it. @deprecated In code, prefer `stateCleanupDirMaxAgeMs`. Kafka's name stays supported. */
  readonly 'state.cleanup.dir.max.age.ms'?: PlainStreamsSettingOptions['state.cleanup.dir.max.age.ms']
  /** The minimum time between checkpoints of changed stores. In milliseconds. Default: `10000`. */
  readonly stateCheckpointIntervalMs?: PlainStreamsSettingOptions['stateCheckpointIntervalMs']
  /** The minimum time between checkpoints of changed stores. @deprecated In code, prefer `stateCheckpointIntervalMs`. Kafka's name stays supported. */
  readonly 'state.checkpoint.interval.ms'?: PlainStreamsSettingOptions['state.checkpoint.interval.ms']
  /** The memory for rows that have not been written to a file yet. In bytes. */
  readonly stateWriteBufferBytes?: PlainStreamsSettingOptions['stateWriteBufferBytes']
  /** The memory for rows that have not been written to a file yet. @deprecated In code, prefer `stateWriteBufferBytes`. Kafka's name stays supported. */
  readonly 'state.write.buffer.bytes'?: PlainStreamsSettingOptions['state.write.buffer.bytes']
  /** The memory for cached blocks of store files. In bytes. */
  readonly stateBlockCacheBytes?: PlainStreamsSettingOptions['stateBlockCacheBytes']
  /** The memory for cached blocks of store files. @deprecated In code, prefer `stateBlockCacheBytes`. Kafka's name stays supported. */
  readonly 'state.block.cache.bytes'?: PlainStreamsSettingOptions['state.block.cache.bytes']
  /** `high_availability` moves a task once its state has caught up on the target. `sticky` moves it immediately. Default: `high_availability`. */
  readonly taskAssignor?: PlainStreamsSettingOptions['taskAssignor']
  /** `high_availability` moves a task once its state has caught up on the target. `sticky` moves it immediately. @deprecated In code, prefer `taskAssignor`. Kafka's name stays supported. */
  readonly 'task.assignor'?: PlainStreamsSettingOptions['task.assignor']
  /** The number of standby copies of each store on other instances. Default: `0`. With `safe-v2`: `1`. */
  readonly numStandbyReplicas?: PlainStreamsSettingOptions['numStandbyReplicas']
  /** The number of standby copies of each store on other instances. @deprecated In code, prefer `numStandbyReplicas`. Kafka's name stays supported. */
  readonly 'num.standby.replicas'?: PlainStreamsSettingOptions['num.standby.replicas']
  /** The largest changelog lag, in records, at which a copy of a store counts as caught up. Default: `10000`. */
  readonly acceptableRecoveryLag?: PlainStreamsSettingOptions['acceptableRecoveryLag']
  /** The largest changelog lag, in records, at which a copy of a store counts as caught up. @deprecated In code, prefer `acceptableRecoveryLag`. Kafka's name stays supported. */
  readonly 'acceptable.recovery.lag'?: PlainStreamsSettingOptions['acceptable.recovery.lag']
  /** The maximum number of warm-up replicas at one time. Default: `2`. */
  readonly maxWarmupReplicas?: PlainStreamsSettingOptions['maxWarmupReplicas']
  /** The maximum number of warm-up replicas at one time. @deprecated In code, prefer `maxWarmupReplicas`. Kafka's name stays supported. */
  readonly 'max.warmup.replicas'?: PlainStreamsSettingOptions['max.warmup.replicas']
  /** How often the group rebalances to check whether warm-up replicas have caught up. In milliseconds. Default: `600000`. */
  readonly probingRebalanceIntervalMs?: PlainStreamsSettingOptions['probingRebalanceIntervalMs']
  /** How often the group rebalances to check whether warm-up replicas have caught up. @deprecated In code, prefer `probingRebalanceIntervalMs`. Kafka's name stays supported. */
  readonly 'probing.rebalance.interval.ms'?: PlainStreamsSettingOptions['probing.rebalance.interval.ms']
  /** The `clientTags` in which the instances that hold copies of a task should differ. */
  readonly rackAwareAssignmentTags?: PlainStreamsSettingOptions['rackAwareAssignmentTags']
  /** The `clientTags` in which the instances that hold copies of a task should differ. @deprecated In code, prefer `rackAwareAssignmentTags`. Kafka's name stays supported. */
  readonly 'rack.aware.assignment.tags'?: PlainStreamsSettingOptions['rack.aware.assignment.tags']
  /** How tasks are placed in the racks of their partitions' replicas, using the consumer's `client.rack`. Default: `none`. */
  readonly rackAwareAssignmentStrategy?: PlainStreamsSettingOptions['rackAwareAssignmentStrategy']
  /** How tasks are placed in the racks of their partitions' replicas, using the consumer's `client.rack`. @deprecated In code, prefer `rackAwareAssignmentStrategy`. Kafka's name stays supported. */
  readonly 'rack.aware.assignment.strategy'?: PlainStreamsSettingOptions['rack.aware.assignment.strategy']
  /** The cost of reading a partition from another rack. Default: `10`. */
  readonly rackAwareAssignmentTrafficCost?: PlainStreamsSettingOptions['rackAwareAssignmentTrafficCost']
  /** The cost of reading a partition from another rack. @deprecated In code, prefer `rackAwareAssignmentTrafficCost`. Kafka's name stays supported. */
  readonly 'rack.aware.assignment.traffic_cost'?: PlainStreamsSettingOptions['rack.aware.assignment.traffic_cost']
  /** The cost of moving a task to another instance. Default: `1`. */
  readonly rackAwareAssignmentNonOverlapCost?: PlainStreamsSettingOptions['rackAwareAssignmentNonOverlapCost']
  /** The cost of moving a task to another instance. @deprecated In code, prefer `rackAwareAssignmentNonOverlapCost`. Kafka's name stays supported. */
  readonly 'rack.aware.assignment.non_overlap_cost'?: PlainStreamsSettingOptions['rack.aware.assignment.non_overlap_cost']
}
