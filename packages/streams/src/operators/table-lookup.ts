import { type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { Processor } from '../processor.ts'
import type { StreamRecord } from '../record.ts'
import type { JoinBuffer } from '../state/join-buffer.ts'
import { operator } from './operator.ts'
import type { ValueJoiner } from './stream-join.ts'
import type { TableView } from './table-view.ts'

export interface TableLookupOptions<K, V, KT, VT, J> {
  readonly view: TableView<KT, VT>
  /** The table's key for a record. */
  readonly keyOf: (key: K, value: V) => MaybePromise<KT | null>
  readonly join: ValueJoiner<K, V, VT | null, J>
  /** Records that the table has nothing for are joined with null. */
  readonly isLeft: boolean
  /** Where records wait for late versions of the table, and for how long. */
  readonly buffer?: { readonly store: string; readonly graceMs: number } | undefined
}

/** Joins each record with what the table holds at that moment, or held at the record's time if it knows. */
export function lookingUp<K, V, KT, VT, J>(options: TableLookupOptions<K, V, KT, VT, J>): Processor<K, V, K, J> {
  const { view, keyOf, join, isLeft, buffer: waiting } = options
  return operator((context) => {
    const table = view.open(context)
    const joined = (record: StreamRecord<K, V>): MaybePromise<void> => {
      const { key, value, timestamp } = record
      return whenReady(keyOf(key, value), (chosen) => {
        const tableKey = chosen ?? null
        const found =
          tableKey === null ? null : table.isVersioned ? table.readAt(tableKey, timestamp) : table.read(tableKey)
        if (found === null && !isLeft) return
        return whenReady(join(value, found?.value ?? null, key), (result) => context.forward(record.withValue(result)))
      })
    }
    if (waiting === undefined) return (record) => (record.value === null ? undefined : joined(record))
    const buffer = context.getStateStore<JoinBuffer<K, V>>(waiting.store)
    const clock = context.streamClock(waiting.store)
    const joinDue = (): MaybePromise<void> => {
      for (
        let due = buffer.first(clock.time - waiting.graceMs);
        due;
        due = buffer.first(clock.time - waiting.graceMs)
      ) {
        const { rowKey, record } = due
        const done = context.runFor(due.context, () => joined(record))
        if (done !== undefined) return done.then(() => buffer.delete(rowKey)).then(joinDue)
        buffer.delete(rowKey)
      }
    }
    return (record) => {
      if (record.value === null || (record.key === null && !isLeft)) return
      // A record without a key has nothing to wait for, and a late one has waited long enough.
      if (record.key === null || record.timestamp < clock.time - waiting.graceMs) return joined(record)
      clock.time = Math.max(clock.time, record.timestamp)
      buffer.add(record)
      return joinDue()
    }
  })
}
