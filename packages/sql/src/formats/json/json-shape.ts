import { DAY_MS } from '@ottla/java-compat/dates'
import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import type { SqlType } from '../../types/sql-type.ts'

/** How a type is represented in JSON. The kinds up to `Decimal` are numbers. */
export const Kind = {
  Integer: 0,
  Bigint: 1,
  Time: 2,
  Double: 3,
  Decimal: 4,
  Boolean: 5,
  String: 6,
  Bytes: 7,
  Array: 8,
  Map: 9,
  Struct: 10,
  /** A map whose keys are not strings. */
  OtherMap: 11,
} as const

const KINDS: Readonly<Record<SqlType['kind'], number>> = {
  INTEGER: Kind.Integer,
  BIGINT: Kind.Bigint,
  DATE: Kind.Time,
  TIME: Kind.Time,
  TIMESTAMP: Kind.Time,
  DOUBLE: Kind.Double,
  DECIMAL: Kind.Decimal,
  BOOLEAN: Kind.Boolean,
  STRING: Kind.String,
  BYTES: Kind.Bytes,
  ARRAY: Kind.Array,
  MAP: Kind.Map,
  STRUCT: Kind.Struct,
}

/** A property name as a producer wrote it. */
export interface Property {
  /** The bytes from the opening quote to the colon. */
  readonly bytes: Uint8Array
  /** The index of the property's field, or -1 if it has none. */
  readonly index: number
}

/**
 * A SQL type, prepared for reading and writing JSON. All types have the same class, so that the loops of the scanner
 * and the writer see a single object layout.
 */
export class JsonShape {
  readonly type: SqlType
  readonly kind: number
  /** The range of an integer or a time, or of the unscaled value of a decimal. */
  readonly min: number
  readonly max: number
  readonly scale: number
  /** The shapes of a struct's fields, or the one shape of an array's elements or a map's values. */
  readonly children: readonly JsonShape[]
  /** The bytes that the writer puts before each field of a struct, such as `,"NAME":`. */
  readonly labels: readonly Uint8Array[]
  readonly indexes: ReadonlyMap<string, number>
  /** One `undefined` for each field of a struct. Copying it is the fastest way to create the struct's array. */
  readonly blank: readonly undefined[]
  /** The properties of the last object that was read, in order. A producer usually writes the same ones each time. */
  readonly properties: Property[] = []
  readonly knownProperties = new Map<string, Property>()

  /** Whether nobody reads the value. It is still checked, but the scanner may return null in its place. */
  isUnused = false

  constructor(type: SqlType) {
    const fields = type.kind === 'STRUCT' ? type.fields : []
    this.type = type
    this.kind = type.kind === 'MAP' && type.key.kind !== 'STRING' ? Kind.OtherMap : KINDS[type.kind]
    ;[this.min, this.max] = findRange(type)
    this.scale = type.kind === 'DECIMAL' ? type.scale : 0
    if (type.kind === 'ARRAY') this.children = [new JsonShape(type.element)]
    else if (type.kind === 'MAP') this.children = [new JsonShape(type.value)]
    else this.children = fields.map((field) => new JsonShape(field.type))
    const encoder = new TextEncoder()
    this.labels = fields.map(({ name }, index) => encoder.encode(`${index > 0 ? ',' : ''}${quoteJsonUtf8(name)}:`))
    this.indexes = new Map(fields.map(({ name }, index) => [name, index]))
    this.blank = fields.map(() => undefined)
  }
}

function findRange(type: SqlType): [number, number] {
  if (type.kind === 'INTEGER' || type.kind === 'DATE') return [-(2 ** 31), 2 ** 31 - 1]
  if (type.kind === 'TIME') return [0, DAY_MS - 1]
  const max = type.kind === 'DECIMAL' && type.precision <= 15 ? 10 ** type.precision - 1 : Number.MAX_SAFE_INTEGER
  return [-max, max]
}
