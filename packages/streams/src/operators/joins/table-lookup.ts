import { continueWith, type MaybePromise } from '../../maybe-promise.ts'
import type { Processor } from '../../processor.ts'
import type { StreamRecord } from '../../record.ts'
import type { JoinBuffer } from '../../state/buffers/join-buffer.ts'
import { operator } from '../operator.ts'
import { RecentLookups } from '../recent-lookups.ts'
import type { TableView } from '../table-view.ts'

/** Joins a stream's value with a global table's. It also gets the stream's key, and the key that was looked up. */
export type GlobalTableJoiner<K, KT, L, R, J> = (left: L, right: R, key: K, tableKey: KT) => MaybePromise<J>

export interface TableLookupOptions<K, V, KT, VT, J> {
  readonly view: TableView<KT, VT>
  /** Returns the table key to look up for a record. */
  readonly keyOf: (key: K, value: V) => MaybePromise<KT | null>
  readonly join: GlobalTableJoiner<K, KT | null, V, VT | null, J>
  /** True if records without a match are joined with null. */
  readonly isLeft: boolean
  /** The store in which records wait for late table updates, and how long they wait. */
  readonly buffer?: { readonly store: string; readonly graceMs: number } | undefined
  readonly onNewerRow?: (() => void) | undefined
}

/**
 * Creates the processor of a stream-table join. It uses the table's current value, or for a versioned table the value
 * as of the record's timestamp.
 */
export function lookingUp<K, V, KT, VT, J>(options: TableLookupOptions<K, V, KT, VT, J>): Processor<K, V, K, J> {
  const { view, keyOf, join, isLeft, buffer: waiting, onNewerRow } = options
  return operator((context) => {
    const table = view.open(context)
    const recent = view.stores.map((store) => RecentLookups.of(context, store))
    const forward = (record: StreamRecord<K, V>, result: J) => context.forward(record.withValue(result))
    const lookUp = (record: StreamRecord<K, V>, chosen: KT | null) => {
      const { key, value, timestamp } = record
      const tableKey = chosen ?? null
      if (key === null && tableKey === null && !isLeft) return context.dropIncomplete(record)
      const found =
        tableKey === null ? null : table.isVersioned ? table.readAt(tableKey, timestamp) : table.read(tableKey)
      for (const lookups of recent) lookups.add(tableKey, timestamp)
      if (found !== null && found.timestamp > timestamp) onNewerRow?.()
      if (found !== null || isLeft)
        return continueWith(join(value, found?.value ?? null, key, tableKey), record, forward)
    }
    const joined = (record: StreamRecord<K, V>) => continueWith(keyOf(record.key, record.value), record, lookUp)
    if (waiting === undefined)
      return (record) => (record.value === null ? context.dropIncomplete(record) : joined(record))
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
    context.onWatermark({ emitDue: joinDue, oldestHeld: () => buffer.earliestTime })
    return (record) => {
      if (record.value === null || (record.key === null && !isLeft)) return context.dropIncomplete(record)
      // Records with a null key, and those older than the grace period, bypass the buffer.
      if (record.key === null || record.timestamp < clock.time - waiting.graceMs) return joined(record)
      clock.advance(record.timestamp)
      buffer.add(record)
      return joinDue()
    }
  })
}
