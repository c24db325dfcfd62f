import type { SqlRow } from '@ottla/console/api'

/** Matches a value that a spreadsheet would evaluate as a formula. */
const FORMULA = /^\s*[=+\-@]|^[\t\r]/
const NEGATIVE_NUMBER = /^-\d+(\.\d+)?(e[+-]?\d+)?$/i

/** Formats query results as CSV. A null is an empty cell, and an empty string is `""`. */
export function formatCsv(names: readonly string[], rows: readonly SqlRow[]): string {
  const hasTombstones = rows.some(({ isTombstone }) => isTombstone)
  const line = (cells: SqlRow['cells'], last: string) =>
    `${[...cells, ...(hasTombstones ? [last] : [])].map(formatCell).join(',')}\r\n`
  const lines = rows.map(({ cells, isTombstone = false }) =>
    line(
      names.map((_, index) => cells[index] ?? null),
      String(isTombstone),
    ),
  )
  return line(names, 'deleted') + lines.join('')
}

function formatCell(value: string | null): string {
  if (value === null) return ''
  const text = FORMULA.test(value) && !NEGATIVE_NUMBER.test(value) ? `'${value}` : value
  return /^$|[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

export function saveCsv(fileName: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'text/csv;charset=utf-8' }))
  Object.assign(document.createElement('a'), { href, download: fileName }).click()
  // Some browsers read the URL only after the click has returned.
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}
