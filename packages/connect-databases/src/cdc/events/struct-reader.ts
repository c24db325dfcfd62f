import { type ConnectSchema, type ConnectValue, DataError, type SchemaOptions } from '@ottla/connect'
import { withDetails } from '@ottla/connect/internal/changes'
import type { RowValue } from '../../sql/row-struct.ts'

/** The cells of a table row. Null is SQL's NULL, and undefined is a value that the log omits. */
export type Row<Cell = string> = readonly (Cell | null | undefined)[]

export interface StructField<Cell> {
  readonly name: string
  readonly formerName?: string | undefined
  /** The position of the field's cell in a row. */
  readonly index: number
  readonly schema: ConnectSchema
  readonly read: (cell: Cell) => ConnectValue
  /** The value for a cell that the log omits from an old row. */
  readonly unknown: ConnectValue
  /** The value for a cell that the log omits from a new row, because it is large and did not change. */
  readonly unavailable: ConnectValue
  readonly isSqlText?: boolean | undefined
  /** Masks or truncates the value. */
  readonly finish?: ((value: ConnectValue) => ConnectValue) | undefined
}

type BadValueHandler = (field: string, error: DataError) => void

/** Converts rows of a change log to Connect structs. */
export class StructReader<Cell> {
  /**
   * The schema, which is valid for all structs read so far. A required field becomes optional when it has to hold null,
   * for example because the row was written before its column became NOT NULL.
   */
  schema: ConnectSchema
  readonly #fields: readonly StructField<Cell>[]
  readonly #onBadValue: BadValueHandler
  /** Each struct starts as a copy of this object, which is faster than adding its properties one by one. */
  readonly #template: RowValue

  /** `onBadValue` is called for a value that cannot be converted. If it returns, the field is null. */
  constructor(fields: readonly StructField<Cell>[], options: SchemaOptions, onBadValue: BadValueHandler = failOnValue) {
    const twice = fields.find(({ name }, index) => fields.findIndex((one) => one.name === name) !== index)
    if (twice !== undefined)
      throw new DataError(`two fields of ${options.name} have the name ${twice.name}; exclude one of the columns`)
    this.#fields = fields.map((field) => ({ finish: undefined, formerName: undefined, isSqlText: undefined, ...field }))
    this.#onBadValue = onBadValue
    this.#template = Object.fromEntries(fields.map(({ name }) => [name, null]))
    this.schema = { type: 'struct', ...options, fields: fields.map(toSchemaField) }
  }

  read(row: Row<Cell>, omitted: 'unknown' | 'unavailable'): RowValue {
    const struct = { ...this.#template }
    const fields = this.#fields
    for (let position = 0; position < fields.length; position += 1) {
      const field = fields[position]!
      const cell = row[field.index]
      let value = cell === undefined ? field[omitted] : cell === null ? null : this.#convert(field, cell)
      // A sink would not recognize a placeholder that is hashed or truncated, and would store it.
      if (field.finish !== undefined && (cell !== undefined || omitted === 'unknown')) value = field.finish(value)
      if (value !== null) struct[field.name] = value
      else if (!this.schema.fields![position]!.schema.optional) this.#makeOptional(position)
    }
    return struct
  }

  #convert(field: StructField<Cell>, cell: Cell): ConnectValue {
    try {
      return field.read(cell)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      this.#onBadValue(field.name, error)
      return null
    }
  }

  /** The default is removed too, because converters would write it in place of the null. */
  #makeOptional(position: number): void {
    const fields = this.schema.fields!.map((field, index) => {
      const { default: _, ...schema } = field.schema
      return index === position
        ? toSchemaField({ ...this.#fields[index]!, schema: { ...schema, optional: true } })
        : field
    })
    this.schema = { ...this.schema, fields }
  }
}

/** The alias lets a reader of Avro find a renamed column in both the earlier and the later records. */
function toSchemaField<Cell>({ name, schema, formerName }: StructField<Cell>) {
  return { name, schema: formerName === undefined ? schema : withDetails({ ...schema }, { aliases: [formerName] }) }
}

function failOnValue(field: string, error: DataError): never {
  throw new DataError(`column ${field}: ${error.message}`)
}
