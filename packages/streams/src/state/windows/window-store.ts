import { copyOf } from '../../bytes.ts'
import type { MaybePromise } from '../../maybe-promise.ts'
import { Windowed } from '../../windowed.ts'
import { ProbeCache } from '../probe-cache.ts'
import { recentWindowRowKey } from '../recent-keys.ts'
import type { ExpiringRows } from '../rows/expiring-rows.ts'
import type { CachedChange } from '../rows/row-cache.ts'
import type { RowKey, RowRange } from '../rows/rows.ts'
import { SerdeStore, type SerdeStoreParts } from '../serde-store.ts'
import type { ChangelogRecord, StateStore } from '../state-store.ts'
import { keyOfWindowRow, LATEST, nextSequence, sequenceOf, windowRowKey, windowStartOf } from '../time-key.ts'

/** All entries of one key in a time range, oldest first. */
interface Probe<E> {
  readonly fromMs: number
  readonly toMs: number
  readonly entries: readonly ProbedEntry<E>[]
}

interface ProbedEntry<E> {
  readonly startMs: number
  readonly sizeBytes: number
  /** Returns the deserialized entry. */
  readonly read: () => E
}

/** The read methods of a window store. */
export interface ReadOnlyWindowStore<K, E> {
  /** The name of the store. */
  readonly name: string
  /** Returns the entry of the window that starts at `startMs`, or null. */
  fetch(key: K, startMs: number): E | null
  /** Iterates over the windows of a key that start between `fromMs` and `toMs`, inclusive, oldest first. */
  fetch(key: K, fromMs: number, toMs: number): Iterable<readonly [startMs: number, entry: E]>
  /** Like `fetch` with a time range, newest first. */
  backwardFetch(key: K, fromMs: number, toMs: number): Iterable<readonly [startMs: number, entry: E]>
  /**
   * Iterates over the windows of a range of keys that start in a time range. All bounds are inclusive, and a null key
   * is open.
   */
  fetchRange(keyFrom: K | null, keyTo: K | null, fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  /** Like `fetchRange`, in reverse order. */
  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    fromMs: number,
    toMs: number,
  ): Iterable<readonly [Windowed<K>, E]>
  /** Iterates over the windows of all keys that start between `fromMs` and `toMs`, inclusive. */
  fetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  /** Like `fetchAll`, in reverse order. */
  backwardFetchAll(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]>
  /** Iterates over all windows of all keys. */
  all(): Iterable<readonly [Windowed<K>, E]>
  /** Like `all`, in reverse order. */
  backwardAll(): Iterable<readonly [Windowed<K>, E]>
}

/** A writable window store, as processors use it. */
export interface WindowStore<K, E> extends ReadOnlyWindowStore<K, E>, StateStore {
  /** Sets the entry of a window. Null deletes it, except in stores that keep duplicates, which ignore null. */
  put(key: K, entry: E | null, startMs: number): void
}

export interface WindowStoreParts<K, E> extends SerdeStoreParts<K, E> {
  /** The store's serialized entries, for access by time. */
  readonly times: ExpiringRows
  readonly windowMs: number
  /** Whether the store keeps several entries for one key and timestamp. */
  readonly hasDuplicates: boolean
}

export class SerdeWindowStore<K, E> extends SerdeStore<K, Windowed<K>, E> implements WindowStore<K, E> {
  protected override readonly kind = 'window'
  readonly #parts: WindowStoreParts<K, E>
  readonly #probes = new ProbeCache<Probe<E>>()

  constructor(parts: WindowStoreParts<K, E>) {
    super(parts)
    this.#parts = parts
  }

  /** The latest window start written to the store, or -1. */
  get latestTime(): number {
    return this.#parts.times.latest
  }

  get droppedBefore(): number {
    return this.#parts.times.droppedBefore
  }

  hasExpired(startMs: number): boolean {
    return startMs <= this.#parts.times.expiredBefore
  }

  /** Like `hasExpired`, but first catches up with the watermark, as a write does. */
  hasExpiredByNow(startMs: number): boolean {
    this.#parts.times.expire()
    return this.hasExpired(startMs)
  }

  expiresSegment(fromMs: number, toMs: number): boolean {
    return this.#parts.times.expiresSegment(fromMs, toMs)
  }

  put(key: K, given: E | null, startMs: number): void {
    const entry = this.withOwnHeaders(given)
    const { hasDuplicates, times } = this.#parts
    const bytes = this.rowKeyOf(key, entry)
    this.#probes.delete(bytes)
    if (entry !== null && this.hasExpired(startMs)) this.rows.reportExpired(startMs)
    this.putRow(
      hasDuplicates ? windowRowKey(bytes, startMs, nextSequence(times.marks)) : recentWindowRowKey(bytes, startMs),
      entry,
    )
  }

