import { HttpError } from '@ottla/http-server'
import { maskConnectSecrets, maskConnectValue } from '@ottla/operations'
import { maskUrlPasswords, shorten } from '@ottla/platform'
import { elementsOf, membersOf } from '@ottla/record-io'
import type { CallContext } from '../calls/call.ts'
import { buildRequest, runStatements, type SqlEntity, type SqlInput } from './sql-requests.ts'
import { classify } from './statement-text.ts'

export interface SqlRow {
  /** The values as strings, so that the browser cannot round a BIGINT or a DECIMAL. */
  readonly cells: readonly (string | null)[]
  readonly isTombstone?: boolean
  /** Whether a value was shortened. */
  readonly isCut?: true
}

/** A message to the browser about the text that it asked to run. */
export interface SqlEvent {
  readonly columns?: readonly { readonly name: string; readonly type: string }[]
  readonly isPush?: boolean
  readonly rows?: readonly SqlRow[]
  readonly entities?: readonly SqlEntity[]
  /** The text was not run because it may change something. The browser must send it to the `run-sql` call. */
  readonly isChange?: true
  /** The reason why no more events follow. */
  readonly ending?: string
}

type Emit = (event: SqlEvent) => Promise<void>

const ROWS_MAX = { pull: 1_000, push: 10_000 }
const CELL_LENGTH_MAX = 4_096
const LINE_LENGTH_MAX = 16 * 1024 * 1024
const RESULT_LENGTH_MAX = 32 * 1024 * 1024

/** Runs a text that changes nothing, and emits its results until it ends, reaches a limit or `signal` aborts. */
export async function streamResults(context: CallContext, input: SqlInput, signal: AbortSignal, emit: Emit) {
  const kind = classify(input.text)
  if (kind === 'change') return emit({ isChange: true })
  if (kind === 'listing') return emit({ entities: await runStatements(context, input), ending: 'Done' })
  const { url, request } = buildRequest(context, '/query', input)
  const parser = new ResultParser(ROWS_MAX[kind])
  for await (const lines of fetchLines(url, { ...request, signal })) {
    const rows = parser.parse(lines)
    const { columns, ending, error } = parser
    if (columns !== undefined) await emit({ columns, rows, isPush: kind === 'push' })
    if (error !== undefined) throw new HttpError(400, error)
    if (ending !== undefined) return emit({ ending })
  }
  await emit({ ending: 'Done' })
}

/** Yields the complete lines of each chunk of a response. Leaving the loop closes the connection, which ends the query. */
async function* fetchLines(url: string, request: RequestInit): AsyncGenerator<string[]> {
  const decoder = new TextDecoder()
  let rest = ''
  try {
    const response = await fetch(url, { ...request, redirect: 'error' })
    for await (const chunk of response.body ?? []) {
      const text = decoder.decode(chunk, { stream: true })
      const end = response.ok ? text.lastIndexOf('\n') : -1
      if (end >= 0) yield (rest + text.slice(0, end)).split('\n')
      rest = end >= 0 ? text.slice(end + 1) : rest + text
      if (rest.length > LINE_LENGTH_MAX) throw new HttpError(502, `A row has more than ${LINE_LENGTH_MAX} characters`)
      // If the signal aborts after the whole response has arrived, Node's fetch may never settle the next read.
      request.signal?.throwIfAborted()
    }
    if (response.ok) return yield [rest]
    const isJson = /json/.test(response.headers.get('content-type') ?? '')
    throw new HttpError(400, (isJson && JSON.parse(rest).message) || `The SQL server responded with ${response.status}`)
  } catch (error) {
    if (error instanceof HttpError) throw error
    const { message } = ((error as Error).cause ?? error) as Error
    throw new HttpError(502, `The SQL server did not answer: ${maskUrlPasswords(message)}`, { cause: error })
  }
}

