import { isUtf8 } from 'node:buffer'
import { bufferOf } from '@ottla/platform'
import { UsageError } from './user-errors.ts'

export const CSV_COLUMNS = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'key',
  'value',
  'headers',
  'keyEncoding',
  'valueEncoding',
]

/** Matches a cell that a spreadsheet would evaluate as a formula. */
const FORMULA = /^\s*[=+\-@]|^[\t\r]/

/**
 * Encodes a key or value as a CSV cell, with the name of the encoding used. CSV itself cannot represent null or binary
 * data.
 */
export function cellOf(bytes: Uint8Array | null): readonly [cell: string, encoding: string] {
  if (bytes === null) return ['', 'null']
  const buffer = bufferOf(bytes)
  // Encode binary data as hex, because Base64 can start with `+`, which a spreadsheet would evaluate as a formula.
  if (!isUtf8(buffer) || buffer.includes(0)) return [buffer.toString('hex'), 'hex']
  const text = buffer.toString()
  return FORMULA.test(text) && !/^-\d+(\.\d+)?$/.test(text) ? [`'${text}`, 'escaped'] : [text, 'text']
}

/** Decodes a cell that `cellOf` wrote. */
export function bytesOfCell(cell: string, encoding = 'text'): Buffer | null {
  if (encoding === 'null' && cell === '') return null
  if (encoding === 'text' || encoding === '') return Buffer.from(cell)
  if (encoding === 'escaped') return Buffer.from(cell.replace(/^'/, ''))
  const bytes = Buffer.from(cell, 'hex')
  if (encoding === 'hex' && bytes.length * 2 === cell.length) return bytes
  throw new UsageError(
    `'${cell.slice(0, 40)}' does not fit the encoding '${encoding}'; the encodings are text, escaped, hex and null`,
  )
}

/** Formats one CSV line according to RFC 4180. */
export function csvLine(cells: readonly (string | number)[], delimiter: string): string {
  const quoted = (cell: string) => (/[",;\t\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)
  return `${cells.map((cell) => quoted(String(cell))).join(delimiter)}\r\n`
}
