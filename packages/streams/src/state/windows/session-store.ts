import { Windowed } from '../../windowed.ts'
import type { ExpiringRows } from '../rows/expiring-rows.ts'
import type { RowKey, RowRange } from '../rows/rows.ts'
import { SerdeStore, type SerdeStoreParts } from '../serde-store.ts'
import type { StateStore } from '../state-store.ts'
import { keyOfSessionRow, LATEST, sessionEndOf, sessionRowKey, sessionStartOf } from '../time-key.ts'

/** The read methods of a session store. */
export interface ReadOnlySessionStore<K, E> {
  /** The name of the store. */
  readonly name: string
  /** Returns the entry of the session with exactly these bounds, or null. */
  fetchSession(key: K, startMs: number, endMs: number): E | null
  /**
   * Iterates over the sessions of a key that end at or after `earliestEndMs` and start at or before `latestStartMs`,
   * earliest end first.
   */
  findSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]>
  /** Like `findSessions`, in reverse order. */
  backwardFindSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]>
  /** Iterates over all sessions of a key, earliest end first. */
  fetch(key: K): Iterable<readonly [Windowed<K>, E]>
  /** Like `fetch`, in reverse order. */
  backwardFetch(key: K): Iterable<readonly [Windowed<K>, E]>
  /**
   * Iterates over the sessions of a range of keys. Both key bounds are inclusive, and null is open. The times work as
   * in `findSessions`.
   */
  fetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs?: number,
    latestStartMs?: number,
  ): Iterable<readonly [Windowed<K>, E]>
  /** Like `fetchRange`, in reverse order. */
  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs?: number,
    latestStartMs?: number,
  ): Iterable<readonly [Windowed<K>, E]>
  /** Iterates over all sessions of all keys. */
  all(): Iterable<readonly [Windowed<K>, E]>
}

/** A writable session store, as processors use it. */
export interface SessionStore<K, E> extends ReadOnlySessionStore<K, E>, StateStore {
  /** Sets the entry of a session. Null deletes the session. */
  put(session: Windowed<K>, entry: E | null): void
  /** Deletes a session. */
  remove(session: Windowed<K>): void
}

export interface SessionStoreParts<K, E> extends SerdeStoreParts<K, E> {
  /** The store's serialized entries, for access by time. */
  readonly times: ExpiringRows
}

export class SerdeSessionStore<K, E> extends SerdeStore<K, Windowed<K>, E> implements SessionStore<K, E> {
  protected override readonly kind = 'session'
  readonly #times: ExpiringRows

  constructor(parts: SessionStoreParts<K, E>) {
    super(parts)
    this.#times = parts.times
  }

  /** The latest session end written to the store, or -1. */
  get latestTime(): number {
    return this.#times.latest
  }

  expiresSegment(fromMs: number, toMs: number): boolean {
    return this.#times.expiresSegment(fromMs, toMs)
  }

  put({ key, window }: Windowed<K>, given: E | null): void {
    const entry = this.withOwnHeaders(given)
    if (entry !== null && window.endMs <= this.#times.expiredBefore) this.rows.reportExpired(window.endMs)
    this.putRow(sessionRowKey(this.rowKeyOf(key, entry), window.startMs, window.endMs), entry)
  }

  remove(session: Windowed<K>): void {
    this.put(session, null)
  }

  fetchSession(key: K, startMs: number, endMs: number): E | null {
    return this.entryOf(this.rows.get(sessionRowKey(this.rowKeyOf(key), startMs, endMs)))
  }

  findSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKey(key, earliestEndMs, latestStartMs, false)
  }

  backwardFindSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKey(key, earliestEndMs, latestStartMs, true)
  }

  fetch(key: K): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKey(key, 0, LATEST, false)
  }

  backwardFetch(key: K): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKey(key, 0, LATEST, true)
  }

  fetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs = 0,
    latestStartMs = LATEST,
  ): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKeys([keyFrom, keyTo], { fromMs: earliestEndMs }, latestStartMs)
  }

  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs = 0,
    latestStartMs = LATEST,
  ): Iterable<readonly [Windowed<K>, E]> {
    return this.#ofKeys([keyFrom, keyTo], { fromMs: earliestEndMs, isReverse: true }, latestStartMs)
  }

  *all(): Iterable<readonly [Windowed<K>, E]> {
    for (const [rowKey, row] of this.rows.rows.range({})) yield [this.lookupKeyOf(rowKey, row), this.entryOf(row)]
  }

  /** Iterates over the sessions that end between `fromMs` and `toMs`, earliest end first. */
  *endingBetween(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]> {
    this.rows.stage()
    for (const [rowKey, row] of this.#times.byTime(fromMs, toMs))
      yield [this.lookupKeyOf(rowKey, row), this.entryOf(row)]
  }

  *#ofKeys(
    keys: readonly [K | null, K | null],
    range: RowRange,
    latestStartMs: number,
  ): Iterable<readonly [Windowed<K>, E]> {
    for (const [rowKey, row] of this.rowsOfKeys(keys, keyOfSessionRow, range)) {
      if (sessionStartOf(rowKey) <= latestStartMs) yield [this.lookupKeyOf(rowKey, row), this.entryOf(row)]
    }
  }

  *#ofKey(
    key: K,
    earliestEndMs: number,
    latestStartMs: number,
    isReverse: boolean,
  ): Iterable<readonly [Windowed<K>, E]> {
    const rowKey = this.rowKeyOf(key)
    const range = {
      from: sessionRowKey(rowKey, 0, earliestEndMs),
      to: sessionRowKey(rowKey, LATEST, LATEST),
      isReverse,
      fromMs: earliestEndMs,
    }
    for (const [found, row] of this.rows.rows.range(range)) {
      // Skip the entries of other keys. If a longer key starts with this key, its entries can sort between this key's
      // entries.
      if (found.length !== range.from.length || sessionStartOf(found) > latestStartMs) continue
      yield [this.lookupKeyOf(found, row), this.entryOf(row)]
    }
  }

  protected override lookupKeyOf(rowKey: RowKey, row: Uint8Array | undefined): Windowed<K> {
    return new Windowed(this.keyOf(keyOfSessionRow(rowKey), row), sessionStartOf(rowKey), sessionEndOf(rowKey))
  }
}
