import { rejectMisspelt } from '../option-names.ts'
import { SerdeKeyValueStore } from '../state/key-value-store.ts'
import type { StateStore } from '../state/state-store.ts'
import { LATEST } from '../state/time-key.ts'
import type { ValueAndTimestamp } from '../state/value-form.ts'
import { type VersionedRecord, VersionedStore } from '../state/versioned-store.ts'
import { SerdeSessionStore } from '../state/windows/session-store.ts'
import { SerdeWindowStore } from '../state/windows/window-store.ts'
import type { Windowed } from '../windowed.ts'
import { type Entries, entryReader, readEntries } from './entries.ts'

/** A query for `KafkaStreams.query`, which runs on each partition of a store. Applications may write their own. */
export interface Query<R> {
  /** The name of the kind of query, for error messages. */
  readonly type: string
  /** Runs the query on one partition of a store. Returns undefined if the store does not support it. */
  run(store: StateStore): R | undefined
}

/** The order of a query's results within each partition. */
export type ResultOrder = 'ascending' | 'descending'

/** Options of `keyQuery` and `timestampedKeyQuery`. */
export interface KeyQueryOptions {
  /** Ignores updates that are still in the record cache. */
  readonly skipCache?: boolean | undefined
}

/**
 * A range of keys. Both bounds are inclusive, and an omitted bound is open. Keys are compared by their serialized
 * bytes.
 */
export interface KeyRange<K> {
  /** The first key of the range, inclusive. Without it, the range begins at the first key. */
  readonly lower?: K | undefined
  /** The last key of the range, inclusive. Without it, the range ends at the last key. */
  readonly upper?: K | undefined
  /** The order of the results within each partition. Default: ascending. */
  readonly order?: ResultOrder | undefined
}

/** A range of timestamps. Both bounds are inclusive, and an omitted bound is open. */
export interface TimeRange {
  /** The start of the range, inclusive, in milliseconds since 1970. */
  readonly fromMs?: number | undefined
  /** The end of the range, inclusive, in milliseconds since 1970. */
  readonly toMs?: number | undefined
  /** The order of the results within each partition. Default: ascending. */
  readonly order?: ResultOrder | undefined
}

/** Queries the value of a key in a key-value store. The result is null if the key is absent. */
export function keyQuery<K, V>(key: K, options: KeyQueryOptions = {}): Query<V | null> {
  checkOptions(options)
  return { type: 'KeyQuery', run: (store) => readKey<V>(store, key, options, false) }
}

/** Like `keyQuery`, but returns the value with its timestamp. */
export function timestampedKeyQuery<K, V>(key: K, options: KeyQueryOptions = {}): Query<ValueAndTimestamp<V> | null> {
  checkOptions(options)
  return { type: 'TimestampedKeyQuery', run: (store) => readKey<ValueAndTimestamp<V>>(store, key, options, true) }
}

/** Queries the entries of a key-value store in a range of keys. */
export function rangeQuery<K, V>(range: KeyRange<K> = {}): Query<Entries<K, V>> {
  checkOptions(range)
  return { type: 'RangeQuery', run: (store) => readRange(store, range, false) }
}

/** Like `rangeQuery`, but returns each value with its timestamp. */
export function timestampedRangeQuery<K, V>(range: KeyRange<K> = {}): Query<Entries<K, ValueAndTimestamp<V>>> {
  checkOptions(range)
  return { type: 'TimestampedRangeQuery', run: (store) => readRange(store, range, true) }
}

/**
 * Queries the windows of a key that start in a time range. In a store created by the DSL, `E` is a `ValueAndTimestamp`.
 */
export function windowKeyQuery<K, E>(key: K, options: TimeRange = {}): Query<Entries<number, E>> {
  checkOptions(options)
  const { fromMs = 0, toMs = LATEST, order } = options
  return {
    type: 'WindowKeyQuery',
    run(store) {
      if (!(store instanceof SerdeWindowStore)) return undefined
      const windows = order === 'descending' ? store.backwardFetch(key, fromMs, toMs) : store.fetch(key, fromMs, toMs)
      return readEntries(store, windows, (entry) => entry as E)
    },
  }
}

/**
 * Queries the windows that start in a time range, or the sessions that overlap it, for one key, a range of keys, or all
 * keys.
 */
export function windowRangeQuery<K, E>(
  range: TimeRange &
    KeyRange<K> & {
      /** The only key to read, in place of `lower` and `upper`. */
      readonly key?: K
    } = {},
): Query<Entries<Windowed<K>, E>> {
  checkOptions(range)
  const { key = null, lower = key, upper = key, fromMs = 0, toMs = LATEST, order } = range
  return {
    type: 'WindowRangeQuery',
    run(store) {
      if (!(store instanceof SerdeWindowStore || store instanceof SerdeSessionStore)) return undefined
      const method = order === 'descending' ? 'backwardFetchRange' : 'fetchRange'
      return readEntries(store, store[method](lower, upper, fromMs, toMs), (entry) => entry as E)
    },
  }
}

/** Queries the latest version of a key in a versioned store, or the version that was valid at `asOf`. */
export function versionedKeyQuery<K, V>(
  key: K,
  options: {
    /** Returns the version that was valid at this time, in milliseconds since 1970. Default: the latest version. */
    readonly asOf?: number | undefined
  } = {},
): Query<VersionedRecord<V> | null> {
  checkOptions(options)
  const { asOf } = options
  return {
    type: 'VersionedKeyQuery',
    run: (store) => (store instanceof VersionedStore ? store.get(key, asOf) : undefined),
  }
}

/** Queries all versions of a key that were valid at some time in a range. */
export function multiVersionedKeyQuery<K, V>(key: K, options: TimeRange = {}): Query<VersionedRecord<V>[]> {
  checkOptions(options)
  const { fromMs = 0, toMs = LATEST, order } = options
  if (fromMs > toMs) throw new RangeError(`fromMs (${fromMs}) is later than toMs (${toMs})`)
  return {
    type: 'MultiVersionedKeyQuery',
    run(store) {
      if (!(store instanceof VersionedStore)) return undefined
      const versions = [...store.history(key, fromMs, toMs)]
      return order === 'descending' ? versions.reverse() : versions
    },
  }
}

function checkOptions(options: object): void {
  rejectMisspelt('this query', options, ['skipCache', 'key', 'lower', 'upper', 'order', 'fromMs', 'toMs', 'asOf'])
}

function isKeyValueStore(store: StateStore, wantsTimestamps: boolean): store is SerdeKeyValueStore<unknown, unknown> {
  return store instanceof SerdeKeyValueStore && (store.hasTimestamps || !wantsTimestamps)
}

function readKey<E>(
  store: StateStore,
  key: unknown,
  { skipCache }: KeyQueryOptions,
  wantsTimestamps: boolean,
): E | null | undefined {
  if (!isKeyValueStore(store, wantsTimestamps)) return undefined
  const read = entryReader<E>(store.hasTimestamps, wantsTimestamps)
  return read(skipCache ? store.getFlushed(key) : store.get(key))
}

function readRange<K, E>(store: StateStore, range: KeyRange<K>, wantsTimestamps: boolean): Entries<K, E> | undefined {
  if (!isKeyValueStore(store, wantsTimestamps)) return undefined
  const { lower = null, upper = null, order } = range
  const entries = order === 'descending' ? store.reverseRange(lower, upper) : store.range(lower, upper)
  return readEntries(store, entries as Entries<K, unknown>, entryReader<E>(store.hasTimestamps, wantsTimestamps))
}
