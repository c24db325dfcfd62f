import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import { choice, flag, optionalText, plainText, whole } from './setting.ts'

/** The producer's settings. Names and defaults are Kafka's. */
export const producerSettings = {
  acks: choice(
    ['all', '-1', '0', '1'],
    'all',
    'Wait for all in-sync replicas (all, -1), for the leader only (1), or for no acknowledgement (0).',
  ),
  'batch.size': whole(
    16_384,
    { min: 0 },
    "Send a partition's batch once it reaches this many bytes. The records of one call may form a larger batch.",
  ),
  'linger.ms': whole(5, { min: 0 }, 'How long to wait for more records before sending a batch that is not full.'),
  'buffer.memory': whole(33_554_432, { min: 0 }, 'The maximum bytes of unacknowledged records to hold.'),
  'max.block.ms': whole(60_000, { min: 0 }, 'How long a send may wait for buffer memory or metadata before it fails.'),
  'max.request.size': whole(
    1_048_576,
    { min: 0 },
    'The maximum size of a request in bytes. A larger record is rejected.',
  ),
  'delivery.timeout.ms': whole(
    120_000,
    { min: 0 },
    'Fail a record that is not acknowledged within this time, including retries.',
  ),
  'request.timeout.ms': whole(30_000, { min: 1 }, 'How long to wait for the response to a request.'),
  retries: whole(2_147_483_647, { min: 0 }, 'The maximum number of retries of a batch, within the delivery timeout.'),
  'retry.backoff.ms': whole(
    100,
    { min: 0 },
    'The backoff after a first failure. It doubles with each further failure.',
  ),
  'retry.backoff.max.ms': whole(1_000, { min: 0 }, 'The maximum backoff between two attempts.'),
  'max.in.flight.requests.per.connection': whole(
    5,
    { min: 1 },
    'The maximum number of requests in flight to one broker.',
  ),
  'enable.idempotence': flag(true, 'Let the broker discard duplicate batches and preserve their order across retries.'),
  'compression.type': choice(['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'none', 'Compress batches with this codec.'),
  'compression.gzip.level': whole(
    -1,
    { min: 1, max: 9, or: -1 },
    'The gzip level, from fastest (1) to smallest (9); -1 uses the default of the codec.',
  ),
  'compression.lz4.level': whole(
    9,
    { min: 1, max: 17 },
    'Has no effect, because the lz4 codec has one level. Any other value logs a warning.',
  ),
  'compression.zstd.level': whole(
    3,
    { min: -131_072, max: 22 },
    'The zstd level, from fastest (negative) to smallest (22).',
  ),
  'partitioner.adaptive.partitioning.enable': flag(
    true,
    'Send more of the records without a key to partitions on faster brokers.',
  ),
  'partitioner.availability.timeout.ms': whole(
    0,
    { min: 0 },
    'Avoid partitions whose broker has accepted nothing for this long; 0 disables the check.',
  ),
  'partitioner.ignore.keys': flag(false, 'Choose partitions as if no record had a key.'),
  'partitioner.rack.aware': flag(
    false,
    'Send records without a key only to leaders in `client.rack`, if it has any. This saves traffic between zones.',
  ),
  'client.rack': plainText('', 'The rack of this producer, for `partitioner.rack.aware`.'),
  'transactional.id': optionalText('Make the producer transactional, and fence other producers with the same id.'),
  'transaction.timeout.ms': whole(
    60_000,
    { min: 1 },
    'The coordinator aborts a transaction that stays open for longer than this.',
  ),
  'metadata.max.idle.ms': whole(
    300_000,
    { min: 5_000 },
    'Stop refreshing the metadata of a topic that nothing was sent to for this long.',
  ),
} as const

export const producerDefaults: DefaultsTables = {
  'safe-v1': { strictJson: { value: true, risk: '`json()` writes `NaN` as `null`, and a `Map` as `{}`.' } },
  'safe-v2': {
    strictSchemas: {
      value: true,
      risk: 'A registry serde without its own `defaults` drops a property that its schema lacks, and ignores the refinements of a zod schema.',
    },
  },
}
