import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '@ottla/client'
import { controlTypeOf, exportLine, isoTime, jsonLine, type ShownRecord, shownBytes } from '@ottla/record-io'
import { counted } from '../output/amounts.ts'
import { render } from '../output/format.ts'
import { yaml } from '../output/lazy-yaml.ts'
import { printable } from '../output/printable.ts'
import { bufferOf, forTerminal } from '../output/terminal-text.ts'

export type { ShownRecord }

export const recordFormats = ['value', 'table', 'json', 'ndjson', 'yaml', 'hex'] as const
export type RecordFormat = (typeof recordFormats)[number]

export interface TextOptions {
  /** Escapes control characters in values. */
  readonly isTerminal?: boolean
  /** Adds the topic as the first table column. */
  readonly withTopic?: boolean
  /** Adds the headers as the last table column. */
  readonly withHeaders?: boolean
}

const LINE_END = Buffer.from('\n')
const HEX_LINE_BYTES = 16

/** Formats records for `ottla consume -o`. The `value` format writes the bytes unchanged, except on a terminal. */
export function printedRecords(
  records: readonly ShownRecord[],
  format: RecordFormat,
  options: TextOptions = {},
): Buffer {
  if (format !== 'value') return Buffer.from(records.map((record) => texts[format](record, options)).join(''))
  const pieces: Uint8Array[] = []
  for (const record of records) {
    const bytes = record.isControl ? Buffer.from(controlText(record)) : shownBytes(record.value, record.valueJson)
    if (bytes !== null) pieces.push(options.isTerminal ? forTerminal(bufferOf(bytes)) : bytes)
    pieces.push(LINE_END)
  }
  return Buffer.concat(pieces)
}

function controlText(record: ConsumedRecord): string {
  return `(control record: ${controlTypeOf(record)})`
}

const texts: Record<Exclude<RecordFormat, 'value'>, (record: ShownRecord, options: TextOptions) => string> = {
  table: rowOf,
  json: (record) => jsonLine(record, record),
  ndjson: exportLine,
  yaml: yamlOf,
  hex: dumpOf,
}

function rowOf(record: ShownRecord, { withTopic, withHeaders }: TextOptions): string {
  const { topic, partition, offset, timestampMs, headers } = record
  const cells = record.isControl
    ? ['-', controlText(record)]
    : [cellOf(record.key, record.keyJson), cellOf(record.value, record.valueJson)]
  if (withHeaders) cells.push(headers.map(({ key, value }) => `${printable(key)}=${cellOf(value)}`).join(',') || '-')
  return `${withTopic ? `${topic}\t` : ''}${partition}\t${offset}\t${isoTime(timestampMs)}\t${cells.join('\t')}\n`
}

function cellOf(bytes: Uint8Array | null, json?: string): string {
  if (bytes === null) return '-'
  // Invalid UTF-8 counts as binary data only if it also contains a zero byte; otherwise it is shown as text. Binary
  // data is escaped, so that no byte is replaced with U+FFFD.
  const isBinary = json === undefined && bytes.includes(0) && !isUtf8(bytes)
  return isBinary ? String(forTerminal(bufferOf(bytes))) : printable(json ?? bufferOf(bytes).toString())
}

function yamlOf(record: ShownRecord): string {
  const whole = JSON.parse(jsonLine(record, record))
  // Parses the decoded JSON again, because `JSON.parse` rounded its large integers.
  if (record.keyJson !== undefined) whole.key = yaml().parse(record.keyJson, { intAsBigInt: true })
  if (record.valueJson !== undefined) whole.value = yaml().parse(record.valueJson, { intAsBigInt: true })
  return `---\n${render(whole, 'yaml')}\n`
}

function dumpOf(record: ShownRecord): string {
  const { topic, partition, offset, timestampMs, key, value, headers } = record
  const control = record.isControl ? ` ${controlText(record)}` : ''
  const parts = [
    partDump('key', key),
    ...headers.map((header) => partDump(`header ${printable(header.key)}`, header.value)),
    partDump('value', value),
  ]
  return `${topic}-${partition} offset ${offset} ${isoTime(timestampMs)}${control}\n${parts.join('')}\n`
}

/** Formats bytes like `hexdump -C`. */
function partDump(name: string, bytes: Uint8Array | null): string {
  if (bytes === null) return `${name}: null\n`
  let text = `${name}: ${counted(bytes.length, 'byte')}\n`
  for (let at = 0; at < bytes.length; at += HEX_LINE_BYTES) {
    const line = bufferOf(bytes).subarray(at, at + HEX_LINE_BYTES)
    const hex = line.toString('hex').replace(/../g, '$& ')
    const letters = line.toString('latin1').replace(/[^ -~]/g, '.')
    text += `  ${at.toString(16).padStart(8, '0')}  ${hex.padEnd(3 * HEX_LINE_BYTES)} |${letters}|\n`
  }
  return text
}
