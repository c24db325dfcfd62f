import { assert } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import { inOrder, isPromise, type MaybePromise } from '../../maybe-promise.ts'
import type { RecordContext, StoreContext } from '../state-store.ts'
import type { Timing } from '../store-usage.ts'
import { type CachedChange, NO_ROW, RowCache } from './row-cache.ts'
import { fromRowKey, type RowKey, type Rows } from './rows.ts'

/** Reading the clock costs as much as a cached read, so only one call in this many is timed. */
const TIMED_EVERY = 64

/** The value, timestamp and headers of the changelog record for a store entry. */
export interface LoggedForm {
  readonly value: Uint8Array | null
  readonly timestamp: number | undefined
  readonly headers: RecordHeader[]
}

export interface StoredRowsOptions {
  readonly name: string
  readonly rows: Rows
  readonly isLogged: boolean
  /** Whether changes are cached until the next commit, which emits only the last one of each key. */
  readonly isCached: boolean
  /** Called when a deletion is applied to the underlying `Rows`. */
  readonly onDelete?: ((key: RowKey) => void) | undefined
  toLogged(row: Uint8Array | null, record: RecordContext): LoggedForm
}

/** The change of one key, as reported when the cache flushes. */
export interface RowChange {
  readonly key: RowKey
  readonly newRow: Uint8Array | undefined
  readonly oldRow: Uint8Array | undefined
  /** `newRow` as an object, if the cache has kept it. */
  readonly retained?: unknown
}

const noTiming = (): Timing => ({ count: 0, sumMs: 0 })

/**
 * The serialized entries of a store, with their changelog and optional record cache. Reads always see the latest write.
 */
export class StoredRows {
  readonly isCached: boolean
  /** Callbacks that are called for each change when it is written to the changelog. */
  readonly watchers = new Set<(key: RowKey, row: Uint8Array | null) => void>()
  readonly counts = { get: 0, put: 0, delete: 0, scan: 0, cacheHit: 0 }
  readonly timings = { get: noTiming(), put: noTiming(), delete: noTiming() }
  /** Converts an entry that `retain` has kept to its bytes. A store that calls `retain` sets it. */
  serialize: ((entry: unknown) => Uint8Array) | undefined
  /** If false, `onChange` gets no `oldRow`. */
  reportsOldRows = false
  readonly #rows: Rows
  readonly #options: StoredRowsOptions
  #cache: RowCache
  /** Keys that an LRU store has evicted, whose deletions are not logged yet. */
  readonly #evicted = new Set<RowKey>()
  #context: StoreContext | undefined
  /** True while an asynchronous downstream step is processing the flush of a full cache. */
  #isEvicting = false
  #onChange: ((change: RowChange, record: RecordContext) => MaybePromise<void>) | undefined

  constructor(options: StoredRowsOptions) {
    this.#options = options
    this.#rows = options.rows
    this.#cache = this.#newCache()
    this.isCached = options.isCached
  }

  /** The store's serialized entries including the cached changes, for scans. */
  get rows(): Rows {
    this.counts.scan++
    this.stage()
    return this.#rows
  }

  /** The number of entries, excluding unflushed changes. */
  get flushedSize(): number {
    return this.#rows.size
  }

  /** Copies the cached changes into the underlying `Rows`, so that scans see them. */
  stage(): void {
    this.#cache.stage()
  }

  init(context: StoreContext): void {
    this.#context = context
  }

  /** Sets the listener that is called for each flushed change, after its changelog record is written. */
  set onChange(listener: (change: RowChange, record: RecordContext) => MaybePromise<void>) {
    this.#onChange = listener
  }

  get(key: RowKey): Uint8Array | undefined {
    const startMs = this.#startOf(this.counts.get++)
    const row = this.#cache.get(key)
    if (startMs !== undefined) this.#addTime(this.timings.get, startMs)
    return row
  }

  /** Returns the cached change of a key. It is valid until the next `put` or `flush`. */
  findChange(key: RowKey): CachedChange | undefined {
    return this.#cache.find(key)
  }

  /** Returns the entry that `retain` or `put` has kept. If it returns undefined, `get` has the key's bytes. */
  getRetained(change: CachedChange | undefined): unknown {
    const entry = change?.retained
    if (entry === undefined) return undefined
    this.counts.get++
    this.counts.cacheHit++
    return entry
  }

