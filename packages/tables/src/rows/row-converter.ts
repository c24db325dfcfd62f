import { type ConnectSchema, type ConnectValue, DataError } from '@ottla/connect'
import { isPlainObject, lossIn, type OnLoss } from '@ottla/connect/formats'
import type { Cell, Row } from '../format/cells.ts'
import { childrenOf } from '../format/columns.ts'
import type { StructField } from '../format/metadata.ts'
import { type ColumnMatcher, canHold, holdsIntegers, variantNameOf } from './column-match.ts'
import { compileScalar, isNumericCode } from './scalars.ts'
import { findShape, hasFraction, type Shape } from './shape.ts'

export type Fields = Readonly<Record<string, ConnectValue>>
type ToCell = (value: ConnectValue) => Cell

const KEEP_NANOS = 'Tables keep microseconds. To keep more, cast the field to a string'

/** A required column has no value. */
export class MissingValueError extends DataError {
  readonly columnId: number

  constructor(column: StructField, prefix: string) {
    super(`the column ${prefix}${column.name} is required, but the record has no value for it`)
    this.columnId = column.id
  }
}

/** A value has no exact form in its column's type. */
class ConversionError extends DataError {}

/** A value needs a second column beside its own, or new fields in that column. */
export class MissingVariantError extends DataError {
  readonly variant: Variant

  constructor(message: string, variant: Variant) {
    super(message)
    this.variant = variant
  }
}

export interface Variant {
  readonly columnId: number
  readonly name: string
  readonly shape: Shape
}

/** The schema of a value and its shape, or nothing for a schemaless value. */
type Source = { readonly schema: ConnectSchema; readonly shape: Shape } | undefined

export function sourceOf(schema: ConnectSchema | null): Source {
  return schema === null ? undefined : { schema, shape: findShape(schema, null)! }
}

/** Compiles functions that convert Connect's values to rows. They throw a DataError, which never quotes a value. */
export class RowConverter {
  readonly #matcher: ColumnMatcher
  readonly #ignoresUnknown: boolean
  readonly #splitsTypes: boolean
  readonly #onLoss: OnLoss | undefined

  /** With `splitsTypes`, any schemaless value of another type gets a second column, and otherwise only a number does. */
  constructor(
    matcher: ColumnMatcher,
    { ignoresUnknown, splitsTypes }: Record<'ignoresUnknown' | 'splitsTypes', boolean>,
    onLoss?: OnLoss,
  ) {
    this.#onLoss = onLoss
    this.#splitsTypes = splitsTypes
    this.#matcher = matcher
    this.#ignoresUnknown = ignoresUnknown
  }

  compileStruct(columns: readonly StructField[], source: Source, prefix = ''): (value: Fields) => Row {
    const fill =
      source?.shape.type === 'struct'
        ? this.#compileDeclared(columns, source, prefix)
        : this.#compileSchemaless(columns, prefix)
    const empty: Row = columns.map(() => null)
    const required = columns.flatMap((column, index) => (column.required ? [index] : []))
    return (value) => {
      const row = empty.slice()
      fill(value, row)
      for (const index of required) if (row[index] === null) throw new MissingValueError(columns[index]!, prefix)
      return row
    }
  }

  compileColumn(column: StructField, source: Source, prefix = '', { isLookup = false } = {}): ToCell {
    const { type } = column
    const name = prefix + column.name
    const convert =
      typeof type === 'string'
        ? compileScalar(type, source?.schema ?? null, () =>
            this.#onLoss?.(lossIn(name, 'PRECISION_LOST', 'a time lost its nanoseconds', KEEP_NANOS)),
          )
        : this.#compileNested(type, source, `${name}.`)
    // A retyped column's "007" is not the number 7.
    const keepsStrings = this.#splitsTypes && (type === 'long' || type === 'double')
    // Without schema evolution, the user has chosen the type, so "07" is meant as a number.
    const rejectsCodes =
      !isLookup && !this.#ignoresUnknown && typeof type === 'string' && /^(int|long|float|double|decimal)/.test(type)
    return (value) => {
      if (value === null || value === undefined) {
        if (column.required) throw new MissingValueError(column, prefix)
        return null
      }
      const cell = rejectsCodes && isNumericCode(value) ? undefined : convert(value)
      if (cell !== undefined && !(keepsStrings && typeof value === 'string' && String(cell) !== value)) return cell
      const given = (source?.shape ?? findShape(null, value))?.type ?? 'empty'
      throw new ConversionError(
        `the ${typeof type === 'string' ? type : type.type} column ${name} cannot hold the record's ${given} value`,
      )
    }
  }

