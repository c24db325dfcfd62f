import type { QueuedBatch } from './partition-queue.ts'

/**
 * Batches in the order in which they were added. The links are stored in the batches, because a `Set` that is filled and
 * emptied for each request keeps allocating new tables. A batch can be in only one list.
 */
export class BatchList {
  oldest: QueuedBatch | undefined
  #newest: QueuedBatch | undefined

  add(batch: QueuedBatch): void {
    batch.older = this.#newest
    if (this.#newest === undefined) this.oldest = batch
    else this.#newest.newer = batch
    this.#newest = batch
  }

  /** Removes a batch, if it is in the list. Its links are cleared, so that it keeps no other batch in memory. */
  delete(batch: QueuedBatch): void {
    const { older, newer } = batch
    if (older === undefined && this.oldest !== batch) return
    if (older === undefined) this.oldest = newer
    else older.newer = newer
    if (newer === undefined) this.#newest = older
    else newer.older = older
    batch.older = undefined
    batch.newer = undefined
  }

  toArray(): QueuedBatch[] {
    const batches: QueuedBatch[] = []
    for (let batch = this.oldest; batch !== undefined; batch = batch.newer) batches.push(batch)
    return batches
  }
}
