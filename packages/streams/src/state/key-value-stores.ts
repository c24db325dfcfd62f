import type { Serde } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import { type KeyValueStore, SerdeKeyValueStore } from './key-value-store.ts'
import { LruRows } from './rows/lru-rows.ts'
import { MemoryRows } from './rows/memory-rows.ts'
import { StoredRows } from './rows/stored-rows.ts'
import type { SerdeStoreParts } from './serde-store.ts'
import type { ChangelogSpec, StoreBuilder } from './store-builder.ts'
import {
  headersForm,
  plainForm,
  timestampedForm,
  type ValueAndTimestamp,
  type ValueForm,
  type ValueTimestampHeaders,
} from './value-form.ts'

/** Options common to all kinds of state store. */
export interface StoreOptions<K, V> {
  /** The serde of the keys. The defaults of `StreamsBuilder` do not apply. */
  readonly key: Serde<K>
  /** The serde of the values. The defaults of `StreamsBuilder` do not apply. */
  readonly value: Serde<V>
  /** Keeps the entries only in memory, and restores them from the changelog at each start. Default: false. */
  readonly isInMemory?: boolean | undefined
  /** Enables the record cache, so that only the last update of each key is logged at a commit. Default: false. */
  readonly isCached?: boolean | undefined
  /** The changelog's topic settings, or false to disable the changelog. Default: true. */
  readonly logging?: boolean | Readonly<Record<string, string>> | undefined
}

/** Options of a key-value store. */
export interface KeyValueStoreOptions<K, V> extends StoreOptions<K, V> {
  /** Makes an LRU store: each task keeps this many entries in memory, and evicts the least recently used. */
  readonly maxEntries?: number | undefined
}

/**
 * Creates the builder of a key-value store.
 *
 * @example
 * ```ts
 * import { int64, string } from '@ottla/client'
 * import { keyValueStore, StreamsBuilder } from '@ottla/streams'
 *
 * new StreamsBuilder().addStateStore(keyValueStore('totals', { key: string(), value: int64() }))
 * ```
 */
export function keyValueStore<K, V>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
): StoreBuilder<KeyValueStore<K, V>> {
  return builderOf(name, options, plainForm(options.value))
}

/** Creates the builder of a key-value store that keeps a timestamp with each value. */
export function timestampedKeyValueStore<K, V>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
): StoreBuilder<KeyValueStore<K, ValueAndTimestamp<V>>> {
  return builderOf(name, options, timestampedForm(options.value))
}

/** Creates the builder of a key-value store that keeps a timestamp and headers with each value. */
export function timestampedKeyValueStoreWithHeaders<K, V>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
): StoreBuilder<KeyValueStore<K, ValueTimestampHeaders<V>>> {
  return builderOf(name, options, headersForm(options.value))
}

export function builderOf<K, V, E>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
  form: ValueForm<E>,
): StoreBuilder<SerdeKeyValueStore<K, E>> {
  return builderFor(name, options, form, (parts) => new SerdeKeyValueStore(parts))
}

/** Creates a builder for `SerdeKeyValueStore` or one of its subclasses. */
export function builderFor<K, V, E, Store extends SerdeKeyValueStore<K, E>>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
  form: ValueForm<E>,
  make: (parts: SerdeStoreParts<K, E>) => Store,
): StoreBuilder<Store> {
  checkStoreOptions(name, options, 'maxEntries')
  const { key, maxEntries, isCached = false } = options
  if (maxEntries !== undefined && !(Number.isInteger(maxEntries) && maxEntries > 0)) {
    throw new StreamsError('topology', `${name}: maxEntries must be a positive integer, not ${maxEntries}`)
  }
  const isInMemory = options.isInMemory === true || maxEntries !== undefined
  const changelog = changelogOf(options.logging, { cleanupPolicy: 'compact' })
  return {
    name,
    changelog,
    queryable: { kind: 'keyValue', hasTimestamps: form.name !== 'plain', key },
    build: (host) => {
      const lru = maxEntries === undefined ? undefined : new LruRows(maxEntries)
      const rows = new StoredRows({
        name,
        rows: isInMemory ? (lru ?? new MemoryRows()) : host.persistentRows(`${name}/${form.name}`),
        isLogged: changelog !== undefined,
        isCached: isCached && host.cacheMaxBytes > 0,
        toLogged: form.toLogged,
      })
      // Kafka Streams logs evictions only for stores without timestamps.
      if (lru !== undefined && form.name === 'plain') lru.onEvict = (evicted) => rows.noteEviction(evicted)
      return make({ name, isPersistent: !isInMemory, rows, key, form })
    },
  }
}

export function checkStoreOptions(name: string, options: object, ...own: string[]): void {
  rejectMisspelt(`the store ${name}`, options, ['key', 'value', 'isInMemory', 'isCached', 'logging', ...own])
}

export function changelogOf(
  logging: StoreOptions<unknown, unknown>['logging'],
  spec: Omit<ChangelogSpec, 'config'>,
): ChangelogSpec | undefined {
  if (logging === false) return undefined
  return { ...spec, config: typeof logging === 'object' ? logging : {} }
}
