import { DataError } from '@ottla/connect'
import { maxOf } from '@ottla/platform'
import { CsvError, type Options, parse } from 'csv-parse'
import { countLineEnds, normalizeLineEnds, type TextFile } from '../text/text-file.ts'
import { ROW_LENGTH_MAX } from './file-format.ts'
import type { CsvSettings } from './settings.ts'

export interface CsvRow {
  readonly cells: readonly (string | null)[]
  /** The row's first line. A quoted cell can span several lines. */
  readonly line: number
  readonly lastLine: number
}

const separators = [',', ';', '\t', '|']
/** Matches a first line such as `sep=;`, which some programs write to tell Excel the separator. */
const separatorLine = /^sep=(.)\n/i

/**
 * Yields a file's non-empty rows in batches. `columnCount` helps to detect the separator of a file without a header.
 */
export async function* csvRows(
  file: TextFile,
  settings: CsvSettings,
  columnCount: number | undefined,
): AsyncGenerator<CsvRow[]> {
  const { options, skippedLines } = await dialectOf(file, settings, columnCount)
  const keep = settings['csv.keep.carriage.return']
  const ownEnd = keep === 'auto' ? findReturnEnding(await startOf(afterLines(file, skippedLines, true))) : undefined
  let rows: CsvRow[] = []
  let line = skippedLines + 1
  const parser = parse({
    ...options,
    record_delimiter: ['\n', '\r\n', '\r'],
    relax_column_count: true,
    relax_quotes: true,
    max_record_size: ROW_LENGTH_MAX,
  })
  // Intercept `push`, because a stream drops its buffered rows on an error and the `on_record` option is much slower.
  parser.push = (cells: (string | null)[] | null) => {
    if (cells === null) return false
    let lastLine = line
    for (const cell of cells) if (cell) lastLine += countLineEnds(normalizeLineEnds(cell))
    const read = ownEnd && lastLine > line ? cells.map((cell) => cell?.replace(ownEnd, '\n') ?? null) : cells
    if (cells.some((cell) => cell?.trim())) rows.push({ cells: read, line, lastLine })
    line = lastLine + 1
    return true
  }
  // Errors are handled through the callbacks of `write` and `end`.
  parser.on('error', () => {})
  let error: unknown
  for await (const piece of afterLines(file, skippedLines, keep !== 'false')) {
    error = await new Promise((resolve) => parser.write(piece, resolve))
    if (error) break
    yield rows
    rows = []
  }
  error ??= await new Promise((resolve) => parser.end(resolve as () => void))
  yield rows
  if (error) throw error instanceof CsvError ? syntaxError(error, line) : error
}

/** Returns a pattern for the ending of the first row, unless that is LF. */
function findReturnEnding(start: string): RegExp | undefined {
  const ending = /\r\n?|\n/.exec(start.replace(/"[^"]*"/g, 'x'))?.[0]
  // An LF after another CR would form a CRLF, and change the row's checksum.
  return ending === '\r\n' ? /(?<!\r)\r\n/g : ending === '\r' ? /\r(?!\n)/g : undefined
}

function syntaxError(error: CsvError, line: number): DataError {
  const reason =
    error.code === 'CSV_MAX_RECORD_SIZE'
      ? `the row is longer than ${ROW_LENGTH_MAX} characters; a quote may be unclosed`
      : error.code === 'CSV_QUOTE_NOT_CLOSED'
        ? 'the quote is never closed'
        : 'text follows the closing quote'
  return new DataError(`line ${line}, column ${Number(error.index) + 1}: ${reason}`)
}

async function* afterLines(file: TextFile, count: number, keepsReturns = false): AsyncGenerator<string> {
  let left = count
  for await (const piece of file.pieces(keepsReturns)) {
    let start = 0
    const lineEnd = /\r\n?|\n/g
    while (left > 0 && lineEnd.test(piece)) {
      start = lineEnd.lastIndex
      left -= 1
    }
    if (left === 0 && start < piece.length) yield piece.slice(start)
  }
}

async function dialectOf(file: TextFile, settings: CsvSettings, columnCount: number | undefined) {
  const charOf = (code: number | undefined) => (code ? String.fromCharCode(code) : undefined)
  const quote = charOf(settings['csv.quote.char'] ?? 34)
  const escapeChar = charOf(settings['csv.escape.char'] ?? 92)
  const start = await startOf(afterLines(file, settings['csv.skip.lines']))
  const named = separatorLine.exec(start)?.[1]
  const delimiter = charOf(settings['csv.separator.char']) ?? named ?? detectSeparator(start, columnCount)
  // As in SpoolDir, a separator of 0 selects the strict parser.
  const mayEscape = !settings['csv.rfc.4180.parser.enabled'] && settings['csv.separator.char'] !== 0
  const [q, d, e] = [quote, delimiter, escapeChar].map((char = '\0') => `\\u{${char.charCodeAt(0).toString(16)}}`)
  // Detect whether the file escapes quotes with a backslash, by looking for `\"` in the middle of a cell. In a file
  // that escapes quotes by doubling them, `\"` is always at the end of a cell or followed by another quote.
  const isEscaped = mayEscape && escapeChar !== quote && (await contains(file, `${e}${q}[^${q}${d}\\n]`))
  const isPadded = settings['csv.ignore.leading.whitespace'] && (await contains(file, `${d} {1,40}${q}[^${q}${d}\\n]`))
  const options: Options = {
    delimiter,
    quote: quote ?? null,
    escape: (isEscaped ? escapeChar : quote) ?? null,
    ltrim: isPadded || (settings['csv.first.row.as.header'] && isSpacedHeader(start, delimiter)),
    cast: nullCast(settings['csv.null.field.indicator']),
  }
  return { options, skippedLines: settings['csv.skip.lines'] + (named === undefined ? 0 : 1) }
}

function nullCast(indicator: CsvSettings['csv.null.field.indicator']): NonNullable<Options['cast']> {
  if (indicator === 'NEITHER') return false
  return (cell, { quoting }) =>
    cell === '' && (indicator === 'BOTH' || quoting === (indicator === 'EMPTY_QUOTES')) ? null : cell
}

const START_LENGTH = 64 * 1024

async function startOf(pieces: AsyncGenerator<string>): Promise<string> {
  let start = ''
  for await (const piece of pieces) {
    start += piece
    if (start.length >= START_LENGTH) break
  }
  return start
}

/**
 * Picks the separator that splits the first row into the expected number of columns, or else into the most. A comma
 * wins a tie.
 */
function detectSeparator(start: string, columnCount: number | undefined): string {
  const [first = ''] = /\S.*/.exec(start.replace(/"[^"]*"/g, 'x')) ?? []
  const counts = separators.map((separator) => first.split(separator).length)
  return separators[counts.indexOf(columnCount ?? -1)] ?? separators[counts.indexOf(maxOf(counts))]!
}

/** Whether the header looks like `id, name, total`. If so, spaces after separators are trimmed in all rows. */
function isSpacedHeader(start: string, delimiter: string): boolean {
  const [, ...others] = (/\S.*/.exec(start)?.[0] ?? '').split(delimiter)
  return others.length > 0 && others.every((name) => name.startsWith(' '))
}

async function contains(file: TextFile, source: string): Promise<boolean> {
  const pattern = new RegExp(source, 'u')
  let end = ''
  for await (const piece of file.pieces()) {
    const text = end + piece
    if (pattern.test(text)) return true
    end = text.slice(-64)
  }
  return false
}
