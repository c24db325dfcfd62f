import type { MaybePromise } from '../maybe-promise.ts'
import { SerdeKeyValueStore } from './key-value-store.ts'
import { builderFor, type KeyValueStoreOptions } from './key-value-stores.ts'
import { LookupCache } from './lookup-cache.ts'
import type { RowKey } from './rows/rows.ts'
import type { StoreContext } from './state-store.ts'
import type { StoreBuilder } from './store-builder.ts'
import type { PutOutcome, TableCache, TableChange, TableStore } from './table-store.ts'
import { inFormat, type StoreFormat, timestampedForm, type ValueAndTimestamp } from './value-form.ts'

/** The store of an unversioned table. Connected processors see it as a timestamped key-value store. */
export class KeyValueTableStore<K, V> extends SerdeKeyValueStore<K, ValueAndTimestamp<V>> implements TableStore<K, V> {
  readonly isVersioned = false
  readonly cache: TableCache<K> | undefined = this.isCached
    ? { idOf: (key) => this.rowKeyOf(key), holdsBack: (key) => this.rows.hasCachedChange(this.rowKeyOf(key)) }
    : undefined
  #lookups: LookupCache<ValueAndTimestamp<V>> | undefined

  static builder<K, V>(
    name: string,
    options: KeyValueStoreOptions<K, V>,
    format?: StoreFormat,
  ): StoreBuilder<KeyValueTableStore<K, V>> {
    const { isCached = true } = options
    const form = inFormat(format, timestampedForm(options.value))
    return builderFor(name, { ...options, isCached }, form, (parts) => new KeyValueTableStore(parts))
  }

  override init(context: StoreContext): void {
    super.init(context)
    const { isImmutable, sizeOf } = this.valueSerde
    // A store in memory may evict by recency, and must then see every read.
    if (this.isCached && this.isPersistent && isImmutable && sizeOf) this.#lookups = new LookupCache(context.cacheRoom)
  }

  override close(): void {
    this.#lookups?.clear()
    super.close()
  }

  lookUp(key: K): ValueAndTimestamp<V> | null {
    if (this.#lookups === undefined) return this.get(key)
    const number = this.numberOf(key)
    const kept = this.#lookups.get(number ?? this.rowKeyOf(key))
    if (kept !== undefined) {
      this.rows.counts.get++
      this.rows.counts.cacheHit++
      return kept
    }
    const rowKey = this.rowKeyOf(key)
    const entry = this.getRow(rowKey)
    this.#lookups.set(rowKey, number, entry, entry === null ? 0 : this.valueSerde.sizeOf!(entry.value))
    return entry
  }

  read(key: K): ValueAndTimestamp<V> | null {
    return this.get(key)
  }

  write(key: K, value: V | null, timestamp: number): PutOutcome {
    this.put(key, value === null ? null : { value, timestamp })
    return 'latest'
  }

  whenSentOn(listener: (change: TableChange<K, V>) => MaybePromise<void>, needsOldValues = true): void {
    this.onChange(
      ({ key, newEntry, oldEntry }, { timestamp, headers }) =>
        listener({
          key,
          newValue: newEntry === null ? null : newEntry.value,
          oldValue: oldEntry === null ? null : oldEntry.value,
          isLatest: true,
          timestamp: newEntry?.timestamp ?? timestamp,
          headers,
        }),
      needsOldValues,
    )
  }

  protected override restoreRow(rowKey: RowKey, row: Uint8Array | null): void {
    this.#lookups?.invalidate(rowKey)
    super.restoreRow(rowKey, row)
  }

  protected override putRow(rowKey: RowKey, entry: ValueAndTimestamp<V> | null): void {
    // This comes first, because the write can flush the record cache, and so run a join.
    this.#lookups?.invalidate(rowKey)
    super.putRow(rowKey, entry)
  }
}
