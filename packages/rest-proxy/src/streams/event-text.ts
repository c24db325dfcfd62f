import { bufferOf, type ShownRecord } from '@ottla/record-io'
import { z } from 'zod'
import { asBase64, asJson, asString } from '../records/decoding.ts'
import type { StreamQuery } from './stream-query.ts'

const dataType = z.enum(['JSON', 'STRING', 'BINARY']).nullable()

export const recordEventShape = z.object({
  topic: z.string(),
  partition: z.int(),
  offset: z.int(),
  timestamp: z.int(),
  key: z.unknown(),
  key_type: dataType,
  value: z.unknown(),
  value_type: dataType,
  headers: z.array(z.object({ name: z.string(), value: z.unknown(), value_type: dataType })),
})

type Format = StreamQuery['format']

/**
 * Matches control characters other than tabs and line breaks. They indicate binary data, such as a four-byte integer.
 */
const controlCharacter = /[^\t\n\r -\uFFFF]/

/** Formats a record as the single-line JSON data of its event. */
export function eventTextOf(record: ShownRecord, format: Format): string {
  const { topic, partition, offset, timestampMs } = record
  const key = fieldsOf('key', record.key, record.keyJson, format)
  const value = fieldsOf('value', record.value, record.valueJson, format)
  const headers = record.headers.map(
    (one) => `{"name":${JSON.stringify(one.key)},${fieldsOf('value', one.value, undefined, format)}}`,
  )
  const place = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset}`
  return `{${place},"timestamp":${timestampMs},${key},${value},"headers":[${headers.join(',')}]}`
}

/**
 * Formats a key or value together with its type. Bytes that are invalid in the requested format fall back to a string,
 * and then to base64.
 */
function fieldsOf(name: string, bytes: Uint8Array | null, bySchema: string | undefined, format: Format): string {
  if (bytes === null) return `"${name}":null,"${name}_type":null`
  const json = bySchema ?? (format === 'json' || (format === 'auto' && opensJson(bytes)) ? asJson(bytes) : undefined)
  if (json !== undefined) return `"${name}":${json},"${name}_type":"JSON"`
  const isText =
    format === 'string' || (format !== 'binary' && !controlCharacter.test(bufferOf(bytes).toString('latin1')))
  const string = isText ? asString(bytes) : undefined
  if (string !== undefined) return `"${name}":${string},"${name}_type":"STRING"`
  return `"${name}":${asBase64(bytes)},"${name}_type":"BINARY"`
}

/**
 * Whether the bytes start like a JSON object or array. Auto-detection treats only those as JSON, so that the key `42`
 * remains a string.
 */
function opensJson(bytes: Uint8Array): boolean {
  const first = bytes.find((byte) => byte > 0x20 && byte < 0x80)
  return first === 0x7b || first === 0x5b
}
