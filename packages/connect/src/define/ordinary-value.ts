import {
  type ConnectSchema,
  type ConnectValue,
  detailsOf,
  fieldOf,
  isPlainObject,
  JsonValueReader,
  kindOfValue,
  parseJson,
  setOwn,
  TypedNumber,
} from '@ottla/connect-data'

const DEPTH_MAX = 1_000

const readJson = new JsonValueReader({ replacesNull: false, keepsLargeIntegers: true, keepsNumbers: true }).readerOf(
  null,
)

/**
 * Returns a copy of a value without Connect's wrappers: numbers are plain, structs are objects, and JSON that a schema
 * keeps as text is parsed.
 */
export function toOrdinary(value: ConnectValue, schema: ConnectSchema | null | undefined): ConnectValue {
  if (typeof value === 'string' && schema && detailsOf(schema)?.json === 'text') return parse(value)
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof TypedNumber) return Number(value)
  if (Array.isArray(value)) return value.map((item) => toOrdinary(item, schema?.valueSchema))
  if (value instanceof Map)
    return new Map(
      [...value].map(([key, item]) => [toOrdinary(key, schema?.keySchema), toOrdinary(item, schema?.valueSchema)]),
    )
  if (!isPlainObject(value)) return value
  const copy = {}
  for (const [index, [name, item]] of Object.entries(value).entries()) {
    const inOrder = schema?.fields?.[index]
    const field = inOrder?.name === name ? inOrder : schema && fieldOf(schema, name)
    const isRest = field && detailsOf(field.schema)?.json === 'rest'
    if (!isRest) setOwn(copy, name, toOrdinary(item, field?.schema ?? schema?.valueSchema))
    else if (typeof item === 'string') for (const entry of Object.entries(parse(item) ?? {})) setOwn(copy, ...entry)
  }
  return copy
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

function parse(text: string): ConnectValue {
  return toOrdinary(readJson(parseJson(text, 'value')), null)
}