/** Parses a response of `POST /query`: a JSON array with one element on each line, or plain lines for `PRINT`. */
export class ResultParser {
  columns: SqlEvent['columns']
  ending: string | undefined
  error: string | undefined
  readonly #rowsMax: number
  #isPrint = false
  #rowCount = 0
  #length = 0

  constructor(rowsMax: number) {
    this.#rowsMax = rowsMax
  }

  parse(lines: readonly string[]): SqlRow[] {
    const rows: SqlRow[] = []
    for (const line of lines) {
      const row = this.#parseLine(line)
      if (row === undefined) continue
      rows.push(row.cells.some((cell) => (cell?.length ?? 0) > CELL_LENGTH_MAX) ? { ...row, isCut: true } : row)
      this.#rowCount += 1
      this.#length += row.cells.reduce((sum, cell) => sum + (cell?.length ?? 0), 0)
      if (this.#rowCount < this.#rowsMax && this.#length < RESULT_LENGTH_MAX) continue
      this.ending = "Stopped at the console's limit"
      break
    }
    return rows
  }

  #parseLine(line: string): SqlRow | undefined {
    if (this.columns === undefined && !line.startsWith('[{"header"')) {
      this.#isPrint = true
      this.columns = [{ name: 'Record', type: '' }]
    }
    if (line === '') return undefined
    if (this.#isPrint) {
      if (!line.startsWith('{"@type"')) return { cells: [shorten(maskPrintedLine(line), CELL_LENGTH_MAX)] }
      this.error = JSON.parse(line).message
      return undefined
    }
    const json = line.slice(line.indexOf('{'), line.lastIndexOf('}') + 1)
    if (json === '') return undefined
    const { header, row, finalMessage, errorMessage } = JSON.parse(json)
    if (header) this.columns = parseColumns(header.schema)
    if (finalMessage) this.ending = finalMessage === 'Limit Reached' ? 'Reached its LIMIT' : 'Done'
    if (errorMessage) this.error = errorMessage.message
    if (!row) return undefined
    const cells = elementsOf(memberOf(memberOf(json, 'row'), 'columns')).map(toCell)
    return { cells, ...(row.tombstone && { isTombstone: true }) }
  }
}

/** Hides connector secrets in a line of `PRINT`, which has the form `rowtime: …, key: …, value: …, partition: …`. */
function maskPrintedLine(line: string): string {
  const [keyLabel, valueLabel] = [', key: ', ', value: ']
  const [keyAt, valueAt, end] = [line.indexOf(keyLabel), line.indexOf(valueLabel), line.lastIndexOf(', partition: ')]
  if (keyAt < 0 || valueAt < 0) return line
  const start = valueAt + valueLabel.length
  const key = Buffer.from(line.slice(keyAt + keyLabel.length, valueAt))
  const value = maskConnectSecrets(key, Buffer.from(line.slice(start, end)))
  return value === undefined ? line : line.slice(0, start) + value + line.slice(end)
}

function memberOf(json: string, name: string): string {
  return membersOf(json).find((member) => member.name === name)?.text ?? '[]'
}

function toCell(json: string): string | null {
  return json === 'null' ? null : shorten(maskConnectValue(json[0] === '"' ? JSON.parse(json) : json), CELL_LENGTH_MAX)
}

/** Splits a list such as `` `ID` BIGINT KEY, `PRICE` DECIMAL(9, 2) `` at the commas outside names and brackets. */
function parseColumns(schema: string): NonNullable<SqlEvent['columns']> {
  const columns = ['']
  let depth = 0
  for (const [token] of schema.matchAll(/`[^`]*`|'[^']*'|./gs)) {
    if (token === '<' || token === '(') depth += 1
    if (token === '>' || token === ')') depth -= 1
    if (token === ',' && depth === 0) columns.push('')
    else columns[columns.length - 1] += token
  }
  return columns.map((column) => {
    const [, name = column, type = ''] = /^\s*`((?:[^`]|``)*)` (.*)$/s.exec(column) ?? []
    return { name: name.replaceAll('``', '`'), type }
  })
}
