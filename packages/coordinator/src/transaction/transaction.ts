import type { PartitionSet, TopicPartitions } from './partition-set.ts'
import { NO_PARTITIONS, withPartitions } from './partition-set.ts'
import { nextState, type TransactionState } from './transaction-state.ts'

export const NO_PRODUCER_ID = -1
export const NO_EPOCH = -1
/** The highest producer epoch. It is never given to a producer, but is reserved for fencing the previous epoch. */
export const EPOCH_MAX = 32_767
/** The transaction version from which the end of a transaction bumps the producer epoch (KIP-890). */
export const EPOCH_RAISING_VERSION = 2

/** The timeout value with which Kafka marks a transaction that never times out (KIP-939). */
export const UNLIMITED_TIMEOUT_MS = 2_147_483_647

/**
 * The state of a transactional id. It is immutable: each transition creates a new value, which is written to the log.
 */
export interface Transaction {
  readonly transactionalId: string
  readonly producerId: number
  /** The producer id before the last transition, which a retry may still use. */
  readonly previousProducerId: number
  /** The producer id that takes over when the transaction completes, if the current id's epochs are exhausted. */
  readonly nextProducerId: number
  readonly producerEpoch: number
  /** The previous epoch of a producer that bumped its own epoch. Not persisted. */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly state: TransactionState
  readonly partitions: PartitionSet
  /** When the transaction started, or -1 before its first partition is added. */
  readonly startMs: number
  readonly updateMs: number
  /** The transaction version of the client that caused the last transition. */
  readonly clientVersion: number
}

export function isEpochExhausted(epoch: number): boolean {
  return epoch >= EPOCH_MAX - 1
}

export function newTransaction(transactionalId: string, producerId: number, timeoutMs: number): Transaction {
  return {
    transactionalId,
    producerId,
    timeoutMs,
    partitions: NO_PARTITIONS,
    state: 'Empty',
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: NO_EPOCH,
    lastProducerEpoch: NO_EPOCH,
    startMs: -1,
    updateMs: -1,
    clientVersion: 0,
  }
}

/** Returns the state after InitProducerId. */
export function initialized(
  before: Transaction,
  given: { producerId: number; producerEpoch: number; lastProducerEpoch: number; timeoutMs: number },
  nowMs: number,
): Transaction {
  return {
    ...before,
    ...given,
    state: nextState(before.state, 'producer begins'),
    previousProducerId: before.producerId,
    partitions: NO_PARTITIONS,
    startMs: -1,
    updateMs: nowMs,
  }
}

export function withAdded(
  before: Transaction,
  added: readonly TopicPartitions[],
  clientVersion: number,
  nowMs: number,
): Transaction {
  return {
    ...before,
    state: nextState(before.state, 'partitions added'),
    previousProducerId: before.producerId,
    partitions: withPartitions(before.partitions, added),
    startMs: before.state === 'Ongoing' ? before.startMs : nowMs,
    updateMs: nowMs,
    clientVersion,
  }
}

export function prepared(
  before: Transaction,
  { result, clientVersion, nextProducerId = NO_PRODUCER_ID }: EndDecision,
  nowMs: number,
): Transaction {
  const raises = clientVersion >= EPOCH_RAISING_VERSION
  return {
    ...before,
    state: nextState(before.state, result === 'COMMIT' ? 'commit decided' : 'abort decided'),
    previousProducerId: before.producerId,
    nextProducerId,
    producerEpoch: raises ? Math.min(before.producerEpoch + 1, EPOCH_MAX) : before.producerEpoch,
    lastProducerEpoch: raises ? before.producerEpoch : before.lastProducerEpoch,
    // A transaction that is aborted before it began still needs a start time.
    startMs: before.state === 'Ongoing' ? before.startMs : nowMs,
    updateMs: nowMs,
    clientVersion,
  }
}

export interface EndDecision {
  readonly result: 'COMMIT' | 'ABORT'
  readonly clientVersion: number
  readonly nextProducerId?: number
}

/**
 * Fences the producer and aborts its transaction. The bumped epoch is not given to any producer; it only causes
 * requests with the old epoch to be rejected. With transaction version 2, the abort itself bumps the epoch.
 */
export function fenced(before: Transaction, transactionVersion: number, nowMs: number): Transaction {
  const fencing: Transaction = { ...before, state: nextState(before.state, 'producer fenced') }
  const raises = transactionVersion >= EPOCH_RAISING_VERSION
  const raised: Transaction = raises
    ? fencing
    : { ...fencing, producerEpoch: Math.min(before.producerEpoch + 1, EPOCH_MAX), lastProducerEpoch: NO_EPOCH }
  const decision = { result: 'ABORT', clientVersion: transactionVersion } as const
  return { ...prepared(raised, decision, nowMs), startMs: before.startMs }
}

export function completed(before: Transaction, nowMs: number): Transaction {
  const isRolledOver = before.nextProducerId !== NO_PRODUCER_ID && before.clientVersion >= EPOCH_RAISING_VERSION
  return {
    ...before,
    state: nextState(before.state, 'markers written'),
    producerId: isRolledOver ? before.nextProducerId : before.producerId,
    previousProducerId: before.producerId,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: isRolledOver ? 0 : before.producerEpoch,
    partitions: NO_PARTITIONS,
    updateMs: nowMs,
  }
}
