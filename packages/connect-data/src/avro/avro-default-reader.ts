import { type Json, JsonNumber } from '@ottla/serdes/formats'
import { dateOfNumber, decimalOfBytes } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import { int64 } from '../values/typed-number.ts'
import type { ConnectValue } from '../values/value.ts'
import { UNION } from './avro-names.ts'

const DAY_MS = 86_400_000

/**
 * Converts a default in an Avro schema to a Connect value. Returns undefined if it does not fit its type, which Avro
 * tolerates as long as the default is not needed.
 */
export function readDefault(json: Json, schema: ConnectSchema | null | undefined): ConnectValue {
  if (json === null) return schema?.optional ? null : undefined
  switch (schema?.type) {
    case 'boolean':
    case 'string':
      return typeof json === schema.type ? (json as string | boolean) : undefined
    case 'bytes':
      return typeof json === 'string' ? bytesDefault(Buffer.from(json, 'latin1'), schema) : undefined
    case 'float32':
    case 'float64': {
      const text = json instanceof JsonNumber ? json.text : /^(NaN|-?Infinity)$/.exec(String(json))?.[0]
      return text === undefined ? undefined : schema.type === 'float32' ? Math.fround(Number(text)) : Number(text)
    }
    case 'array':
      return Array.isArray(json) ? complete(json.map((item) => readDefault(item, schema.valueSchema))) : undefined
    case 'map':
      if (!(json instanceof Map)) return undefined
      return objectOf([...json].map(([name, item]) => [name, readDefault(item, schema.valueSchema)]))
    case 'struct':
      return structDefault(json, schema)
    case undefined:
      return undefined
    default:
      return json instanceof JsonNumber ? integerDefault(json, schema!) : undefined
  }
}

/** Reads the property `connect.default`, in which older releases of Confluent's converter wrote bytes as Base64. */
export function readConnectDefault(json: Json, schema: ConnectSchema): ConnectValue {
  const isBase64 = typeof json === 'string' && json.length % 4 === 0 && /^[A-Za-z\d+/]+={1,2}$/.test(json)
  if (schema.type === 'bytes' && isBase64) return bytesDefault(Buffer.from(json, 'base64'), schema)
  return readDefault(json, schema)
}

function bytesDefault(bytes: Buffer, schema: ConnectSchema): ConnectValue {
  if (logicalTypeOf(schema) !== 'decimal') return bytes
  return bytes.length === 0 ? undefined : decimalOfBytes(bytes, schema)
}

function integerDefault({ isWhole, text }: JsonNumber, schema: ConnectSchema): ConnectValue {
  const value = numberCheck(schema.type)!(isWhole ? int64(BigInt(text)) : Math.trunc(Number(text)))
  const logical = logicalTypeOf(schema)
  if (value === undefined || logical === undefined || logical === 'decimal') return value
  return logical === 'time' && (value < 0 || value > DAY_MS) ? undefined : dateOfNumber(logical, value)
}

function structDefault(json: Json, { name, fields = [] }: ConnectSchema): ConnectValue {
  // A union has no default in Connect, and a recursive struct has no fields yet while its own defaults are read.
  if (!(json instanceof Map) || name === UNION || (fields.length === 0 && json.size > 0)) return undefined
  return objectOf(
    fields.map(({ name, schema }) => [
      name,
      json.has(name) ? readDefault(json.get(name), schema) : (schema.default ?? (schema.optional ? null : undefined)),
    ]),
  )
}

function complete(values: readonly ConnectValue[]): ConnectValue {
  return values.includes(undefined) ? undefined : values
}

function objectOf(entries: readonly (readonly [string, ConnectValue])[]): ConnectValue {
  return entries.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(entries)
}
