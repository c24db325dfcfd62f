import type { Serde } from '@ottla/client'
import { type Duration, toMs } from '../duration.ts'
import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import { deserializeNow, prepareSerdes, serializeNow } from '../serde-calls.ts'
import { checkKeySchema } from './key-schema-check.ts'
import { changelogOf, checkStoreOptions, type StoreOptions } from './key-value-stores.ts'
import { withCurrentHeaders } from './record-context.ts'
import { MemoryRows } from './rows/memory-rows.ts'
import { fromRowKey, type RowKey, toRowKey } from './rows/rows.ts'
import { rowKeyOf } from './serde-store.ts'
import type { ChangelogRecord, StateStore, StoreContext, StoreWatcher } from './state-store.ts'
import { valueContextOf } from './state-store.ts'
import type { StoreBuilder } from './store-builder.ts'
import type { PutOutcome, TableStore } from './table-store.ts'
import type { ValueAndTimestamp } from './value-form.ts'
import { type Version, type VersionPlace, Versions } from './versions.ts'

/** One version of a value, valid from `timestamp` until just before `validTo`. */
export interface VersionedRecord<V> extends ValueAndTimestamp<V> {
  /** The timestamp of the next version, or undefined for the latest version. */
  readonly validTo: number | undefined
}

export type { VersionPlace }

/** Marks a changelog record that repeats the latest version of its key. */
const LATEST_HEADER = 'ottla.latest'

/** A key-value store that keeps past versions of each value, by timestamp. */
export interface VersionedKeyValueStore<K, V> extends StateStore {
  /** Adds a version and returns its place in the history. A null value deletes the key from that time on. */
  put(key: K, value: V | null, timestamp: number): VersionPlace
  /** Deletes the key from a time on, and returns the version that was valid then. */
  delete(key: K, timestamp: number): VersionedRecord<V> | null
  /** Returns the latest version, or the version that was valid at `asOf`. */
  get(key: K, asOf?: number): VersionedRecord<V> | null
}

/** Options of a versioned store. */
export interface VersionedStoreOptions<K, V> extends StoreOptions<K, V> {
  /** The history retention: how far back versions can be read and late updates inserted. */
  readonly history: Duration
}

/** Creates the builder of a versioned store, which keeps past values for the history retention. */
export function versionedKeyValueStore<K, V>(
  name: string,
  options: VersionedStoreOptions<K, V>,
): StoreBuilder<VersionedStore<K, V>> {
  checkStoreOptions(name, options, 'history')
  const historyMs = toMs(options.history, `${name}: its history`)
  const changelog = changelogOf(options.logging, { cleanupPolicy: 'compact', historyMs })
  return {
    name,
    changelog,
    queryable: { kind: 'versioned', hasTimestamps: true, key: options.key },
    build: (host) => {
      const open = (part: string) =>
        options.isInMemory ? new MemoryRows() : host.persistentRows(`${name}/versions/${part}`)
      return new VersionedStore(name, new Versions(historyMs, open, host.expiry), options)
    },
  }
}

export class VersionedStore<K, V> implements VersionedKeyValueStore<K, V>, TableStore<K, V> {
  /** The name of the store. */
  readonly name: string
  /** Whether the store keeps its data on disk. */
  readonly isPersistent: boolean
  /** Versioned stores are never cached, because a cache would lose versions. */
  readonly isCached = false
  /** True, because the store keeps past versions. */
  readonly isVersioned = true
  /** Whether the store can be read and written. */
  isOpen = true
  readonly #versions: Versions
  readonly #key: Serde<K>
  readonly #value: Serde<V>
  readonly #isLogged: boolean
  readonly #watchers = new Set<StoreWatcher>()
  #context: StoreContext | undefined
  #topic = ''

  constructor(name: string, versions: Versions, { key, value, isInMemory, logging }: StoreOptions<K, V>) {
    this.name = name
    this.isPersistent = isInMemory !== true
    this.#versions = versions
    this.#key = withCurrentHeaders(key, () => this.#context?.record)
    this.#value = withCurrentHeaders(value, () => this.#context?.record)
    this.#isLogged = logging !== false
  }

  /** Connects the store to its task. Streams calls it. */
  init(context: StoreContext): void {
    this.#context = context
    this.#topic = context.changelogTopic(this.name)
  }

