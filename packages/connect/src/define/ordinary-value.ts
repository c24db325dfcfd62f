import {
  type ConnectSchema,
  type ConnectValue,
  Decimal,
  detailsOf,
  fieldOf,
  getOwn,
  int64,
  isPlainObject,
  JsonValueReader,
  kindOfValue,
  parseJson,
  Struct,
  schemaOfStruct,
  setOwn,
  TypedNumber,
} from '@ottla/connect-data'
import { withDetails } from '@ottla/connect-data/internal'

const DEPTH_MAX = 1_000

const readJson = new JsonValueReader({ replacesNull: false, keepsLargeIntegers: true, keepsNumbers: true }).readerOf(
  null,
)

export interface OrdinaryOptions {
  /** Whether the copy must still match its schema, so that JSON text stays text and a Struct stays a Struct. */
  readonly keepsSchema?: boolean
  /** Whether a Decimal without a schema, which is a JSON number with many digits, stays a Decimal. */
  readonly keepsDecimals?: boolean
  readonly onReplaced?: (wrapper: TypedNumber | Decimal, ordinary: number | bigint) => void
}

/**
 * Returns a copy of a value without Connect's wrappers: numbers are plain, structs are objects, and JSON that a schema
 * keeps as text is parsed.
 */
export function toOrdinary(
  value: ConnectValue,
  given: ConnectSchema | null | undefined,
  options: OrdinaryOptions,
): ConnectValue {
  if (typeof value === 'string' && !options.keepsSchema && given && detailsOf(given)?.json === 'text')
    return parse(value, options)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => toOrdinary(item, given?.valueSchema, options))
  if (!isPlainObject(value)) return copyInstance(value, given, options)
  const own = schemaOfStruct(value)
  const schema = given ?? own
  const copy = {}
  let index = 0
  for (const name of Object.keys(value)) {
    const item = value[name]!
    const inOrder = schema?.fields?.[index++]
    const field = inOrder?.name === name ? inOrder : schema && fieldOf(schema, name)
    const isRest = !options.keepsSchema && field && detailsOf(field.schema)?.json === 'rest'
    if (!isRest) setOwn(copy, name, toOrdinary(item, field?.schema ?? schema?.valueSchema, options))
    else if (typeof item === 'string')
      for (const entry of Object.entries(parse(item, options) ?? {})) setOwn(copy, ...entry)
  }
  return own && options.keepsSchema ? new Struct(own, copy) : copy
}

function copyInstance(
  value: ConnectValue,
  schema: ConnectSchema | null | undefined,
  options: OrdinaryOptions,
): ConnectValue {
  if (value instanceof TypedNumber || (value instanceof Decimal && !schema && !options.keepsDecimals)) {
    const ordinary = unwrap(value)
    options.onReplaced?.(value, ordinary)
    return ordinary
  }
  if (value instanceof Date) {
    const details = detailsOf(value)
    return details ? withDetails(new Date(value), details) : new Date(value)
  }
  // The `slice` of a Buffer would share its memory.
  if (value instanceof Uint8Array) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice()
  if (!(value instanceof Map)) return value
  return new Map(
    [...value].map(([key, item]) => [
      toOrdinary(key, schema?.keySchema, options),
      toOrdinary(item, schema?.valueSchema, options),
    ]),
  )
}

function unwrap(wrapper: TypedNumber | Decimal): number | bigint {
  if (!(wrapper instanceof Decimal)) return Number(wrapper)
  return wrapper.scale === 0 ? int64(wrapper.unscaled) : wrapper.toNumber()
}

/** Puts the wrappers of `exact` back wherever `value` still has their ordinary number. It changes neither argument. */
export function restoreNumbers(value: ConnectValue, exact: ConnectValue | undefined): ConnectValue {
  if (typeof exact !== 'object' || exact === null) return value
  if (exact instanceof TypedNumber || exact instanceof Decimal) return Object.is(value, unwrap(exact)) ? exact : value
  if (Array.isArray(value) && Array.isArray(exact)) return value.map((item, at) => restoreNumbers(item, exact[at]))
  if (value instanceof Map && exact instanceof Map)
    return new Map([...value].map(([key, item]) => [key, restoreNumbers(item, exact.get(key))]))
  if (!isPlainObject(value) || !isPlainObject(exact)) return value
  const own = schemaOfStruct(value)
  const copy = {}
  for (const [name, item] of Object.entries(value)) setOwn(copy, name, restoreNumbers(item, getOwn(exact, name)))
  return own ? new Struct(own, copy) : copy
}

/**
 * Replaces the objects for which Connect has no type, such as a driver's IDs and rows, as `JSON.stringify` would. It copies
 * only what it changes.
 */
export function fromOrdinary(value: unknown, path: string, depth = 0): ConnectValue {
  const given = value as ConnectValue
  if (typeof value !== 'object' && typeof value !== 'function' && typeof value !== 'symbol') return given
  if (depth > DEPTH_MAX)
    throw new TypeError(`the transform returned an object that contains itself, or has over ${DEPTH_MAX} levels`)
  if (Array.isArray(value)) {
    const items = value.map((item) => fromOrdinary(item, path, depth + 1))
    return items.every((item, at) => Object.is(item, value[at])) ? value : items
  }
  if (isPlainObject(given)) {
    const entries = Object.entries(given).map(
      ([name, item]) => [name, fromOrdinary(item, `${path}.${name}`, depth + 1)] as const,
    )
    return entries.every(([name, item]) => Object.is(item, given[name])) ? given : Object.fromEntries(entries)
  }
  if (kindOfValue(given) !== 'other') return given
  const object = Object(value) as { readonly toJSON?: unknown }
  if (typeof object.toJSON === 'function') return fromOrdinary(object.toJSON(), path, depth + 1)
  // `JSON.stringify` would turn a Set, or a promise that lacks its `await`, into an empty object.
  if (Object.prototype.toString.call(object) !== '[object Object]' || Object.keys(object).length === 0)
    throw new TypeError(
      `the transform returned a ${object.constructor.name} as ${path}. Convert it to a plain object, an array, a string or a number`,
    )
  return fromOrdinary({ ...object }, path, depth + 1)
}

function parse(text: string, options: OrdinaryOptions): ConnectValue {
  return toOrdinary(readJson(parseJson(text, 'value')), null, options)
}
