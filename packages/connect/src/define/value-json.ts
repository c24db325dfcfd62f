import { type ConnectSchema, type ConnectValue, JsonWriter } from '@ottla/connect-data'
import { restoreNumbers } from './ordinary-value.ts'

/** The worker and a bundled plug-in have their own copies of this module. The property survives `{ ...record }`. */
export const EXACT_VALUE = Symbol.for('@ottla/connect/exact-value')

/** A sink's record, which has the converter's value too if the worker has replaced numbers in it. */
export interface WithExactValue {
  [EXACT_VALUE]?: { readonly value: ConnectValue; isUsed: boolean }
}

const writer = new JsonWriter({ writesNumericDecimals: true, replacesNull: 'required' })

/**
 * Returns a record's value as JSON, with all digits of its numbers, as the HTTP sink sends it. `JSON.stringify` throws
 * for a 64-bit integer, and writes a decimal as a string. Bytes become Base64, and a timestamp becomes milliseconds.
 * A `Date` without a schema becomes an ISO string.
 *
 * @example
 * ```ts
 * import { formatValueAsJson, type SinkRecord } from '@ottla/connect'
 *
 * declare const records: SinkRecord[]
 * const body = `[${records.map(formatValueAsJson).join(',')}]`
 * ```
 */
export function formatValueAsJson(record: {
  /** The value of the record. */
  readonly value: unknown
  /** Its schema, or null if it has none. */
  readonly valueSchema: ConnectSchema | null
}): string {
  if (record.value === null) return 'null'
  const exact = (record as WithExactValue)[EXACT_VALUE]
  if (exact !== undefined) exact.isUsed = true
  return writer.writerOf(record.valueSchema)(restoreNumbers(record.value as ConnectValue, exact?.value))
}
