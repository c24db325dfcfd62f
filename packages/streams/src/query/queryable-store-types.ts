import type { ReadOnlyKeyValueStore } from '../state/key-value-store.ts'
import type { StateStore } from '../state/state-store.ts'
import type { QueryableSpec, StoreBuilder } from '../state/store-builder.ts'
import type { ValueAndTimestamp } from '../state/value-form.ts'
import type { ReadOnlySessionStore } from '../state/windows/session-store.ts'
import type { ReadOnlyWindowStore } from '../state/windows/window-store.ts'
import { type Entries, entryReader, type QueriedStore, readEntries, toQueryError } from './entries.ts'

/** Creates a read-only view over the local partitions of a store. Implement it to query a custom store. */
export interface QueryableStoreType<View> {
  /** The name of the store type, for error messages. */
  readonly name: string
  /** Returns whether stores from this builder are of this type. */
  accepts(builder: StoreBuilder): boolean
  /** Creates the view. `partitions` looks the stores up on each call, so the view survives rebalances. */
  create(builder: StoreBuilder, partitions: () => readonly StateStore[]): View
}

/**
 * The built-in store types for `KafkaStreams.store`. A scan returns one partition after another, each in its own order.
 */
export const QueryableStoreTypes = {
  /** Selects a key-value store, and returns its values. */
  keyValueStore: <K, V>(): QueryableStoreType<ReadOnlyKeyValueStore<K, V>> =>
    storeType('keyValue', false, keyValueView<K, V>),
  /** Selects a key-value store, and returns its values with their timestamps. */
  timestampedKeyValueStore: <K, V>(): QueryableStoreType<ReadOnlyKeyValueStore<K, ValueAndTimestamp<V>>> =>
    storeType('keyValue', true, keyValueView<K, ValueAndTimestamp<V>>),
  /** Selects a window store, and returns its values. */
  windowStore: <K, V>(): QueryableStoreType<ReadOnlyWindowStore<K, V>> => storeType('window', false, windowView<K, V>),
  /** Selects a window store, and returns its values with their timestamps. */
  timestampedWindowStore: <K, V>(): QueryableStoreType<ReadOnlyWindowStore<K, ValueAndTimestamp<V>>> =>
    storeType('window', true, windowView<K, ValueAndTimestamp<V>>),
  /** Selects a session store. */
  sessionStore: <K, V>(): QueryableStoreType<ReadOnlySessionStore<K, V>> =>
    storeType('session', false, sessionView<K, V>),
}

interface Partitions<Store, E> {
  readonly name: string
  stores(): readonly Store[]
  find(lookUp: (store: Store) => unknown): E | null
  scan<K>(entriesOf: (store: Store) => Entries<K, unknown>): Entries<K, E>
}

function storeType<Store, E, View>(
  kind: QueryableSpec['kind'],
  wantsTimestamps: boolean,
  viewOf: (partitions: Partitions<Store, E>) => View,
): QueryableStoreType<View> {
  return {
    name: `${wantsTimestamps ? 'timestamped ' : ''}${kind} store`,
    accepts: ({ queryable }) => queryable?.kind === kind && (queryable.hasTimestamps || !wantsTimestamps),
    create({ name, queryable }, partitions) {
      const read = entryReader<E>(queryable!.hasTimestamps, wantsTimestamps)
      const stores = partitions as unknown as () => (Store & QueriedStore)[]
      return viewOf({
        name,
        stores,
        find(lookUp) {
          try {
            for (const store of stores()) {
              const entry = lookUp(store)
              if (entry !== null) return read(entry)
            }
            return null
          } catch (error) {
            throw toQueryError(error)
          }
        },
        *scan(entriesOf) {
          for (const store of stores()) yield* readEntries(store, entriesOf(store), read)
        },
      })
    },
  }
}

function keyValueView<K, E>({
  name,
  stores,
  find,
  scan,
}: Partitions<ReadOnlyKeyValueStore<K, unknown>, E>): ReadOnlyKeyValueStore<K, E> {
  return {
    name,
    get: (key) => find((store) => store.get(key)),
    range: (from, to) => scan((store) => store.range(from, to)),
    reverseRange: (from, to) => scan((store) => store.reverseRange(from, to)),
    all: () => scan((store) => store.all()),
    reverseAll: () => scan((store) => store.reverseAll()),
    prefixScan: (prefix, serde) => scan((store) => store.prefixScan(prefix, serde)),
    approximateNumEntries: () => stores().reduce((sum, store) => sum + store.approximateNumEntries(), 0),
  }
}

function windowView<K, E>({
  name,
  find,
  scan,
}: Partitions<ReadOnlyWindowStore<K, unknown>, E>): ReadOnlyWindowStore<K, E> {
  const fetch = (key: K, fromMs: number, toMs?: number) =>
    toMs === undefined ? find((store) => store.fetch(key, fromMs)) : scan((store) => store.fetch(key, fromMs, toMs))
  return {
    name,
    fetch: fetch as ReadOnlyWindowStore<K, E>['fetch'],
    backwardFetch: (...range) => scan((store) => store.backwardFetch(...range)),
    fetchRange: (...range) => scan((store) => store.fetchRange(...range)),
    backwardFetchRange: (...range) => scan((store) => store.backwardFetchRange(...range)),
    fetchAll: (...range) => scan((store) => store.fetchAll(...range)),
    backwardFetchAll: (...range) => scan((store) => store.backwardFetchAll(...range)),
    all: () => scan((store) => store.all()),
    backwardAll: () => scan((store) => store.backwardAll()),
  }
}

function sessionView<K, E>({
  name,
  find,
  scan,
}: Partitions<ReadOnlySessionStore<K, unknown>, E>): ReadOnlySessionStore<K, E> {
  return {
    name,
    fetchSession: (...session) => find((store) => store.fetchSession(...session)),
    findSessions: (...range) => scan((store) => store.findSessions(...range)),
    backwardFindSessions: (...range) => scan((store) => store.backwardFindSessions(...range)),
    fetch: (key) => scan((store) => store.fetch(key)),
    backwardFetch: (key) => scan((store) => store.backwardFetch(key)),
    fetchRange: (...range) => scan((store) => store.fetchRange(...range)),
    backwardFetchRange: (...range) => scan((store) => store.backwardFetchRange(...range)),
    all: () => scan((store) => store.all()),
  }
}
