import { type Json, JsonNumber, stringifyJson } from '@ottla/java-compat/json'
import { csvCellOf, csvLine } from '@ottla/record-io'
import type { Column, JsonChange } from '@ottla/sql-client'
import type { OutputFormat } from '../output/format.ts'
import { printable } from '../output/printable.ts'

export type SqlOutput = OutputFormat | 'csv'

/** Formats the rows of one result as they arrive. */
export interface RowPrinter {
  rows(changes: readonly JsonChange[]): string
  end(): string
}

/** The least widths of a live table's columns, whose later values are unknown when its heading is printed. */
const LIVE_WIDTHS: Readonly<Record<string, number>> = { BOOLEAN: 5, INTEGER: 6, BIGINT: 13, TIMESTAMP: 23 }
const LIVE_WIDTH = 12
/** A longer value is printed in full, but does not widen its column for the other rows. */
const WIDTH_MAX = 60

export function createRowPrinter(columns: readonly Column[], format: SqlOutput, isLive = false): RowPrinter {
  if (format === 'table') return createTablePrinter(columns, isLive)
  return format === 'csv' ? createCsvPrinter(columns) : createJsonPrinter(columns, format)
}

function toJson(value: Json): string {
  // JSON allows DEL and the C1 control characters in strings, but a terminal may act on them.
  return stringifyJson(value, ({ text }) => text).replace(
    /[\x7f-\x9f]/g,
    (one) => `\\u00${one.charCodeAt(0).toString(16)}`,
  )
}

const toText = (value: Json) => (typeof value === 'string' ? value : toJson(value))

function measure(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length
  const wide = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{Emoji_Presentation}]/gu
  return [...text.replace(/[\p{Mn}\p{Cf}]/gu, '').replace(wide, '  ')].length
}

function createTablePrinter(columns: readonly Column[], isLive: boolean): RowPrinter {
  const widths = columns.map(({ type }) => (isLive ? (LIVE_WIDTHS[type] ?? LIVE_WIDTH) : 0))
  let heading = [columns.map(({ name }) => printable(name))]
  const pad = (cell: string, index: number) => cell + ' '.repeat(Math.max(0, (widths[index] ?? 0) - measure(cell)))
  const rows = (changes: readonly JsonChange[]) => {
    const lines = heading.concat(
      changes.map(({ row, isTombstone }) =>
        row.map((value) => (value === null && isTombstone ? '<TOMBSTONE>' : printable(toText(value)))),
      ),
    )
    heading = []
    for (const cells of lines)
      for (const [index, cell] of cells.entries())
        widths[index] = Math.max(widths[index] ?? 0, Math.min(WIDTH_MAX, measure(cell)))
    return lines.map((cells) => `${cells.map(pad).join('  ').trimEnd()}\n`).join('')
  }
  return { rows, end: () => rows([]) }
}

function createCsvPrinter(columns: readonly Column[]): RowPrinter {
  const toCell = (value: Json) => {
    if (value === null) return ''
    if (value instanceof JsonNumber) return value.text
    const [cell] = csvCellOf(Buffer.from(toText(value).replaceAll('\0', '\\x00')))
    return process.stdout.isTTY ? printable(cell) : cell
  }
  let heading = csvLine(
    columns.map(({ name }) => toCell(name)),
    ',',
  )
  const rows = (changes: readonly JsonChange[]) => {
    const text = heading + changes.map(({ row }) => csvLine(row.map(toCell), ',')).join('')
    heading = ''
    return text
  }
  return { rows, end: () => rows([]) }
}

function createJsonPrinter(columns: readonly Column[], format: 'json' | 'ndjson' | 'yaml'): RowPrinter {
  let count = 0
  const formatRow = ({ row, isTombstone }: JsonChange) => {
    const fields = new Map<string, Json>(columns.map(({ name }, index) => [name, row[index] ?? null]))
    const json = toJson(isTombstone ? fields.set('@tombstone', true) : fields)
    const isFirst = count++ === 0
    if (format === 'json') return `${isFirst ? '[' : ','}\n  ${json}`
    // A JSON object is valid YAML, and keeps all digits of its numbers.
    return format === 'yaml' ? `- ${json}\n` : `${json}\n`
  }
  return {
    rows: (changes) => changes.map(formatRow).join(''),
    end: () => (count === 0 && format !== 'ndjson' ? '[]\n' : format === 'json' ? '\n]\n' : ''),
  }
}
