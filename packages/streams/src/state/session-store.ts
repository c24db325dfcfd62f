import { Windowed } from '../windowed.ts'
import type { ExpiringRows } from './rows/expiring-rows.ts'
import type { RowKey, RowRange } from './rows/rows.ts'
import { SerdeStore, type SerdeStoreParts } from './serde-store.ts'
import type { StateStore } from './state-store.ts'
import { keyOfSessionRow, LATEST, sessionEndOf, sessionRowKey, sessionStartOf } from './time-key.ts'

export interface ReadOnlySessionStore<K, E> {
  readonly name: string
  /** The session with exactly these bounds. */
  fetchSession(key: K, startMs: number, endMs: number): E | null
  /** Those that end at `earliestEndMs` or later and start at `latestStartMs` or earlier, the earliest end first. */
  findSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]>
  backwardFindSessions(key: K, earliestEndMs: number, latestStartMs: number): Iterable<readonly [Windowed<K>, E]>
  /** All sessions of a key. */
  fetch(key: K): Iterable<readonly [Windowed<K>, E]>
  backwardFetch(key: K): Iterable<readonly [Windowed<K>, E]>
  /** Sessions of the keys from `keyFrom` to `keyTo`, both included. A null end is open. The times are as in `findSessions`. */
  fetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs?: number,
    latestStartMs?: number,
  ): Iterable<readonly [Windowed<K>, E]>
  backwardFetchRange(
    keyFrom: K | null,
    keyTo: K | null,
    earliestEndMs?: number,
    latestStartMs?: number,
  ): Iterable<readonly [Windowed<K>, E]>
  all(): Iterable<readonly [Windowed<K>, E]>
}

export interface SessionStore<K, E> extends ReadOnlySessionStore<K, E>, StateStore {
  /** A null deletes. */
  put(session: Windowed<K>, entry: E | null): void
  remove(session: Windowed<K>): void
}

export interface SessionStoreParts<K, E> extends SerdeStoreParts<K, E> {
  /** The same rows, by their times. */
  readonly times: ExpiringRows
}

export class SerdeSessionStore<K, E> extends SerdeStore<K, Windowed<K>, E> implements SessionStore<K, E> {
  protected override readonly kind = 'session'
  readonly #times: ExpiringRows

  constructor(parts: SessionStoreParts<K, E>) {
    super(parts)
    this.#times = parts.times
  }

  /** The latest end of a session that was written, or -1. */
  get latestTime(): number {
    return this.#times.latest
  }

  expiresSegment(fromMs: number, toMs: number): boolean {
    return this.#times.expiresSegment(fromMs, toMs)
  }

  put({ key, window }: Windowed<K>, entry: E | null): void {
    this.putRow(sessionRowKey(this.rowKeyOf(key), window.startMs, window.endMs), entry)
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
    for (const [rowKey, row] of this.rows.rows.range({})) yield [this.placeOf(rowKey), this.entryOf(row)]
  }

  /** Sessions that end from `fromMs` to `toMs`, the earliest end first. */
  *endingBetween(fromMs: number, toMs: number): Iterable<readonly [Windowed<K>, E]> {
    this.rows.stage()
    for (const [rowKey, row] of this.#times.byTime(fromMs, toMs)) yield [this.placeOf(rowKey), this.entryOf(row)]
  }

  *#ofKeys(
    keys: readonly [K | null, K | null],
    range: RowRange,
    latestStartMs: number,
  ): Iterable<readonly [Windowed<K>, E]> {
    for (const [rowKey, row] of this.rowsOfKeys(keys, keyOfSessionRow, range)) {
      if (sessionStartOf(rowKey) <= latestStartMs) yield [this.placeOf(rowKey), this.entryOf(row)]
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
      // Rows of a longer key can lie between those of a shorter one that it begins with.
      if (found.length !== range.from.length || sessionStartOf(found) > latestStartMs) continue
      yield [this.placeOf(found), this.entryOf(row)]
    }
  }

  protected override placeOf(rowKey: RowKey): Windowed<K> {
    return new Windowed(this.keyOf(keyOfSessionRow(rowKey)), sessionStartOf(rowKey), sessionEndOf(rowKey))
  }
}
