import type { Processor, ProcessorContext } from '../processor.ts'
import type { Change } from '../record.ts'
import type { TableStore } from '../state/table-store.ts'
import { operator } from './operator.ts'
import { TableForwarder } from './table-forwarder.ts'
import type { TableOperator } from './table-operator.ts'
import { mappedView, storeView, type TableView } from './table-view.ts'

export interface TableMapOptions<K, V, R> {
  readonly before: TableOperator<K, V>
  /** Maps a value. Returns null to omit the key from the result. */
  readonly map: (key: K, value: V) => R | null
  /** Creates the mapping function for each task, if it needs a processor context. */
  readonly begin?: (context: ProcessorContext<K, Change<R>>) => (key: K, value: V | null) => R | null
  readonly store: string | undefined
  /** True for a filter, which drops updates whose old and new results are both null. */
  readonly isFilter: boolean
  /** True if the upstream table is versioned, so that repeated deletes must still be forwarded. */
  readonly isAfterVersioned: boolean
}

/** The operator for `filter` and `mapValues` on a table. */
export class TableMap<K, V, R> implements TableOperator<K, R> {
  readonly #options: TableMapOptions<K, V, R>
  #sendsOldValues = false

  constructor(options: TableMapOptions<K, V, R>) {
    this.#options = options
    // If the upstream table has a store anyway, old values let the filter drop redundant tombstones.
    if (options.isFilter) this.#sendsOldValues = options.before.sendOldValues(false)
  }

  view(): TableView<K, R> {
    const { store, before, map } = this.#options
    return store === undefined ? mappedView(before.view(), map) : storeView(store)
  }

  sendOldValues(mayAddStore: boolean): boolean {
    const { store, before } = this.#options
    this.#sendsOldValues ||= store !== undefined || before.sendOldValues(mayAddStore)
    return this.#sendsOldValues
  }

  make(): Processor<K, Change<V>, K, Change<R>> {
    const { map, store: storeName, isFilter, isAfterVersioned } = this.#options
    const sendsOldValues = this.#sendsOldValues
    const dropsRepeatedDeletes = isFilter && sendsOldValues && !isAfterVersioned
    const mapped = (key: K, value: V | null) => (value === null ? null : map(key, value))
    return operator((context) => {
      if (storeName === undefined) {
        return (record) => {
          const { newValue, oldValue, isLatest } = record.value
          const newResult = mapped(record.key, newValue)
          const oldResult = sendsOldValues ? mapped(record.key, oldValue) : null
          if (dropsRepeatedDeletes && newResult === null && oldResult === null) return
          return context.forward(record.withValue({ newValue: newResult, oldValue: oldResult, isLatest }))
        }
      }
      const store = context.getStateStore<TableStore<K, R>>(storeName)
      const forwarder = new TableForwarder(context, store, sendsOldValues)
      return (record) => {
        const { key, value, timestamp } = record
        const newResult = mapped(key, value.newValue)
        const oldResult = sendsOldValues ? (store.read(key)?.value ?? null) : null
        if (dropsRepeatedDeletes && newResult === null && oldResult === null) return
        const outcome = store.write(key, newResult, timestamp)
        if (outcome !== 'rejected') return forwarder.forward(record, newResult, oldResult, outcome === 'latest')
      }
    })
  }
}
