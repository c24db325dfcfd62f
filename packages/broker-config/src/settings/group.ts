import { boolean, int32, int64, list, setting, string } from '@ottla/platform/config'
import { isOffsetReset } from '../limits.ts'

/** Settings of one group; each takes the value of the broker setting in its `synonym` where the group says nothing. */
export const groupSettings = {
  'consumer.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'Remove a member of this consumer group that was not heard for this long.',
    { synonym: 'group.consumer.session.timeout.ms' },
  ),
  'consumer.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'Tell the members of this consumer group to report this often.',
    { synonym: 'group.consumer.heartbeat.interval.ms' },
  ),
  'consumer.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    'Work out a new assignment of this consumer group at most this often.',
    { synonym: 'group.consumer.assignment.interval.ms' },
  ),
  'share.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'Remove a member of this share group that was not heard for this long.',
    { synonym: 'group.share.session.timeout.ms' },
  ),
  'share.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'Tell the members of this share group to report this often.',
    { synonym: 'group.share.heartbeat.interval.ms' },
  ),
  'share.record.lock.duration.ms': setting(
    int32().min(1000).default('30000'),
    'cluster-wide',
    'Keep a record for the member that fetched it for this long.',
    { synonym: 'group.share.record.lock.duration.ms' },
  ),
  'share.delivery.count.limit': setting(
    int32().min(2).default('5'),
    'cluster-wide',
    'Hand a record out at most this often before it is set aside.',
    { synonym: 'group.share.delivery.count.limit' },
  ),
  'share.partition.max.record.locks': setting(
    int32().min(100).default('2000'),
    'cluster-wide',
    'Lock at most this many records of one partition.',
    { synonym: 'group.share.partition.max.record.locks' },
  ),
  'share.auto.offset.reset': setting(
    string().refine('latest, earliest or by_duration:PnDTnHnMn.nS', isOffsetReset).default('latest'),
    'cluster-wide',
    'Begin to read a partition at its end, at its start, or at a time ago, where the group has no state of it yet.',
  ),
  'share.isolation.level': setting(
    string().oneOf(['read_committed', 'read_uncommitted']).default('read_uncommitted'),
    'cluster-wide',
    'Hand out records of committed transactions only, or of all.',
  ),
  'share.renew.acknowledge.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Let a member prolong its lock on a record.',
  ),
  'share.delivery.delay.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'Hand a record out no sooner than this long after its timestamp. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'share.delivery.delay.headers.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Let the headers ottla.delay.ms and ottla.deliver.at.ms say when a record is handed out. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'share.priority.key.prefixes': setting(
    list()
      .refine('at most 16 prefixes', (prefixes) => prefixes.length <= 16)
      .default(''),
    'cluster-wide',
    'Hand out records whose keys begin with these prefixes first, in this order. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'errors.deadletterqueue.topic.name': setting(
    string().default(''),
    'cluster-wide',
    'Write a letter to this topic for each record that is rejected or reaches the delivery limit. Apache Kafka 4.3 does not have this setting.',
    { isInternal: true },
  ),
  'errors.deadletterqueue.copy.record.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Copy key, value and headers of the record into its dead letter. Apache Kafka 4.3 does not have this setting.',
    { isInternal: true },
  ),
  'share.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    'Work out a new assignment of this share group at most this often.',
    { synonym: 'group.share.assignment.interval.ms' },
  ),
  'streams.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'Remove a member of this streams group that was not heard for this long.',
    { synonym: 'group.streams.session.timeout.ms' },
  ),
  'streams.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'Tell the members of this streams group to report this often.',
    { synonym: 'group.streams.heartbeat.interval.ms' },
  ),
  'streams.num.standby.replicas': setting(
    int32().min(0).default('0'),
    'cluster-wide',
    'Keep this many standby copies of each task.',
    { synonym: 'group.streams.num.standby.replicas' },
  ),
  'streams.initial.rebalance.delay.ms': setting(
    int32().min(0).default('3000'),
    'cluster-wide',
    'Wait this long for more members before the first assignment of the empty group.',
    { synonym: 'group.streams.initial.rebalance.delay.ms' },
  ),
  'streams.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    'Work out a new assignment of this streams group at most this often.',
    { synonym: 'group.streams.assignment.interval.ms' },
  ),
}
