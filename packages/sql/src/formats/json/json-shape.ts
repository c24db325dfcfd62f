import { DAY_MS } from '@ottla/java-compat/dates'
import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import { type JsonToken, toJsonToken } from '@ottla/java-compat/json-core'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { type Listeners, pathIn } from './convert-json.ts'
import * as Kind from './json-kind.ts'

const KINDS: Readonly<Record<SqlType['kind'], number>> = {
  INTEGER: Kind.INTEGER,
  BIGINT: Kind.BIGINT,
  DATE: Kind.TIME,
  TIME: Kind.TIME,
  TIMESTAMP: Kind.TIME,
  DOUBLE: Kind.DOUBLE,
  DECIMAL: Kind.DECIMAL,
  BOOLEAN: Kind.BOOLEAN,
  STRING: Kind.STRING,
  BYTES: Kind.BYTES,
  ARRAY: Kind.ARRAY,
  MAP: Kind.MAP,
  STRUCT: Kind.STRUCT,
}

/** A property name as a producer wrote it. */
export interface Property {
  /** The bytes from the opening quote to the colon. */
  readonly token: JsonToken
  /** The index of the property's field, or -1 if it has none. */
  readonly index: number
}

/** Reads the object at a position. Returns undefined if it has other properties than expected. */
export type LayoutReader = (start: number) => Value[] | undefined

/** Compiling pays only for a query that reads many records. */
const FIRST_LAYOUT_AFTER = 500

/**
 * A SQL type, prepared for reading and writing JSON. All types have the same class, so that the loops of the scanner
 * and the writer see a single object layout.
 */
export class JsonShape {
  readonly type: SqlType
  readonly listeners: Listeners
  /** The path of the column or field. */
  readonly name: string
  readonly kind: number
  /** The range of an integer or a time, or of the unscaled value of a decimal. */
  readonly min: number
  readonly max: number
  readonly scale: number
  /** The shapes of a struct's fields, or the one shape of an array's elements or a map's values. */
  readonly children: readonly JsonShape[]
  /** The bytes that the writer puts before each field of a struct, such as `,"NAME":`. */
  readonly labels: readonly JsonToken[]
  readonly indexes: ReadonlyMap<string, number>
  /** One `undefined` for each field of a struct. Copying it is the fastest way to create the struct's array. */
  readonly blank: readonly undefined[]
  /** The properties of the last object that was read, in order. A producer usually writes the same ones each time. */
  readonly properties: Property[] = []
  readonly knownProperties = new Map<string, Property>()
  /** The number of properties in the last object that was read. */
  propertyCount = 0
  readLayout: LayoutReader | undefined
  /** Like `readLayout`, but returns the copied fields as spans. Set only if `copied` is. */
  readSpans: LayoutReader | undefined
  /** The fields that a transcoder only copies. */
  copied: readonly number[] | undefined
  /** The records that `readLayout` has not read, less those that it has. At `missCountMax`, it is replaced. */
  missCount = 0
  missCountMax = FIRST_LAYOUT_AFTER

  /** Whether nobody reads the value. It is still checked, but the scanner may return null in its place. */
  isUnused = false

  constructor(type: SqlType, listeners: Listeners = {}, name = '') {
    this.listeners = listeners
    this.name = name
    const fields = type.kind === 'STRUCT' ? type.fields : []
    this.type = type
    this.kind = type.kind === 'MAP' && type.key.kind !== 'STRING' ? Kind.OTHER_MAP : KINDS[type.kind]
    ;[this.min, this.max] = findRange(type)
    this.scale = type.kind === 'DECIMAL' ? type.scale : 0
    if (type.kind === 'ARRAY') this.children = [new JsonShape(type.element, listeners, name)]
    else if (type.kind === 'MAP') this.children = [new JsonShape(type.value, listeners, name)]
    else this.children = fields.map((field) => new JsonShape(field.type, listeners, pathIn(name, field.name)))
    this.labels = fields.map(({ name }, index) => toJsonToken(`${index > 0 ? ',' : ''}${quoteJsonUtf8(name)}:`))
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
