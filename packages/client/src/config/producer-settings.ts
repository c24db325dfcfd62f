import { choice, flag, optionalText, whole } from './setting.ts'

/** Names and defaults are Kafka's. */
export const producerSettings = {
  acks: choice(
    ['all', '-1', '0', '1'],
    'all',
    'Wait for all replicas in sync, for the leader (1), or for no answer (0).',
  ),
  'batch.size': whole(
    16_384,
    { min: 0 },
    'Send the records for a partition once they take so many bytes; those of one call may fill a larger batch.',
  ),
  'linger.ms': whole(5, { min: 0 }, 'Wait so long for more records before a smaller batch is sent.'),
  'buffer.memory': whole(33_554_432, { min: 0 }, 'Hold at most so many bytes of records that are not acknowledged.'),
  'max.block.ms': whole(60_000, { min: 0 }, 'Let a send wait so long for memory or metadata before it fails.'),
  'max.request.size': whole(1_048_576, { min: 0 }, 'Refuse a larger record, and send no larger requests.'),
  'delivery.timeout.ms': whole(
    120_000,
    { min: 0 },
    'Give up a record that is not acknowledged after so long, retries included.',
  ),
  'request.timeout.ms': whole(30_000, { min: 1 }, 'Take a request for lost when it has had no answer for so long.'),
  retries: whole(2_147_483_647, { min: 0 }, 'Send a batch again at most so often, within the delivery timeout.'),
  'retry.backoff.ms': whole(
    100,
    { min: 0 },
    'Wait so long after a first failure; the pause doubles with each further one.',
  ),
  'retry.backoff.max.ms': whole(1_000, { min: 0 }, 'Wait no longer than this between two attempts.'),
  'max.in.flight.requests.per.connection': whole(
    5,
    { min: 1 },
    'Send so many requests to a broker before the first is answered.',
  ),
  'enable.idempotence': flag(true, 'Have the broker drop a batch that it already has and keep the order of batches.'),
  'compression.type': choice(['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'none', 'Compress batches with this codec.'),
  'compression.gzip.level': whole(
    -1,
    { min: 1, max: 9, or: -1 },
    'Compress harder (9) or faster (1); -1 is the default of the codec.',
  ),
  'compression.lz4.level': whole(
    9,
    { min: 1, max: 17 },
    'Has no effect, because the lz4 codec has one level. Any other value logs a warning.',
  ),
  'compression.zstd.level': whole(3, { min: -131_072, max: 22 }, 'Compress harder (22) or faster (negative).'),
  'partitioner.adaptive.partitioning.enable': flag(
    true,
    'Give records without a key to partitions whose brokers are quick.',
  ),
  'partitioner.availability.timeout.ms': whole(
    0,
    { min: 0 },
    'Leave out partitions whose broker has taken nothing for so long; 0 never.',
  ),
  'partitioner.ignore.keys': flag(false, 'Choose partitions as if no record had a key.'),
  'transactional.id': optionalText('Make the producer transactional, and fence off others with the same id.'),
  'transaction.timeout.ms': whole(60_000, { min: 1 }, 'Have the broker abort a transaction that takes longer.'),
  'metadata.max.idle.ms': whole(
    300_000,
    { min: 5_000 },
    'Stop refreshing the metadata of a topic that nothing was sent to for this long.',
  ),
} as const