  /**
   * Returns the cached change of a window. `previous` is that of the key's window just before it. The two are linked, so
   * that a record needs one lookup for all its hopping windows.
   */
  findChange(key: K, startMs: number, previous: CachedChange | undefined): CachedChange | undefined {
    if (previous?.next !== undefined) return previous.next
    if (!this.isCached || this.#parts.form.canRetain === undefined) return undefined
    const change = this.rows.findChange(recentWindowRowKey(this.rowKeyOf(key), startMs))
    if (previous !== undefined) previous.next = change
    return change
  }

  /** Like `fetch`, with the result of `findChange`. */
  fetchAt(change: CachedChange | undefined, key: K, startMs: number): E | null {
    return (this.rows.getRetained(change) as E | undefined) ?? this.#fetchOne(key, startMs)
  }

  /** Replaces the entry of a cached change. If it returns false, use `put`. */
  putAt(change: CachedChange, entry: E): boolean {
    return this.#parts.form.canRetain!(entry) && this.rows.retain(change, entry)
  }

  override flush(): MaybePromise<void> {
    // An idle store keeps no probes.
    this.#probes.clear()
    return super.flush()
  }

  override restore(record: ChangelogRecord): void {
    this.#probes.clear()
    super.restore(record)
    // Restore the sequence number too; restarting it would overwrite entries with the same key and timestamp.
    const { marks } = this.#parts.times
    if (this.#parts.hasDuplicates) marks.sequence = Math.max(marks.sequence ?? 0, sequenceOf(record.key))
  }

  fetch(key: K, startMs: number): E | null
  fetch(key: K, fromMs: number, toMs: number): Iterable<readonly [number, E]>
  fetch(key: K, fromMs: number, toMs?: number): E | null | Iterable<readonly [number, E]> {
    return toMs === undefined ? this.#fetchOne(key, fromMs) : this.#ofKey(this.rowKeyOf(key), fromMs, toMs, false)
  }

  /** Returns the same as `fetch` with a time range, and is faster if the key was probed since its last write. */
  probe(key: K, fromMs: number, toMs: number): (readonly [number, E])[] {
    const rowKey = this.rowKeyOf(key)
    let probe = this.#probes.get(rowKey)
    if (probe === undefined || fromMs < probe.fromMs || toMs > probe.toMs) {
      probe = this.#readProbe(rowKey, fromMs, toMs)
      this.#probes.set(rowKey, probe)
    } else this.rows.counts.scan++
    let found: (readonly [number, E])[] | undefined
    for (const { startMs, read } of probe.entries) {
      if (startMs < fromMs || startMs > toMs || this.hasExpired(startMs)) continue
      // Most probes find one entry, and the first `push` to an empty array reserves 17.
      if (found === undefined) found = [[startMs, read()]]
      else found.push([startMs, read()])
    }
    return found ?? []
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

  /** Iterates over the windows that start between `fromMs` and `toMs`, ordered by start and then by key. */
  byTime(fromMs: number, toMs: number, includesExpired = false): Iterable<readonly [Windowed<K>, E]> {
    const rows = this.rowsByTime(fromMs, toMs, includesExpired)
    return rows.map(([rowKey, row]) => [this.lookupKeyOf(rowKey, row), this.entryOf(row)])
  }

  windowed(key: K, startMs: number): Windowed<K> {
    return new Windowed(key, startMs, Math.min(LATEST, startMs + this.#parts.windowMs))
  }

  protected rowsByTime(fromMs: number, toMs: number, includesExpired: boolean): (readonly [RowKey, Uint8Array])[] {
    const { times } = this.#parts
    this.rows.stage()
    return times.byTime(includesExpired ? fromMs : Math.max(fromMs, times.expiredBefore), toMs)
  }

  #fetchOne(key: K, startMs: number): E | null {
    return this.getRow(recentWindowRowKey(this.rowKeyOf(key), startMs))
  }

  /** Reads a time range. The probe also covers the empty time after it, into which the next ranges will extend. */
  #readProbe(key: RowKey, fromMs: number, toMs: number): Probe<E> {
    const { isImmutable } = this.valueSerde
    const aheadMs = toMs + Math.max(0, toMs - fromMs)
    const entries: ProbedEntry<E>[] = []
    for (const [startMs, row] of this.#rowsOfKey(key, fromMs, aheadMs, false)) {
      if (startMs > toMs) return { fromMs, toMs: startMs - 1, entries }
      // The row is copied, because it is a view of a whole block.
      const read = isImmutable ? constant(this.entryOf(row)) : this.#readerOf(copyOf(row))
      entries.push({ startMs, sizeBytes: row.length, read })
    }
    return { fromMs, toMs: aheadMs, entries }
  }

  #readerOf(row: Uint8Array): () => E {
    return () => this.entryOf(row)
  }

  *#ofKey(key: RowKey, fromMs: number, toMs: number, isReverse: boolean): Iterable<readonly [number, E]> {
    for (const [startMs, row] of this.#rowsOfKey(key, fromMs, toMs, isReverse)) yield [startMs, this.entryOf(row)]
  }

  *#rowsOfKey(key: RowKey, fromMs: number, toMs: number, isReverse: boolean): Iterable<readonly [number, Uint8Array]> {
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
      // Skip the entries of other keys. If a longer key starts with this key, its entries can sort between this key's
      // entries.
      if (rowKey.length === size) yield [windowStartOf(rowKey), row]
    }
  }

  *#ofKeys(keys: readonly [K | null, K | null], range: RowRange): Iterable<readonly [Windowed<K>, E]> {
    let rows = this.rowsOfKeys(keys, keyOfWindowRow, range)
    if (!this.isPersistent) {
      // Kafka's in-memory window stores order by time first.
      const sign = range.isReverse ? -1 : 1
      rows = [...rows].sort(([a], [b]) => sign * (windowStartOf(a) - windowStartOf(b)))
    }
    for (const [rowKey, row] of rows) yield [this.lookupKeyOf(rowKey, row), this.entryOf(row)]
  }

  protected override lookupKeyOf(rowKey: RowKey, row: Uint8Array | undefined): Windowed<K> {
    return this.windowed(this.keyOf(keyOfWindowRow(rowKey), row), windowStartOf(rowKey))
  }
}

function constant<T>(value: T): () => T {
  return () => value
}
