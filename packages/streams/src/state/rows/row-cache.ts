import type { RecordHeader } from '@ottla/protocol/record'
import { copyHeaders, sizeOfHeaders } from '../record-context.ts'
import type { RecordContext } from '../state-store.ts'
import type { RowKey, Rows } from './rows.ts'
import { ValueArena } from './value-arena.ts'

export const NO_ROW = -1

/** All changes to one key since the last flush. */
export class CachedChange {
  readonly key: RowKey
  oldAddress: number
  newAddress = NO_ROW
  bytes = 0
  order = 0
  /** True if the new value has already been copied from the cache to the underlying `Rows`. */
  isStaged = true
  /** The new value as an object, if its serde allows that. It is serialized only when its bytes are needed. */
  retained: unknown
  /** False if `retained` is newer than the bytes at `newAddress`. */
  isSerialized = true
  /** The change of the same key's next window, once an aggregate has looked it up. */
  next: CachedChange | undefined
  #timestamp = -1
  #headers: RecordHeader[] | undefined
  #topic: string | undefined
  #partition = -1
  #offset = -1
  #sourceBytes: RecordContext['sourceBytes']

  constructor(key: RowKey, oldAddress: number) {
    this.key = key
    this.oldAddress = oldAddress
  }

  /**
   * The context of the record that made the last change. Its fields are copied, because keeping its objects would make
   * the garbage collector move them for every update.
   */
  get record(): RecordContext {
    const topic = this.#topic
    const metadata = topic === undefined ? undefined : { topic, partition: this.#partition, offset: this.#offset }
    return { timestamp: this.#timestamp, headers: this.#headers ?? [], metadata, sourceBytes: this.#sourceBytes }
  }

  set record({ timestamp, headers, metadata, sourceBytes }: RecordContext) {
    this.#timestamp = timestamp
    this.#headers = headers.length === 0 ? undefined : copyHeaders(headers)
    this.#topic = metadata?.topic
    this.#partition = metadata?.partition ?? -1
    this.#offset = metadata?.offset ?? -1
    this.#sourceBytes = sourceBytes
  }
}

/** The overhead that Kafka Streams counts per cache entry, in addition to its key, value, headers and topic name. */
const CHANGE_OVERHEAD_BYTES = 45
const GARBAGE_BYTES_MIN = 1024 * 1024

/** The record cache of a store: its changes since the last flush. */
export class RowCache {
  bytes = 0
  readonly #rows: Rows
  readonly #counts: { cacheHit: number }
  readonly #serialize: (entry: unknown) => Uint8Array
  readonly #changes = new Map<RowKey, CachedChange>()
  #arena = new ValueArena()
  #unstaged: CachedChange[] = []
  #putCount = 0
  /**
   * The key of the last cache miss. Its stored value is kept in `#missedRow`, which saves a second lookup when an
   * aggregate writes the key that it has just read.
   */
  #missedKey: RowKey | undefined
  #missedRow: Uint8Array | undefined
  /** The key of the last lookup in `#changes`, and its result. */
  #foundKey: RowKey | undefined
  #found: CachedChange | undefined

  constructor(rows: Rows, counts: { cacheHit: number }, serialize: (entry: unknown) => Uint8Array) {
    this.#rows = rows
    this.#counts = counts
    this.#serialize = serialize
  }

  find(key: RowKey): CachedChange | undefined {
    return this.bytes === 0 ? undefined : this.#find(key)
  }

  /**
   * Replaces a cached value with an entry of about the same size, without serializing it. Returns false if the key has
   * no cached value, or if the record's headers or bytes must be counted.
   */
  retain(change: CachedChange, entry: unknown, record: RecordContext): boolean {
    if (change.newAddress === NO_ROW || record.sourceBytes !== undefined) return false
    if (record.headers.length > 0 && sizeOfHeaders(record.headers) > change.bytes) return false
    change.retained = entry
    change.isSerialized = false
    this.#touch(change, record)
    return true
  }

  get(key: RowKey): Uint8Array | undefined {
    if (this.bytes === 0) return this.#rows.get(key)
    const change = this.#find(key)
    if (change !== undefined) {
      this.#counts.cacheHit++
      this.#settle(change)

      return this.rowAt(change.newAddress)
    }
    this.#missedRow = this.#rows.get(key)
    this.#missedKey = key
    return this.#missedRow
  }

  has(key: RowKey): boolean {
    return this.#changes.has(key)
  }

  /** Returns a key's stored value as of the last flush. */
  getFlushed(key: RowKey): Uint8Array | undefined {
    const change = this.#changes.get(key)
    return change === undefined ? this.#rows.get(key) : this.rowAt(change.oldAddress)
  }

  /** Caches a change and returns by how many bytes the cache grew. */
  put(key: RowKey, row: Uint8Array | null, record: RecordContext, entry?: unknown): number {
    const change = this.#find(key) ?? this.#begin(key)
    const { metadata, sourceBytes } = record
    let bytes = key.length + (row?.length ?? 0) + (metadata?.topic.length ?? 0) + CHANGE_OVERHEAD_BYTES
    if (sourceBytes !== undefined) bytes += (sourceBytes.key?.length ?? 0) + (sourceBytes.value?.length ?? 0)
    bytes += sizeOfHeaders(record.headers)
    const growth = bytes - change.bytes
    change.bytes = bytes
    this.bytes += growth
    this.#touch(change, record)
    this.#setRow(change, row)
    change.retained = entry

    return growth
  }

  rowAt(address: number): Uint8Array | undefined {
    return address === NO_ROW ? undefined : this.#arena.view(address)
  }

  /** Copies the cached changes into the underlying `Rows`, so that a range scan sees them. */
  stage(): void {
    if (this.#unstaged.length === 0) return
    for (const change of this.#unstaged) {
      this.#settle(change)
      const row = this.rowAt(change.newAddress)
      if (row === undefined) this.#rows.delete(change.key)
      else if (this.#rows.stage !== undefined) this.#rows.stage(change.key, row)
      else this.#rows.set(change.key, row)
      change.isStaged = true
    }
    this.#unstaged = []
  }

  /** Returns the changes in the order of each key's last write. */
  changes(): CachedChange[] {
    const changes = [...this.#changes.values()]
    for (const change of changes) {
      this.#settle(change)
      // A full cache can flush between two windows of one record. The next window must then be looked up again.
      change.next = undefined
    }
    return changes.length === this.#putCount ? changes : changes.sort((a, b) => a.order - b.order)
  }

  #find(key: RowKey): CachedChange | undefined {
    if (key !== this.#foundKey) {
      this.#foundKey = key
      this.#found = this.#changes.get(key)
    }
    return this.#found
  }

  #touch(change: CachedChange, record: RecordContext): void {
    if (change.isStaged) this.#unstaged.push(change)
    change.isStaged = false
    change.record = record
    change.order = this.#putCount++
  }

  #settle(change: CachedChange): void {
    if (!change.isSerialized) this.#setRow(change, this.#serialize(change.retained))
  }

  #setRow(change: CachedChange, row: Uint8Array | null): void {
    if (change.newAddress !== NO_ROW) this.#arena.release(change.newAddress)
    change.newAddress = row === null ? NO_ROW : this.#arena.add(row)
    change.isSerialized = true
    if (this.#arena.allocatedBytes > 2 * this.#arena.liveBytes + this.bytes + GARBAGE_BYTES_MIN) this.#compact()
  }

  #begin(key: RowKey): CachedChange {
    const oldRow = key === this.#missedKey ? this.#missedRow : this.#rows.get(key)
    const oldAddress = oldRow === undefined ? NO_ROW : this.#arena.add(oldRow)
    const change = new CachedChange(key, oldAddress)
    this.#changes.set(key, change)
    this.#found = change
    return change
  }

  #compact(): void {
    const compacted = new ValueArena()
    const move = (address: number) => (address === NO_ROW ? NO_ROW : compacted.add(this.#arena.view(address)))
    for (const change of this.#changes.values()) {
      change.oldAddress = move(change.oldAddress)
      change.newAddress = move(change.newAddress)
    }
    this.#arena = compacted
  }
}
