import { type ConnectValue, DataError, Decimal, TypedNumber } from '@ottla/connect'
import { shorten } from '@ottla/platform'
import { parsePrimitive } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { IcebergType, StructField, TableSchema } from '../format/metadata.ts'
import {
  avoidReservedName,
  type ColumnMatcher,
  canHold,
  holdsIntegers,
  renameColumn,
  variantNameOf,
} from './column-match.ts'
import type { Variant } from './row-converter.ts'
import { COLUMNS_MAX, descend, hasFraction, PRECISION_MAX, type Shape } from './shape.ts'

const NAME_LENGTH_MAX = 255

/** The schemaless values of one field: those of the record to write, and those of the records after it. */
interface Samples {
  readonly own: readonly ConnectValue[]
  later(): readonly ConnectValue[]
}

const NO_SAMPLES: Samples = { own: [], later: () => [] }

/** Changes a schema until it can hold a record. Columns are never dropped, and new ones are optional. */
export class SchemaEvolution {
  schema: TableSchema
  lastColumnId: number
  readonly #matcher: ColumnMatcher
  readonly #timeType: string

  constructor(schema: TableSchema, lastColumnId: number, matcher: ColumnMatcher, timeType = 'time') {
    this.#timeType = timeType
    this.schema = schema
    this.lastColumnId = lastColumnId
    this.#matcher = matcher
  }

  include(shape: Shape, samples = NO_SAMPLES): void {
    const knownId = this.lastColumnId
    this.schema = { ...this.schema, fields: this.#mergeFields(this.schema.fields, shape, samples) }
    if (this.lastColumnId > knownId) checkNames(this.schema, '', new Map())
  }

  makeOptional(id: number): void {
    this.#rewrite((fields) => fields.map((field) => ({ ...field, required: field.required && field.id !== id })))
  }

  addVariant({ columnId, name, shape }: Variant): void {
    const parent = { type: 'struct', isDeclared: false, children: new Map([[name, shape]]) }
    this.#rewrite((fields) =>
      fields.some(({ id }) => id === columnId) ? this.#mergeFields(fields, parent, NO_SAMPLES) : fields,
    )
    checkNames(this.schema, '', new Map())
  }

  /**
   * Follows the renames in a row of PostgreSQL, which adds columns only at the end. New names before a known one must
   * therefore be those of the columns that have disappeared from the same positions.
   */
  followRenames(names: readonly string[], metadataColumn: string): void {
    const fields = [...this.schema.fields]
    const byName = new Map(fields.map(({ name }, index) => [name.toLowerCase(), index]))
    const indexes = names.map((name) => byName.get(name.toLowerCase()) ?? byName.get(avoidReservedName(name)) ?? -1)
    let known = -1
    for (const [at, index] of indexes.entries()) {
      if (index < 0) continue
      const added = names.slice(known + 1, at)
      const gone = fields.slice((indexes[known] ?? -1) + 1, index).filter(({ name }) => name !== metadataColumn)
      const places = gone.map((column) => fields.indexOf(column))
      if (gone.length === added.length && !places.some((place) => indexes.includes(place)))
        for (const [count, place] of places.entries())
          renameColumn(fields, place, avoidReservedName(added[count]!), new Set(names))
      known = at
    }
    this.schema = { ...this.schema, fields }
    checkNames(this.schema, '', new Map())
  }

