import { TextDecoder } from 'node:util'
import type { RecordToProduce } from '@ottla/client'
import { CsvError, parse } from 'csv-parse'
import { ByteOrderMark } from './byte-order-mark.ts'
import { bytesOfCell } from './csv-cells.ts'
import { headersOfText } from './json-record.ts'
import { atLine, type Entry, isExport, type RowOptions, rowRecords } from './row-records.ts'
import { type Row, SummaryRows, TITLE_ADVICE } from './summary-rows.ts'
import { InputError, UsageError } from './user-errors.ts'
import { utcTimeMs } from './utc-time.ts'

export interface CsvOptions extends RowOptions {
  readonly delimiter?: Buffer
  readonly encoding?: string
  /** What to do with rows that look like totals or units. By default, they are an error. */
  readonly summaryRows?: 'skip' | 'keep'
}

/**
 * The maximum length of a CSV row. It is about twice the size of the largest record that the producer accepts, because
 * hex encoding doubles the size.
 */
const ROW_CHARACTERS_MAX = 500 * 1024 * 1024
const HEADER_CHARACTERS_MAX = 1024 * 1024
const DELIMITERS = [',', ';', '\t', '|']
const TITLE_ROWS_MAX = 10

/** Yields the records of a CSV file that has a header row. */
export async function* csvEntries(input: AsyncIterable<Buffer>, options: CsvOptions): AsyncGenerator<Entry[]> {
  let recordOf: ((cells: string[]) => RecordToProduce) | undefined
  let summaries: SummaryRows | undefined
  const entryOf = ({ cells, line }: Row): Entry => ({ record: atLine(line, () => recordOf!(cells)), line })
  for await (const rows of csvRows(texts(input, options.encoding), options.delimiter?.toString())) {
    const entries: Entry[] = []
    try {
      for (const row of rows) {
        if (recordOf === undefined) {
          rejectPaddedTitle(row, rows.slice(1, TITLE_ROWS_MAX))
          recordOf = atLine(row.line, () => readerOf(row.cells, options))
          const isTable = !isExport(
            row.cells.map((name) => name.trim().toLowerCase()),
            options,
          )
          if (isTable && options.summaryRows !== 'keep')
            summaries = new SummaryRows(row, options.summaryRows === 'skip')
        } else for (const data of summaries?.push(row) ?? [row]) entries.push(entryOf(data))
      }
    } finally {
      // As in `produce`, the rows before an invalid one are still yielded.
      if (entries.length > 0) yield entries
    }
  }
  for (const row of summaries?.end() ?? []) yield [entryOf(row)]
}

/** A spreadsheet pads a title to the table's width. Its further lines would fit that header, and become records. */
function rejectPaddedTitle({ cells, line }: Row, below: readonly Row[]): void {
  const isFull = (row: Row) => row.cells.length === cells.length && row.cells.every((cell) => cell.trim() !== '')
  const full = cells.at(-1)!.trim() === '' ? below.find(isFull) : undefined
  if (full !== undefined)
    throw new UsageError(`line ${line} does not name all columns of line ${full.line}; ${TITLE_ADVICE}`)
}

async function* texts(input: AsyncIterable<Buffer>, encoding: string | undefined): AsyncGenerator<string> {
  const mark = encoding === undefined ? new ByteOrderMark() : undefined
  const decoder = decoderOf(encoding ?? 'utf-8')
  const decoded = (bytes: Buffer | undefined, stream: boolean) => {
    try {
      return decoder.decode(bytes, { stream })
    } catch (cause) {
      const advice = 'use --encoding for another, such as windows-1252'
      throw new InputError(`the input is not valid ${decoder.encoding.toUpperCase()}; ${advice}`, { cause })
    }
  }
  for await (const chunk of input) yield decoded(mark?.push(chunk) ?? chunk, true)
  yield decoded(mark?.end(), false)
}

function decoderOf(encoding: string): TextDecoder {
  try {
    return new TextDecoder(encoding, { fatal: true })
  } catch (cause) {
    throw new UsageError(`--encoding: ${encoding} is not a known encoding`, { cause })
  }
}

