import { SqlDecimal } from './decimal.ts'
import type { Value } from './value.ts'

/** Estimates the heap size of a value. */
export function estimateSize(value: Value): number {
  if (typeof value === 'string') return 24 + 2 * value.length
  if (typeof value !== 'object' || value === null) return 16
  if (value instanceof SqlDecimal) return 64
  if (value instanceof Uint8Array) return 128 + value.length
  let size = 64
  for (const element of value) size += estimateSize(element)
  return size
}
