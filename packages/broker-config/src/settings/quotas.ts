import { className, int32, int64, setting } from '@ottla/platform/config'

/** How much a client, or the copying between brokers, may use. */
export const quotasSettings = {
  'quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'Measure client quotas over this many windows.',
    { importance: 'low' },
  ),
  'quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'Length of one window of client quotas.',
    { importance: 'low' },
  ),
  'replication.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'Measure the copying between brokers over this many windows.',
    { importance: 'low', support: 'not-yet' },
  ),
  'replication.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'Length of one window for the copying between brokers.',
    { importance: 'low', support: 'not-yet' },
  ),
  'alter.log.dirs.replication.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'Measure the copying between folders over this many windows.',
    { importance: 'low', support: 'not-yet' },
  ),
  'alter.log.dirs.replication.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'Length of one window for the copying between folders.',
    { importance: 'low', support: 'not-yet' },
  ),
  'controller.quota.window.num': setting(
    int32().min(1).default('11'),
    'read-only',
    'Measure changes of metadata over this many windows.',
    { importance: 'low' },
  ),
  'controller.quota.window.size.seconds': setting(
    int32().min(1).default('1'),
    'read-only',
    'Length of one window for changes of metadata.',
    { importance: 'low' },
  ),
  'max.topics': setting(
    int32().min(0).unset(),
    'cluster-wide',
    'Refuse new topics when the cluster has this many; internal topics do not count. Apache Kafka does not have this setting.',
  ),
  'max.partitions': setting(
    int32().min(0).unset(),
    'cluster-wide',
    'Refuse partitions beyond this many in the cluster; internal topics do not count. Apache Kafka does not have this setting.',
  ),
  'max.partitions.per.topic': setting(
    int32().min(1).unset(),
    'cluster-wide',
    'Refuse partitions beyond this many in one topic; internal topics are exempt. Apache Kafka does not have this setting.',
  ),
  'client.quota.callback.class': setting(
    className().unset(),
    'read-only',
    'Decide by this implementation which quota a client has.',
    { importance: 'low', support: 'not-yet' },
  ),
  'leader.replication.throttled.rate': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'Send followers at most this many bytes in a second, for the throttled replicas of a topic.',
  ),
  'follower.replication.throttled.rate': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'Fetch as a follower at most this many bytes in a second, for the throttled replicas of a topic.',
  ),
  'replica.alter.log.dirs.io.max.bytes.per.second': setting(
    int64().min(0).default('9223372036854775807'),
    'cluster-wide',
    'Copy between data folders at most this many bytes in a second.',
  ),
}
