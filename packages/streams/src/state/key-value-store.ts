import type { Serde } from '@ottla/client'
import type { RowKey, RowRange } from './rows/rows.ts'
import { rowKeyOf, SerdeStore } from './serde-store.ts'
import type { StateStore } from './state-store.ts'

/** The read methods of a key-value store. */
export interface ReadOnlyKeyValueStore<K, E> {
  /** The name of the store. */
  readonly name: string
  /** Returns the entry of a key, or null if there is none. */
  get(key: K): E | null
  /**
   * Iterates over a range of keys in the order of their serialized bytes. Both bounds are inclusive, and null is open.
   */
  range(from: K | null, to: K | null): Iterable<readonly [K, E]>
  /** Like `range`, in descending order. */
  reverseRange(from: K | null, to: K | null): Iterable<readonly [K, E]>
  /** Iterates over all entries in the order of their serialized keys. */
  all(): Iterable<readonly [K, E]>
  /** Like `all`, in descending order. */
  reverseAll(): Iterable<readonly [K, E]>
  /** Iterates over the keys whose bytes start with the serialized prefix. */
  prefixScan<P>(prefix: P, serde: Serde<P>): Iterable<readonly [K, E]>
  /** Returns the number of entries. It is an estimate for large stores on disk. */
  approximateNumEntries(): number
}

/** A writable key-value store, as processors use it. */
export interface KeyValueStore<K, E> extends ReadOnlyKeyValueStore<K, E>, StateStore {
  /** Sets the entry of a key. Null deletes the key. */
  put(key: K, entry: E | null): void
  /** Sets the entry unless the key exists. Returns the existing entry, or null. */
  putIfAbsent(key: K, entry: E): E | null
  /** Calls `put` for each entry. */
  putAll(entries: Iterable<readonly [K, E | null]>): void
  /** Deletes a key and returns its previous entry, or null. */
  delete(key: K): E | null
}

/** A key-value store that serializes its keys and entries to bytes. */
export class SerdeKeyValueStore<K, E> extends SerdeStore<K, K, E> implements KeyValueStore<K, E> {
  protected override readonly kind = 'keyValue'

  get(key: K): E | null {
    return this.getRow(this.rowKeyOf(key))
  }

  /** Like `get`, but ignores updates that are still in the cache. */
  getFlushed(key: K): E | null {
    return this.entryOf(this.rows.getFlushed(this.rowKeyOf(key)))
  }

  put(key: K, given: E | null): void {
    const entry = this.withOwnHeaders(given)
    this.putRow(this.rowKeyOf(key, entry), entry)
  }

  putIfAbsent(key: K, entry: E): E | null {
    const present = this.get(key)
    if (present === null) this.put(key, entry)
    return present
  }

  putAll(entries: Iterable<readonly [K, E | null]>): void {
    for (const [key, entry] of entries) this.put(key, entry)
  }

  delete(key: K): E | null {
    const present = this.get(key)
    this.put(key, null)
    return present
  }

  range(from: K | null, to: K | null): Iterable<readonly [K, E]> {
    return this.#entries(this.#bounds(from, to))
  }

  reverseRange(from: K | null, to: K | null): Iterable<readonly [K, E]> {
    return this.#entries({ ...this.#bounds(from, to), isReverse: true })
  }

  all(): Iterable<readonly [K, E]> {
    return this.#entries({})
  }

  reverseAll(): Iterable<readonly [K, E]> {
    return this.#entries({ isReverse: true })
  }

  prefixScan<P>(prefix: P, serde: Serde<P>): Iterable<readonly [K, E]> {
    const from = rowKeyOf(this.bindSerde(serde), prefix, this.topic, this.keyHeaders())
    return this.#entries({ from, to: prefixUpperBound(from) })
  }

  approximateNumEntries(): number {
    return this.rows.rows.size
  }

  protected override lookupKeyOf(rowKey: RowKey, row: Uint8Array | undefined): K {
    return this.keyOf(rowKey, row)
  }

  *#entries(range: RowRange): Iterable<readonly [K, E]> {
    for (const [key, row] of this.rows.rows.range(range)) {
      yield [this.keyOf(key, row), this.entryOf(row)]
    }
  }

  #bounds(from: K | null, to: K | null): RowRange {
    return {
      from: from === null ? undefined : this.rowKeyOf(from),
      // The bound is inclusive: the smallest larger key is this key followed by a zero byte.
      to: to === null ? undefined : `${this.rowKeyOf(to)}\0`,
    }
  }
}

/** Returns the smallest key above all keys with this prefix, or undefined if there is none. */
export function prefixUpperBound(prefix: RowKey): RowKey | undefined {
  for (let last = prefix.length - 1; last >= 0; last--) {
    const code = prefix.charCodeAt(last)
    if (code < 0xff) return prefix.slice(0, last) + String.fromCharCode(code + 1)
  }
  return undefined
}
