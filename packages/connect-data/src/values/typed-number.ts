import { shareClass } from '../shared-class.ts'

/** The numeric types that a TypedNumber can carry. An int64 needs no wrapper. */
export type NumberType = 'int8' | 'int16' | 'int32' | 'float32' | 'float64'

/**
 * A number that carries its Connect type, for schemaless values. It behaves like a number in arithmetic, strings and
 * JSON. For `typeof` and `===`, convert it with `Number(value)`.
 */
export class TypedNumber extends Number {
  static {
    shareClass(TypedNumber, 'TypedNumber')
  }

  readonly type: NumberType

  constructor(type: NumberType, value: number) {
    super(value)
    this.type = type
  }
}

/**
 * Marks a schemaless number as a float64. It returns a TypedNumber only for integers such as 1.0, which would otherwise
 * be treated as int64.
 */
export function float64(value: number): number | TypedNumber {
  return isInt64(value) ? new TypedNumber('float64', value) : value
}

/** Returns an int64 value: a number if it is a safe integer, and otherwise a bigint. */
export function int64(value: bigint | number): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number + 0 : BigInt(value)
}

/** Marks a schemaless number as an int32. */
export function int32(value: number): TypedNumber {
  return new TypedNumber('int32', value)
}

/** Whether a schemaless number is treated as an int64 rather than a float64. */
export function isInt64(value: number): boolean {
  return Number.isSafeInteger(value) && !Object.is(value, -0)
}
