import type { Processor } from '../processor.ts'
import type { Change } from '../record.ts'
import type { TableStore } from '../state/table-store.ts'
import { operator } from './operator.ts'
import { RecentLookups } from './recent-lookups.ts'
import { TableForwarder } from './table-forwarder.ts'
import type { TableOperator } from './table-operator.ts'
import { storeView, type TableView } from './table-view.ts'

/** The operator that turns records into table updates. It has a store only if some node needs one. */
export class TableSource<K, V> implements TableOperator<K, V> {
  readonly store: string
  hasStore: boolean
  #sendsOldValues = false

  constructor(store: string, hasStore: boolean) {
    this.store = store
    this.hasStore = hasStore
  }

  view(): TableView<K, V> {
    this.hasStore = true
    return storeView(this.store)
  }

  sendOldValues(mayAddStore: boolean): boolean {
    if (!this.hasStore && !mayAddStore) return false
    this.hasStore = true
    this.#sendsOldValues = true
    return true
  }

  make(): Processor<K, V | null, K, Change<V>> {
    if (!this.hasStore) {
      return operator((context) => (record) => {
        if (record.key === null) return context.dropIncomplete(record)
        return context.forward(record.withValue({ newValue: record.value, oldValue: null, isLatest: true }))
      })
    }
    return operator((context) => {
      const store = context.getStateStore<TableStore<K, V>>(this.store)
      const forwarder = new TableForwarder(context, store, this.#sendsOldValues)
      const lookups = RecentLookups.of(context, this.store)
      return (record) => {
        const { key, value, timestamp } = record
        if (key === null) return context.dropIncomplete(record)
        if (lookups.hasMissed(key, timestamp))
          context.warnOnce(
            'a record was joined before an older update of its table row had arrived, so its result lacks that update; in Streams, give the table a history and the join a grace; in SQL, rebuild the query to correct its results',
          )
        const oldValue = store.read(key)?.value ?? null
        const outcome = store.write(key, value, timestamp)
        if (outcome !== 'rejected') return forwarder.forward(record, value, oldValue, outcome === 'latest')
      }
    })
  }
}
