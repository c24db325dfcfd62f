import { TimeZone } from '@ottla/java-compat/time-zone'
import { type KStream, operator, StreamRecord } from '@ottla/streams'
import { type Change, fromChanges } from '@ottla/streams/internal/changes'
import type { StepOf } from '../../catalog/query-plan.ts'
import { isEqualValue } from '../../types/compare.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { encodeRow } from '../row-encoding.ts'
import { changeOf } from './changes.ts'
import type { RowTable } from './flow.ts'
import { type ByteStore, byteStore } from './held-rows.ts'

const KEY: Row = [true]
const TICK_MS = 1000

/** A view starts at a read of each table, which has a record even if the table is empty. */
export function buildOneRow(
  { name, zone }: StepOf<'oneRow'>,
  input: KStream<Uint8Array, Uint8Array | null>,
  { now }: RunEnvironment,
): RowTable {
  const timeZone = zone === undefined ? undefined : TimeZone.of(zone)
  const currentRow = (): Row => (timeZone ? [new Date(timeZone.toLocal(now())).toISOString().slice(0, 10)] : [])
  const emitting = () =>
    operator<Uint8Array, Uint8Array | null, RecordKey, Change<Row>>((context) => {
      const store = context.getStateStore<ByteStore>(name)
      let emitted = (store.get(encodeRow(KEY))?.[0] ?? null) as Row | null
      const emit = (timestamp: number) => {
        const [old, row] = [emitted, currentRow()]
        if (isEqualValue(old, row)) return
        emitted = row
        store.put(encodeRow(KEY), [row])
        return context.forward(new StreamRecord(KEY, changeOf(old, row), timestamp, []))
      }
      if (timeZone) context.schedule({ every: TICK_MS, by: 'wallClock' }, () => emit(now()))
      return ({ timestamp }) => (emitted === null ? emit(timestamp) : undefined)
    })
  return fromChanges(input.process(emitting, { name: `${name}-emit`, stores: [byteStore(name)] }))
}
