import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '@ottla/client'
import { bufferOf } from '@ottla/platform'
import { controlRecordType } from '@ottla/protocol/record'
import { cellOf, csvLine } from './csv-cells.ts'
import type { JsonTexts, ShownRecord } from './shown-record.ts'
import { isoTime } from './utc-time.ts'

/**
 * Formats a record as a JSON export line. Decoded JSON is added next to the raw bytes, so that the line can always be
 * produced again.
 */
export function exportLine(record: ShownRecord): string {
  return jsonLine(record, {}, member('keyJson', record.keyJson) + member('valueJson', record.valueJson))
}

/** Formats a record as a CSV export row with the columns of `CSV_COLUMNS`. */
export function exportRow(record: ShownRecord, delimiter: string): string {
  const { topic, partition, offset, timestampMs, headers } = record
  const [key, keyEncoding] = cellOf(shownBytes(record.key, record.keyJson))
  const [value, valueEncoding] = cellOf(shownBytes(record.value, record.valueJson))
  const place = [topic, partition, offset, isoTime(timestampMs)]
  return csvLine([...place, key, value, headersJson(headers), keyEncoding, valueEncoding], delimiter)
}

/** Returns the decoded JSON of a key or value if there is any, and otherwise its raw bytes. */
export function shownBytes(bytes: Uint8Array | null, json: string | undefined): Uint8Array | null {
  return json === undefined ? bytes : Buffer.from(json)
}

/** Returns a control record's type, such as `COMMIT` or `ABORT`, or `undefined` for a data record. */
export function controlTypeOf({ isControl, key }: ConsumedRecord): string | undefined {
  return isControl ? (controlRecordType(key) ?? 'UNKNOWN') : undefined
}

/** Formats a record as a line of JSON. Decoded JSON is inserted verbatim, so that its numbers keep their precision. */
export function jsonLine(record: ConsumedRecord, { keyJson, valueJson }: JsonTexts, more = ''): string {
  const { topic, partition, offset, timestampMs, timestampType, key, value } = record
  const place = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset}`
  const time = `"timestampMs":${timestampMs},"timestampType":"${timestampType}"`
  const content = contentOf('key', key, keyJson) + contentOf('value', value, valueJson)
  const control = record.isControl ? member('control', `"${controlTypeOf(record)}"`) : ''
  const delivery = 'deliveryCount' in record ? member('deliveryCount', String(record.deliveryCount)) : ''
  return `{${place}${delivery},${time}${content},"headers":${headersJson(record.headers)}${more}${control}}\n`
}

/** Formats headers as `consume -o json` prints them and `produce` reads them. */
export function headersJson(headers: ConsumedRecord['headers']): string {
  return `[${headers.map(({ key, value }) => `{"key":${JSON.stringify(key)}${contentOf('value', value)}}`).join(',')}]`
}

/**
 * Formats a key or value field. Bytes that are not UTF-8 get an additional Base64 field, from which `produce` restores
 * them.
 */
function contentOf(name: string, bytes: Uint8Array | null, json?: string): string {
  if (json !== undefined || bytes === null) return member(name, json ?? 'null')
  const buffer = bufferOf(bytes)
  const text = buffer.toString()
  const base64 = text.includes('\ufffd') && !isUtf8(buffer) ? `"${buffer.toString('base64')}"` : undefined
  return member(name, JSON.stringify(text)) + member(`${name}Base64`, base64)
}

function member(name: string, json: string | undefined): string {
  return json === undefined ? '' : `,"${name}":${json}`
}
