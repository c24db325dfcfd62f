import { type KStream, operator, StreamRecord } from '@ottla/streams'
import { type Change, fromChanges } from '@ottla/streams/internal/changes'
import type { StepOf } from '../../catalog/query-plan.ts'
import type { Row } from '../../types/value.ts'
import type { RecordKey } from '../record-key.ts'
import { encodeRow } from '../row-encoding.ts'
import { changeOf } from './changes.ts'
import type { RowTable } from './flow.ts'
import { type ByteStore, byteStore } from './held-rows.ts'

const KEY: Row = [true]

/** A view starts at a read of each table, which has a record even if the table is empty. */
export function buildOneRow({ name }: StepOf<'oneRow'>, input: KStream<Uint8Array, Uint8Array | null>): RowTable {
  const emitting = () =>
    operator<Uint8Array, Uint8Array | null, RecordKey, Change<Row>>((context) => {
      const store = context.getStateStore<ByteStore>(name)
      let isEmitted = store.get(encodeRow(KEY)) !== null
      return ({ timestamp }) => {
        if (isEmitted) return
        isEmitted = true
        store.put(encodeRow(KEY), KEY)
        return context.forward(new StreamRecord(KEY, changeOf(null, []), timestamp, []))
      }
    })
  return fromChanges(input.process(emitting, { name: `${name}-emit`, stores: [byteStore(name)] }))
}
