import { TypedNumber } from './typed-number.ts'
import type { ConnectValue } from './value.ts'

/**
 * Replaces every TypedNumber in a value with a plain number. Arrays and objects are copied only if they contain one.
 */
export function plain(value: ConnectValue): ConnectValue {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof TypedNumber) return Number(value)
  if (Array.isArray(value)) {
    const items = value.map(plain)
    return items.some((item, index) => item !== value[index]) ? items : value
  }
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [plain(key), plain(item)]))
  const prototype = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) return value
  const entries = Object.entries(value as object).map(([name, item]) => [name, plain(item)] as const)
  return entries.some(([name, item]) => item !== (value as Record<string, ConnectValue>)[name])
    ? Object.fromEntries(entries)
    : value
}
