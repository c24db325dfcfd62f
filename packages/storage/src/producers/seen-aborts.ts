import { BatchCursor, type BatchView } from '@ottla/protocol/record'
import { StorageError } from '../errors.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import { markerOf } from './producer-batch.ts'

/**
 * Compares consecutive batches with the transaction index. Most segments have no `.txnindex`, so without a checksum only
 * the batches show that one was lost. A marker alone proves nothing, because a transaction without records has no entry.
 */
export class SeenAborts {
  readonly #openProducerIds: Set<number>
  readonly #markerOffsets: number[] = []

  /** `before` has seen the batches up to the first one that will be added here. */
  constructor(before?: SeenAborts) {
    this.#openProducerIds = new Set(before === undefined ? [] : before.#openProducerIds)
  }

  get hasOpenTransaction(): boolean {
    return this.#openProducerIds.size > 0
  }

  /** Adds a transaction that has records before the first batch. */
  addOpen(producerId: number): void {
    this.#openProducerIds.add(producerId)
  }

  add(batch: BatchView): void {
    if (!batch.isTransactional) return
    if (!batch.isControl) {
      if (batch.recordCount > 0) this.#openProducerIds.add(batch.producerId)
    } else if (this.#openProducerIds.delete(batch.producerId) && markerOf(batch)?.isAbort) {
      this.#markerOffsets.push(batch.baseOffset)
    }
  }

  /** Returns the offset of the first marker that aborts one of the batches, but is not in `listed`. */
  findUnlisted(listed: readonly AbortedTransaction[]): number | undefined {
    if (this.#markerOffsets.length === 0) return undefined
    // Both lists are in marker order.
    let next = 0
    for (const { lastOffset } of listed) if (lastOffset === this.#markerOffsets[next]) next += 1
    return this.#markerOffsets[next]
  }
}

/** Applies `SeenAborts` to the batches of one read. */
export function findUnlistedAbort(
  chunks: readonly Uint8Array[],
  listed: readonly AbortedTransaction[],
  seen = new SeenAborts(),
): number | undefined {
  for (const chunk of chunks) {
    for (const cursor = new BatchCursor(chunk); cursor.moveNext();) seen.add(cursor.view)
  }
  return seen.findUnlisted(listed)
}

export function unlistedAbortError(markerOffset: number): StorageError {
  return new StorageError(
    'corrupt',
    `the transaction index lacks the abort at offset ${markerOffset}. To rebuild it, stop the broker and remove the partition's .index and .txnindex files`,
  )
}
