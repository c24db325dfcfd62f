import type { Row, Value } from '../types/value.ts'

/** The rows of a record that is a JSON array or a change event. It travels as one row until the reader of a stream splits it. */
export class RowBatch extends Array<Value> {
  rows: readonly Row[] = []
}

export function listRows(value: Row): readonly Row[] {
  return value instanceof RowBatch ? value.rows : [value]
}
