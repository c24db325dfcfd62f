import type { ErrorName } from '@ottla/protocol'

/** Maps PRODUCER_FENCED to the older INVALID_PRODUCER_EPOCH for API versions before `fencedFrom`. */
export function mapFencedError(errorName: ErrorName, apiVersion: number, fencedFrom: number): ErrorName {
  return errorName === 'PRODUCER_FENCED' && apiVersion < fencedFrom ? 'INVALID_PRODUCER_EPOCH' : errorName
}

/**
 * Maps a verification error to one that the producer understands. Older producers do not know TRANSACTION_ABORTABLE
 * (KIP-1050).
 */
export function mapVerificationError(errorName: ErrorName, knowsAbortable: boolean): ErrorName {
  if (errorName === 'PRODUCER_FENCED') return 'INVALID_PRODUCER_EPOCH'
  return errorName === 'TRANSACTION_ABORTABLE' && !knowsAbortable ? 'INVALID_TXN_STATE' : errorName
}
