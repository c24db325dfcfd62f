import { atLeast, notEmpty, oneOf, positiveOrDefault } from '../config/checks.ts'
import type { ConfigOf } from '../config/config-def.ts'
import { optional, required } from './setting.ts'

const positive = { check: atLeast(1) }
const hmac = oneOf('HmacSHA1', 'HmacSHA224', 'HmacSHA256', 'HmacSHA384', 'HmacSHA512')
const replicas = optional('SHORT', 3, 'The replication factor of this internal topic, if the worker creates it.', {
  check: positiveOrDefault,
})
const partitions = (count: number) =>
  optional('INT', count, 'The partition count of this internal topic, if the worker creates it.', {
    check: positiveOrDefault,
  })

/** The settings of distributed workers. */
export const distributedSettings = {
  'group.id': required('STRING', 'The name of the cluster of workers.', { check: notEmpty }),
  'config.storage.topic': required('STRING', 'The topic for connector and task configs.', { check: notEmpty }),
  'config.storage.replication.factor': replicas,
  'offset.storage.topic': required('STRING', 'The topic for the offsets of sources.', { check: notEmpty }),
  'offset.storage.partitions': partitions(25),
  'offset.storage.replication.factor': replicas,
  'status.storage.topic': required('STRING', 'The topic for the states of connectors and tasks.', { check: notEmpty }),
  'status.storage.partitions': partitions(5),
  'status.storage.replication.factor': replicas,
  'internal.topics.automatic.creation.enable': optional(
    'BOOLEAN',
    true,
    "Whether to create the three internal topics, and a connector's own offsets topic, if they are missing.",
  ),
  'connect.protocol': optional(
    'STRING',
    'sessioned',
    'The newest group protocol that the worker offers.',
    oneOf('eager', 'compatible', 'sessioned'),
  ),
  'session.timeout.ms': optional(
    'INT',
    10_000,
    'A worker that sends no heartbeat for this long is removed from the group.',
    positive,
  ),
  'heartbeat.interval.ms': optional(
    'INT',
    500,
    "The time between heartbeats, which determines how soon a worker learns of a rebalance. Kafka's default is 3000.",
    positive,
  ),
  'rebalance.timeout.ms': optional('INT', 60_000, 'How long a rebalance waits for a worker.', positive),
  'scheduled.rebalance.max.delay.ms': optional(
    'INT',
    300_000,
    'How long the tasks of a lost worker stay unassigned, in case it returns.',
    { check: atLeast(0) },
  ),
  'worker.sync.timeout.ms': optional(
    'INT',
    3_000,
    'A worker that cannot catch up with the config topic in this time leaves the group.',
    positive,
  ),
  'worker.unsync.backoff.ms': optional(
    'INT',
    300_000,
    'The longest time that a worker stays out of the group after failing to catch up with the config topic.',
    positive,
  ),
  'exactly.once.source.support': optional(
    'STRING',
    'disabled',
    'Whether sources write records and offsets in transactions.',
    oneOf('disabled', 'preparing', 'enabled'),
  ),
  'inter.worker.key.ttl.ms': optional('INT', 3_600_000, 'How often the leader replaces the session key; 0 for never.', {
    check: atLeast(0),
  }),
  'inter.worker.key.generation.algorithm': optional(
    'STRING',
    'HmacSHA256',
    'The algorithm for which session keys are generated.',
    hmac,
  ),
  'inter.worker.key.size': optional('INT', 256, 'The size of a session key in bits.', { check: atLeast(128) }),
  'inter.worker.signature.algorithm': optional(
    'STRING',
    'HmacSHA256',
    'How the worker signs its requests to the leader.',
    hmac,
  ),
  'inter.worker.verification.algorithms': optional(
    'LIST',
    ['HmacSHA256'],
    'The signature algorithms that the worker accepts.',
    {
      check: (names: readonly string[]) => names.map(hmac.check).find((problem) => problem !== undefined),
    },
  ),
}

export type DistributedConfig = ConfigOf<typeof distributedSettings>
