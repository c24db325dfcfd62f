import type { FixedKeyProcessorContext, Processor } from '../processor.ts'
import type { Change } from '../record.ts'
import type { TableStore } from '../state/table-store.ts'
import { operator } from './operator.ts'
import { synchronous, synchronousOrNull } from './synchronous.ts'
import { TableForwarder } from './table-forwarder.ts'
import type { TableOperator } from './table-operator.ts'
import { storeView, type TableView } from './table-view.ts'

/**
 * Maps table values with access to stores, timestamps and record metadata. It must be synchronous, and is also called
 * for deletes.
 */
export interface ValueTransformer<K, V, R> {
  /** Called once before the first value. */
  init?(context: FixedKeyProcessorContext<K, R>): void
  /** Returns the new value, or null to delete the key. `value` is null for a delete. */
  transform(key: K, value: V | null): R | null
  /** Called when the task stops. */
  close?(): void
}

/** The operator for `transformValues` on a table. */
export class TableTransform<K, V, R> implements TableOperator<K, R> {
  readonly #before: TableOperator<K, V>
  readonly #make: () => ValueTransformer<K, V, R>
  readonly #store: string | undefined
  #sendsOldValues = false

  constructor(before: TableOperator<K, V>, make: () => ValueTransformer<K, V, R>, store: string | undefined) {
    this.#before = before
    this.#make = () => {
      const transformer = make()
      return {
        init: synchronous('init of a value transformer', (context) => transformer.init?.(context)),
        transform: synchronousOrNull('a value transformer', (key, value) => transformer.transform(key, value)),
        close: () => transformer.close?.(),
      }
    }
    this.#store = store
  }

  view(): TableView<K, R> {
    if (this.#store !== undefined) return storeView(this.#store)
    const before = this.#before.view()
    return {
      stores: before.stores,
      open: (context) => {
        const reader = before.open(context)
        const transformer = this.#make()
        transformer.init?.(context as FixedKeyProcessorContext<K, R>)
        const read = (key: K, found: ReturnType<typeof reader.read>) => {
          const value = transformer.transform(key, found?.value ?? null)
          return value === null ? null : { value, timestamp: found?.timestamp ?? -1 }
        }
        return {
          isVersioned: reader.isVersioned,
          cache: reader.cache,
          read: (key) => read(key, reader.read(key)),
          readAt: (key, timestamp) => read(key, reader.readAt(key, timestamp)),
        }
      },
    }
  }

  sendOldValues(mayAddStore: boolean): boolean {
    this.#sendsOldValues ||= this.#store !== undefined || this.#before.sendOldValues(mayAddStore)
    return this.#sendsOldValues
  }

  make(): Processor<K, Change<V>, K, Change<R>> {
    const storeName = this.#store
    const sendsOldValues = this.#sendsOldValues
    const transformer = this.#make()
    const processor = operator<K, Change<V>, K, Change<R>>((context) => {
      transformer.init?.(context as unknown as FixedKeyProcessorContext<K, R>)
      if (storeName === undefined) {
        return (record) => {
          const { newValue, oldValue, isLatest } = record.value
          const newResult = transformer.transform(record.key, newValue)
          const oldResult = sendsOldValues ? transformer.transform(record.key, oldValue) : null
          return context.forward(record.withValue({ newValue: newResult, oldValue: oldResult, isLatest }))
        }
      }
      const store = context.getStateStore<TableStore<K, R>>(storeName)
      const forwarder = new TableForwarder(context, store, sendsOldValues)
      return (record) => {
        const newResult = transformer.transform(record.key, record.value.newValue)
        const oldResult = sendsOldValues ? (store.read(record.key)?.value ?? null) : null
        const outcome = store.write(record.key, newResult, record.timestamp)
        if (outcome !== 'rejected') return forwarder.forward(record, newResult, oldResult, outcome === 'latest')
      }
    })
    processor.close = () => transformer.close?.()
    return processor
  }
}