  /** Updates a key that is in the cache, without serializing the entry. If it returns false, use `put`. */
  retain(change: CachedChange | undefined, entry: unknown): boolean {
    if (change === undefined || !this.#cache.retain(change, entry, this.#context!.liveRecord ?? this.#context!.record))
      return false
    this.counts.put++
    this.#context!.noteWrite?.()
    return true
  }

  /** Like `get`, but ignores changes that are still in the cache. */
  getFlushed(key: RowKey): Uint8Array | undefined {
    return this.#cache.getFlushed(key)
  }

  hasCachedChange(key: RowKey): boolean {
    return this.#cache.has(key)
  }

  /** `entry` is the row as an object that the cache may keep. `record` replaces the current record's context. */
  put(key: RowKey, row: Uint8Array | null, entry?: unknown, record?: RecordContext): void {
    const startMs = this.#startOf(row === null ? this.counts.delete++ : this.counts.put++)
    this.#context?.noteWrite?.()
    if (this.isCached) this.#hold(key, row, entry, record)
    else {
      this.#write(key, row)
      this.#logEvictions()
      this.#log(key, row, record)
    }
    if (startMs !== undefined) this.#addTime(row === null ? this.timings.delete : this.timings.put, startMs)
  }

  restore(key: RowKey, row: Uint8Array | null): void {
    this.#write(key, row)
    if (this.#evicted.size > 0) this.#evicted.clear()
  }

  reportExpired(timestamp: number): void {
    this.#context?.reportExpired?.(this.#options.name, timestamp)
  }

  noteEviction(key: RowKey): void {
    this.#evicted.add(key)
  }

  flush(): MaybePromise<void> {
    const cache = this.#cache
    if (cache.bytes === 0) return
    const context = this.#context!
    const changes = cache.changes()
    this.#cache = this.#newCache()
    context.cacheRoom.usedBytes -= cache.bytes
    assert(context.cacheRoom.usedBytes >= 0, 'a task has lost count of its cached changes')
    // Write all cached changes to the store before forwarding any, because a downstream processor may read any key
    // while it processes one change.
    for (const { key, newAddress } of changes) this.#write(key, cache.rowAt(newAddress) ?? null)
    const lastKey = changes.at(-1)!.key
    return inOrder(changes, ({ key, newAddress, oldAddress, record, retained }) => {
      const newRow = cache.rowAt(newAddress)
      const oldRow = this.reportsOldRows ? cache.rowAt(oldAddress) : undefined
      // A key that was created and deleted between two cache flushes was never visible downstream.
      if (this.#onChange !== undefined && newAddress === NO_ROW && oldAddress === NO_ROW) return
      // A write from `init` or from a test belongs to no record, and so has no timestamp.
      return context.runFor(record.timestamp < 0 ? { ...record, timestamp: 0 } : record, () => {
        this.#log(key, newRow ?? null)
        if (key === lastKey) this.#logEvictions()
        return this.#onChange?.({ key, newRow, oldRow, retained }, record)
      })
    })
  }

  close(): void {
    if (this.#context !== undefined) this.#context.cacheRoom.usedBytes -= this.#cache.bytes
    this.#cache = this.#newCache()
    this.#rows.close()
  }

  #newCache(): RowCache {
    return new RowCache(this.#rows, this.counts, (entry) => this.serialize!(entry))
  }

  #startOf(callCount: number): number | undefined {
    return callCount % TIMED_EVERY === 0 ? this.#context?.monotonicMs?.() : undefined
  }

  #addTime(timing: Timing, startMs: number): void {
    timing.count++
    timing.sumMs += this.#context!.monotonicMs!() - startMs
  }

  #hold(key: RowKey, row: Uint8Array | null, entry: unknown, record: RecordContext | undefined): void {
    const { cacheRoom, liveRecord } = this.#context!
    cacheRoom.usedBytes += this.#cache.put(key, row, record ?? liveRecord ?? this.#context!.record, entry)
    // A second flush would overtake the first, and log a newer value of a key before an older one.
    if (cacheRoom.usedBytes <= cacheRoom.maxBytes || this.#isEvicting) return
    const flushed = this.flush()
    if (!isPromise(flushed)) return
    this.#isEvicting = true
    this.#context!.waitFor(
      flushed.then(() => {
        this.#isEvicting = false
      }),
    )
  }

  #write(key: RowKey, row: Uint8Array | null): void {
    if (this.#evicted.size > 0) this.#evicted.delete(key)
    if (row !== null) {
      this.#rows.set(key, row)
      return
    }
    this.#rows.delete(key)
    this.#options.onDelete?.(key)
  }

  #logEvictions(): void {
    if (this.#evicted.size === 0) return
    for (const key of this.#evicted) this.#log(key, null)
    this.#evicted.clear()
  }

  #log(key: RowKey, row: Uint8Array | null, record?: RecordContext): void {
    if (this.watchers.size > 0) for (const watcher of this.watchers) watcher(key, row)
    const { name, isLogged, toLogged } = this.#options
    if (!isLogged) return
    const context = this.#context!
    const { value, timestamp, headers } = toLogged(row, record ?? context.liveRecord ?? context.record)
    context.log(name, { key: fromRowKey(key), value, timestamp, headers })
  }
}
