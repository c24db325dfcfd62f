import { type Json, JsonNumber } from '@ottla/java-compat/json'
import type { AvroType } from '../type.ts'
import { DECIMAL_DIGITS_MAX } from './limits.ts'

export interface DecimalType {
  readonly kind: 'decimal'
  readonly precision: number
  readonly scale: number
  /** The size of the underlying `fixed`; `undefined` for `bytes`. */
  readonly size: number | undefined
}

export interface TemporalType {
  readonly kind: 'date' | 'time' | 'timestamp' | 'local-timestamp'
  /** The fractional digits of a second: 3 for milliseconds, 6 for microseconds, 9 for nanoseconds. */
  readonly digits: number
}

export type LogicalType = DecimalType | TemporalType | { readonly kind: 'uuid' }

const temporalTypes = new Map<string, TemporalType>([
  ['int date', { kind: 'date', digits: 0 }],
  ['int time-millis', { kind: 'time', digits: 3 }],
  ['long time-micros', { kind: 'time', digits: 6 }],
  ['long timestamp-millis', { kind: 'timestamp', digits: 3 }],
  ['long timestamp-micros', { kind: 'timestamp', digits: 6 }],
  ['long timestamp-nanos', { kind: 'timestamp', digits: 9 }],
  ['long local-timestamp-millis', { kind: 'local-timestamp', digits: 3 }],
  ['long local-timestamp-micros', { kind: 'local-timestamp', digits: 6 }],
  ['long local-timestamp-nanos', { kind: 'local-timestamp', digits: 9 }],
])

/**
 * Returns the logical type that affects how a type's values are represented. As the specification requires, an unknown,
 * misplaced or invalid one is ignored. A `uuid` on a string needs no conversion, so it is not reported either.
 */
export function logicalTypeOf(type: AvroType): LogicalType | undefined {
  const name = type.kind === 'union' ? undefined : type.properties.get('logicalType')
  if (typeof name !== 'string') return undefined
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return temporalTypes.get(`${type.kind} ${name}`)
  const size = type.kind === 'fixed' ? type.size : undefined
  if (name === 'uuid') return size === 16 ? { kind: 'uuid' } : undefined
  if (name !== 'decimal') return undefined
  const precision = integerOf(type.properties.get('precision'))
  const scale = type.properties.has('scale') ? integerOf(type.properties.get('scale')) : 0
  const digitsMax = size === undefined ? DECIMAL_DIGITS_MAX : Math.floor((8 * size - 1) * Math.log10(2))
  const isValid =
    precision > 0 && precision <= Math.min(digitsMax, DECIMAL_DIGITS_MAX) && scale >= 0 && scale <= precision
  return isValid ? { kind: 'decimal', precision, scale, size } : undefined
}

function integerOf(json: Json | undefined): number {
  return json instanceof JsonNumber && json.isWhole ? Number(json.text) : Number.NaN
}

export function formatUuid(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

export function parseUuid(text: string): Buffer | undefined {
  return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text)
    ? Buffer.from(text.replaceAll('-', ''), 'hex')
    : undefined
}
