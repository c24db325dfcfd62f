import type { RowKey, RowRange, RowTable } from './rows.ts'
import { SortedKeys } from './sorted-keys.ts'
import { ValueArena } from './value-arena.ts'

/** Marks a deleted key in a write buffer, where it hides older values on disk. Compared by identity. */
export const TOMBSTONE: Uint8Array = new Uint8Array(0)
const TOMBSTONE_ADDRESS = -1

/** The heap that a key needs beyond its characters: a string header and a map entry. */
const KEY_OVERHEAD_BYTES = 64
/** The amount of overwritten data that is always tolerated, so that small stores rarely compact. */
const GARBAGE_BYTES_MIN = 256 * 1024

/**
 * An in-memory map of binary keys and values. A sorted index is built only on the first range scan, because most stores
 * are never scanned.
 */
export class MemoryRows implements RowTable {
  readonly marks: Record<string, number> = {}
  readonly #addresses = new Map<RowKey, number>()
  #arena = new ValueArena()
  #sorted: SortedKeys | undefined
  #keyBytes = 0

  get size(): number {
    return this.#addresses.size
  }

  get memoryBytes(): number {
    return this.#keyBytes + this.#arena.allocatedBytes
  }

  get sortedKeys(): SortedKeys {
    this.#sorted ??= new SortedKeys(this.#addresses.keys())
    return this.#sorted
  }

  get(key: RowKey): Uint8Array | undefined {
    const address = this.#addresses.get(key)
    return address === undefined ? undefined : this.#valueAt(address)
  }

  /** Lists all entries in no particular order. The result is valid until the next write. */
  list(): { readonly keys: readonly RowKey[]; valueAt(index: number): Uint8Array } {
    const addresses = [...this.#addresses.values()]
    return { keys: [...this.#addresses.keys()], valueAt: (index) => this.#valueAt(addresses[index]!) }
  }

  set(key: RowKey, value: Uint8Array): void {
    const previous = this.#addresses.get(key)
    this.#addresses.set(key, value === TOMBSTONE ? TOMBSTONE_ADDRESS : this.#arena.add(value))
    if (previous !== undefined) {
      this.#release(previous)
      return
    }
    this.#keyBytes += key.length + KEY_OVERHEAD_BYTES
    this.#sorted?.add(key)
  }

  delete(key: RowKey): void {
    const address = this.#addresses.get(key)
    if (address === undefined) return
    this.#addresses.delete(key)
    this.#keyBytes -= key.length + KEY_OVERHEAD_BYTES
    this.#sorted?.delete(key)
    this.#release(address)
  }

  *range(range: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    for (const key of this.sortedKeys.range(range)) {
      const value = this.get(key)
      // The store may have been closed since the iteration began.
      if (value !== undefined) yield [key, value]
    }
  }

  drop(): void {
    this.close()
  }

  close(): void {
    this.#addresses.clear()
    this.#arena = new ValueArena()
    this.#sorted = undefined
    this.#keyBytes = 0
  }

  #valueAt(address: number): Uint8Array {
    return address === TOMBSTONE_ADDRESS ? TOMBSTONE : this.#arena.view(address)
  }

  #release(address: number): void {
    if (address === TOMBSTONE_ADDRESS) return
    this.#arena.release(address)
    const { allocatedBytes, liveBytes } = this.#arena
    if (allocatedBytes - liveBytes > liveBytes + this.#keyBytes + GARBAGE_BYTES_MIN) this.#compact()
  }

  #compact(): void {
    const compacted = new ValueArena()
    this.#addresses.forEach((address, key) => {
      if (address !== TOMBSTONE_ADDRESS) this.#addresses.set(key, compacted.add(this.#arena.view(address)))
    })
    this.#arena = compacted
  }
}
