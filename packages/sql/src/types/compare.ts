import { SqlDecimal } from './decimal.ts'
import { compareDecimals } from './decimal-math.ts'
import type { SqlType } from './sql-type.ts'
import type { MapValue, Value } from './value.ts'

/** Orders two values of one type. Neither may be null. */
export type Comparator = (a: Value, b: Value) => number

/** Returns the sort order of a type, or undefined for ARRAY, MAP and STRUCT. FALSE sorts before TRUE, and NaN sorts last. */
export function comparatorFor(type: SqlType): Comparator | undefined {
  switch (type.kind) {
    case 'ARRAY':
    case 'MAP':
    case 'STRUCT':
      return undefined
    case 'DECIMAL':
      return compareDecimals as Comparator
    case 'BYTES':
      return compareBytes as Comparator
    case 'DOUBLE':
      return compareDoubles as Comparator
    case 'STRING':
      return compareStrings as Comparator
    default:
      return compareIntegers as Comparator
  }
}

/** Returns a function that picks the larger (1) or smaller (-1) of two values of a sortable type, and skips nulls. */
export function createPicker(type: SqlType, direction: 1 | -1): (a: Value, b: Value) => Value {
  const compare = comparatorFor(type)
  if (compare === undefined) throw new TypeError(`${type.kind} values have no order.`)
  return (a, b) => (a === null || (b !== null && direction * compare(b, a) > 0) ? b : a)
}

function compareIntegers(a: number | bigint, b: number | bigint): number {
  return a < b ? -1 : a > b ? 1 : 0
}

function compareStrings(a: string, b: string): number {
  return a === b ? 0 : a < b ? -1 : 1
}

/** Compares like Java's `Double.compare`. */
function compareDoubles(a: number, b: number): number {
  if (a < b) return -1
  if (a > b) return 1
  if (Object.is(a, b)) return 0
  return Number.isNaN(a) || Object.is(b, -0) ? (Number.isNaN(b) ? -1 : 1) : -1
}

/** Compares like Java's `ByteBuffer`, whose bytes are signed. */
function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    if (a[i] !== b[i]) return (a[i]! ^ 0x80) - (b[i]! ^ 0x80)
  }
  return a.length - b.length
}

/** Returns whether two values of one type are equal. Null equals null, NaN equals NaN, and the order of a map is ignored. */
export function isEqualValue(a: Value, b: Value): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object') return Number.isNaN(a) && Number.isNaN(b)
  if (a === null || b === null) return false
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, index) => isEqualValue(item, b[index]))
  }
  if (a instanceof SqlDecimal) return b instanceof SqlDecimal && compareDecimals(a, b) === 0
  if (a instanceof Uint8Array) return b instanceof Uint8Array && Buffer.compare(a, b) === 0
  return b instanceof Map && isEqualMap(a as MapValue, b)
}

/** Like `isEqualValue`, but 0 differs from -0, also in an array. A row with only that change has still changed. */
export function isSameValue(a: Value, b: Value): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, index) => isSameValue(item, b[index]))
  return a === 0 ? Object.is(a, b) : isEqualValue(a, b)
}

function isEqualMap(a: MapValue, b: MapValue): boolean {
  if (a.size !== b.size) return false
  for (const [key, value] of a) {
    if (typeof key === 'object' && key !== null) return encodeIdentity(a) === encodeIdentity(b)
    const other = b.get(key)
    if (other === undefined || !isEqualValue(value, other)) return false
  }
  return true
}

/** Returns a key for a JavaScript Set or Map. Two values of one type have the same key if they are equal. */
export function identityOf(value: Value): Value {
  return typeof value === 'object' && value !== null ? encodeIdentity(value) : value
}

function encodeIdentity(value: Value): string {
  if (typeof value === 'string') return `${value.length}"${value}`
  if (typeof value !== 'object' || value === null || value instanceof SqlDecimal) return String(value)
  if (value instanceof Uint8Array) return `x${Buffer.from(value).toString('base64')}`
  if (Array.isArray(value)) return `[${value.map(encodeIdentity).join()}]`
  return `{${Array.from(value as MapValue, encodeIdentity)
    .sort()
    .join()}}`
}
