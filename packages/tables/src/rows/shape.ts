import { type ConnectSchema, type ConnectValue, DataError, Decimal, type Field, TypedNumber } from '@ottla/connect'
import { detailsOf, isPlainObject, logicalTypeOf, scalarTypeOf, scalarTypes, scaleOf } from '@ottla/connect/formats'
import { maxOf } from '@ottla/platform'

/** The Iceberg type that a value asks for, without IDs. It is declared by a schema, or inferred from the value. */
export interface Shape {
  /** A primitive type, `struct`, `list` or `map`. */
  readonly type: string
  readonly isDeclared: boolean
  /** The fields of a struct, `element`, or `key` and `value`. */
  readonly children: ReadonlyMap<string, Shape>
  /** The earlier names of the field that has this shape. */
  readonly aliases?: readonly string[] | undefined
}

export const COLUMNS_MAX = 2000
export const PRECISION_MAX = 38
export const VARIABLE_DECIMAL = 'io.debezium.data.VariableScaleDecimal'
/** Deeper values are stored as JSON. */
const DEPTH_MAX = 16
const NO_CHILDREN: ReadonlyMap<string, Shape> = new Map()

/** The Iceberg types of the strings and structs that stand for a time or a number. */
const textTypes: ReadonlyMap<string | undefined, string> = new Map([
  ['io.debezium.time.ZonedTimestamp', 'timestamptz'],
  [VARIABLE_DECIMAL, 'string'],
  ['string date-time', 'timestamptz'],
  ['string date', 'date'],
])

const plainTypes: Readonly<Record<string, string>> = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'binary',
}

function findLogicalType(schema: ConnectSchema): string | undefined {
  const type = scalarTypeOf(schema)
  if (type === scalarTypes.uint64) return 'decimal(20, 0)'
  if (type?.kind === 'timestamp') return type.zone === 'utc' ? 'timestamptz' : 'timestamp'
  if (type?.kind === 'date' || type?.kind === 'time') return type.kind
  return textTypes.get(schema.name) ?? textTypes.get(`${schema.type} ${detailsOf(schema)?.logicalType}`)
}

/** Returns undefined if a schemaless value reveals no type: null, or an array or object with nothing else in it. */
export function findShape(schema: ConnectSchema | null, value: ConnectValue): Shape | undefined {
  return schema === null ? inferShape(value, 0) : declareShape(schema, [], { count: 0 })
}

function declareShape(schema: ConnectSchema, around: readonly (readonly Field[])[], visited: { count: number }): Shape {
  // A short schema that uses its named types repeatedly can expand exponentially.
  if (++visited.count > COLUMNS_MAX) throw new DataError(`the schema has more than ${COLUMNS_MAX} fields`)
  const declare = (type: string, children = NO_CHILDREN): Shape => ({
    type,
    isDeclared: true,
    children,
    aliases: detailsOf(schema)?.aliases,
  })
  if (logicalTypeOf(schema) === 'decimal')
    return declare(decimalType(schema.parameters?.['connect.decimal.precision'], scaleOf(schema)))
  const primitive = findLogicalType(schema) ?? plainTypes[schema.type]
  if (primitive !== undefined) return declare(primitive)
  const { fields = [] } = schema
  if (around.length >= DEPTH_MAX || around.includes(fields) || (schema.type === 'struct' && fields.length === 0))
    return declare('string')
  // The elements of a declared array or map without a schema of their own may have any type, so they are JSON.
  const inner = (part?: ConnectSchema | null) => declareShape(part ?? { type: 'string' }, [...around, fields], visited)
  if (schema.type === 'struct')
    return declare('struct', new Map(fields.map((field) => [field.name, inner(field.schema)])))
  if (schema.type === 'array') return declare('list', new Map([['element', inner(schema.valueSchema)]]))
  return declare(
    'map',
    new Map([
      ['key', inner(schema.keySchema)],
      ['value', inner(schema.valueSchema)],
    ]),
  )
}

function decimalType(declared: string | undefined, scale: number): string {
  const precision = Math.max(Number(declared ?? PRECISION_MAX), scale, 1)
  return scale >= 0 && Number.isInteger(precision) && precision <= PRECISION_MAX
    ? `decimal(${precision}, ${scale})`
    : 'string'
}

const inferred = (type: string, children = NO_CHILDREN): Shape => ({ type, isDeclared: false, children })

function inferShape(value: ConnectValue, depth: number): Shape | undefined {
  if (value === null || value === undefined) return undefined
  if (depth >= DEPTH_MAX || !(Array.isArray(value) || isPlainObject(value))) return inferred(inferPrimitive(value))
  const children = new Map<string, Shape>()
  for (const [key, item] of Object.entries(value)) {
    const name = Array.isArray(value) ? 'element' : key
    const shape = inferShape(item, depth + 1)
    if (shape !== undefined) children.set(name, unite(children.get(name), shape))
  }
  return children.size === 0 ? undefined : inferred(Array.isArray(value) ? 'list' : 'struct', children)
}

function inferPrimitive(value: ConnectValue): string {
  if (typeof value === 'number') return value === (value | 0) ? 'int' : Number.isSafeInteger(value) ? 'long' : 'double'
  if (typeof value === 'bigint') return 'long'
  if (typeof value === 'boolean') return 'boolean'
  if (value instanceof TypedNumber) return value.type.startsWith('int') ? 'int' : 'double'
  if (value instanceof Decimal) return decimalType(undefined, value.scale)
  if (value instanceof Date) return 'timestamptz'
  return ArrayBuffer.isView(value) ? 'binary' : 'string'
}

const NUMBERS = ['int', 'long', 'double']

/** Returns a shape for two elements of an array. It may change the first one. */
function unite(one: Shape | undefined, other: Shape): Shape {
  if (one === undefined) return other
  if (one.type !== other.type) {
    const ranks = [NUMBERS.indexOf(one.type), NUMBERS.indexOf(other.type)]
    return inferred(ranks.includes(-1) ? 'string' : NUMBERS[maxOf(ranks)]!)
  }
  for (const [name, child] of other.children)
    (one.children as Map<string, Shape>).set(name, unite(one.children.get(name), child))
  return one
}

/** Returns the values that the given objects or arrays have for one child of their shape. */
export function descend(values: readonly ConnectValue[], { type }: Shape, name: string): ConnectValue[] {
  if (type === 'list') return values.flatMap((value) => (Array.isArray(value) ? value : []))
  return values.flatMap((value) => (isPlainObject(value) ? [value[name]] : []))
}

/** Whether a schemaless number, or a number in an array, does not fit into an integer column. */
export function hasFraction(value: ConnectValue): boolean {
  if (typeof value === 'number' || value instanceof TypedNumber) return !Number.isSafeInteger(Number(value))
  return Array.isArray(value) && value.some(hasFraction)
}
