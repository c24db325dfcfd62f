import type { TopicPartitions } from './partition-set.ts'

/**
 * A committed decision to commit or abort a transaction, whose markers must be written to its partitions. The broker
 * writes them and then calls `TransactionShard.complete`.
 */
export interface DecidedEnd {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly result: 'COMMIT' | 'ABORT'
  readonly partitions: readonly TopicPartitions[]
  /** Whether the markers have a higher producer epoch than the transaction's records (KIP-890). */
  readonly raisesEpoch: boolean
}

/**
 * The side effects that a transaction shard asks of the broker, once a decision is committed and again after each load.
 */
export interface TransactionEffects {
  /** Writes the markers, retrying until all are written or `abandon` is called. */
  writeMarkers(end: DecidedEnd): void
  /** Stops all marker writes, because the shard is being unloaded. The next load requests the remaining ones again. */
  abandon(): void
}
