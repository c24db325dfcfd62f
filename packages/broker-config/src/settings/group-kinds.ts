import { boolean, className, int16, int32, int64, list, setting, string } from '@ottla/platform/config'
import { tagKeys } from './group.ts'

/** Broker settings for share groups, streams groups and the share coordinator. */
export const groupKindsSettings = {
  'group.share.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'How long a share group member may go without a heartbeat before it is removed.',
  ),
  'group.share.min.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'The lowest session timeout that a share group may set.',
  ),
  'group.share.max.session.timeout.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'The highest session timeout that a share group may set.',
  ),
  'group.share.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'How often share group members are asked to send a heartbeat.',
  ),
  'group.share.min.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'The lowest heartbeat interval that a share group may set.',
  ),
  'group.share.max.heartbeat.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'The highest heartbeat interval that a share group may set.',
  ),
  'group.share.max.size': setting(
    int32().min(1).max(1000).default('200'),
    'read-only',
    'The maximum number of members in a share group.',
  ),
  'errors.deadletterqueue.auto.create.topics.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a missing dead letter topic of a share group is created, if its name has the prefix.',
  ),
  'errors.deadletterqueue.topic.name.prefix': setting(
    string().default('dlq.'),
    'cluster-wide',
    'The prefix of dead letter topics. Unless it is set explicitly, it applies only to topics that are created automatically.',
  ),
  'group.share.assignors': setting(
    list().default('simple'),
    'read-only',
    'The assignor of share groups. Ottla uses simple for groups beyond group.share.full.assignment.max.size.',
    { support: 'no-effect' },
  ),
  'group.share.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of a share group's assignment.",
  ),
  'group.share.min.assignment.interval.ms': setting(
    int32().min(0).default('0'),
    'read-only',
    'The lowest assignment interval that a share group may set.',
  ),
  'group.share.max.assignment.interval.ms': setting(
    int32().min(0).default('15000'),
    'read-only',
    'The highest assignment interval that a share group may set.',
  ),
  'group.share.initialize.retry.interval.ms': setting(
    int32().min(1).default('30000'),
    'read-only',
    'How long to wait before retrying to initialize the state of a share partition.',
    { importance: 'low', isInternal: true },
  ),
  'group.share.delivery.count.limit': setting(
    int32().min(2).max(10).default('5'),
    'read-only',
    'The number of times that a share group delivers a record before archiving it.',
  ),
  'group.share.min.delivery.count.limit': setting(
    int32().min(2).max(5).default('2'),
    'read-only',
    'The lowest delivery count limit that a share group may set.',
  ),
  'group.share.max.delivery.count.limit': setting(
    int32().min(5).max(25).default('10'),
    'read-only',
    'The highest delivery count limit that a share group may set.',
  ),
  'group.share.record.lock.duration.ms': setting(
    int32().min(1000).max(3600000).default('30000'),
    'read-only',
    'How long a record stays locked for the share group member that acquired it.',
  ),
  'group.share.min.record.lock.duration.ms': setting(
    int32().min(1000).max(30000).default('15000'),
    'read-only',
    'The lowest record lock duration that a share group may set.',
  ),
  'group.share.max.record.lock.duration.ms': setting(
    int32().min(30000).max(3600000).default('60000'),
    'read-only',
    'The highest record lock duration that a share group may set.',
  ),
  'group.share.partition.max.record.locks': setting(
    int32().min(100).max(10000).default('2000'),
    'read-only',
    'The maximum number of locked records in one share partition.',
  ),
  'group.share.min.partition.max.record.locks': setting(
    int32().min(100).max(2000).default('100'),
    'read-only',
    'The lowest limit on locked records per partition that a share group may set.',
  ),
  'group.share.max.partition.max.record.locks': setting(
    int32().min(2000).max(10000).default('4000'),
    'read-only',
    'The highest limit on locked records per partition that a share group may set.',
  ),
  'group.share.max.share.sessions': setting(
    int32().min(1).default('2000'),
    'read-only',
    "The maximum number of share sessions on a broker. A session holds a share consumer's partitions between fetches.",
  ),
  'group.share.full.assignment.max.size': setting(
    int32().min(0).max(100000).default('10000'),
    'read-only',
    'Every member of a share group gets all partitions of its topics while members times partitions is at most this. In a larger group, the partitions are divided as in Apache Kafka, which does not have this setting.',
    { isInternal: true },
  ),
  'group.share.lookahead.max.entries': setting(
    int32().min(0).default('5000000'),
    'read-only',
    'The maximum number of ranges of delayed or prioritized records kept in memory for all share groups. Each takes about 24 bytes. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'group.share.persister.class.name': setting(
    string().default('org.apache.kafka.server.share.persister.DefaultStatePersister'),
    'read-only',
    'The Java class that persists share group state. Ottla always uses the share coordinator.',
    { support: 'no-effect', isInternal: true },
  ),
  'group.share.enable': setting(
    boolean().default('false'),
    'read-only',
    'Formerly enabled share groups. The share.version feature now controls them.',
    { support: 'no-effect', isInternal: true, isLegacy: true },
  ),
  'group.share.max.groups': setting(
    int16().min(1).max(100).default('10'),
    'read-only',
    'Formerly limited the number of share groups.',
    { support: 'no-effect', isLegacy: true },
  ),
  'share.fetch.purgatory.purge.interval.requests': setting(
    int32().default('1000'),
    'read-only',
    'The number of completed share fetches after which Kafka purges its purgatory. Ottla removes them immediately.',
    { support: 'no-effect' },
  ),
  'share.coordinator.state.topic.num.partitions': setting(
    int32().min(1).default('50'),
    'read-only',
    'The number of partitions of the share group state topic. Do not change it once the topic exists.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.replication.factor': setting(
    int16().min(1).default('3'),
    'read-only',
    'The replication factor of the share group state topic.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.min.isr': setting(
    int16().min(1).default('2'),
    'read-only',
    'The min.insync.replicas of the share group state topic.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.segment.bytes': setting(
    int32().min(1).default('104857600'),
    'read-only',
    'The segment size of the share group state topic.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.compression.codec': setting(
    int32().min(0).max(4).default('0'),
    'read-only',
    'The compression codec of the share group state topic. Ottla writes it uncompressed.',
    { importance: 'high', support: 'no-effect' },
  ),
  'share.coordinator.state.topic.prune.interval.ms': setting(
    int32().min(1).default('300000'),
    'read-only',
    'How often superseded records are deleted from the share group state topic.',
    { importance: 'low', isInternal: true },
  ),
  'share.coordinator.snapshot.update.records.per.snapshot': setting(
    int32().min(0).max(500).default('500'),
    'read-only',
    "The number of updates after which a full snapshot of a share partition's state is written.",
  ),
  'share.coordinator.cold.partition.snapshot.interval.ms': setting(
    int32().min(1).default('300000'),
    'read-only',
    'How often a snapshot of an idle share partition is written.',
    { importance: 'low', isInternal: true },
  ),
  'share.coordinator.threads': setting(
    int32().min(1).default('1'),
    'read-only',
    'The number of share coordinator threads. Ottla uses the event loop.',
    { support: 'no-effect' },
  ),
  'share.coordinator.load.buffer.size': setting(
    int32().min(1).default('5242880'),
    'read-only',
    'The size of each read while share group state is loaded. Ottla always reads 4 MiB.',
    { importance: 'high', support: 'no-effect' },
  ),
  'share.coordinator.append.linger.ms': setting(
    int32().min(-1).default('-1'),
    'read-only',
    'How long the share coordinator collects records before writing them. Ottla writes them as soon as it is idle.',
    { support: 'no-effect' },
  ),
  'share.coordinator.write.timeout.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'How long a write of share group state may wait for replication before it fails.',
    { importance: 'high' },
  ),
  'share.coordinator.cached.buffer.max.bytes': setting(
    int32().min(524288).default('1048588'),
    'cluster-wide',
    'The largest buffer that the share coordinator keeps for reuse. Ottla does not keep buffers.',
    { support: 'no-effect' },
  ),
  'group.streams.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'How long a streams group member may go without a heartbeat before it is removed.',
  ),
  'group.streams.min.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'The lowest session timeout that a streams group may set.',
  ),
  'group.streams.max.session.timeout.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'The highest session timeout that a streams group may set.',
  ),
  'group.streams.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'How often streams group members are asked to send a heartbeat.',
  ),
  'group.streams.min.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'The lowest heartbeat interval that a streams group may set.',
  ),
  'group.streams.max.heartbeat.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'The highest heartbeat interval that a streams group may set.',
  ),
  'group.streams.max.size': setting(
    int32().min(1).default('2147483647'),
    'read-only',
    'The maximum number of members in a streams group.',
  ),
  'group.streams.assignors': setting(
    list().default('sticky'),
    'read-only',
    'The assignors that streams groups can choose from.',
    {
      refusal: {
        when: (text) => !/^(sticky|[\w.]+\.StickyTaskAssignor)$/.test(text),
        because: 'the only assignor is sticky',
      },
    },
  ),
  'group.streams.num.standby.replicas': setting(
    int32().min(0).default('0'),
    'read-only',
    'The number of standby replicas of each task in a streams group.',
  ),
  'group.streams.max.standby.replicas': setting(
    int32().min(0).default('2'),
    'read-only',
    'The highest number of standby replicas that a streams group may set.',
  ),
  'group.streams.initial.rebalance.delay.ms': setting(
    int32().min(0).default('3000'),
    'read-only',
    'How long an empty streams group waits for more members before its first assignment.',
  ),
  'group.streams.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of a streams group's assignment.",
  ),
  'group.streams.min.assignment.interval.ms': setting(
    int32().min(0).default('0'),
    'read-only',
    'The lowest assignment interval that a streams group may set.',
  ),
  'group.streams.max.assignment.interval.ms': setting(
    int32().min(0).default('15000'),
    'read-only',
    'The highest assignment interval that a streams group may set.',
  ),
  'group.streams.num.warmup.replicas': setting(
    int32().min(0).default('2'),
    'read-only',
    'The number of tasks of a streams group that may warm up on a new owner at the same time. With 0, tasks move without warming up.',
    { isInternal: true },
  ),
  'group.streams.acceptable.recovery.lag': setting(
    int64().min(0).default('10000'),
    'read-only',
    'The changelog lag, in records, at or below which a warm-up task is caught up and the active task moves.',
    { isInternal: true },
  ),
  'group.streams.task.offset.interval.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'How often the members of a streams group are asked to report their task offsets.',
    { isInternal: true },
  ),
  'group.streams.rack.aware.assignment.tags': setting(
    tagKeys,
    'read-only',
    'The client tags, such as zone, in which the copies of a task should differ.',
  ),
  'group.streams.max.warmup.replicas': setting(
    int32().min(0).default('20'),
    'read-only',
    'The highest number of warm-up tasks that a streams group may set.',
    { isInternal: true },
  ),
  'group.streams.min.task.offset.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'The lowest task offset interval that a streams group may set.',
    { isInternal: true },
  ),
  'group.streams.topology.description.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether the coordinator stores and serves the topology descriptions of streams groups. Apache Kafka does not have this setting.',
  ),
  'group.streams.topology.description.plugin.class': setting(
    className().unset(),
    'read-only',
    'The class with which Kafka stores topology descriptions. Ottla stores them with the group.',
    { support: 'no-effect' },
  ),
  'group.share.dlq.manager.class.name': setting(
    string().default('org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager'),
    'read-only',
    'The class with which Kafka writes dead letters.',
    { isInternal: true, support: 'no-effect' },
  ),
  'group.consumer.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns consumer groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
  'group.share.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns share groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
  'group.streams.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns streams groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
}
