import { type BatchView, controlRecordType } from '@ottla/protocol/record'

/**
 * Identifies the batches of one fetch response that a `read_committed` consumer skips. The broker lists each aborted
 * transaction by producer id and first offset, and an abort marker among the batches ends it.
 */
export class AbortedTransactions {
  readonly #waiting: { readonly producerId: number; readonly firstOffset: number }[]
  readonly #open = new Set<number>()

  constructor(listed: readonly { readonly producerId: number; readonly firstOffset: number }[]) {
    this.#waiting = [...listed].sort((left, right) => left.firstOffset - right.firstOffset)
  }

  /** Whether the batch belongs to an aborted transaction. Call this for every batch in order, including markers. */
  hold(batch: BatchView): boolean {
    while (this.#waiting[0] !== undefined && this.#waiting[0].firstOffset <= batch.lastOffset) {
      this.#open.add(this.#waiting.shift()!.producerId)
    }
    if (!batch.isTransactional || !this.#open.has(batch.producerId)) return false
    if (batch.isControl && isAbort(batch)) this.#open.delete(batch.producerId)
    return true
  }
}

function isAbort(batch: BatchView): boolean {
  for (const { key } of batch.records()) if (controlRecordType(key) === 'ABORT') return true
  return false
}
