import { SimpleDateFormat } from '@ottla/java-compat/dates'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import { Decimal } from './decimal.ts'
import { millisecondsOf } from './far-date.ts'
import { type ConnectSchema, logicalTypeOf } from './schema.ts'
import { schemaOfStruct } from './struct.ts'
import { TypedNumber } from './typed-number.ts'
import type { ConnectValue } from './value.ts'
import { kindOfValue } from './value-kind.ts'

/** The format of Java's `Date.toString`. Java uses the JVM's time zone, whereas this always uses UTC. */
const dateFormat = new SimpleDateFormat('EEE MMM dd HH:mm:ss z y')

/** Formats a value like Java's `toString`, which is what StringConverter writes. */
export function javaText(value: ConnectValue, schema: ConnectSchema | null): string {
  if (value === null || value === undefined) return 'null'
  if (typeof value === 'string') return value
  const type = schema === null || logicalTypeOf(schema) !== undefined ? undefined : schema.type
  if (typeof value === 'number' && type !== undefined) return numberText(value, type)
  const kind = kindOfValue(value)
  switch (kind) {
    case 'array':
      return `[${(value as readonly ConnectValue[]).map((item) => javaText(item, schema?.valueSchema ?? null)).join(', ')}]`
    case 'bytes':
      return value instanceof DataView ? bufferText(value) : `[B@${hashOf(value as Uint8Array).toString(16)}`
    case 'date':
      return dateFormat.format(millisecondsOf(value as Date))
    case 'struct':
      return structText(value as Fields, schemaOfStruct(value as object)!)
    case 'map':
      if (schema?.type === 'struct' && !(value instanceof Map)) return structText(value as Fields, schema)
      return mapText(value instanceof Map ? [...value] : Object.entries(value as Fields), schema)
    default:
      if (value instanceof Decimal || typeof value === 'boolean' || kind === 'other') return String(value)
      return numberText(value instanceof TypedNumber ? Number(value) : (value as number | bigint), kind)
  }
}

type Fields = Readonly<Record<string, ConnectValue>>

function numberText(value: number | bigint, kind: string): string {
  if (kind === 'float32') return formatFloat(Number(value))
  return kind === 'float64' ? formatDouble(Number(value)) : String(value)
}

function structText(value: Fields, schema: ConnectSchema): string {
  const fields = (schema.fields ?? []).flatMap(({ name, schema: field }) => {
    const own = Object.hasOwn(value, name) ? value[name] : null
    return own === null || own === undefined ? [] : [`${name}=${javaText(own, field)}`]
  })
  return `Struct{${fields.join(',')}}`
}

function mapText(entries: readonly (readonly [ConnectValue, ConnectValue])[], schema: ConnectSchema | null): string {
  const texts = entries.map(
    ([key, value]) => `${javaText(key, schema?.keySchema ?? null)}=${javaText(value, schema?.valueSchema ?? null)}`,
  )
  return `{${texts.join(', ')}}`
}

function bufferText({ byteLength }: DataView): string {
  return `java.nio.HeapByteBuffer[pos=0 lim=${byteLength} cap=${byteLength}]`
}

/**
 * Hashes the bytes. Java prints an array's identity hash, but a content hash at least shows whether two arrays are
 * equal.
 */
function hashOf(bytes: Uint8Array): number {
  let hash = 1
  for (const byte of bytes) hash = (31 * hash + byte) | 0
  return hash >>> 0
}
