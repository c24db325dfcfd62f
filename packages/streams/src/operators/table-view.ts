import type { ProcessingContext } from '../processor.ts'
import type { TableCache, TableStore } from '../state/table-store.ts'
import type { ValueAndTimestamp } from '../state/value-form.ts'

/** The present values of a table, as joins and stored steps behind it look them up. */
export interface TableView<K, V> {
  /** Stores that an operator has to be connected to before it looks. */
  readonly stores: readonly string[]
  open(context: ProcessingContext): TableReader<K, V>
}

export interface TableReader<K, V> {
  readonly isVersioned: boolean
  /** Undefined if no cache holds back changes that `read` already returns. */
  readonly cache?: TableCache<K> | undefined
  read(key: K): ValueAndTimestamp<V> | null
  /** What held at a time; only versioned stores know. */
  readAt(key: K, timestamp: number): ValueAndTimestamp<V> | null
}

/** The view of a table that has a store of its own. */
export function storeView<K, V>(store: string): TableView<K, V> {
  return {
    stores: [store],
    open: (context) => {
      const table = context.getStateStore<TableStore<K, V>>(store)
      return {
        isVersioned: table.isVersioned,
        cache: table.cache,
        read: (key) => table.read(key),
        readAt: (key, timestamp) => (table.readAt === undefined ? table.read(key) : table.readAt(key, timestamp)),
      }
    },
  }
}

/** The view of a table whose values are made anew from those of the table before. */
export function mappedView<K, V, R>(view: TableView<K, V>, map: (key: K, value: V) => R | null): TableView<K, R> {
  return {
    stores: view.stores,
    open: (context) => {
      const reader = view.open(context)
      const mapped = (key: K, found: ValueAndTimestamp<V> | null): ValueAndTimestamp<R> | null => {
        const value = found === null ? null : map(key, found.value)
        return value === null ? null : { value, timestamp: found!.timestamp }
      }
      return {
        isVersioned: reader.isVersioned,
        cache: reader.cache,
        read: (key) => mapped(key, reader.read(key)),
        readAt: (key, timestamp) => mapped(key, reader.readAt(key, timestamp)),
      }
    },
  }
}
