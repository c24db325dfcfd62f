import { type ConnectSchema, type ConnectValue, JsonWriter } from '@ottla/connect-data'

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
  return record.value === null ? 'null' : writer.writerOf(record.valueSchema)(record.value as ConnectValue)
}
