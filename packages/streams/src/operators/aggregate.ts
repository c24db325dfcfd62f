import { type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { Processor } from '../processor.ts'
import type { Change } from '../record.ts'
import type { TableStore } from '../state/table-store.ts'
import { operator } from './operator.ts'
import { TableForwarder } from './table-forwarder.ts'
import type { TableOperator } from './table-operator.ts'
import { storeView, type TableView } from './table-view.ts'

/** Returns the initial value of an aggregate. */
export type Initializer<A> = () => A
/** Returns the aggregate after adding a record. Null deletes the aggregate. */
export type Aggregator<K, V, A> = (key: K, value: V, aggregate: A) => MaybePromise<A | null>
/** Combines the current aggregate with a new value of the same type. Null deletes the aggregate. */
export type Reducer<V> = (aggregate: V, value: V) => MaybePromise<V | null>

/** The operator that aggregates a stream by key, without windows. Records with a null key or value are ignored. */
export class Aggregate<K, V, A> implements TableOperator<K, A> {
  readonly #store: string
  readonly #begin: (value: V) => A | undefined
  readonly #add: Aggregator<K, V, A>
  #sendsOldValues = false

  /** `begin` returns undefined if the first value becomes the aggregate, as in `reduce`. */
  constructor(store: string, begin: (value: V) => A | undefined, add: Aggregator<K, V, A>) {
    this.#store = store
    this.#begin = begin
    this.#add = add
  }

  view(): TableView<K, A> {
    return storeView(this.#store)
  }

  sendOldValues(): boolean {
    this.#sendsOldValues = true
    return true
  }

  make(): Processor<K, V, K, Change<A>> {
    return operator((context) => {
      const store = context.getStateStore<TableStore<K, A>>(this.#store)
      const forwarder = new TableForwarder(context, store, this.#sendsOldValues)
      return (record) => {
        const { key, value } = record
        if (key === null || value === null) return
        const found = store.read(key)
        const before = found === null ? this.#begin(value) : found.value
        const timestamp = found === null ? record.timestamp : Math.max(record.timestamp, found.timestamp)
        const added = before === undefined ? (value as unknown as A) : this.#add(key, value, before)
        return whenReady(added, (aggregate) => {
          const outcome = store.write(key, aggregate, timestamp)
          if (outcome === 'rejected') return
          return forwarder.forward(
            record.withTimestamp(timestamp),
            aggregate,
            found?.value ?? null,
            outcome === 'latest',
          )
        })
      }
    })
  }
}
