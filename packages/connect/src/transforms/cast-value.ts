import type { ConnectValue } from '@ottla/connect-data'
import {
  bytesOf,
  type ConnectSchema,
  DataError,
  Decimal,
  described,
  float64,
  int64,
  isoText,
  javaText,
  kindOfValue,
  logicalTypeOf,
  numberOfDate,
  type SchemaType,
  TypedNumber,
} from '@ottla/connect-data'
import { floatToInteger, narrowed, parseFloatLikeJava, parseInteger } from './java-cast.ts'
import type { OnLoss } from './side.ts'

/** The types that a value can be cast to. */
export const castTypes = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'] as const
export type CastType = (typeof castTypes)[number]

/** Casts a value by Java's rules: numbers are narrowed to fit, and every string except "true" is false. */
export function castValue(
  value: ConnectValue,
  schema: ConnectSchema | null,
  type: CastType,
  onLoss?: OnLoss,
): ConnectValue {
  if (value === null || value === undefined) return null
  const source = schema?.type ?? kindOfValue(value)
  if (!isCastable(source)) throw new DataError(`${described(value)} cannot be cast to ${type}`)
  if (type === 'string') return textOf(value, schema)
  const logical = schema === null ? undefined : logicalTypeOf(schema)
  const plain = logical === undefined || logical === 'decimal' ? value : numberOfDate(logical, value)
  const cast = type === 'boolean' ? booleanOf(plain) : numberOf(plain, source, type)
  if (cast === undefined) throw new DataError(`${described(value)} cannot be cast to ${type}`)
  if (cast === false && typeof plain === 'string' && /^(1|t|y|yes|on)$/i.test(plain))
    onLoss?.('Cast turns every string except "true" into false, even "1" or "yes". Keep such a field as a string')
  if (
    cast !== plain &&
    type[0] === 'i' &&
    typeof plain !== 'string' &&
    !(Math.abs(floatOf(plain)! - Number(cast)) <= 1)
  )
    onLoss?.(`Cast has changed a number that is outside the range of ${type}. Cast it to a wider type or to a string`)
  if (typeof cast === 'boolean' || schema !== null) return cast
  if (type === 'int64') return cast
  return type === 'float64' ? float64(Number(cast)) : new TypedNumber(type as 'int8', Number(cast))
}

function isCastable(type: string): boolean {
  return (castTypes as readonly string[]).includes(type) || type === 'bytes'
}

function textOf(value: ConnectValue, schema: ConnectSchema | null): string {
  if (value instanceof Date) return isoText(value)
  return bytesOf(value)?.toString('base64') ?? javaText(value, schema)
}

function booleanOf(value: ConnectValue): boolean | undefined {
  if (typeof value === 'boolean') return value
  if (typeof value === 'string') return value.toLowerCase() === 'true'
  const number = wholeOf(value, 64)
  return number === undefined ? undefined : number !== 0n
}

function numberOf(value: ConnectValue, source: SchemaType | string, type: CastType): number | bigint | undefined {
  if (type === 'float32' || type === 'float64') {
    const float = floatOf(value)
    return float === undefined ? undefined : type === 'float32' ? Math.fround(float) : float
  }
  const bits = Number(type.slice(3))
  const isText = typeof value === 'string'
  const whole = isText ? parseInteger(value, bits) : wholeOf(value, bits === 64 ? 64 : 32, source)
  return whole === undefined ? undefined : int64(narrowed(whole, bits))
}

function floatOf(value: ConnectValue): number | undefined {
  if (typeof value === 'string') return parseFloatLikeJava(value)
  if (typeof value === 'boolean') return value ? 1 : 0
  if (value instanceof Decimal) return value.toNumber()
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof TypedNumber
    ? Number(value)
    : undefined
}

function wholeOf(value: ConnectValue, bits: 32 | 64, source?: string): bigint | undefined {
  if (typeof value === 'boolean') return value ? 1n : 0n
  if (typeof value === 'bigint') return value
  if (value instanceof Decimal) return value.lowBits(64)
  if (typeof value !== 'number' && !(value instanceof TypedNumber)) return undefined
  const number = Number(value)
  const isFloat = source?.startsWith('float') ?? !Number.isSafeInteger(number)
  return isFloat ? floatToInteger(number, bits) : BigInt(number)
}