async function* csvRows(chunks: AsyncGenerator<string>, named: string | undefined): AsyncGenerator<Row[]> {
  let head = ''
  while (!/[^\s][^\r\n]*[\r\n]/.test(head.slice(0, HEADER_CHARACTERS_MAX)) && head.length < HEADER_CHARACTERS_MAX) {
    const { done, value } = await chunks.next()
    if (done) break
    head += value
  }
  if (head.slice(0, 100).includes('\0'))
    throw new InputError('the input has zero bytes: it is binary, or needs --encoding utf-16le')
  // Excel may declare the delimiter in a `sep=` line before the header.
  const declared = /^"?sep=(.)"?[\r\n]/i.exec(head)?.[1]
  const rows: Row[] = []
  const [header = '', ...below] = firstLines(head).slice(declared === undefined ? 0 : 1)
  const delimiter = named ?? declared ?? delimiterOf(header, below)
  // A header with spaces around its delimiters shows that they are layout. The parser would also trim tabs.
  const isPadded = (padded: string) => delimiter.trim() !== '' && header.includes(padded)
  const parser = parse({
    delimiter,
    ltrim: isPadded(`${delimiter} `),
    rtrim: isPadded(` ${delimiter}`),
    from_line: declared === undefined ? 1 : 2,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    max_record_size: ROW_CHARACTERS_MAX,
    on_record: (cells: string[], { lines }) => {
      if (cells.some((cell) => cell.trim() !== '')) rows.push({ cells, line: lines })
      return null
    },
  })
  // Errors are handled in the callbacks of `write` and `end`.
  parser.on('error', () => undefined)
  async function* feed(text: string | undefined): AsyncGenerator<Row[]> {
    const error = await new Promise<unknown>((done) =>
      text === undefined ? parser.end(done) : parser.write(text, done),
    )
    yield rows.splice(0)
    if (error) throw error instanceof CsvError ? new InputError(`this is not valid CSV: ${error.message}`) : error
  }
  yield* feed(head)
  for await (const text of chunks) yield* feed(text)
  yield* feed(undefined)
}

/** Returns the first lines that are not blank, without their quoted text. */
function firstLines(head: string): string[] {
  const lines = head
    .replace(/"[^"]*"/g, '_')
    .trimStart()
    .split(/[\r\n]+/, 8)
  return lines.filter((line) => line.trim() !== '')
}

/** Detects the delimiter as the candidate that occurs most often in the header. */
function delimiterOf(header: string, below: readonly string[]): string {
  const countOf = (delimiter: string, line = header) => line.split(delimiter).length
  const best = DELIMITERS.reduce((most, one) => (countOf(one) > countOf(most) ? one : most))
  // Under a title, a table with another delimiter would be read as a single column.
  const [one = '', other = ''] = below.slice(-2)
  const isTable = (delimiter: string) =>
    countOf(delimiter, one) > 1 && countOf(delimiter, one) === countOf(delimiter, other)
  if (countOf(best) > 1 || !DELIMITERS.some(isTable)) return best
  throw new UsageError(
    `the first line has one cell, but later lines have several; ${TITLE_ADVICE}, or use --delimiter , for a single column`,
  )
}

function readerOf(header: readonly string[], options: CsvOptions): (cells: string[]) => RecordToProduce {
  const named = header.map((name) => name.trim())
  const columns = named.slice(0, named.findLastIndex((name) => name !== '') + 1)
  const wrong = columns.find((name, index) => name === '' || columns.indexOf(name) !== index)
  if (wrong !== undefined) {
    throw new UsageError(
      `the header has ${wrong === '' ? `a column without a name; ${TITLE_ADVICE}` : `the column ${wrong} twice`}`,
    )
  }
  const lowered = columns.map((name) => name.toLowerCase())
  const ofRow = isExport(lowered, options) ? undefined : rowRecords(columns, options)
  let isFirst = true
  return (cells) => {
    if (cells.length < columns.length || cells.slice(columns.length).some((cell) => cell !== '')) {
      const cause = isFirst || columns.length === 1 ? TITLE_ADVICE : 'the first line must be the header'
      const advice = `${cause}, and --delimiter sets the separator`
      throw new UsageError(`the row has ${cells.length} cells and the header ${columns.length}; ${advice}`)
    }
    isFirst = false
    return ofRow?.(cells.map((cell) => JSON.stringify(cell))) ?? exportedRecord((name) => cells[lowered.indexOf(name)])
  }
}

function exportedRecord(cell: (column: string) => string | undefined): RecordToProduce {
  const [key, partition, timestamp] = [cell('key'), cell('partition'), cell('timestamp')]
  if (partition && !/^\d{1,9}$/.test(partition)) throw new UsageError(`partition '${partition}' is not an integer`)
  return {
    key: key === undefined ? null : bytesOfCell(key, cell('keyencoding')),
    value: bytesOfCell(cell('value') ?? cell('payload')!, cell('valueencoding')),
    headers: headersOfText(cell('headers') || 'null'),
    ...(partition && { partition: Number(partition) }),
    ...(timestamp && { timestampMs: timestampOf(timestamp) }),
  }
}

function timestampOf(text: string): number {
  // Years after 9999 have a sign and six digits.
  const ms = /^-?\d+$/.test(text) ? Number(text) : /^[-+]\d{6}-/.test(text) ? Date.parse(text) : utcTimeMs(text)
  if (ms !== undefined && Number.isSafeInteger(ms)) return ms
  throw new UsageError(`timestamp '${text}' is neither milliseconds nor a time such as 2026-01-31T12:00:00Z`)
}
