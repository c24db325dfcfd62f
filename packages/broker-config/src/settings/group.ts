import { boolean, int32, int64, list, setting, string } from '@ottla/platform/config'
import { isOffsetReset } from '../limits.ts'

export const tagKeys = list()
  .refine('tag keys without duplicates', (keys) => new Set(keys).size === keys.length)
  .default('')

/** Per-group settings. If a group does not set one, it inherits the broker setting named in `synonym`. */
export const groupSettings = {
  'consumer.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'How long a member of this consumer group may go without a heartbeat before it is removed.',
    { synonym: 'group.consumer.session.timeout.ms' },
  ),
  'consumer.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'How often the members of this consumer group are asked to send a heartbeat.',
    { synonym: 'group.consumer.heartbeat.interval.ms' },
  ),
  'consumer.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of this consumer group's assignment.",
    { synonym: 'group.consumer.assignment.interval.ms' },
  ),
  'share.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'How long a member of this share group may go without a heartbeat before it is removed.',
    { synonym: 'group.share.session.timeout.ms' },
  ),
  'share.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'How often the members of this share group are asked to send a heartbeat.',
    { synonym: 'group.share.heartbeat.interval.ms' },
  ),
  'share.record.lock.duration.ms': setting(
    int32().min(1000).default('30000'),
    'cluster-wide',
    'How long a record stays locked for the member that acquired it.',
    { synonym: 'group.share.record.lock.duration.ms' },
  ),
  'share.delivery.count.limit': setting(
    int32().min(2).default('5'),
    'cluster-wide',
    'The number of times that a record is delivered before it is archived.',
    { synonym: 'group.share.delivery.count.limit' },
  ),
  'share.partition.max.record.locks': setting(
    int32().min(100).default('2000'),
    'cluster-wide',
    'The maximum number of locked records in one partition.',
    { synonym: 'group.share.partition.max.record.locks' },
  ),
  'share.auto.offset.reset': setting(
    string().refine('latest, earliest or by_duration:PnDTnHnMn.nS', isOffsetReset).default('latest'),
    'cluster-wide',
    'Where the share group starts in a partition for which it has no state: at the end, at the start, or a given duration before now.',
  ),
  'share.isolation.level': setting(
    string().oneOf(['read_committed', 'read_uncommitted']).default('read_uncommitted'),
    'cluster-wide',
    'Whether the share group receives all records, or omits those of open and aborted transactions.',
  ),
  'share.renew.acknowledge.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether a member may renew its lock on a record.',
  ),
  'share.delivery.delay.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    "The minimum time between a record's timestamp and its delivery. Apache Kafka does not have this setting.",
    { isInternal: true },
  ),
  'share.delivery.delay.headers.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether the headers ottla.delay.ms and ottla.deliver.at.ms control when a record is delivered. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'share.priority.header.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether records with a higher number in the header ottla.priority are delivered first. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'share.priority.key.prefixes': setting(
    list()
      .refine('at most 16 prefixes', (prefixes) => prefixes.length <= 16)
      .default(''),
    'cluster-wide',
    'Key prefixes in order of priority. Records whose keys start with one are delivered first. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'errors.deadletterqueue.topic.name': setting(
    string().default(''),
    'cluster-wide',
    'The dead letter topic for records that are rejected or reach the delivery count limit.',
  ),
  'errors.deadletterqueue.copy.record.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a dead letter includes the key, value and headers of the original record.',
  ),
  'share.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of this share group's assignment.",
    { synonym: 'group.share.assignment.interval.ms' },
  ),
  'streams.session.timeout.ms': setting(
    int32().min(1).default('45000'),
    'cluster-wide',
    'How long a member of this streams group may go without a heartbeat before it is removed.',
    { synonym: 'group.streams.session.timeout.ms' },
  ),
  'streams.heartbeat.interval.ms': setting(
    int32().min(1).default('5000'),
    'cluster-wide',
    'How often the members of this streams group are asked to send a heartbeat.',
    { synonym: 'group.streams.heartbeat.interval.ms' },
  ),
  'streams.assignor.name': setting(
    string().oneOf(['sticky']).default('sticky'),
    'cluster-wide',
    'The assignor of this streams group.',
    { synonym: 'group.streams.assignors' },
  ),
  'streams.num.warmup.replicas': setting(
    int32().min(0).default('2'),
    'cluster-wide',
    'The number of tasks of this streams group that may warm up on a new owner at the same time. With 0, tasks move without warming up.',
    { synonym: 'group.streams.num.warmup.replicas', isInternal: true },
  ),
  'streams.acceptable.recovery.lag': setting(
    int64().min(0).default('10000'),
    'cluster-wide',
    'The changelog lag, in records, at or below which a warm-up task is caught up and the active task moves.',
    { synonym: 'group.streams.acceptable.recovery.lag', isInternal: true },
  ),
  'streams.task.offset.interval.ms': setting(
    int32().min(1).default('60000'),
    'cluster-wide',
    'How often the members of this streams group are asked to report their task offsets.',
    { synonym: 'group.streams.task.offset.interval.ms', isInternal: true },
  ),
  'streams.rack.aware.assignment.tags': setting(
    tagKeys,
    'cluster-wide',
    'The client tags, such as zone, in which the copies of a task should differ.',
    { synonym: 'group.streams.rack.aware.assignment.tags' },
  ),
  'consumer.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns consumer groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
  'share.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns share groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
  'streams.assignor.offload.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    'Whether Kafka assigns streams groups on a background thread.',
    { isInternal: true, support: 'no-effect' },
  ),
  'streams.num.standby.replicas': setting(
    int32().min(0).default('0'),
    'cluster-wide',
    'The number of standby replicas of each task.',
    { synonym: 'group.streams.num.standby.replicas' },
  ),
  'streams.initial.rebalance.delay.ms': setting(
    int32().min(0).default('3000'),
    'cluster-wide',
    'How long this streams group, when empty, waits for more members before its first assignment.',
    { synonym: 'group.streams.initial.rebalance.delay.ms' },
  ),
  'streams.assignment.interval.ms': setting(
    int32().min(0).default('1000'),
    'cluster-wide',
    "The minimum time between two computations of this streams group's assignment.",
    { synonym: 'group.streams.assignment.interval.ms' },
  ),
}