  /** Returns the index of the column for a field of a struct, or -1. */
  findColumn(columns: readonly StructField[], name: string, { children }: Shape): number {
    const index = this.#matcher.find(columns, name, children)
    const shape = children.get(name)!
    if (index < 0 || !shape.isDeclared || canHold(columns[index]!.type, shape)) return index
    const variantName = variantNameOf(columns[index]!, shape)
    const variant = children.has(variantName) ? -1 : this.#matcher.find(columns, variantName, children)
    return variant < 0 ? index : variant
  }

  /** Returns a function that puts a value into its column, or into the column's variant if it does not fit. */
  #compileField(columns: readonly StructField[], index: number, source: Source, prefix: string) {
    const column = columns[index]!
    const convert = this.compileColumn(column, source, prefix)
    return (item: ConnectValue, row: Row, siblings: Fields) => {
      try {
        row[index] = convert(item)
      } catch (error) {
        if (!(error instanceof ConversionError)) throw error
        const maySplit =
          source !== undefined || this.#splitsTypes || (typeof item === 'bigint' && column.type === 'double')
        let shape = source?.shape ?? findShape(null, item) ?? findShape(null, '')!
        if (shape.type === 'int') shape = { ...shape, type: 'long' }
        const name = variantNameOf(column, { ...shape, isDeclared: true })
        if (!maySplit || shape.type === column.type || name in siblings) throw new DataError(error.message)
        const at = columns.findIndex((other) => other.name === name)
        try {
          if (at < 0) throw error
          row[at] = this.compileColumn(columns[at]!, source, prefix)(item)
        } catch (inner) {
          if (inner instanceof MissingVariantError || !(inner instanceof DataError)) throw inner
          throw new MissingVariantError(inner.message, { columnId: column.id, name, shape })
        }
      }
    }
  }

  #compileNested(
    type: Exclude<StructField['type'], string>,
    source: Source,
    prefix: string,
  ): (value: ConnectValue) => Cell | undefined {
    if (type.type === 'struct') {
      const convert = this.compileStruct(type.fields, source, prefix)
      return (value) => (isPlainObject(value) ? convert(value) : undefined)
    }
    const [first, second] = childrenOf(type).map((child) => {
      const schema = child.name === 'key' ? source?.schema.keySchema : source?.schema.valueSchema
      const shape = source?.shape.children.get(child.name)
      return this.compileColumn(child, schema && shape ? { schema, shape } : undefined, prefix)
    })
    if (type.type === 'list') return (value) => (Array.isArray(value) ? value.map(first!) : undefined)
    return (value) => {
      const entries = value instanceof Map ? [...value] : isPlainObject(value) ? Object.entries(value) : undefined
      return entries?.map(([key, item]) => [first!(key), second!(item)])
    }
  }

  #compileDeclared(columns: readonly StructField[], source: NonNullable<Source>, prefix: string) {
    const steps = source.schema.fields!.flatMap(({ name, schema }) => {
      const index = this.findColumn(columns, name, source.shape)
      if (index < 0 && !this.#ignoresUnknown) throw new DataError(`the table has no column ${prefix}${name}`)
      if (index < 0) return []
      return {
        name,
        put: this.#compileField(columns, index, { schema, shape: source.shape.children.get(name)! }, prefix),
      }
    })
    return (value: Fields, row: Row) => {
      for (const { name, put } of steps) put(value[name], row, value)
    }
  }

  #compileSchemaless(columns: readonly StructField[], prefix: string) {
    const indexes = new Map(columns.map(({ name }, index) => [name, index]))
    const puts = columns.map((_, index) => this.#compileField(columns, index, undefined, prefix))
    const variants = columns.map((column) =>
      holdsIntegers(column.type) ? (indexes.get(variantNameOf(column)) ?? -1) : -1,
    )
    const findInexact = (name: string, value: Fields) =>
      this.#matcher.find(columns, name, { has: (other) => Object.hasOwn(value, other) })
    return (value: Fields, row: Row) => {
      for (const name in value) {
        const item = value[name]
        if (item === null) continue
        let index = indexes.get(name) ?? findInexact(name, value)
        if (index < 0) {
          if (this.#ignoresUnknown || findShape(null, item) === undefined) continue
          throw new DataError(`the table has no column ${prefix}${name}`)
        }
        if (variants[index]! >= 0 && hasFraction(item)) index = variants[index]!
        if (row[index] !== null) throw new DataError(`two fields belong in the column ${prefix}${columns[index]!.name}`)
        puts[index]!(item, row, value)
      }
    }
  }
}
