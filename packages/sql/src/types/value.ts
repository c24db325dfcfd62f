import type { SqlDecimal } from './decimal.ts'

/**
 * A SQL value at run time. Values are never changed after they are created. Each type has one representation:
 *
 * | type | representation |
 * |---|---|
 * | BOOLEAN, STRING | `boolean`, `string` |
 * | INTEGER, DOUBLE | `number` |
 * | BIGINT | a `number` if it is a safe integer, and otherwise a `bigint`, so that `===` compares two of them |
 * | DECIMAL | `SqlDecimal`, with the scale of its type |
 * | BYTES | `Uint8Array` |
 * | DATE | a `number` of days since 1970-01-01 |
 * | TIME, TIMESTAMP | a `number` of milliseconds since midnight, or since 1970-01-01 in UTC |
 * | ARRAY | an array |
 * | MAP | a `Map` |
 * | STRUCT | an array with one value for each field of its type |
 */
export type Value = null | boolean | number | bigint | string | SqlDecimal | Uint8Array | readonly Value[] | MapValue

/** The value of a MAP. */
export interface MapValue extends ReadonlyMap<Value, Value> {}

/** One value for each column. */
export type Row = readonly Value[]

/** Wraps an integer around to 64 bits, and returns it in the representation of a BIGINT. */
export function toBigintValue(integer: bigint): number | bigint {
  const wrapped = BigInt.asIntN(64, integer)
  const number = Number(wrapped)
  return Number.isSafeInteger(number) ? number : wrapped
}
