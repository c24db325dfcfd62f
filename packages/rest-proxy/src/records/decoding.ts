import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '@ottla/client'
import { bufferOf } from '@ottla/record-io'
import type { JsonRecords } from '@ottla/serdes/schemas'

/**
 * Formats bytes as a base64 JSON string. The other formatters in this file return `undefined` for bytes that are not in
 * their format.
 */

export function asBase64(bytes: Uint8Array): string {
  return `"${bufferOf(bytes).toString('base64')}"`
}

export function asString(bytes: Uint8Array): string | undefined {
  return isUtf8(bytes) ? JSON.stringify(bufferOf(bytes).toString()) : undefined
}

/** Returns the original JSON text on one line, without re-serializing it, so that numbers keep all their digits. */
export function asJson(bytes: Uint8Array): string | undefined {
  if (!isUtf8(bytes)) return undefined
  const text = bufferOf(bytes)
    .toString()
    .replace(/^\uFEFF/, '')
  try {
    JSON.parse(text)
  } catch {
    return undefined
  }
  // Valid JSON has line breaks only between its tokens.
  return text.replace(/[\r\n]/g, ' ')
}

/**
 * Decodes a key or value with its registered schema, asynchronously only if the schema is not cached yet. Throws if the
 * bytes do not match their schema.
 */
export function bySchema(
  reader: JsonRecords,
  record: ConsumedRecord,
  part: 'key' | 'value',
  isReadable: boolean,
): string | undefined | Promise<string | undefined> {
  const bytes = record[part]
  return bytes === null
    ? undefined
    : reader.read(bytes, { topic: record.topic, part }, record.headers, isReadable ? 'readable' : 'standard')
}
