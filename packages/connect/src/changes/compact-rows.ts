/** A compact record has consecutive changes of one table. docs/formats/compact-changes.md describes it. */
import { type ConnectSchema, type ConnectValue, DataError, isPlainObject, schemas } from '@ottla/connect-data'
import type { ConnectHeader, ConnectRecord, SinkRecord } from '../record.ts'
import { type CellForm, cellFormOf, NULL_CELL } from './compact-cells.ts'
import { ROW_NUMBER, readHeader } from './replacement.ts'

type Struct = Record<string, ConnectValue>

const HEADER = '__ottla.rows'
const VERSION = 'v1'

export const NEEDS_EVENTS = 'Read the topics of a source with copy.record.format=events instead'
export const compactHeader: ConnectHeader = { key: HEADER, value: VERSION, schema: schemas.string() }

export type CompactValue = {
  /** The `source` of the first change, and the time at which the connector has read it. */
  readonly source: Readonly<Struct>
  readonly ts_ms: number
  /** The key of the first row. The other keys have the same fields. */
  readonly key: Readonly<Struct>
  /** Its schema is that of the rows. */
  readonly row: null
  /** Debezium's letter for the operation of each row. */
  ops: string
  /** A line for each new row, and for the old row of each delete. */
  rows: string
}

/** What all compact records with one schema have in common. */
export interface CompactLayout {
  readonly fields: readonly { readonly name: string; readonly schema: ConnectSchema; readonly form: CellForm }[]
  /** Whether the key is the number of the row, which no line has. */
  readonly isNumbered: boolean
  readonly key: ConnectSchema
  readonly envelope: ConnectSchema
  /** Each row starts as a copy of this object. */
  readonly nulls: Readonly<Struct>
}

const layouts = new WeakMap<ConnectSchema, CompactLayout>()
const fieldOf = ({ fields }: ConnectSchema, name: string) => fields?.find((field) => field.name === name)?.schema

export function isCompact({ headers }: Pick<ConnectRecord, 'headers'>): boolean {
  return headers.length > 0 && headers.some(({ key }) => key === HEADER)
}

/** Returns the schema of the compact records for change events with these schemas. */
export function compactSchemaOf(key: ConnectSchema, envelope: ConnectSchema): ConnectSchema {
  const [source, row] = [fieldOf(envelope, 'source')!, fieldOf(envelope, 'after')!]
  return schemas.struct(
    { source, ts_ms: schemas.int64(), key, row, ops: schemas.string(), rows: schemas.string() },
    { name: `${envelope.name?.replace(/Envelope$/, '') ?? ''}Rows`, version: 1 },
  )
}

/** The content of a compact record. Its methods throw a DataError if that is malformed. */
export class CompactRows {
  readonly record: SinkRecord
  readonly layout: CompactLayout
  readonly value: Readonly<CompactValue>
  readonly #event: SinkRecord

  constructor(record: SinkRecord) {
    const version = readHeader(record.headers, HEADER)
    if (version !== VERSION)
      throw new DataError(`the compact record has the unknown version ${version}; upgrade the worker`)
    this.layout = findLayout(record.valueSchema)
    if (!isWellFormed(record.value)) throw new DataError('the compact record does not have an operation for each row')
    this.record = record
    this.value = record.value
    const headers = record.headers.filter(({ key }) => key !== HEADER)
    this.#event = { ...record, keySchema: this.layout.key, valueSchema: this.layout.envelope, headers }
  }

  /** Whether all rows come from a read of the table, so that they are whole and have different keys. */
  get isRead(): boolean {
    return !/[^r]/.test(this.value.ops)
  }

  /** Returns the change events of the first rows, or of all. Each has the record's offset. */
  expand(count = this.value.ops.length): SinkRecord[] {
    const { source, ts_ms, key: firstKey, ops } = this.value
    const { isNumbered, key: keySchema } = this.layout
    return this.value.rows.split('\n', count).map((line, index) => {
      const [op, row, key] = [ops[index]!, this.#parseRow(line), { ...firstKey }]
      if (isNumbered) key[ROW_NUMBER] = Number(firstKey[ROW_NUMBER]) + index
      else for (const { name } of keySchema.fields!) key[name] = row[name]
      const value = { before: op === 'd' ? row : null, after: op === 'd' ? null : row, source, op, ts_ms }
      return { ...this.#event, key, value }
    })
  }

  #parseRow(line: string): Struct {
    const { fields, nulls } = this.layout
    const [row, cells] = [{ ...nulls }, line.split('\t')]
    if (cells.length !== fields.length)
      throw new DataError(`a row of the compact record has ${cells.length} cells for ${fields.length} fields`)
    for (let index = 0; index < fields.length; index += 1) {
      const { name, form } = fields[index]!
      if (cells[index] !== NULL_CELL) row[name] = form.parse(cells[index]!)
    }
    return row
  }
}

function isWellFormed(value: ConnectValue): value is CompactValue {
  if (!isPlainObject(value) || !isPlainObject(value.key) || !isPlainObject(value.source)) return false
  const { ops, rows } = value
  if (typeof ops !== 'string' || ops === '' || /[^crud]/.test(ops) || typeof rows !== 'string') return false
  let count = 0
  for (let end = rows.indexOf('\n'); end >= 0; end = rows.indexOf('\n', end + 1)) count += 1
  return count === ops.length && rows.endsWith('\n')
}

function findLayout(compact: ConnectSchema | null): CompactLayout {
  const known = compact && layouts.get(compact)
  if (known) return known
  const [source, key, row] = ['source', 'key', 'row'].map((name) => (compact ? fieldOf(compact, name) : undefined))
  if (source === undefined || key?.fields === undefined || row?.fields === undefined)
    throw new DataError('the compact record lacks its schema. Use a converter with schemas')
  const envelope = schemas.struct(
    { before: row, after: row, source, op: schemas.string(), ts_ms: schemas.int64({ optional: true }) },
    { name: `${compact!.name?.replace(/Rows$/, '') ?? ''}Envelope` },
  )
  const fields = row.fields.map(({ name, schema }) => ({ name, schema, form: cellFormOf(schema) }))
  const isNumbered = fieldOf(key, ROW_NUMBER) !== undefined && fieldOf(row, ROW_NUMBER) === undefined
  const layout = {
    fields,
    isNumbered,
    key,
    envelope,
    nulls: Object.fromEntries(fields.map(({ name }) => [name, null])),
  }
  layouts.set(compact!, layout)
  return layout
}
