/** Recognizes the placeholder that Debezium writes for a large value that an update did not change. */
import type { Gap } from '@ottla/platform/gaps'
import type { Value } from '../../types/value.ts'

export const FULL_IDENTITY = 'Run ALTER TABLE ... REPLICA IDENTITY FULL in PostgreSQL'
const UNAVAILABLE = '__debezium_unavailable_value'
const UNAVAILABLE_BYTES = Buffer.from(UNAVAILABLE)

export function isUnavailable(value: Value): boolean {
  if (Array.isArray(value)) return value.length === 1 && isUnavailable(value[0])
  return value === UNAVAILABLE || (value instanceof Uint8Array && UNAVAILABLE_BYTES.equals(value))
}

export function describeLostValue(column: string): Gap {
  const detail = `an update lacks the unchanged value of ${column}`
  return { code: 'LARGE_VALUE_LOST', subject: column, detail, remedy: FULL_IDENTITY }
}
