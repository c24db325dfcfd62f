import { types } from 'node:util'
import type { Serializer } from './serde.ts'

const SHARED_BYTES_MIN = 4096
/** Many waiting records may hold one large buffer. They share its copy while the content stays the same. */
const largeCopies = new WeakMap<Uint8Array, Uint8Array>()

/** Copies a key or value that is serialized later, as far as its serializer allows. */
export function copyFor(serializer: Serializer<never> | undefined, value: unknown): unknown {
  return value != null && serializer?.copyValue !== undefined ? serializer.copyValue(value) : copyBytes(value)
}

/** Copies a `Buffer` or `Uint8Array`, and returns any other value unchanged. */
export function copyBytes<T>(value: T): T {
  if (typeof value !== 'object' || !types.isUint8Array(value) || value.length === 0) return value
  const isLarge = value.length >= SHARED_BYTES_MIN
  const earlier = isLarge ? largeCopies.get(value) : undefined
  if (earlier !== undefined && Buffer.compare(earlier, value) === 0) return earlier as T
  const copy = Buffer.isBuffer(value) ? Buffer.allocUnsafe(value.length) : new Uint8Array(value.length)
  copy.set(value)
  if (isLarge) largeCopies.set(value, copy)
  return copy as T
}

/**
 * Makes a deep copy of plain objects, Protobuf messages, arrays, maps, dates and bytes. Instances of other classes are
 * shared, because their getters may need private state. `structuredClone` would drop those getters.
 */
export function copyData(value: unknown): unknown {
  if (typeof value !== 'object') return value
  try {
    return copyOnce(value, new Map())
  } catch {
    // A getter threw, or the value is too deep. The serializer reports that if it needs this part of the value.
    return value
  }
}

function copyOnce(value: unknown, copies: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (ArrayBuffer.isView(value)) return copyBytes(value)
  if (!copies.has(value)) {
    // A cycle leads back to the original.
    copies.set(value, value)
    copies.set(value, copyObject(value, copies))
  }
  return copies.get(value)
}

function copyObject(value: object, copies: Map<object, unknown>): unknown {
  const prototype = Object.getPrototypeOf(value) as object | null
  // Names also match across realms, as in Jest.
  const className = prototype?.constructor?.name ?? 'Object'
  if (className === 'Array') return (value as unknown[]).map((item) => copyOnce(item, copies))
  if (className === 'Date' && types.isDate(value)) return new Date(value.getTime())
  if (className === 'Map' && types.isMap(value)) {
    return new Map([...value].map(([key, item]) => [key, copyOnce(item, copies)]))
  }
  const names = Object.keys(value)
  if (className !== 'Object' || names.length !== Object.getOwnPropertyNames(value).length) return value
  // A proxy and the result of `JSON.rawJSON` only look like plain objects.
  if (types.isProxy(value) || (prototype === null && 'rawJSON' in value)) return value
  const copy: Record<string, unknown> = { ...value }
  for (const name of names) copy[name] = copyOnce(copy[name], copies)
  return prototype === Object.prototype ? copy : Object.setPrototypeOf(copy, prototype)
}
