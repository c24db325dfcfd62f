import { pushAll } from '@ottla/platform'
import { type BatchView, CorruptBatchError, controlRecordType } from '@ottla/protocol/record'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { unlistedAbortError } from '../producers/seen-aborts.ts'

/**
 * The cleaner's transaction tracking state. It is plain data, so that it can be sent to a worker thread with each chunk
 * of batches.
 */
export interface TransactionWalkState {
  /**
   * The producers with an open, non-aborted transaction at the cleaner's current position in the log: the cleaner has
   * seen a batch of the transaction, but not yet its marker.
   */
  readonly committed: Set<number>
  readonly aborted: Map<number, OngoingAbort>
  /**
   * The aborted transactions whose first offset the cleaner has not reached yet, in descending order of first offset.
   */
  readonly waiting: AbortedTransaction[]
  /**
   * The aborted transactions whose marker the cleaner has passed and that still had batches in the log. They become the
   * cleaned segment's transaction index.
   */
  readonly kept: AbortedTransaction[]
}

interface OngoingAbort {
  readonly transaction: AbortedTransaction
  isSeen: boolean
}

export function emptyTransactionWalk(): TransactionWalkState {
  return { committed: new Set(), aborted: new Map(), waiting: [], kept: [] }
}

/**
 * Tracks transactions during a sequential scan of a log, to identify aborted batches and markers whose transaction has
 * no batches left.
 *
 * Removing a marker too early makes aborted records look committed, or leaves a transaction open forever. Therefore each
 * aborted transaction must be added before its first batch, including those beyond the end of the offset map.
 */
export class TransactionWalk {
  readonly state: TransactionWalkState

  constructor(state: TransactionWalkState = emptyTransactionWalk()) {
    this.state = state
  }

  /**
   * Adds aborted transactions before the scan reaches their chunk. A transaction may be added again for each chunk
   * that it spans.
   */
  add(transactions: readonly AbortedTransaction[]): void {
    if (transactions.length === 0) return
    pushAll(this.state.waiting, transactions)
    this.state.waiting.sort((left, right) => right.firstOffset - left.firstOffset)
  }

  /** Whether a data batch belongs to an aborted transaction, so that all its records can be dropped. */
  isAborted(batch: BatchView): boolean {
    const { aborted, committed } = this.state
    this.#begin(batch.lastOffset)
    if (!batch.isTransactional) return false
    const abort = aborted.get(batch.producerId)
    if (abort === undefined) {
      committed.add(batch.producerId)
      return false
    }
    abort.isSeen = true
    return true
  }

  /** Whether a control batch ends a transaction for which the scan has seen no batches. */
  isEmptyTransactionMarker(batch: BatchView): boolean {
    const { aborted, committed, kept } = this.state
    this.#begin(batch.lastOffset)
    // An earlier cleaning reduced this marker to an empty batch.
    if (batch.recordCount === 0) return true
    switch (typeOf(batch)) {
      case 'ABORT': {
        const abort = aborted.get(batch.producerId)
        // Otherwise the aborted records would replace the committed values of their keys.
        if (abort === undefined && committed.has(batch.producerId)) throw unlistedAbortError(batch.baseOffset)
        aborted.delete(batch.producerId)
        if (abort?.isSeen !== true) return true
        kept.push(abort.transaction)
        return false
      }
      case 'COMMIT':
        return !committed.delete(batch.producerId)
      default:
        return false
    }
  }

  /** Removes and returns the transaction index entries collected since the last call. */
  takeKept(): AbortedTransaction[] {
    return this.state.kept.splice(0)
  }

  #begin(offset: number): void {
    const { waiting, aborted } = this.state
    for (let next = waiting.at(-1); next !== undefined && next.firstOffset <= offset; next = waiting.at(-1)) {
      waiting.pop()
      if (!aborted.has(next.producerId)) aborted.set(next.producerId, { transaction: next, isSeen: false })
    }
  }
}

/** Returns the control record type, or undefined for an invalid or unknown record, which the cleaner retains. */
function typeOf(batch: BatchView) {
  try {
    const cursor = batch.recordCursor()
    return cursor.moveNext() ? controlRecordType(cursor.key) : undefined
  } catch (error) {
    if (error instanceof CorruptBatchError) return undefined
    throw error
  }
}
