/**
 * The placeholder that a change event has instead of a large (TOASTed) PostgreSQL value that an update did not change.
 * The source writes it, and the sinks recognize it. Debezium defines it for strings, bytes, maps, and arrays of strings
 * and integers. The other forms are Ottla's, because Debezium's null cannot be told from a real one.
 */
import { createHash } from 'node:crypto'
import { type ConnectSchema, type ConnectValue, Decimal, isPlainObject, logicalTypeOf } from '@ottla/connect-data'
import { DAY_MS } from '@ottla/java-compat/dates'
import { quoteJson } from '@ottla/java-compat/json'

export const DEFAULT_PLACEHOLDER = '__debezium_unavailable_value'
/** @deprecated Report the gap `LARGE_VALUE_LOST`. */
export const PLACEHOLDER_GAP =
  'the placeholder for an unchanged large (TOAST) value overwrites that value. In the source, set REPLICA IDENTITY FULL or add ReselectColumnsPostProcessor, and take a snapshot'
/** These bytes make a number of 34 digits. PostgreSQL never moves a `numeric` as short as that out of its row. */
const DECIMAL_BYTES = 14

/** Returns the bytes of `unavailable.value.placeholder`, which may be given as `hex:` followed by hexadecimal digits. */
export function placeholderBytes(setting: string): Buffer {
  return setting.startsWith('hex:') ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting)
}

/** Returns the placeholder for a field, or null if values of its type are never large. */
export function placeholderOf(schema: ConnectSchema, bytes: Buffer): ConnectValue {
  const text = bytes.toString()
  if (schema.type === 'map') return { [text]: text }
  if (schema.type === 'struct') {
    // A geometry or a decimal of variable scale.
    const partOf = ({ type, optional }: ConnectSchema) => (type === 'bytes' ? bytes : optional ? null : 0)
    return Object.fromEntries(schema.fields!.map((field) => [field.name, partOf(field.schema)]))
  }
  switch (logicalTypeOf(schema) ?? schema.type) {
    case 'string':
      return text
    case 'bytes':
      return bytes
    case 'decimal':
      return new Decimal(BigInt(`0x0${bytes.toString('hex', 0, DECIMAL_BYTES)}`), scaleOf(schema))
    case 'float64':
      return Buffer.concat([bytes], 8).readDoubleBE()
    case 'array':
      return placeholderItems(schema.valueSchema!, bytes)
    default:
      return null
  }
}

/** Items that are too small for the placeholder each hold a byte, a digit or a bit of it. */
function placeholderItems(item: ConnectSchema, bytes: Buffer): ConnectValue[] {
  switch (logicalTypeOf(item) ?? item.type) {
    case 'struct':
    case 'map':
    case 'string':
    case 'bytes':
    case 'array':
      return [placeholderOf(item, bytes)]
    case 'boolean':
      return [...bytes].flatMap((byte) => Array.from({ length: 8 }, (_, bit) => ((byte << bit) & 0x80) !== 0))
    case 'decimal':
      return Array.from(bytes, (byte) => new Decimal(BigInt(byte % 10), scaleOf(item)))
    case 'date':
      return Array.from(bytes, (byte) => new Date(byte * DAY_MS))
    case 'time':
    case 'timestamp':
      return Array.from(bytes, (byte) => new Date(byte))
    default:
      return [...new Int8Array(bytes)]
  }
}

function scaleOf({ parameters }: ConnectSchema): number {
  return Number(parameters?.scale ?? 0)
}

/** Returns the placeholder for an `hstore` that is represented as JSON. */
export function hstorePlaceholder(bytes: Buffer): string {
  const quoted = quoteJson(bytes.toString())
  return `{${quoted}:${quoted}}`
}

/** Returns the placeholder for a UUID: a version 3 UUID, like that of Java's `UUID.nameUUIDFromBytes`. */
export function uuidPlaceholder(bytes: Buffer): string {
  const hash = createHash('md5').update(bytes).digest()
  hash[6] = (hash[6]! & 0x0f) | 0x30
  hash[8] = (hash[8]! & 0x3f) | 0x80
  return hash.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** Returns a test for the placeholder, or undefined if a field with this schema cannot hold one. */
export function placeholderTest(schema: ConnectSchema, bytes: Buffer): ((value: ConnectValue) => boolean) | undefined {
  const item = schema.valueSchema ?? schema
  const isOtherStruct = item.type === 'struct' && !item.fields?.some(({ name }) => name === 'wkb' || name === 'value')
  const usual = isOtherStruct || bytes.length === 0 ? null : placeholderOf(schema, bytes)
  if (usual === null) return undefined
  const forms: ConnectValue[] = [usual]
  // Some converters drop the names of schemas, so any string may be an hstore or a UUID.
  if (schema.type === 'string') {
    const hstore = hstorePlaceholder(bytes)
    return (value) => value === usual || value === hstore
  }
  if (schema.type === 'array' && item.type === 'string')
    forms.push([hstorePlaceholder(bytes)], [uuidPlaceholder(bytes)])
  return (value) => forms.some((form) => matches(form, value))
}

/** Compares a value with a placeholder. A converter may have changed the class of a number, of bytes or of a map. */
function matches(form: ConnectValue, value: ConnectValue): boolean {
  if (form === null) return true
  if (value === null || value === undefined) return false
  if (typeof form === 'number') return form === Number(value)
  if (typeof form !== 'object') return form === value
  if (form instanceof Uint8Array) return value instanceof Uint8Array && Buffer.compare(form, value) === 0
  if (form instanceof Date) return value instanceof Date && form.getTime() === value.getTime()
  if (form instanceof Decimal)
    return value instanceof Decimal && form.unscaled === value.withScale(form.scale)?.unscaled
  if (Array.isArray(form))
    return Array.isArray(value) && value.length === form.length && form.every((one, at) => matches(one, value[at]))
  const partOf = (name: string) => (value instanceof Map ? value.get(name) : isPlainObject(value) ? value[name] : null)
  return Object.entries(form as object).every(([name, part]) => matches(part, partOf(name)))
}
