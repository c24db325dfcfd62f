import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '@ottla/client'
import { bufferOf } from '@ottla/record-io'
import type { JsonRecords } from '@ottla/serdes/schemas'

/** Keys and values as JSON text for an answer. Each gives `undefined` for bytes that are not of its kind. */

export function asBase64(bytes: Uint8Array): string {
  return `"${bufferOf(bytes).toString('base64')}"`
}

export function asString(bytes: Uint8Array): string | undefined {
  return isUtf8(bytes) ? JSON.stringify(bufferOf(bytes).toString()) : undefined
}

/** The text itself on one line, so that numbers keep all their digits. */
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

/** Gives a promise only for the first record of a schema. Throws if the bytes name a schema and do not fit it. */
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
