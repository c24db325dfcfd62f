import { PackedKeys } from './packed-keys.ts'
import { isInRange, type RowKey, type RowRange, type RowTable } from './rows.ts'
import { SortedSet } from './sorted-keys.ts'
import { ValueArena } from './value-arena.ts'

/** Marks a deleted key in a write buffer, where it hides older values on disk. Compared by identity. */
export const TOMBSTONE: Uint8Array = new Uint8Array(0)
const TOMBSTONE_ADDRESS = -1
const DELETED_ADDRESS = -2

/** The memory that a key needs beyond its bytes: its position, its address, and its entries in both indexes. */
const KEY_OVERHEAD_BYTES = 64
/** The amount of overwritten data that is always tolerated, so that small stores rarely compact. */
const GARBAGE_BYTES_MIN = 256 * 1024
const ADDRESSES_MIN = 8

/** The entries of a `MemoryRows`, each known by an index. */
export interface ListedRows {
  readonly keys: PackedKeys
  /** The indexes in the order of their keys. */
  readonly order: Uint32Array
  /** Returns undefined for a tombstone. */
  sizeOfValue(index: number): number | undefined
  copyValue(index: number, target: Uint8Array, at: number): void
}

/**
 * An in-memory map of binary keys and values. A sorted index is built only on the first range scan, because most stores
 * are never scanned.
 */
export class MemoryRows implements RowTable {
  readonly marks: Record<string, number> = {}
  size = 0
  /** A deleted key stays here until the next compaction. */
  #keys = new PackedKeys()
  /** The address of each key's value. A growing array on the heap would make V8 enlarge its young generation. */
  #addresses = new Float64Array(ADDRESSES_MIN)
  #arena = new ValueArena()
  #sorted: SortedSet<number> | undefined
  #keyBytes = 0
  #deletedKeyBytes = 0

  get memoryBytes(): number {
    return this.#keyBytes + this.#deletedKeyBytes + this.#arena.allocatedBytes
  }

  get(key: RowKey): Uint8Array | undefined {
    const index = this.size === 0 ? -1 : this.#keys.find(key)
    return index < 0 ? undefined : this.#valueAt(index)
  }

  /** Lists all entries. The result is valid until the next write. */
  list(): ListedRows {
    const order = new Uint32Array(this.size)
    for (let index = 0, count = 0; count < order.length; index++)
      if (this.#addresses[index] !== DELETED_ADDRESS) order[count++] = index
    const [addresses, arena] = [this.#addresses, this.#arena]
    return {
      keys: this.#keys,
      order: this.#keys.sort(order),
      sizeOfValue: (index) => (addresses[index]! < 0 ? undefined : arena.lengthAt(addresses[index]!)),
      copyValue: (index, target, at) => arena.copy(addresses[index]!, target, at),
    }
  }

  set(key: RowKey, value: Uint8Array): void {
    const found = this.#keys.find(key)
    const index = found < 0 ? this.#keys.addMissing() : found
    if (index === this.#addresses.length) this.#growAddresses()
    const previous = found < 0 ? DELETED_ADDRESS : this.#addresses[index]!
    this.#addresses[index] = value === TOMBSTONE ? TOMBSTONE_ADDRESS : this.#arena.add(value)
    if (previous !== DELETED_ADDRESS) {
      this.#release(previous)
      return
    }
    this.size++
    this.#keyBytes += key.length + KEY_OVERHEAD_BYTES
    if (found >= 0) this.#deletedKeyBytes -= key.length + KEY_OVERHEAD_BYTES
    this.#sorted?.add(index)
  }

  delete(key: RowKey): void {
    const index = this.#keys.find(key)
    const address = index < 0 ? DELETED_ADDRESS : this.#addresses[index]!
    if (address === DELETED_ADDRESS) return
    this.#addresses[index] = DELETED_ADDRESS
    this.size--
    this.#keyBytes -= key.length + KEY_OVERHEAD_BYTES
    this.#deletedKeyBytes += key.length + KEY_OVERHEAD_BYTES
    this.#sorted?.delete(index)
    this.#release(address)
  }

  /** Iterates over a range. Each step continues after the last returned key, so the store may change meanwhile. */
  *range(range: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    for (let row = this.next(range); row !== undefined; row = this.next(range, row[0])) yield row
  }

  /** Returns the first entry of a range, or the one that follows `last`. */
  next(range: RowRange, last?: RowKey): [RowKey, Uint8Array] | undefined {
    if (this.size === 0) return undefined
    this.#sorted ??= new SortedSet(Array.from(this.list().order), this.#keys)
    const start = last ?? (range.isReverse ? range.to : range.from)
    const loaded = start === undefined ? undefined : this.#keys.load(start)
    const index = range.isReverse ? this.#sorted.lastBefore(loaded) : this.#sorted.firstFrom(loaded, last === undefined)
    if (index === undefined) return undefined
    const key = this.#keys.keyOf(index)
    return isInRange(key, range) ? [key, this.#valueAt(index)!] : undefined
  }

  drop(): void {
    this.close()
  }

  close(): void {
    this.#keys = new PackedKeys()
    this.#addresses = new Float64Array(ADDRESSES_MIN)
    this.#arena = new ValueArena()
    this.#sorted = undefined
    this.size = 0
    this.#keyBytes = 0
    this.#deletedKeyBytes = 0
  }

  #valueAt(index: number): Uint8Array | undefined {
    const address = this.#addresses[index]!
    if (address >= 0) return this.#arena.view(address)
    return address === TOMBSTONE_ADDRESS ? TOMBSTONE : undefined
  }

  #growAddresses(): void {
    const grown = new Float64Array(2 * this.#addresses.length)
    grown.set(this.#addresses)
    this.#addresses = grown
  }

  #release(address: number): void {
    if (address >= 0) this.#arena.release(address)
    if (this.memoryBytes > 2 * (this.#arena.liveBytes + this.#keyBytes) + GARBAGE_BYTES_MIN) this.#compact()
  }

  #compact(): void {
    const [keys, addresses, arena] = [this.#keys, this.#addresses.subarray(0, this.#keys.count), this.#arena]
    if (this.#deletedKeyBytes < this.#keyBytes / 2) {
      this.#arena = new ValueArena()
      addresses.set(addresses.map((address) => (address < 0 ? address : this.#arena.add(arena.view(address)))))
      return
    }
    this.close()
    addresses.forEach((address, index) => {
      if (address !== DELETED_ADDRESS) this.set(keys.keyOf(index), address < 0 ? TOMBSTONE : arena.view(address))
    })
  }
}
