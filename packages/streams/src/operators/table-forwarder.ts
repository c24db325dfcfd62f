import type { MaybePromise } from '../maybe-promise.ts'
import type { ProcessorContext } from '../processor.ts'
import { type Change, StreamRecord } from '../record.ts'
import type { TableStore } from '../state/table-store.ts'

/** Forwards table updates: immediately, or when the store's cache flushes them. */
export class TableForwarder<K, V> {
  readonly #context: ProcessorContext<K, Change<V>>
  readonly #isCached: boolean
  readonly #sendsOldValues: boolean

  constructor(context: ProcessorContext<K, Change<V>>, store: TableStore<K, V>, sendsOldValues: boolean) {
    this.#context = context
    this.#isCached = store.isCached
    this.#sendsOldValues = sendsOldValues
    store.whenSentOn(
      ({ key, newValue, oldValue, isLatest, timestamp, headers }) =>
        context.forward(new StreamRecord(key, this.#change(newValue, oldValue, isLatest), timestamp, headers)),
      sendsOldValues,
    )
  }

  forward(
    record: StreamRecord<K, unknown>,
    newValue: V | null,
    oldValue: V | null,
    isLatest = true,
  ): MaybePromise<void> {
    if (!this.#isCached) return this.#context.forward(record.withValue(this.#change(newValue, oldValue, isLatest)))
  }

  #change(newValue: V | null, oldValue: V | null, isLatest: boolean): Change<V> {
    return { newValue, oldValue: this.#sendsOldValues ? oldValue : null, isLatest }
  }
}
