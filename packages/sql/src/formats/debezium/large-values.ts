/** Recognizes the placeholder that Debezium writes for a large value that an update did not change. */
import type { Serde } from '@ottla/client'
import type { Gap } from '@ottla/platform/gaps'
import type { Row, Value } from '../../types/value.ts'
import type { RecordPart } from '../record-part.ts'

export const FULL_IDENTITY = 'Run ALTER TABLE ... REPLICA IDENTITY FULL in PostgreSQL'
const UNAVAILABLE = '__debezium_unavailable_value'
const UNAVAILABLE_BYTES = Buffer.from(UNAVAILABLE)

export function isUnavailable(value: Value): boolean {
  if (Array.isArray(value)) return value.length === 1 && isUnavailable(value[0])
  return value === UNAVAILABLE || (value instanceof Uint8Array && UNAVAILABLE_BYTES.equals(value))
}

export function describeLostValue(column: string): Gap {
  const detail = `an update lacks the unchanged value of ${column}`
  return { code: 'LARGE_VALUE_LOST', subject: column, detail, remedy: `${FULL_IDENTITY}, and take a snapshot` }
}

/** Makes a new serde report the placeholder in the needed columns, as in the output of `ExtractNewRecordState`. */
export function reportLostValues(serde: Serde<Row>, { format, columns, needed = [], onLoss }: RecordPart): Serde<Row> {
  const positions = needed.filter((index) => ['STRING', 'BYTES', 'ARRAY'].includes(columns[index]!.type.kind))
  // The serde of whole events checks only their new rows.
  if (onLoss === undefined || positions.length === 0 || format.changes !== undefined) return serde
  const read = serde.deserialize.bind(serde)
  const check = (row: Row) => {
    for (const index of positions)
      if (isUnavailable(row?.[index] ?? null)) onLoss(describeLostValue(columns[index]!.name))
    return row
  }
  const deserialize: typeof read = (bytes, context, headers) => {
    const row = read(bytes, context, headers)
    return row instanceof Promise ? row.then(check) : check(row)
  }
  return Object.assign(serde, { deserialize })
}