  /** Loads what the serdes need to work synchronously. Streams calls it. */
  prepare(): MaybePromise<void> {
    const [topic, serde] = [this.#topic, this.#key]
    const prepared = prepareSerdes(topic, serde, this.#value)
    if (!isPromise(prepared) || serde.prepare === undefined) return prepared
    return prepared.then(() =>
      checkKeySchema(this.name, this.#versions.newestRows, this.#context, (rowKey) =>
        rowKeyOf(serde, deserializeNow(serde, fromRowKey(rowKey), { topic, part: 'key' }), topic),
      ),
    )
  }

  /** Reports each write that changes the latest value of a key. Returns a function that removes the watcher. */
  watch(watcher: StoreWatcher): () => void {
    this.#watchers.add(watcher)
    return () => this.#watchers.delete(watcher)
  }

  /** Adds a version that is valid from `timestamp` on. A null value deletes the key from then on. */
  put(key: K, value: V | null, timestamp: number): VersionPlace {
    const bytes = value === null ? null : serializeNow(this.#value, value, valueContextOf(this.#topic, this.#context))
    const rowKey = rowKeyOf(this.#key, key, this.#topic)
    this.#context?.noteWrite?.()
    if (this.#isLogged) {
      const record = { key: Buffer.from(rowKey, 'latin1'), value: bytes, timestamp, headers: [] }
      this.#context!.log(this.name, record)
    }
    const place = this.#versions.put(rowKey, bytes, timestamp)
    if (place !== 'newest' && this.#isLogged) this.#logLatest(rowKey, timestamp)
    if (place === 'tooOld') this.#context?.reportExpired?.(this.name, timestamp, true)
    if (place !== 'newest') return place
    for (const watcher of this.#watchers) watcher(() => ({ key, entry: value === null ? null : { value, timestamp } }))
    return place
  }

  /** Deletes a key from `timestamp` on, and returns the version that was valid at that time. */
  delete(key: K, timestamp: number): VersionedRecord<V> | null {
    const before = this.get(key, timestamp)
    this.put(key, null, timestamp)
    return before
  }

  /** Returns the latest version of a key, or the one that was valid at `asOf`. Returns null if there is none. */
  get(key: K, asOf?: number): VersionedRecord<V> | null {
    const rowKey = rowKeyOf(this.#key, key, this.#topic)
    return this.#toRecord(asOf === undefined ? this.#versions.newest(rowKey) : this.#versions.at(rowKey, asOf))
  }

  /** Iterates over the versions that were valid at some time between `fromMs` and `toMs`, oldest first. */
  *history(key: K, fromMs: number, toMs: number): Iterable<VersionedRecord<V>> {
    for (const version of this.#versions.endingAfter(rowKeyOf(this.#key, key, this.#topic), fromMs)) {
      if (version.timestamp > toMs) return
      if (version.value !== null) yield this.#toRecord(version)!
    }
  }

  /** Returns the latest version of a key, for a table. */
  read(key: K): ValueAndTimestamp<V> | null {
    return this.get(key)
  }

  /** Returns the version that was valid at a time, for a table. */
  readAt(key: K, timestamp: number): ValueAndTimestamp<V> | null {
    return this.get(key, timestamp)
  }

  /** Adds a version, for a table. */
  write(key: K, value: V | null, timestamp: number): PutOutcome {
    const place = this.put(key, value, timestamp)
    return place === 'newest' ? 'latest' : place === 'tooOld' ? 'rejected' : 'older'
  }

  /** Does nothing, because the store has no cache that delays updates. */
  whenSentOn(): void {}

  /** Does nothing, because the store has no cache. */
  flush(): MaybePromise<void> {}

  /** Closes the store. Streams calls it. */
  close(): void {
    this.isOpen = false
    this.#versions.close()
  }

  /** Applies a record of the changelog. Streams calls it. */
  restore({ key, value, timestamp = 0, headers }: ChangelogRecord): void {
    const rowKey = toRowKey(key)
    const place = this.#versions.put(rowKey, value, timestamp)
    if (place !== 'newest' && headers.some((header) => header.key === LATEST_HEADER)) {
      this.#versions.restoreNewest(rowKey, value, timestamp)
    }
  }

  /** Compaction keeps the last record of a key, so a late version must not be the last one. */
  #logLatest(rowKey: RowKey, lateMs: number): void {
    const { value, timestamp } = this.#versions.newest(rowKey) ?? {
      value: null,
      timestamp: [...this.#versions.endingAfter(rowKey, lateMs)].at(-1)?.validTo ?? lateMs,
    }
    const headers = [{ key: LATEST_HEADER, value: null }]
    this.#context!.log(this.name, {
      key: Buffer.from(rowKey, 'latin1'),
      value: value && Buffer.from(value),
      timestamp,
      headers,
    })
  }

  #toRecord(version: Version | undefined): VersionedRecord<V> | null {
    if (version === undefined || version.value === null) return null
    const value = deserializeNow(this.#value, version.value, { topic: this.#topic, part: 'value' })
    return { value, timestamp: version.timestamp, validTo: version.validTo }
  }
}
