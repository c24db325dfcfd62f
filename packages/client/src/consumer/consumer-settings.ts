import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import { type ClientSetting, choice, flag, optionalText, plainText, whole } from '../config/setting.ts'
import { type Assignor, assignorOf, assignors } from './assignors/index.ts'
import { type OffsetResetText, parseOffsetReset } from './offsets/offset-reset.ts'

/** The consumer's settings. Names and defaults are Kafka's. */
export const consumerSettings = {
  'group.id': optionalText('The consumer group to join and to commit offsets to.'),
  'group.instance.id': optionalText(
    'A static member id, which keeps the assignment across a restart shorter than the session timeout.',
  ),
  'group.protocol': choice(
    ['classic', 'consumer'],
    'classic',
    'Whether a group member (classic) or the coordinator (consumer, KIP-848) assigns partitions.',
  ),
  'group.remote.assignor': optionalText('The assignor that the coordinator uses with `group.protocol=consumer`.'),
  'partition.assignment.strategy': assignorList(
    [assignors.range, assignors['cooperative-sticky']],
    'The assignors in order of preference. The group uses one that all members support.',
  ),
  'session.timeout.ms': whole(
    45_000,
    { min: 1 },
    'The coordinator removes a member after this long without a heartbeat. With `group.protocol=consumer`, the broker sets it.',
  ),
  'heartbeat.interval.ms': whole(3_000, { min: 1 }, 'How often to send a heartbeat to the coordinator.'),
  'max.poll.interval.ms': whole(
    300_000,
    { min: 1 },
    'Leave the group if processing takes longer than this, so that other members can take over the partitions.',
  ),
  'max.poll.records': whole(
    500,
    { min: 1 },
    'Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited.',
  ),
  'enable.auto.commit': flag(
    true,
    'Commit the offsets of processed records periodically and before partitions are revoked.',
  ),
  'auto.commit.interval.ms': whole(5_000, { min: 0 }, 'How often to auto-commit.'),
  'auto.offset.reset': {
    expected: 'earliest, latest, none or by_duration: followed by an ISO 8601 duration',
    text: 'Where to start if the group has no committed offset or the offset is out of range.',
    defaultValue: 'latest',
    read: (input) => (parseOffsetReset(input) === undefined ? undefined : (input as OffsetResetText)),
  } as ClientSetting<OffsetResetText>,
  'isolation.level': choice(
    ['read_uncommitted', 'read_committed'],
    'read_uncommitted',
    'Whether to read transactional records immediately or only after they are committed.',
  ),
  'fetch.min.bytes': whole(1, { min: 0 }, 'The broker delays a fetch response until it has this many bytes.'),
  'fetch.max.bytes': whole(
    52_428_800,
    { min: 0 },
    'The maximum bytes per fetch response, and the maximum bytes buffered for reading. One request asks for at most 8 MB, unless max.partition.fetch.bytes or fetch.min.bytes needs more.',
  ),
  'fetch.max.wait.ms': whole(500, { min: 0 }, 'How long the broker may wait for `fetch.min.bytes`.'),
  'max.partition.fetch.bytes': whole(1_048_576, { min: 0 }, 'The maximum bytes per partition in a fetch response.'),
  'check.crcs': flag(true, 'Verify the checksum of each batch.'),
  'client.rack': plainText(
    '',
    'The rack of this client, for fetching from a nearby replica and for rack-aware assignment.',
  ),
  'allow.auto.create.topics': flag(true, 'Let the broker create a subscribed topic that does not exist.'),
  'exclude.internal.topics': flag(
    true,
    'Exclude internal topics from pattern subscriptions. With `group.protocol=consumer`, the broker decides.',
  ),
  'default.api.timeout.ms': whole(60_000, { min: 0 }, 'The timeout of commits and offset lookups.'),
  'metadata.max.age.ms': whole(
    300_000,
    { min: 0 },
    'Look for new topics and partitions, and for a nearer replica, at least this often.',
  ),
} as const

export const consumerDefaults: DefaultsTables = {
  'safe-v1': {
    'auto.offset.reset': {
      value: 'earliest',
      alsoSafe: ['none'],
      risk: 'A new group skips the existing records, and an old one can skip those of a new partition.',
    },
    'isolation.level': { value: 'read_committed', risk: 'The records of aborted transactions are delivered.' },
    redeliverUnprocessed: { value: true, risk: 'The next loop continues after the record at which a loop has thrown.' },
  },
  'safe-v2': {
    strictSchemas: {
      value: true,
      risk: 'A registry serde without its own `defaults` misreads a timestamp or decimal of another unit, and ignores the refinements of a zod schema.',
    },
  },
}

function assignorList(defaultValue: readonly Assignor[], text: string): ClientSetting<readonly (Assignor | string)[]> {
  return {
    expected: `a list of ${Object.keys(assignors).join(', ')} or custom assignors`,
    text,
    defaultValue,
    read(input) {
      const list = typeof input === 'string' ? input.split(',').map((name) => name.trim()) : input
      if (!Array.isArray(list) || list.length === 0) return undefined
      try {
        return list.map((one: unknown) => (typeof one === 'string' ? assignorOf(one) : (one as Assignor)))
      } catch {
        return undefined
      }
    },
  }
}
