import {
  type ConnectSchema,
  type ConnectValue,
  detailsOf,
  fieldOf,
  isPlainObject,
  JsonValueReader,
  parseJson,
  setOwn,
  TypedNumber,
} from '@ottla/connect-data'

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

function parse(text: string): ConnectValue {
  return toOrdinary(readJson(parseJson(text, 'value')), null)
}
