import { choice, flag, optionalText, plainText, type Setting, whole } from '../config/setting.ts'
import { type Assignor, assignorOf, assignors } from './assignors/index.ts'
import { type OffsetResetText, parseOffsetReset } from './offsets/offset-reset.ts'

/** Names and defaults are Kafka's. */
export const consumerSettings = {
  'group.id': optionalText('Share the partitions of topics with the other members of this group, and commit to it.'),
  'group.instance.id': optionalText('Keep the place in the group through a restart that is shorter than the session.'),
  'group.protocol': choice(
    ['classic', 'consumer'],
    'classic',
    'Have a member share partitions out (classic), or the coordinator (consumer, KIP-848).',
  ),
  'group.remote.assignor': optionalText('Choose the assignor of the coordinator; with `group.protocol=consumer`.'),
  'partition.assignment.strategy': assignorList(
    [assignors.range, assignors['cooperative-sticky']],
    'Share partitions out by the first of these that all members have.',
  ),
  'session.timeout.ms': whole(
    45_000,
    { min: 1 },
    'Count a member as gone after this long without a heartbeat. With `group.protocol=consumer`, the broker has its own value.',
  ),
  'heartbeat.interval.ms': whole(3_000, { min: 1 }, 'Tell the coordinator this often that the member is there.'),
  'max.poll.interval.ms': whole(
    300_000,
    { min: 1 },
    'Leave the group when records are not done after so long, so that others go on with the partitions.',
  ),
  'max.poll.records': whole(
    500,
    { min: 1 },
    'Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited.',
  ),
  'enable.auto.commit': flag(true, 'Commit what was handled, from time to time and before partitions are given up.'),
  'auto.commit.interval.ms': whole(5_000, { min: 0 }, 'Commit this often.'),
  'auto.offset.reset': {
    expected: 'earliest, latest, none or by_duration: with a duration of ISO 8601',
    text: 'Begin here where the group has no offset, or one that is not in the log any more.',
    defaultValue: 'latest',
    read: (input) => (parseOffsetReset(input) === undefined ? undefined : (input as OffsetResetText)),
  } as Setting<OffsetResetText>,
  'isolation.level': choice(
    ['read_uncommitted', 'read_committed'],
    'read_uncommitted',
    'Read what transactions have written at once, or only once they are committed.',
  ),
  'fetch.min.bytes': whole(1, { min: 0 }, 'Let a broker wait until it has so many bytes.'),
  'fetch.max.bytes': whole(
    52_428_800,
    { min: 0 },
    'Ask for no more in one request, and hold no more that waits to be read.',
  ),
  'fetch.max.wait.ms': whole(500, { min: 0 }, 'Let a broker wait no longer than this for the least number of bytes.'),
  'max.partition.fetch.bytes': whole(1_048_576, { min: 0 }, 'Ask for no more of one partition in one request.'),
  'check.crcs': flag(true, 'Check that batches came as they were written.'),
  'client.rack': plainText(
    '',
    'Read from a replica in this rack where there is one, and get partitions that have one.',
  ),
  'allow.auto.create.topics': flag(true, 'Let a broker create a topic that is subscribed to and not there.'),
  'exclude.internal.topics': flag(
    true,
    'Leave internal topics out of what a pattern matches. With `group.protocol=consumer`, the broker decides.',
  ),
  'default.api.timeout.ms': whole(60_000, { min: 0 }, 'Let commits and lookups of offsets take no longer than this.'),
  'metadata.max.age.ms': whole(
    300_000,
    { min: 0 },
    'Look for new topics and partitions, and for a nearer replica, at least this often.',
  ),
} as const

function assignorList(defaultValue: readonly Assignor[], text: string): Setting<readonly (Assignor | string)[]> {
  return {
    expected: `a list of ${Object.keys(assignors).join(', ')} or of assignors of one's own`,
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
