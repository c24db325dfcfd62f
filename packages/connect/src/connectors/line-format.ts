import { type ConnectValue, Decimal, detailsOf, FarDate, isPlainObject, JsonWriter } from '@ottla/connect-data'
import type { SinkRecord } from '../record.ts'

const original = new JsonWriter({ writesNumericDecimals: true, replacesNull: false })

/** Formats a record's value for the file sink: a struct, a map or an array as JSON, and anything else as a string. */
export function lineOf({ value, valueSchema }: Pick<SinkRecord, 'value' | 'valueSchema'>): string {
  if (!isPlainObject(value) && !Array.isArray(value) && !(value instanceof Map)) return String(value)
  if (valueSchema !== null && detailsOf(valueSchema)?.json !== undefined) return original.writerOf(valueSchema)(value)
  return jsonOf(value, valueSchema === null)
}

/** Differs from `JSON.stringify` for the values that it would lose. */
function jsonOf(value: ConnectValue, isSchemaless: boolean): string {
  if (typeof value === 'bigint' || (isSchemaless && value instanceof Decimal)) return String(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
  if (typeof value !== 'object') return JSON.stringify(value ?? null)
  if (value instanceof FarDate) return String(value.milliseconds)
  if (Array.isArray(value)) return `[${value.map((item) => jsonOf(item, isSchemaless)).join(',')}]`
  if (!(value instanceof Map) && !isPlainObject(value)) return JSON.stringify(value)
  let members = ''
  for (const [key, item] of value instanceof Map ? value : Object.entries(value)) {
    const name = isPlainObject(key) ? jsonOf(key, isSchemaless) : String(key)
    if (item !== undefined)
      members += `${members === '' ? '' : ','}${JSON.stringify(name)}:${jsonOf(item, isSchemaless)}`
  }
  return `{${members}}`
}
