import { Windowed } from '../windowed.ts'
import type { ExpiringRows } from './rows/expiring-rows.ts'
import type { RowKey, RowRange } from './rows/rows.ts'
import { SerdeStore, type SerdeStoreParts } from './serde-store.ts'
import type { ChangelogRecord, StateStore } from './state-store.ts'
import { keyOfWindowRow, LATEST, nextSequence, sequenceOf, windowRowKey, windowStartOf } from './time-key.ts'

export interface ReadOnlyWindowStore<K, E> {
  readonly name: string
  /** The entry of the window that starts at `startMs`. */
  fetch(key: K, startMs: number): E | null
  /** Those of a key whose windows start from `fromMs` to `toMs`, both included, the oldest first. */
  fetch(key: K, fromMs: number, toMs: number): Iterable<readonly [startMs: number, entry: E]>
  backwardFetch(key: K, fromMs: number, toMs: number): Iterable<readonly [startMs: number, entry: E]>
  /** Those of the keys from `keyFrom` to `keyTo`, both included. A null end is open. */
  fetchRange(keyFrom: K | null, keyTo: K | null, fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    fromMs: number,
    toMs: number,
  ): Iterable<readonly [Windowed<K>, E]>
  /** Those of all keys. */
  fetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  backwardFetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  all(): Iterable<readonly [Windowed<K>, E]>
  backwardAll(): Iterable<readonly [Windowed<K>, E]>
}

export interface WindowStore<K, E> extends ReadOnlyWindowStore<K, E>, StateStore {
  /** A null deletes, but for stores that keep duplicates: they ignore it. */
  put(key: K, entry: E | null, startMs: number): void
}

export interface WindowStoreParts<K, E> extends SerdeStoreParts<K, E> {
  /** The same rows, by their times. */
  readonly times: ExpiringRows
  readonly windowMs: number
  /** Several entries of one key at one time. */
  readonly hasDuplicates: boolean
}

export class SerdeWindowStore<K, E> extends SerdeStore<K, Windowed<K>, E> implements WindowStore<K, E> {
  protected override readonly kind = 'window'
  readonly #parts: WindowStoreParts<K, E>
  readonly #last = { key: '', startMs: -1, suffix: windowRowKey('', -1), rowKey: windowRowKey('', -1) }

  constructor(parts: WindowStoreParts<K, E>) {
    super(parts)
    this.#parts = parts
  }

  /** The latest start of a window that was written, or -1. */
  get latestTime(): number {
    return this.#parts.times.latest
  }

  expiresSegment(fromMs: number, toMs: number): boolean {
    return this.#parts.times.expiresSegment(fromMs, toMs)
  }

  put(key: K, entry: E | null, startMs: number): void {
    const { hasDuplicates, times } = this.#parts
    const bytes = this.rowKeyOf(key)
    this.putRow(
      hasDuplicates ? windowRowKey(bytes, startMs, nextSequence(times.marks)) : this.#rowKeyAt(bytes, startMs),
      entry,
    )
  }

  override restore(record: ChangelogRecord): void {
    super.restore(record)
    // A sequence that started again would overwrite restored entries of the same key and time.
    const { marks } = this.#parts.times
    if (this.#parts.hasDuplicates) marks.sequence = Math.max(marks.sequence ?? 0, sequenceOf(record.key))
  }

  fetch(key: K, startMs: number): E | null
  fetch(key: K, fromMs: number, toMs: number): Iterable<readonly [number, E]>
  fetch(key: K, fromMs: number, toMs?: number): E | null | Iterable<readonly [number, E]> {
    const rowKey = this.rowKeyOf(key)
    if (toMs !== undefined) return this.#ofKey(rowKey, fromMs, toMs, false)
    return this.entryOf(this.rows.get(this.#rowKeyAt(rowKey, fromMs)))
  }

  backwardFetch(key: K, fromMs: number, toMs: number): Iterable<readonly [number, E]> {
    return this.#ofKey(this.rowKeyOf(key), fromMs, toMs, true)
  }

  fetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]> {
    return this.fetchRange(null, null, fromMs, toMs)
  }

  fetchRange(keyFrom: K | null, keyTo: K | null, fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKeys([keyFrom, keyTo], { fromMs, toMs })
  }

  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    fromMs: number,
    toMs: number,
  ): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKeys([keyFrom, keyTo], { fromMs, toMs, isReverse: true })
  }

  backwardFetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]> {
    return this.backwardFetchRange(null, null, fromMs, toMs)
  }

  all(): Iterable<readonly [Windowed<K>, E]> {
    return this.fetchAll(0, LATEST)
  }

  backwardAll(): Iterable<readonly [Windowed<K>, E]> {
    return this.backwardFetchAll(0, LATEST)
  }

  /** Those whose windows start from `fromMs` to `toMs`, the earliest first, those of one time by their keys. */
  *byTime(fromMs: number, toMs: number, includesExpired = false): Iterable<readonly [Windowed<K>, E]> {
    const { times } = this.#parts
    this.rows.stage()
    for (const [rowKey, row] of times.byTime(includesExpired ? fromMs : Math.max(fromMs, times.expiredBefore), toMs)) {
      yield [this.placeOf(rowKey), this.entryOf(row)]
    }
  }

  windowed(key: K, startMs: number): Windowed<K> {
    return new Windowed(key, startMs, Math.min(LATEST, startMs + this.#parts.windowMs))
  }

  /** An aggregate writes the window that it has just read. Reusing the string saves building and hashing it again. */
  #rowKeyAt(key: RowKey, startMs: number): RowKey {
    const last = this.#last
    if (startMs === last.startMs && key === last.key) return last.rowKey
    if (startMs !== last.startMs) last.suffix = windowRowKey('', startMs)
    last.key = key
    last.startMs = startMs
    last.rowKey = key + last.suffix
    return last.rowKey
  }

  *#ofKey(key: RowKey, fromMs: number, toMs: number, isReverse: boolean): Iterable<readonly [number, E]> {
    if (toMs < fromMs || toMs < 0) return
    const range = {
      from: windowRowKey(key, fromMs),
      to: windowRowKey(key, Math.min(LATEST, toMs) + 1),
      isReverse,
      fromMs,
      toMs,
    }
    const size = range.from.length
    for (const [rowKey, row] of this.rows.rows.range(range)) {
      // Rows of a longer key can lie between those of a shorter one that it begins with.
      if (rowKey.length === size) yield [windowStartOf(rowKey), this.entryOf(row)]
    }
  }

  *#ofKeys(keys: readonly [K | null, K | null], range: RowRange): Iterable<readonly [Windowed<K>, E]> {
    let rows = this.rowsOfKeys(keys, keyOfWindowRow, range)
    if (!this.isPersistent) {
      // In memory Kafka's library has them by time first.
      const sign = range.isReverse ? -1 : 1
      rows = [...rows].sort(([a], [b]) => sign * (windowStartOf(a) - windowStartOf(b)))
    }
    for (const [rowKey, row] of rows) yield [this.placeOf(rowKey), this.entryOf(row)]
  }

  protected override placeOf(rowKey: RowKey): Windowed<K> {
    return this.windowed(this.keyOf(keyOfWindowRow(rowKey)), windowStartOf(rowKey))
  }
}
