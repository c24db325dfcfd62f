/** An object that keeps a segment's indexes in memory and can evict them. */
export interface IndexHolder {
  /** The current memory size of the indexes. */
  readonly indexHeldBytes: number
  /** Evicts the indexes from memory. They can be reloaded from their files. */
  dropIndexes(): void
}

/** An LRU cache that limits the memory used by the indexes of inactive segments, across all logs. */
export class LoadedIndexes {
  readonly #bytesMax: number
  readonly #holders = new Map<IndexHolder, number>()
  #heldBytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  touch(holder: IndexHolder): void {
    this.forget(holder)
    this.#holders.set(holder, holder.indexHeldBytes)
    this.#heldBytes += holder.indexHeldBytes
    for (const oldest of this.#holders.keys()) {
      if (this.#heldBytes <= this.#bytesMax || oldest === holder) return
      this.forget(oldest)
      oldest.dropIndexes()
    }
  }

  forget(holder: IndexHolder): void {
    const bytes = this.#holders.get(holder)
    if (bytes === undefined) return
    this.#holders.delete(holder)
    this.#heldBytes -= bytes
  }
}
