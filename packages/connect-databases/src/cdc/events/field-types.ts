/** The description of a column's type, and the mappings that are the same for every database. */
import { type ConnectSchema, type ConnectValue, Decimal, type SchemaType, schemas } from '@ottla/connect'
import type { Gap } from '@ottla/platform/gaps'
import { kindOfField } from '../../sql/field-kind.ts'
import { readDecimal } from '../../sql/row-struct.ts'
import type { CaptureSettings } from './capture-settings.ts'

/** Maps a column's values to a Connect schema. `Cell` is the form in which the database sends a non-null value. */
export interface FieldType<Cell = string> {
  /** The schema without `optional` and `default`, which depend on the column. */
  readonly schema: ConnectSchema
  /** Converts a value. Throws a DataError if the schema cannot represent it. */
  readonly read: (cell: Cell) => ConnectValue
  /** Whether a cell is SQL's text for exactly the value that `read` returns, so that a compact record can have it as it is. */
  readonly isSqlText?: boolean
  /** Describes how `read` changes a value, if it does. */
  readonly findLoss?: (cell: Cell) => Pick<Gap, 'code' | 'detail' | 'remedy'> | undefined
  /** The value of a required field whose old value is unknown, if it is not the usual zero of the schema. */
  readonly zero?: ConnectValue
  /** The value that marks an unchanged large value, if it is not the usual placeholder of the schema. */
  readonly unavailable?: ConnectValue
}

/** Creates the schema of one of Debezium's semantic types, such as `time.MicroTimestamp`. */
export function semanticSchema(type: SchemaType, name: string, parameters?: Record<string, string>): ConnectSchema {
  return { type, name: `io.debezium.${name}`, version: 1, ...(parameters && { parameters }) }
}

export function decimalSchema(scale: number, precision?: number): ConnectSchema {
  const limit = precision === undefined ? {} : { 'connect.decimal.precision': String(precision) }
  // The order of the parameters is part of the record's bytes.
  return { ...schemas.decimal(scale), parameters: { scale: String(scale), ...limit } }
}

/** Maps a decimal of fixed scale, given as a string such as `-12.30`, according to `decimal.handling.mode`. */
export function decimalType(
  settings: Pick<CaptureSettings, 'decimal.handling.mode'>,
  { scale, precision }: { readonly scale: number; readonly precision?: number },
): FieldType {
  const mode = settings['decimal.handling.mode']
  if (mode === 'double') return { schema: schemas.float64(), read: Number }
  if (mode === 'string') return { schema: schemas.string(), read: String, zero: new Decimal(0n, scale).toPlainString() }
  return { schema: decimalSchema(scale, precision), read: (text) => readDecimal(text, scale) }
}

/** Maps bytes according to `binary.handling.mode`. */
export function binaryType<Cell>(
  settings: Pick<CaptureSettings, 'binary.handling.mode'>,
  read: (cell: Cell) => Buffer,
): FieldType<Cell> {
  const mode = settings['binary.handling.mode']
  if (mode === 'bytes') return { schema: schemas.bytes(), read }
  if (mode !== 'base64-url-safe') return { schema: schemas.string(), read: (cell) => read(cell).toString(mode) }
  // Node's base64url leaves out the padding that Java writes.
  return {
    schema: schemas.string(),
    read: (cell) => read(cell).toString('base64').replaceAll('+', '-').replaceAll('/', '_'),
  }
}

/** Returns the value that Debezium uses for a required field whose value is unknown. */
export function zeroOf(schema: ConnectSchema): ConnectValue {
  if (schema.type === 'struct') {
    return Object.fromEntries(schema.fields!.map(({ name, schema }) => [name, schema.optional ? null : zeroOf(schema)]))
  }
  switch (kindOfField(schema)) {
    case 'decimal':
      return new Decimal(0n, Number(schema.parameters!.scale))
    case 'date':
    case 'time':
    case 'timestamp':
      return new Date(0)
    case 'string':
      if (schema.name === 'io.debezium.time.ZonedTime') return '00:00:00Z'
      return schema.name === 'io.debezium.time.ZonedTimestamp' ? '1970-01-01T00:00:00Z' : ''
    case 'bytes':
      return Buffer.alloc(0)
    case 'boolean':
      return false
    case 'array':
      return []
    case undefined:
      return {}
    default:
      return 0
  }
}
