import type { Decimal } from './decimal.ts'
import type { TypedNumber } from './typed-number.ts'

/**
 * A key, value or header value as connectors see it. Plain JavaScript values are used wherever possible:
 *
 * ```text
 * int8, int16, int32       number
 * int64                    number, or bigint beyond 2^53
 * float32, float64         number
 * bytes                    Uint8Array
 * array                    array
 * map                      object, or a Map if some keys are not strings
 * struct                   object
 * Decimal                  Decimal
 * Date, Time, Timestamp    Date
 * ```
 *
 * Without a schema, the type is inferred from the value: a safe integer is an int64, and any other number is a float64.
 * Other numeric types, such as the float64 1.0, need a TypedNumber.
 */
export type ConnectValue =
  | null
  | undefined
  | boolean
  | number
  | bigint
  | string
  | TypedNumber
  | Decimal
  | Date
  | Uint8Array
  /** The equivalent of Java's ByteBuffer. */
  | DataView
  | readonly ConnectValue[]
  | ReadonlyMap<ConnectValue, ConnectValue>
  | { readonly [name: string]: ConnectValue }

/** Sets an own property. A plain assignment to `__proto__` would change the object's prototype instead. */
export function setOwn(object: object, name: string, value: ConnectValue): void {
  if (name === '__proto__') {
    Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true })
  } else {
    ;(object as Record<string, ConnectValue>)[name] = value
  }
}

/** Returns an own property of an object, ignoring inherited ones. */
export function getOwn(object: Readonly<Record<string, ConnectValue>>, name: string): ConnectValue {
  return Object.hasOwn(object, name) ? object[name] : undefined
}
