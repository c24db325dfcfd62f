import { Decimal } from './decimal.ts'
import { schemaOfStruct } from './struct.ts'
import { isInt64, type NumberType, TypedNumber } from './typed-number.ts'
import type { ConnectValue } from './value.ts'

/** The type inferred from a value without its schema. `other` means that Connect has no type for it. */
export type ValueKind =
  | 'null'
  | NumberType
  | 'int64'
  | 'boolean'
  | 'string'
  | 'bytes'
  | 'decimal'
  | 'date'
  | 'array'
  | 'map'
  | 'struct'
  /** An integer outside the int64 range, or a boxed BigInt. No schema type matches it. */
  | 'bigint'
  | 'other'

export function kindOfValue(value: ConnectValue): ValueKind {
  switch (typeof value) {
    case 'number':
      return isInt64(value) ? 'int64' : 'float64'
    case 'string':
    case 'boolean':
      return typeof value as 'string' | 'boolean'
    case 'bigint':
      return BigInt.asIntN(64, value) === value ? 'int64' : 'bigint'
    case 'undefined':
      return 'null'
    case 'object':
      return value === null ? 'null' : kindOfObject(value)
    default:
      return 'other'
  }
}

function kindOfObject(value: object): ValueKind {
  if (Array.isArray(value)) return 'array'
  const prototype = Object.getPrototypeOf(value)
  if (prototype === Object.prototype || prototype === null || value instanceof Map) return 'map'
  if (schemaOfStruct(value) !== undefined) return 'struct'
  if (value instanceof Uint8Array || value instanceof DataView) return 'bytes'
  if (value instanceof TypedNumber) return value.type
  if (value instanceof Decimal) return 'decimal'
  if (value instanceof Date) return 'date'
  return value instanceof BigInt ? 'bigint' : 'other'
}

/** Describes a value briefly for an error message, without quoting strings or other possibly sensitive content. */
export function described(value: ConnectValue): string {
  const kind = kindOfValue(value)
  if (kind === 'null') return 'null'
  if (kind === 'other') return `a value of the class ${value?.constructor?.name ?? typeof value}`
  if (kind === 'boolean' || typeof value === 'bigint' || typeof value === 'number') return `the ${kind} ${value}`
  return value instanceof TypedNumber ? `the ${kind} ${Number(value)}` : `a value of the kind ${kind}`
}
