import type { RecordHeader } from '@ottla/protocol/record'
import { Windowed } from '@ottla/streams'
import type { RowSource } from '../catalog/query-plan.ts'
import { type Column, isStoredIn } from '../catalog/source.ts'
import { ROWOFFSET, ROWPARTITION, ROWTIME, SYSTEM_COLUMNS, WINDOWEND, WINDOWSTART } from '../catalog/source-row.ts'
import { CodeWriter } from '../expressions/code-writer.ts'
import type { Row, Value } from '../types/value.ts'
import { keyColumnsOf, type RecordKey } from './record-key.ts'

/** A record whose key and value are deserialized. */
export interface DecodedRecord {
  readonly key: RecordKey
  readonly value: Row
  readonly timestamp: number
  readonly headers: readonly RecordHeader[]
}

/** Provides the partition and offset of the current record. Streams creates that object on demand, so it is read only if needed. */
export interface RecordOrigin {
  readonly recordMetadata: { readonly partition: number; readonly offset: number } | undefined
}

type FieldReader = (record: DecodedRecord, origin: RecordOrigin) => Value

/** Creates a function that builds a row with some fields of a source's full row. */
export function createRowReader(
  source: RowSource,
  fields: readonly number[],
): (record: DecodedRecord, origin: RecordOrigin) => Row {
  const [keyIndexes, valueIndexes] = [indexColumns(source, 'key'), indexColumns(source, 'value')]
  const columns = fields.map((field) => source.columns[field - SYSTEM_COLUMNS.length])
  // Most fields are value columns, which are copied without a call.
  const copied = columns.map((column) => (column?.role === 'value' ? valueIndexes.get(column)! : -1))
  const readers = columns.map((column, index) =>
    column ? columnReader(column, keyIndexes.get(column), valueIndexes.get(column)) : systemReader(fields[index]!),
  )
  return (record, origin) => {
    const { value } = record
    const row: Value[] = new Array(copied.length)
    for (let index = 0; index < copied.length; index++) {
      const from = copied[index]!
      row[index] = from >= 0 ? (value[from] as Value) : readers[index]!(record, origin)
    }
    return row
  }
}

/** Like `createRowReader`, but faster. Returns undefined unless each field is ROWTIME, or a column of only the key or only the value. */
export function compileColumnReader(
  source: RowSource,
  fields: readonly number[],
): ((value: Row | null, key: RecordKey, timestamp: number) => Row | null) | undefined {
  const code = new CodeWriter()
  const indexes = { key: indexColumns(source, 'key'), value: indexColumns(source, 'value') }
  const reads = fields.map((field) => {
    if (field === ROWTIME) return 'timestamp'
    const column = source.columns[field - SYSTEM_COLUMNS.length]
    const [inKey, inValue] = [indexes.key.get(column!), indexes.value.get(column!)]
    if (inKey === undefined) return inValue === undefined ? undefined : `value[${inValue}]`
    return inValue === undefined ? `${code.constant(keyColumnsOf)}(key)?.[${inKey}] ?? null` : undefined
  })
  return reads.includes(undefined) ? undefined : code.build(`(value, key, timestamp) => value && [${reads.join(', ')}]`)
}

function indexColumns({ columns }: RowSource, part: 'key' | 'value'): Map<Column, number> {
  return new Map(columns.filter((column) => isStoredIn(column, part)).map((column, index) => [column, index]))
}

function systemReader(field: number): FieldReader {
  const readers: Record<number, FieldReader> = {
    [ROWTIME]: ({ timestamp }) => timestamp,
    [ROWPARTITION]: (_, origin) => origin.recordMetadata?.partition ?? null,
    [ROWOFFSET]: (_, origin) => origin.recordMetadata?.offset ?? null,
    [WINDOWSTART]: ({ key }) => (key instanceof Windowed ? key.window.startMs : null),
    [WINDOWEND]: ({ key }) => (key instanceof Windowed ? key.window.endMs : null),
  }
  return readers[field]!
}

function columnReader(
  { role, headerKey }: Column,
  keyIndex: number | undefined,
  valueIndex: number | undefined,
): FieldReader {
  if (role === 'header') {
    return headerKey === undefined
      ? ({ headers }) => headers.map((header) => [header.key, copyHeaderValue(header)])
      : ({ headers }) => copyHeaderValue(headers.findLast(({ key }) => key === headerKey))
  }
  return ({ key, value }) =>
    (keyIndex === undefined ? null : keyColumnsOf(key)?.[keyIndex]) ??
    (valueIndex === undefined ? null : value[valueIndex]) ??
    null
}

function copyHeaderValue(header: RecordHeader | undefined): Value {
  return header?.value === undefined || header.value === null ? null : Buffer.from(header.value)
}
