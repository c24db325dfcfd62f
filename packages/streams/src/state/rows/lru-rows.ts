import { MemoryRows } from './memory-rows.ts'
import type { RowKey, RowRange, Rows } from './rows.ts'

/** A node of a circular list that orders keys by their last use. */
class Use {
  readonly key: RowKey
  older: Use = this
  newer: Use = this

  constructor(key: RowKey) {
    this.key = key
  }

  unlink(): void {
    this.older.newer = this.newer
    this.newer.older = this.older
  }

  moveBefore(next: Use): void {
    this.unlink()
    this.older = next.older
    this.newer = next
    next.older.newer = this
    next.older = this
  }
}

/**
 * An in-memory map of binary keys and values that evicts the least recently read or written key. A range scan does not
 * count as a read.
 */
export class LruRows implements Rows {
  onEvict: ((key: RowKey) => void) | undefined
  readonly #rows = new MemoryRows()
  readonly #uses = new Map<RowKey, Use>()
  /** The sentinel node between the newest and the oldest entry. */
  #anchor = new Use('')
  readonly #maxEntries: number

  constructor(maxEntries: number) {
    this.#maxEntries = maxEntries
  }

  get size(): number {
    return this.#rows.size
  }

  get(key: RowKey): Uint8Array | undefined {
    this.#uses.get(key)?.moveBefore(this.#anchor)
    return this.#rows.get(key)
  }

  set(key: RowKey, value: Uint8Array): void {
    this.stage(key, value)
    while (this.size > this.#maxEntries) {
      const oldest = this.#anchor.newer.key
      this.delete(oldest)
      this.onEvict?.(oldest)
    }
  }

  stage(key: RowKey, value: Uint8Array): void {
    const use = this.#uses.get(key) ?? new Use(key)
    use.moveBefore(this.#anchor)
    this.#uses.set(key, use)
    this.#rows.set(key, value)
  }

  delete(key: RowKey): void {
    this.#uses.get(key)?.unlink()
    this.#uses.delete(key)
    this.#rows.delete(key)
  }

  range(range: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    return this.#rows.range(range)
  }

  close(): void {
    this.#uses.clear()
    this.#anchor = new Use('')
    this.#rows.close()
  }
}
