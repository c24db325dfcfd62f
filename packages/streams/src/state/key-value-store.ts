import type { Serde } from '@ottla/client'
import type { RowKey, RowRange } from './rows/rows.ts'
import { rowKeyOf, SerdeStore } from './serde-store.ts'
import type { StateStore } from './state-store.ts'

export interface ReadOnlyKeyValueStore<K, E> {
  readonly name: string
  /** Null if the store has no such key. */
  get(key: K): E | null
  /** Both ends are in the range; a null end is open. In the order of the keys' bytes. */
  range(from: K | null, to: K | null): Iterable<readonly [K, E]>
  reverseRange(from: K | null, to: K | null): Iterable<readonly [K, E]>
  all(): Iterable<readonly [K, E]>
  reverseAll(): Iterable<readonly [K, E]>
  /** Keys whose bytes begin with those that `serde` gives for the prefix. */
  prefixScan<P>(prefix: P, serde: Serde<P>): Iterable<readonly [K, E]>
  approximateNumEntries(): number
}

export interface KeyValueStore<K, E> extends ReadOnlyKeyValueStore<K, E>, StateStore {
  /** A null deletes. */
  put(key: K, entry: E | null): void
  /** Gives what is there already, else null. */
  putIfAbsent(key: K, entry: E): E | null
  putAll(entries: Iterable<readonly [K, E | null]>): void
  /** Gives what was there. */
  delete(key: K): E | null
}

/** Keys and values over rows of bytes. */
export class SerdeKeyValueStore<K, E> extends SerdeStore<K, K, E> implements KeyValueStore<K, E> {
  protected override readonly kind = 'keyValue'

  get(key: K): E | null {
    return this.entryOf(this.rows.get(this.rowKeyOf(key)))
  }

  /** Ignores the changes that the cache holds back. */
  getFlushed(key: K): E | null {
    return this.entryOf(this.rows.getFlushed(this.rowKeyOf(key)))
  }

  put(key: K, entry: E | null): void {
    this.putRow(this.rowKeyOf(key), entry)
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
    const from = rowKeyOf(serde, prefix, this.topic)
    return this.#entries({ from, to: firstBehind(from) })
  }

  approximateNumEntries(): number {
    return this.rows.rows.size
  }

  protected override placeOf(rowKey: RowKey): K {
    return this.keyOf(rowKey)
  }

  *#entries(range: RowRange): Iterable<readonly [K, E]> {
    for (const [key, row] of this.rows.rows.range(range)) {
      yield [this.keyOf(key), this.entryOf(row)]
    }
  }

  #bounds(from: K | null, to: K | null): RowRange {
    return {
      from: from === null ? undefined : this.rowKeyOf(from),
      // The key itself is the last one: the next that there could be has a zero byte more.
      to: to === null ? undefined : `${this.rowKeyOf(to)}\0`,
    }
  }
}

/** The first key behind all that begin with the prefix; undefined if there cannot be one. */
export function firstBehind(prefix: RowKey): RowKey | undefined {
  for (let last = prefix.length - 1; last >= 0; last--) {
    const code = prefix.charCodeAt(last)
    if (code < 0xff) return prefix.slice(0, last) + String.fromCharCode(code + 1)
  }
  return undefined
}
