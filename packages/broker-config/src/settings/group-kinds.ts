import { boolean, int16, int32, list, setting, string } from '@ottla/platform/config'

/** Share groups and streams groups, and the state that share groups keep. */
export const groupKindsSettings = {
  'group.share.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'Remove a member of a share group that was not heard for this long.',
  ),
  'group.share.min.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'Allow a share group no shorter session timeout than this.',
  ),
  'group.share.max.session.timeout.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'Allow a share group no longer session timeout than this.',
  ),
  'group.share.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'Tell the members of a share group to report this often.',
  ),
  'group.share.min.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'Allow a share group no shorter heartbeat interval than this.',
  ),
  'group.share.max.heartbeat.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'Allow a share group no longer heartbeat interval than this.',
  ),
  'group.share.max.size': setting(
    int32().min(1).max(1000).default('200'),
    'read-only',
    'Admit at most this many members to a share group.',
  ),
  'group.share.assignors': setting(
    list().default('simple'),
    'read-only',
    'Name of the assignor of share groups; here it is always simple.',
    { support: 'no-effect' },
  ),
  'group.share.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    'Work out a new assignment of a share group at most this often.',
  ),
  'group.share.min.assignment.interval.ms': setting(
    int32().min(0).default('0'),
    'read-only',
    'Allow a share group no shorter assignment interval than this.',
  ),
  'group.share.max.assignment.interval.ms': setting(
    int32().min(0).default('15000'),
    'read-only',
    'Allow a share group no longer assignment interval than this.',
  ),
  'group.share.initialize.retry.interval.ms': setting(
    int32().min(1).default('30000'),
    'read-only',
    "Try again after this time to set up the state of a share group's partition.",
    { importance: 'low', isInternal: true },
  ),
  'group.share.delivery.count.limit': setting(
    int32().min(2).max(10).default('5'),
    'read-only',
    'Hand a record out at most this often before it is set aside.',
  ),
  'group.share.min.delivery.count.limit': setting(
    int32().min(2).max(5).default('2'),
    'read-only',
    'Allow a share group no lower delivery limit than this.',
  ),
  'group.share.max.delivery.count.limit': setting(
    int32().min(5).max(25).default('10'),
    'read-only',
    'Allow a share group no higher delivery limit than this.',
  ),
  'group.share.record.lock.duration.ms': setting(
    int32().min(1000).max(3600000).default('30000'),
    'read-only',
    'Keep a record for the member that fetched it for this long.',
  ),
  'group.share.min.record.lock.duration.ms': setting(
    int32().min(1000).max(30000).default('15000'),
    'read-only',
    'Allow a share group no shorter lock than this.',
  ),
  'group.share.max.record.lock.duration.ms': setting(
    int32().min(30000).max(3600000).default('60000'),
    'read-only',
    'Allow a share group no longer lock than this.',
  ),
  'group.share.partition.max.record.locks': setting(
    int32().min(100).max(10000).default('2000'),
    'read-only',
    'Lock at most this many records of one partition of a share group.',
  ),
  'group.share.min.partition.max.record.locks': setting(
    int32().min(100).max(2000).default('100'),
    'read-only',
    'Allow a share group no lower number of locks in a partition than this.',
  ),
  'group.share.max.partition.max.record.locks': setting(
    int32().min(2000).max(10000).default('4000'),
    'read-only',
    'Allow a share group no higher number of locks in a partition than this.',
  ),
  'group.share.max.share.sessions': setting(
    int32().min(1).default('2000'),
    'read-only',
    'Remember the partitions of this many share consumers between their fetches.',
  ),
  'group.share.lookahead.max.entries': setting(
    int32().min(0).default('5000000'),
    'read-only',
    'Remember at most this many runs of delayed or prioritized records, over all share groups; one takes about 24 bytes. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'group.share.persister.class.name': setting(
    string().default('org.apache.kafka.server.share.persister.DefaultStatePersister'),
    'read-only',
    'Java class that keeps the state of share groups; here the share coordinator does.',
    { support: 'no-effect', isInternal: true },
  ),
  'group.share.enable': setting(
    boolean().default('false'),
    'read-only',
    'Former switch of share groups; the feature share.version decides now.',
    { support: 'no-effect', isInternal: true, isLegacy: true },
  ),
  'group.share.max.groups': setting(
    int16().min(1).max(100).default('10'),
    'read-only',
    'Former limit on the number of share groups.',
    { support: 'no-effect', isLegacy: true },
  ),
  'share.fetch.purgatory.purge.interval.requests': setting(
    int32().default('1000'),
    'read-only',
    'Number of finished share fetches after which the list of waiting ones is tidied; here they are taken out at once.',
    { support: 'no-effect' },
  ),
  'share.coordinator.state.topic.num.partitions': setting(
    int32().min(1).default('50'),
    'read-only',
    'Give the topic of share-group state this many partitions; it must not change afterwards.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.replication.factor': setting(
    int16().min(1).default('3'),
    'read-only',
    'Give the topic of share-group state this many replicas.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.min.isr': setting(
    int16().min(1).default('2'),
    'read-only',
    'Give the topic of share-group state this minimum of in-sync replicas.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.segment.bytes': setting(
    int32().min(1).default('104857600'),
    'read-only',
    'Begin a new file of the topic of share-group state at this size.',
    { importance: 'high' },
  ),
  'share.coordinator.state.topic.compression.codec': setting(
    int32().min(0).max(4).default('0'),
    'read-only',
    'Codec of the topic of share-group state; here its records are written uncompressed.',
    { importance: 'high', support: 'no-effect' },
  ),
  'share.coordinator.state.topic.prune.interval.ms': setting(
    int32().min(1).default('300000'),
    'read-only',
    'Delete records of share-group state that newer ones have replaced this often.',
    { importance: 'low', isInternal: true },
  ),
  'share.coordinator.snapshot.update.records.per.snapshot': setting(
    int32().min(0).max(500).default('500'),
    'read-only',
    "Write a whole snapshot of a share partition's state after this many updates.",
  ),
  'share.coordinator.cold.partition.snapshot.interval.ms': setting(
    int32().min(1).default('300000'),
    'read-only',
    'Write a snapshot of an unused share partition this often.',
    { importance: 'low', isInternal: true },
  ),
  'share.coordinator.threads': setting(
    int32().min(1).default('1'),
    'read-only',
    'Number of threads that run share coordinators; here the event loop does.',
    { support: 'no-effect' },
  ),
  'share.coordinator.load.buffer.size': setting(
    int32().min(1).default('5242880'),
    'read-only',
    'Bytes that are read at a time when share-group state is loaded; here they are 4 MiB.',
    { importance: 'high', support: 'no-effect' },
  ),
  'share.coordinator.append.linger.ms': setting(
    int32().min(-1).default('-1'),
    'read-only',
    'Time for which records of share-group state are gathered; here they are written when there is nothing else to do.',
    { support: 'no-effect' },
  ),
  'share.coordinator.write.timeout.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'Fail a change of share-group state that is not on all replicas after this time.',
    { importance: 'high' },
  ),
  'share.coordinator.cached.buffer.max.bytes': setting(
    int32().min(524288).default('1048588'),
    'cluster-wide',
    'Largest buffer that a share coordinator keeps for its next write; here buffers are not kept.',
    { support: 'no-effect' },
  ),
  'group.streams.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'Remove a member of a streams group that was not heard for this long.',
  ),
  'group.streams.min.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'read-only',
    'Allow a streams group no shorter session timeout than this.',
  ),
  'group.streams.max.session.timeout.ms': setting(
    int32().min(1).default('60000'),
    'read-only',
    'Allow a streams group no longer session timeout than this.',
  ),
  'group.streams.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'Tell the members of a streams group to report this often.',
  ),
  'group.streams.min.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'read-only',
    'Allow a streams group no shorter heartbeat interval than this.',
  ),
  'group.streams.max.heartbeat.interval.ms': setting(
    int32().min(1).default('15000'),
    'read-only',
    'Allow a streams group no longer heartbeat interval than this.',
  ),
  'group.streams.max.size': setting(
    int32().min(1).default('2147483647'),
    'read-only',
    'Admit at most this many members to a streams group.',
  ),
  'group.streams.num.standby.replicas': setting(
    int32().min(0).default('0'),
    'read-only',
    'Keep this many standby copies of each task of a streams group.',
  ),
  'group.streams.max.standby.replicas': setting(
    int32().min(0).default('2'),
    'read-only',
    'Allow a streams group no more standby copies than this.',
  ),
  'group.streams.initial.rebalance.delay.ms': setting(
    int32().min(0).default('3000'),
    'read-only',
    'Wait this long for more members before the first assignment of an empty streams group.',
  ),
  'group.streams.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    'Work out a new assignment of a streams group at most this often.',
  ),
  'group.streams.min.assignment.interval.ms': setting(
    int32().min(0).default('0'),
    'read-only',
    'Allow a streams group no shorter assignment interval than this.',
  ),
  'group.streams.max.assignment.interval.ms': setting(
    int32().min(0).default('15000'),
    'read-only',
    'Allow a streams group no longer assignment interval than this.',
  ),
}

/** Warm-up tasks, with the names of KIP-1071. Kafka 4.3 has none, so DescribeConfigs lists these only where they are set. */
export const warmupSettings = {
  'group.streams.num.warmup.replicas': setting(
    int32().min(0).default('2'),
    'read-only',
    'Let a streams group copy the state of this many tasks at a time before they move; with 0, tasks move at once.',
  ),
  'group.streams.acceptable.recovery.lag': setting(
    int32().min(0).default('10000'),
    'read-only',
    'Move a task of a streams group once the new owner is at most this many changelog records behind.',
  ),
}
