import { type ConnectSchema, type ConnectValue, DataError, Decimal, type SchemaOptions } from '@ottla/connect'
import { planConversion, scalarTypes } from '@ottla/connect/formats'
import { parseArray } from '../postgres/postgres-text.ts'
import type { SqlValue } from './database.ts'
import { shown } from './sql-time.ts'

/** Converts a column's values to Connect values of one schema. */
export interface FieldReader {
  readonly schema: ConnectSchema
  /** Converts a non-null value. Throws a DataError if the schema cannot represent it. */
  readonly read: (value: NonNullable<SqlValue>) => ConnectValue
}

export interface RowField extends FieldReader {
  readonly name: string
  /** The index of the field's value in the row. */
  readonly index: number
}

export type RowValue = Record<string, ConnectValue>

/** Converts SQL rows to Connect structs. */
export class RowStruct {
  readonly #fields: readonly RowField[]
  readonly #required: boolean[]
  readonly #isPlain: boolean
  #schema: ConnectSchema

  constructor(fields: readonly RowField[], options: SchemaOptions) {
    const twice = fields.find(({ name }, index) => fields.findIndex((one) => one.name === name) !== index)
    if (twice !== undefined) throw new DataError(`two columns have the name ${twice.name}; give one an alias`)
    this.#fields = fields
    this.#required = fields.map(({ schema }) => !schema.optional)
    this.#isPlain = fields.every(({ name }) => name !== '__proto__')
    this.#schema = { type: 'struct', ...options, fields: fields.map(({ name, schema }) => ({ name, schema })) }
  }

  /**
   * The schema, which is valid for all structs read so far. A field becomes optional when a NOT NULL column returns
   * null, as in an outer join.
   */
  get schema(): ConnectSchema {
    return this.#schema
  }

  /**
   * Converts a row. `absent` supplies the value for a cell that is undefined. A DataError names the column at fault.
   */
  read(row: readonly (SqlValue | undefined)[], absent?: (field: RowField) => ConnectValue): RowValue {
    const struct: RowValue = this.#isPlain ? {} : Object.create(null)
    let position = 0
    try {
      for (; position < this.#fields.length; position += 1) {
        const field = this.#fields[position]!
        const cell = row[field.index]
        const value = cell === undefined ? (absent?.(field) ?? null) : cell === null ? null : field.read(cell)
        if (value === null && this.#required[position]) this.#makeOptional(position)
        struct[field.name] = value
      }
    } catch (error) {
      throw error instanceof DataError
        ? new DataError(`column ${this.#fields[position]!.name}: ${error.message}`)
        : error
    }
    return struct
  }

  #makeOptional(position: number): void {
    this.#required[position] = false
    const fields = this.#schema.fields!.map((field, index) =>
      index === position ? { ...field, schema: optional(field.schema) } : field,
    )
    this.#schema = { ...this.#schema, fields }
  }
}

export function optional(schema: ConnectSchema, isOptional = true): ConnectSchema {
  return isOptional ? { ...schema, optional: true } : schema
}

/** Creates a reader for a PostgreSQL array from the reader for its elements. */
export function arrayReader({ schema, read }: FieldReader): FieldReader {
  return {
    schema: { type: 'array', valueSchema: optional(schema) },
    read: (text) => parseArray(String(text)).map((item) => (item === null ? null : read(item))),
  }
}

const toInt64 = planConversion(scalarTypes.number, scalarTypes.int64).exact

export function readInt64(value: NonNullable<SqlValue>): number | bigint {
  const number = typeof value === 'object' || value === '' ? Number.NaN : Number(value)
  if (Number.isSafeInteger(number)) return number
  const exact = typeof value !== 'number' && /^-?\d{1,19}$/.test(String(value)) ? BigInt(String(value)) : undefined
  const integer = exact === undefined ? undefined : toInt64(exact)
  if (integer !== undefined) return integer
  throw new DataError(`${shown(value)} is not a valid int64`)
}

/** Parses a decimal. If `scale` is given, the value must fit it without rounding. */
export function readDecimal(value: NonNullable<SqlValue>, scale?: number): Decimal {
  const decimal = Decimal.parse(String(value))
  if (decimal === undefined) throw new DataError(`${shown(value)} is not a valid decimal`)
  const fitted = scale === undefined ? decimal : decimal.withScale(scale)
  if (fitted === undefined) throw new DataError(`${shown(value)} has more digits than the scale ${scale} allows`)
  return fitted
}
