import { isUtf8 } from 'node:buffer'
import { bufferOf } from './shown-record.ts'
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

/** A spreadsheet would run a cell that begins so as a formula. */
const FORMULA = /^\s*[=+\-@]|^[\t\r]/

/** A key or value as a cell, and how the bytes are restored from it. CSV itself has neither null nor bytes. */
export function cellOf(bytes: Uint8Array | null): readonly [cell: string, encoding: string] {
  if (bytes === null) return ['', 'null']
  const buffer = bufferOf(bytes)
  // Hex, because Base64 can begin with + like a formula.
  if (!isUtf8(buffer) || buffer.includes(0)) return [buffer.toString('hex'), 'hex']
  const text = buffer.toString()
  return FORMULA.test(text) && !/^-\d+(\.\d+)?$/.test(text) ? [`'${text}`, 'escaped'] : [text, 'text']
}

/** The reverse of `cellOf`. */
export function bytesOfCell(cell: string, encoding = 'text'): Buffer | null {
  if (encoding === 'null' && cell === '') return null
  if (encoding === 'text' || encoding === '') return Buffer.from(cell)
  if (encoding === 'escaped') return Buffer.from(cell.replace(/^'/, ''))
  const bytes = Buffer.from(cell, 'hex')
  if (encoding === 'hex' && bytes.length * 2 === cell.length) return bytes
  throw new UsageError(
    `'${cell.slice(0, 40)}' does not fit the encoding '${encoding}'; there are text, escaped, hex and null`,
  )
}

/** One line by RFC 4180. */
export function csvLine(cells: readonly (string | number)[], delimiter: string): string {
  const quoted = (cell: string) => (/[",;\t\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)
  return `${cells.map((cell) => quoted(String(cell))).join(delimiter)}\r\n`
}
