import { className, int32, int64, setting } from '@ottla/platform/config'

/** Settings for client quotas, replication throttles and cluster-wide limits. */
export const quotasSettings = {
  'quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'The number of sample windows for client quotas.',
    { importance: 'low' },
  ),
  'quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'The length of a sample window for client quotas.',
    { importance: 'low' },
  ),
  'replication.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'The number of sample windows for replication throttles.',
    { importance: 'low', support: 'not-yet' },
  ),
  'replication.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'The length of a sample window for replication throttles.',
    { importance: 'low', support: 'not-yet' },
  ),
  'alter.log.dirs.replication.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'The number of sample windows for throttling moves between log directories.',
    { importance: 'low', support: 'not-yet' },
  ),
  'alter.log.dirs.replication.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'The length of a sample window for throttling moves between log directories.',
    { importance: 'low', support: 'not-yet' },
  ),
  'controller.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'The number of sample windows for controller mutation quotas.',
    { importance: 'low' },
  ),
  'controller.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'The length of a sample window for controller mutation quotas.',
    { importance: 'low' },
  ),
  'max.topics': setting(
    int32().min(0).unset(),
    'cluster-wide',
    'The maximum number of topics in the cluster, not counting internal topics. Apache Kafka does not have this setting.',
  ),
  'max.partitions': setting(
    int32().min(0).unset(),
    'cluster-wide',
    'The maximum number of partitions in the cluster, not counting internal topics. Apache Kafka does not have this setting.',
  ),
  'max.partitions.per.topic': setting(
    int32().min(1).unset(),
    'cluster-wide',
    'The maximum number of partitions in one topic. Internal topics are exempt. Apache Kafka does not have this setting.',
  ),
  'client.quota.callback.class': setting(
    className().unset(),
    'read-only',
    'The class that decides which quota applies to a client.',
    { importance: 'low', support: 'not-yet' },
  ),
  'leader.replication.throttled.rate': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'The limit on the bytes per second that a leader sends to followers for throttled replicas.',
  ),
  'follower.replication.throttled.rate': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'The limit on the bytes per second that a follower fetches for throttled replicas.',
  ),
  'replica.alter.log.dirs.io.max.bytes.per.second': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'The limit on the bytes per second that are copied between log directories.',
  ),
}
