import { IdMap } from './id-map.ts'
import { fromRowKey, type RowKey, toRowKey } from './rows/rows.ts'
import type { CacheRoom } from './state-store.ts'

interface Kept<E> {
  /** Undefined after a write. */
  entry: E | null | undefined
  sizeBytes: number
}

/** The heap that a key needs beyond its bytes and its value. */
const OVERHEAD_BYTES = 200
/** A full cache starts again after this many misses for each key. Evicting on every miss would cost more than it saves. */
const MISSES_PER_KEY = 16

/** The deserialized entries that joins have looked up in a table. The tables of a task share one limit. */
export class LookupCache<E> {
  readonly #room: CacheRoom
  readonly #byBytes = new Map<RowKey, Kept<E>>()
  /** Finds a key that has a number without serializing it. */
  readonly #byNumber = new IdMap<number, Kept<E>>()
  #sizeBytes = 0
  #missCount = 0

  constructor(room: CacheRoom) {
    this.#room = room
  }

  /** Returns null if the key is known to have no entry. */
  get(key: RowKey | number): E | null | undefined {
    return (typeof key === 'number' ? this.#byNumber.get(key) : this.#byBytes.get(key))?.entry
  }

  set(key: RowKey, number: number | undefined, entry: E | null, sizeBytes: number): void {
    let kept = this.#byBytes.get(key)
    const growth = sizeBytes + (kept === undefined ? key.length + OVERHEAD_BYTES : -kept.sizeBytes)
    if ((this.#room.lookupBytes ?? 0) + growth > this.#room.maxBytes) {
      if (++this.#missCount > MISSES_PER_KEY * this.#byBytes.size) this.clear()
      return
    }
    this.#grow(growth)
    if (kept === undefined) {
      kept = { entry, sizeBytes }
      // The key is copied, because a slice would keep its whole record in memory.
      this.#byBytes.set(toRowKey(fromRowKey(key)), kept)
      if (number !== undefined) this.#byNumber.set(number, kept)
    }
    kept.entry = entry
    kept.sizeBytes = sizeBytes
  }

  invalidate(key: RowKey): void {
    const kept = this.#sizeBytes === 0 ? undefined : this.#byBytes.get(key)
    if (kept !== undefined) kept.entry = undefined
  }

  clear(): void {
    if (this.#sizeBytes === 0) return
    this.#byBytes.clear()
    this.#byNumber.clear()
    this.#missCount = 0
    this.#grow(-this.#sizeBytes)
  }

  #grow(bytes: number): void {
    this.#sizeBytes += bytes
    this.#room.lookupBytes = (this.#room.lookupBytes ?? 0) + bytes
  }
}
