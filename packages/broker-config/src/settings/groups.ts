import { boolean, int16, int32, int64, list, setting, string } from '@ottla/platform/config'

/** Broker settings for consumer groups and their committed offsets. */
export const groupsSettings = {
  'offsets.topic.num.partitions': setting(
    int32().min(1).default('50'),
    'read-only',
    'The number of partitions of __consumer_offsets. Do not change it once the topic exists.',
    { importance: 'high' },
  ),
  'offsets.topic.replication.factor': setting(
    int16().min(1).default('3'),
    'read-only',
    'The replication factor of __consumer_offsets.',
    { importance: 'high' },
  ),
  'offsets.topic.segment.bytes': setting(
    int32().min(1).default('104857600'),
    'read-only',
    'The segment size of __consumer_offsets. Small segments are compacted sooner, which makes loading faster.',
    { importance: 'high' },
  ),
  'offsets.topic.compression.codec': setting(
    int32().min(0).max(4).default('0'),
    'read-only',
    'The compression codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
    { importance: 'high', support: 'not-yet' },
  ),
  'offsets.load.buffer.size': setting(
    int32().min(1).default('5242880'),
    'read-only',
    'The size of each read while committed offsets are loaded.',
    { importance: 'high', support: 'not-yet' },
  ),
  'offsets.retention.minutes': setting(
    int32().min(1).default('10080'),
    'read-only',
    'How long committed offsets are kept after the group becomes empty, or for a topic that the group no longer subscribes to.',
    { importance: 'high' },
  ),
  'offsets.retention.check.interval.ms': setting(
    int64().min(1).default('600000'),
    'read-only',
    'How often the coordinator checks for expired offsets.',
    { importance: 'high' },
  ),
  'offsets.commit.timeout.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'How long an offset commit may wait for replication before it fails.',
    { importance: 'high' },
  ),
  'offsets.commit.required.acks': setting(
    int16().default('-1'),
    'read-only',
    'Formerly the number of replicas that had to acknowledge an offset commit.',
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'offset.metadata.max.bytes': setting(
    int32().default('4096'),
    'read-only',
    'The maximum size of the metadata string of a committed offset.',
    { importance: 'high' },
  ),
  'group.min.session.timeout.ms': setting(
    int32().default('6000'),
    'read-only',
    'The lowest session timeout that a member of a classic group may request.',
  ),
  'group.max.session.timeout.ms': setting(
    int32().default('1800000'),
    'read-only',
    'The highest session timeout that a member of a classic group may request.',
  ),
  'group.initial.rebalance.delay.ms': setting(
    int32().default('3000'),
    'read-only',
    'How long an empty classic group waits for more members before its first rebalance completes.',
  ),
  'group.max.size': setting(
    int32().min(1).default('2147483647'),
    'read-only',
    'The maximum number of members in a classic group.',
  ),
  'group.coordinator.rebalance.protocols': setting(
    list().oneOf(['consumer', 'classic', 'share', 'streams']).default('classic,consumer,streams'),
    'read-only',
    'The group protocols that the coordinator serves.',
  ),
  'group.coordinator.threads': setting(
    int32().min(1).default('4'),
    'read-only',
    'The number of group coordinator threads. Ottla uses the event loop.',
    { importance: 'high', support: 'no-effect' },
  ),
  'group.coordinator.background.threads': setting(
    int32().min(1).default('2'),
    'read-only',
    'The number of threads that compute assignments. Ottla uses the event loop.',
    { importance: 'high', support: 'no-effect' },
  ),
  'group.coordinator.append.linger.ms': setting(
    int32().min(-1).default('-1'),
    'read-only',
    'How long the group coordinator collects records before writing them; -1 writes as soon as it is idle.',
    { support: 'not-yet' },
  ),
  'group.coordinator.cached.buffer.max.bytes': setting(
    int32().min(524288).default('1048588'),
    'cluster-wide',
    'The largest buffer that the group coordinator keeps for reuse. Ottla does not keep buffers.',
    { support: 'no-effect' },
  ),
  'group.coordinator.new.enable': setting(
    boolean().default('false'),
    'read-only',
    'Formerly enabled the current group coordinator.',
    { support: 'no-effect', isInternal: true, isLegacy: true },
  ),
  'group.consumer.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'How long a consumer group member may go without a heartbeat before it is removed.',
  ),
  'group.consumer.min.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'The lowest session timeout that a consumer group may set.',
  ),
  'group.consumer.max.session.timeout.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'The highest session timeout that a consumer group may set.',
  ),
  'group.consumer.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'How often consumer group members are asked to send a heartbeat.',
  ),
  'group.consumer.min.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'The lowest heartbeat interval that a consumer group may set.',
  ),
  'group.consumer.max.heartbeat.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'The highest heartbeat interval that a consumer group may set.',
  ),
  'group.consumer.max.size': setting(
    int32().min(1).default('2147483647'),
    'read-only',
    'The maximum number of members in a consumer group.',
  ),
  'group.consumer.assignors': setting(
    list().default('uniform,range'),
    'read-only',
    'The server-side assignors that consumer groups may use. The first is the default.',
  ),
  'group.consumer.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of a consumer group's assignment.",
  ),
  'group.consumer.min.assignment.interval.ms': setting(
    int32().min(0).default('0'),
    'read-only',
    'The lowest assignment interval that a consumer group may set.',
  ),
  'group.consumer.max.assignment.interval.ms': setting(
    int32().min(0).default('15000'),
    'read-only',
    'The highest assignment interval that a consumer group may set.',
  ),
  'group.consumer.migration.policy': setting(
    string().oneOfAnyCase(['disabled', 'downgrade', 'upgrade', 'bidirectional']).default('bidirectional'),
    'read-only',
    'The directions in which a non-empty group may migrate between the classic protocol and the consumer protocol.',
  ),
  'group.consumer.regex.refresh.interval.ms': setting(
    int32().min(10000).default('600000'),
    'read-only',
    'How often the regular expressions that a group subscribes to are matched against the topics again.',
    { isInternal: true },
  ),
}
