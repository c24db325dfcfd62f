import { boolean, int16, int32, setting } from '@ottla/platform/config'

/** Settings for idempotent and transactional producers. */
export const transactionsSettings = {
  'transaction.state.log.num.partitions': setting(
    int32().min(1).default('50'),
    'read-only',
    'The number of partitions of __transaction_state. Do not change it once the topic exists.',
    { importance: 'high' },
  ),
  'transaction.state.log.replication.factor': setting(
    int16().min(1).default('3'),
    'read-only',
    'The replication factor of __transaction_state.',
    { importance: 'high' },
  ),
  'transaction.state.log.min.isr': setting(
    int32().min(1).default('2'),
    'read-only',
    'The min.insync.replicas of __transaction_state.',
    { importance: 'high' },
  ),
  'transaction.state.log.segment.bytes': setting(
    int32().min(1).default('104857600'),
    'read-only',
    'The segment size of __transaction_state.',
    { importance: 'high' },
  ),
  'transaction.state.log.load.buffer.size': setting(
    int32().min(1).default('5242880'),
    'read-only',
    'The size of each read while transaction state is loaded.',
    { importance: 'high', support: 'not-yet' },
  ),
  'transactional.id.expiration.ms': setting(
    int32().min(1).default('604800000'),
    'read-only',
    'How long a transactional id may be unused before it expires.',
    { importance: 'high' },
  ),
  'transaction.max.timeout.ms': setting(
    int32().min(1).default('900000'),
    'read-only',
    'The highest transaction timeout that a producer may request.',
    { importance: 'high' },
  ),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': setting(
    int32().min(1).default('10000'),
    'read-only',
    'How often the coordinator checks for timed-out transactions to abort.',
    { importance: 'low' },
  ),
  'transaction.remove.expired.transaction.cleanup.interval.ms': setting(
    int32().min(1).default('3600000'),
    'read-only',
    'How often the coordinator checks for expired transactional ids.',
    { importance: 'low' },
  ),
  'transaction.partition.verification.enable': setting(
    boolean().default('true'),
    'cluster-wide',
    "Whether a partition's leader verifies with the transaction coordinator that the partition is part of an open transaction before appending to it.",
    { importance: 'low' },
  ),
  'transaction.two.phase.commit.enable': setting(
    boolean().default('false'),
    'read-only',
    'Whether two-phase commit is allowed. An external coordinator decides such transactions, and they never time out.',
    { importance: 'low' },
  ),
  'producer.id.expiration.ms': setting(
    int32().min(1).default('86400000'),
    'cluster-wide',
    'How long a partition keeps the sequence numbers of a producer that no longer writes to it.',
    { importance: 'low' },
  ),
  'producer.id.expiration.check.interval.ms': setting(
    int32().min(1).default('600000'),
    'read-only',
    'How often partitions are checked for expired producer ids.',
    { importance: 'low', isInternal: true },
  ),
  'add.partitions.to.txn.retry.backoff.ms': setting(
    int32().min(1).default('20'),
    'read-only',
    "The backoff before retrying to add a partition while the producer's previous transaction is still completing.",
    { importance: 'high' },
  ),
  'add.partitions.to.txn.retry.backoff.max.ms': setting(
    int32().min(0).default('100'),
    'read-only',
    "The total time to keep retrying to add a partition while the producer's previous transaction is still completing.",
    { importance: 'high' },
  ),
}
