import Table from 'cli-table3'
import { Option } from 'commander'
import { yaml } from './lazy-yaml.ts'
import { printable } from './printable.ts'

export type OutputFormat = 'table' | 'json' | 'yaml' | 'ndjson'

/** Creates the `-o` option, which selects a table or a machine-readable format. */
export function outputOption(): Option {
  return new Option('-o, --output <format>', 'the output format')
    .choices(['table', 'json', 'yaml', 'ndjson'])
    .default('table')
}

/** Prints rows with identical fields. A table shows only `columns`; JSON and YAML include all fields. */
export function printRows<Row extends object>(
  rows: readonly Row[],
  columns: readonly (keyof Row & string)[],
  format: OutputFormat,
): void {
  if (format === 'table') process.stdout.write(tableOf(rows, columns))
  else printData(rows, format)
}

/**
 * Prints a result in a machine-readable format. With `table` it prints nothing, because the command prints its own
 * message.
 */
export function printData(value: unknown, format: OutputFormat): void {
  const text = format === 'table' ? '' : render(value, format)
  if (text !== '') process.stdout.write(`${text}\n`)
}

/** Prints a command's outcome: a sentence for the `table` format, otherwise the data. */
export function printOutcome(sentence: string, data: unknown, format: OutputFormat = 'table'): void {
  if (format === 'table') process.stdout.write(`${sentence}\n`)
  else printData(data, format)
}

/** Renders a value without a trailing newline. `ndjson` renders one line per array element. */
export function render(value: unknown, format: Exclude<OutputFormat, 'table'>): string {
  if (format === 'ndjson')
    return [value]
      .flat()
      .map((one) => JSON.stringify(one))
      .join('\n')
  return format === 'json' ? JSON.stringify(value, null, 2) : yaml().stringify(value).trimEnd()
}

export function tableOf<Row extends object>(rows: readonly Row[], columns: readonly (keyof Row & string)[]): string {
  const cells = [columns.map(headingOf), ...rows.map((row) => columns.map((column) => cellOf(row[column])))]
  const isAscii = cells.every((row) => row.every((cell) => /^[ -~]*$/.test(cell)))
  const lines = isAscii ? paddedLines(cells) : measuredLines(cells)
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`
}

function paddedLines(cells: readonly string[][]): string[] {
  const widths = cells[0]!.map((_, column) => cells.reduce((width, row) => Math.max(width, row[column]!.length), 0))
  return cells.map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)).join('  '))
}

/**
 * Lays out a table with non-ASCII characters, which may be zero or two columns wide. The library handles that, but is
 * much slower.
 */
function measuredLines([head, ...rows]: readonly string[][]): string[] {
  const bare = {
    top: '',
    'top-mid': '',
    'top-left': '',
    'top-right': '',
    bottom: '',
    'bottom-mid': '',
    'bottom-left': '',
  }
  const none = { 'bottom-right': '', left: '', 'left-mid': '', mid: '', 'mid-mid': '', right: '', 'right-mid': '' }
  const table = new Table({
    head: head!,
    chars: { ...bare, ...none, middle: '  ' },
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [] },
  })
  for (const row of rows) table.push(row)
  return table.toString().split('\n')
}

/** Converts `replicationFactor` to `REPLICATION FACTOR`. */
function headingOf(column: string): string {
  return column.replace(/([A-Z])/g, ' $1').toUpperCase()
}

function cellOf(value: unknown): string {
  if (value === null || value === undefined) return '-'
  return printable(Array.isArray(value) ? value.join(',') : String(value))
}
