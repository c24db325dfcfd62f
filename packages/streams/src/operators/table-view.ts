import type { ProcessingContext } from '../processor.ts'
import type { TableCache, TableStore } from '../state/table-store.ts'
import type { ValueAndTimestamp } from '../state/value-form.ts'

/** Lookup access to the current values of a table, for joins and other downstream nodes. */
export interface TableView<K, V> {
  /** The stores that an operator must be connected to before it can use the view. */
  readonly stores: readonly string[]
  open(context: ProcessingContext): TableReader<K, V>
}

export interface TableReader<K, V> {
  readonly isVersioned: boolean
  /**
   * The table's record cache, if it has one. `read` already returns the cached updates, but downstream nodes receive
   * them only when the cache is flushed.
   */
  readonly cache?: TableCache<K> | undefined
  read(key: K): ValueAndTimestamp<V> | null
  /** Reads the value as of a timestamp. Unversioned stores return the current value. */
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
        read: (key) => (table.lookUp === undefined ? table.read(key) : table.lookUp(key)),
        readAt: (key, timestamp) => (table.readAt === undefined ? table.read(key) : table.readAt(key, timestamp)),
      }
    },
  }
}

/** Returns a view that maps the values of another view on each lookup. */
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
