import type { ErrorName } from '@ottla/protocol'
import {
  EPOCH_MAX,
  EPOCH_RAISING_VERSION,
  initialized,
  isEpochExhausted,
  NO_EPOCH,
  prepared,
  type Transaction,
} from './transaction.ts'

/** The result of validating a transaction request: a state transition, or a response without one. */
export type Decision =
  | { readonly kind: 'step'; readonly to: Transaction }
  | { readonly kind: 'answer'; readonly errorName: ErrorName }
  /** The producer id's epochs are exhausted, so the caller must retry with a new id. */
  | { readonly kind: 'needs producer id' }

export interface ProducerIdAndEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface EndRequest extends ProducerIdAndEpoch {
  readonly transactionalId: string
  readonly result: 'COMMIT' | 'ABORT'
  /** The client's transaction version. With 2, it expects the end of a transaction to bump the epoch. */
  readonly clientVersion: number
}

const reject = (errorName: ErrorName): Decision => ({ kind: 'answer', errorName })

/** Chooses the producer id and epoch for InitProducerId, when no transaction is ongoing. */
export function decideBegin(
  before: Transaction,
  asked: {
    readonly timeoutMs: number
    /** The current id and epoch of a producer that bumps its epoch after an error (KIP-360). */
    readonly expected: ProducerIdAndEpoch | undefined
    readonly newProducerId: number | undefined
  },
  nowMs: number,
): Decision {
  const { timeoutMs, expected, newProducerId } = asked
  const { producerId, producerEpoch, lastProducerEpoch } = before
  const isCurrent = expected === undefined || expected.producerEpoch === producerEpoch
  const isRetry =
    expected !== undefined && lastProducerEpoch !== NO_EPOCH && expected.producerEpoch === lastProducerEpoch
  if (isEpochExhausted(producerEpoch)) {
    if (!isCurrent && !isRetry) return reject('PRODUCER_FENCED')
    if (newProducerId === undefined) return { kind: 'needs producer id' }
    const last = expected?.producerEpoch ?? NO_EPOCH
    const given = { producerId: newProducerId, producerEpoch: 0, lastProducerEpoch: last, timeoutMs }
    return { kind: 'step', to: initialized(before, given, nowMs) }
  }
  const next = { producerId, producerEpoch: producerEpoch + 1, timeoutMs }
  if (expected === undefined) {
    return { kind: 'step', to: initialized(before, { ...next, lastProducerEpoch: NO_EPOCH }, nowMs) }
  }
  if (isCurrent || producerEpoch === NO_EPOCH) {
    return { kind: 'step', to: initialized(before, { ...next, lastProducerEpoch: producerEpoch }, nowMs) }
  }
  if (!isRetry) return reject('PRODUCER_FENCED')
  // This InitProducerId is a retry after a lost response. If another producer had initialized the transactional id
  // since, `lastProducerEpoch` would have been cleared.
  return { kind: 'step', to: initialized(before, { ...next, producerEpoch, lastProducerEpoch }, nowMs) }
}

/**
 * Whether a producer may initialize this transactional id. Its producer id must be the current one. The previous
 * producer id is accepted too if its epochs were exhausted, because the request is then a retry after a lost response.
 */
export function mayBegin(before: Transaction, expected: ProducerIdAndEpoch | undefined): boolean {
  if (expected === undefined || before.producerEpoch === NO_EPOCH) return true
  if (expected.producerId === before.producerId) return true
  return expected.producerId === before.previousProducerId && isEpochExhausted(expected.producerEpoch)
}

/** Validates an EndTxn request for a transaction whose outcome is not decided yet. */
export function decideEnd(
  before: Transaction,
  request: EndRequest,
  newProducerId: number | undefined,
  nowMs: number,
): Decision {
  return request.clientVersion >= EPOCH_RAISING_VERSION
    ? decideRaisingEnd(before, request, newProducerId, nowMs)
    : decidePlainEnd(before, request, nowMs)
}

/**
 * EndTxn before transaction version 2. The epoch does not change, so a new request cannot be distinguished from a
 * retry.
 */
function decidePlainEnd(before: Transaction, request: EndRequest, nowMs: number): Decision {
  const { result, clientVersion } = request
  if (before.producerId !== request.producerId) return reject('INVALID_PRODUCER_ID_MAPPING')
  if (before.producerEpoch !== request.producerEpoch) return reject('PRODUCER_FENCED')
  switch (before.state) {
    case 'Ongoing':
      return { kind: 'step', to: prepared(before, { result, clientVersion }, nowMs) }
    case 'CompleteCommit':
      return reject(result === 'COMMIT' ? 'NONE' : 'INVALID_TXN_STATE')
    case 'CompleteAbort':
      return reject(result === 'ABORT' ? 'NONE' : 'INVALID_TXN_STATE')
    case 'PrepareCommit':
    case 'PrepareAbort':
      return reject('CONCURRENT_TRANSACTIONS')
    case 'Empty':
    case 'Dead':
    case 'PrepareEpochFence':
      return reject('INVALID_TXN_STATE')
  }
}

/**
 * EndTxn with transaction version 2, where each transaction has its own epoch. A late request has an old epoch, so it
 * is either a retry of the last EndTxn or rejected, and never ends a newer transaction.
 */
function decideRaisingEnd(
  before: Transaction,
  request: EndRequest,
  newProducerId: number | undefined,
  nowMs: number,
): Decision {
  const { producerId, producerEpoch, result, clientVersion } = request
  const isDone = before.state === 'CompleteCommit' || before.state === 'CompleteAbort'
  const isRolledOver =
    before.previousProducerId === producerId && producerEpoch === EPOCH_MAX - 1 && before.producerEpoch === 0
  if (before.producerId !== producerId && !isRolledOver) return reject('INVALID_PRODUCER_ID_MAPPING')
  const isRetry = isDone && (isRolledOver || before.producerEpoch === producerEpoch + 1)
  if (before.producerEpoch !== producerEpoch && !isRetry) return reject('PRODUCER_FENCED')
  if (isRetry) {
    const done = before.state === 'CompleteCommit' ? 'COMMIT' : 'ABORT'
    if (done !== result) return reject('INVALID_TXN_STATE')
    // A timeout in the last usable epoch leaves the reserved epoch, in which no transaction can end. The producer must
    // not continue with it, so its abort is repeated with a new producer id.
    if (before.producerEpoch < EPOCH_MAX) return reject('NONE')
  }
  if (before.state !== 'Ongoing' && result === 'COMMIT') return reject('INVALID_TXN_STATE')
  const isExhausted = isEpochExhausted(before.producerEpoch)
  if (isExhausted && newProducerId === undefined) return { kind: 'needs producer id' }
  const rollover = isExhausted && newProducerId !== undefined ? { nextProducerId: newProducerId } : {}
  return { kind: 'step', to: prepared(before, { result, clientVersion, ...rollover }, nowMs) }
}