  /** Changes the children of the schema and of every nested type. */
  #rewrite(change: (fields: StructField[]) => StructField[]): void {
    const visit = (type: IcebergType): StructField[] =>
      change(
        childrenOf(type).map((field) => ({
          ...field,
          type: typeof field.type === 'string' ? field.type : assemble(field.type.type, visit(field.type)),
        })),
      )
    this.schema = { ...this.schema, fields: visit(this.schema) }
  }

  #mergeFields(existing: readonly StructField[], parent: Shape, samples: Samples): StructField[] {
    const fields = [...existing]
    const find = (name: string) => this.#matcher.find(fields, name, parent.children)
    for (const [given, shape] of parent.children) {
      const inner = narrow(samples, parent, given)
      let name = given
      let index = find(name)
      if (index < 0) {
        index = fields.findIndex((field) => shape.aliases?.includes(field.name) && !parent.children.has(field.name))
        if (index >= 0) renameColumn(fields, index, name, parent.children)
      }
      const column = fields[index]
      if (
        column &&
        (shape.isDeclared ? !canHold(column.type, shape) : holdsIntegers(column.type) && inner.own.some(hasFraction))
      ) {
        name = variantNameOf(column, shape)
        index = find(name)
      }
      if (index < 0)
        fields.push(this.#create(existing === this.schema.fields ? avoidReservedName(name) : name, shape, inner))
      else fields[index] = { ...fields[index]!, type: this.#merge(fields[index]!.type, shape, inner) }
      if (fields.length > COLUMNS_MAX) throw tooManyColumns()
    }
    return fields
  }

  #merge(type: IcebergType, shape: Shape, samples: Samples): IcebergType {
    if (typeof type === 'string') return widen(type, shape)
    if (type.type !== shape.type) return type
    if (type.type === 'struct') return { ...type, fields: this.#mergeFields(type.fields, shape, samples) }
    const merge = ({ type: inner, name }: StructField) =>
      this.#merge(inner, shape.children.get(name)!, narrow(samples, shape, name))
    // Iceberg does not allow a map's key to change.
    return assemble(
      type.type,
      childrenOf(type).map((child) => (child.name === 'key' ? child : { ...child, type: merge(child) })),
    )
  }

  #create(name: string, shape: Shape, samples: Samples): StructField {
    const id = ++this.lastColumnId
    if (shape.children.size > COLUMNS_MAX) throw tooManyColumns()
    const children = Array.from(shape.children, ([key, child]) => this.#create(key, child, narrow(samples, shape, key)))
    let type = children.length > 0 ? assemble(shape.type, children) : shape.type
    if (type === 'time') type = this.#timeType
    if (!shape.isDeclared && ['int', 'long'].includes(shape.type))
      type = chooseNumberType([...samples.own, ...samples.later()])
    return { id, name, required: false, type }
  }
}

/** JSON does not distinguish a price of 10 from a count or a hash, so the following records help to decide. */
function chooseNumberType(values: readonly ConnectValue[]): string {
  if (!values.some((value) => hasFraction(value) || (value instanceof TypedNumber && value.type === 'float64')))
    return values.some((value) => value instanceof Decimal) ? `decimal(${PRECISION_MAX}, 0)` : 'long'
  // A double would round a large integer, so the fractions get a second column.
  return values.some((value) => typeof value === 'bigint') ? 'long' : 'double'
}

function narrow({ own, later }: Samples, parent: Shape, name: string): Samples {
  return { own: descend(own, parent, name), later: () => descend(later(), parent, name) }
}

function widen(type: string, shape: Shape): string {
  if (type === 'int' && shape.type === 'long') return 'long'
  if (type === 'float' && shape.type === 'double' && shape.isDeclared) return 'double'
  if (!type.startsWith('decimal') || !shape.type.startsWith('decimal')) return type
  const [column, wanted] = [parsePrimitive(type), parsePrimitive(shape.type)]
  const precision = Math.min(wanted.precision - wanted.scale + column.scale, PRECISION_MAX)
  return precision > column.precision ? `decimal(${precision}, ${column.scale})` : type
}

/** The inverse of `childrenOf`. */
function assemble(kind: string, fields: readonly StructField[]): IcebergType {
  if (kind === 'struct') return { type: 'struct', fields }
  const { id, required, type } = fields.at(-1)!
  if (kind === 'list') return { type: 'list', 'element-id': id, 'element-required': required, element: type }
  return {
    type: 'map',
    'key-id': fields[0]!.id,
    key: fields[0]!.type,
    'value-id': id,
    'value-required': required,
    value: type,
  }
}

/** Engines cannot read a table in which two full names are equal, and most of them ignore case. */
function checkNames(parent: IcebergType, prefix: string, seen: Map<string, string>): void {
  for (const { name, type } of childrenOf(parent)) {
    const fullName = prefix + name
    if (name === '' || name.length > NAME_LENGTH_MAX || /[\0\p{Surrogate}]/u.test(name))
      throw new DataError(`${JSON.stringify(shorten(fullName, 80))} is not a valid column name`)
    if (seen.get(fullName.toLowerCase()) === fullName)
      throw new DataError(
        `the field ${fullName} has the name of another column, because a dot also marks a nested field; rename it`,
      )
    if (seen.has(fullName.toLowerCase()))
      throw new DataError(
        `the field ${fullName} has the name of another column, ignoring case; rename it, or set iceberg.tables.schema-case-insensitive`,
      )
    if (seen.set(fullName.toLowerCase(), fullName).size > COLUMNS_MAX) throw tooManyColumns()
    checkNames(type, `${fullName}.`, seen)
  }
}

function tooManyColumns(): DataError {
  return new DataError(`the table would have more than ${COLUMNS_MAX} columns`)
}
