import { boolean, double, int32, int64, setting } from '@ottla/platform/config'

/** Log compaction settings. */
export const logCleanerSettings = {
  'log.cleaner.enable': setting(
    boolean().default('true'),
    'read-only',
    'Whether the log cleaner compacts logs with the compact cleanup policy.',
  ),
  'log.cleaner.threads': setting(
    int32().min(0).default('1'),
    'cluster-wide',
    'The number of logs that are compacted at the same time.',
  ),
  'log.cleaner.io.max.bytes.per.second': setting(
    double().default('1.7976931348623157E308'),
    'cluster-wide',
    'The limit on the bytes per second that the log cleaner reads and writes.',
  ),
  'log.cleaner.dedupe.buffer.size': setting(
    int64().default('134217728'),
    'cluster-wide',
    "The total memory for the log cleaner's maps from keys to offsets.",
  ),
  'log.cleaner.io.buffer.size': setting(
    int32().min(0).default('524288'),
    'cluster-wide',
    "The total memory for the log cleaner's read and write buffers.",
  ),
  'log.cleaner.io.buffer.load.factor': setting(
    double().default('0.9'),
    'cluster-wide',
    'The fraction of the deduplication buffer that may be filled.',
  ),
  'log.cleaner.backoff.ms': setting(
    int64().min(0).default('15000'),
    'cluster-wide',
    'How long the log cleaner waits when there is nothing to compact.',
  ),
  'log.cleaner.min.cleanable.ratio': setting(
    double().min(0).max(1).default('0.5'),
    'cluster-wide',
    'The fraction of a log that must have been written since its last compaction before it is compacted again.',
  ),
  'log.cleaner.delete.retention.ms': setting(
    int64().min(0).default('86400000'),
    'cluster-wide',
    'How long tombstones are kept, so that slow consumers see the deletion.',
  ),
  'log.cleaner.min.compaction.lag.ms': setting(
    int64().min(0).default('0'),
    'cluster-wide',
    'The minimum age of a record before it can be compacted.',
  ),
  'log.cleaner.max.compaction.lag.ms': setting(
    int64().min(1).default('9223372036854775807'),
    'cluster-wide',
    'The age of the oldest uncompacted record at which a log is compacted regardless of the cleanable ratio.',
  ),
}
