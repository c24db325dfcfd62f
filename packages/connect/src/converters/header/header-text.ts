import type { ConnectSchema } from '@ottla/connect-data'
import {
  bytesOf,
  type ConnectValue,
  DataError,
  described,
  getOwn,
  isoText,
  javaText,
  kindOfValue,
  schemaOfStruct,
} from '@ottla/connect-data'

/** Formats a header value as a JSON-like string. Nested strings are quoted, and a top-level string is not. */
export function formatHeader(value: ConnectValue, schema: ConnectSchema | null, isInside = false): string {
  const kind = kindOfValue(value)
  switch (kind) {
    case 'string':
      return isInside ? quoted(value as string) : (value as string)
    case 'bytes':
      return isInside ? quoted(bytesOf(value)!.toString('base64')) : bytesOf(value)!.toString('base64')
    case 'date':
      return isoText(value as Date)
    case 'array': {
      const itemSchema = schema?.valueSchema ?? null
      return `[${(value as readonly ConnectValue[]).map((item) => formatHeader(item, itemSchema, true)).join(',')}]`
    }
    case 'struct':
    case 'map':
      return objectText(value as object, schemaOfStruct(value as object) ?? schema)
    case 'bigint':
      return String(value)
    case 'other':
      throw new DataError(`${described(value)} cannot be written into a header`)
    default:
      return javaText(value, schema)
  }
}

function objectText(value: object, schema: ConnectSchema | null): string {
  if (schema?.type === 'struct' && !(value instanceof Map)) {
    const fields = (schema.fields ?? []).map(
      ({ name, schema: field }) =>
        `${quoted(name)}:${formatHeader(getOwn(value as never, name) ?? field.default ?? null, field, true)}`,
    )
    return `{${fields.join(',')}}`
  }
  const entries: readonly (readonly [ConnectValue, ConnectValue])[] =
    value instanceof Map ? [...value] : Object.entries(value)
  const texts = entries.map(
    ([key, item]) =>
      `${formatHeader(key, schema?.keySchema ?? null, true)}:${formatHeader(item, schema?.valueSchema ?? null, true)}`,
  )
  return `{${texts.join(',')}}`
}

function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`
}
