import type { MaybePromise } from '../maybe-promise.ts'
import { SerdeKeyValueStore } from './key-value-store.ts'
import { builderFor, type KeyValueStoreOptions } from './key-value-stores.ts'
import type { StoreBuilder } from './store-builder.ts'
import type { PutOutcome, TableCache, TableChange, TableStore } from './table-store.ts'
import { inFormat, type StoreFormat, timestampedForm, type ValueAndTimestamp } from './value-form.ts'

/** The store of an unversioned table. Connected processors see it as a timestamped key-value store. */
export class KeyValueTableStore<K, V> extends SerdeKeyValueStore<K, ValueAndTimestamp<V>> implements TableStore<K, V> {
  readonly isVersioned = false
  readonly cache: TableCache<K> | undefined = this.isCached
    ? { idOf: (key) => this.rowKeyOf(key), holdsBack: (key) => this.rows.hasCachedChange(this.rowKeyOf(key)) }
    : undefined

  static builder<K, V>(
    name: string,
    options: KeyValueStoreOptions<K, V>,
    format?: StoreFormat,
  ): StoreBuilder<KeyValueTableStore<K, V>> {
    const { isCached = true } = options
    const form = inFormat(format, timestampedForm(options.value))
    return builderFor(name, { ...options, isCached }, form, (parts) => new KeyValueTableStore(parts))
  }

  read(key: K): ValueAndTimestamp<V> | null {
    return this.get(key)
  }

  write(key: K, value: V | null, timestamp: number): PutOutcome {
    this.put(key, value === null ? null : { value, timestamp })
    return 'latest'
  }

  whenSentOn(listener: (change: TableChange<K, V>) => MaybePromise<void>): void {
    this.onChange(({ key, newEntry, oldEntry }, { timestamp, headers }) =>
      listener({
        key,
        newValue: newEntry === null ? null : newEntry.value,
        oldValue: oldEntry === null ? null : oldEntry.value,
        isLatest: true,
        timestamp: newEntry?.timestamp ?? timestamp,
        headers,
      }),
    )
  }
}
