import type { IncomingMessage } from 'node:http'
import { type Json, type JsonObject, parseJson } from '@ottla/java-compat/json'
import { type Column, type DecodedColumn, parseColumns, type Row } from './columns.ts'
import { SqlServerError } from './errors.ts'
import type { Transport } from './transport.ts'

/** An update of a result. A tombstone deletes the row with its key from a table. */
export interface Change<T = Row> {
  readonly row: T
  readonly isTombstone: boolean
}

/** An update whose values are as the server wrote them, in the order of the columns. */
export type JsonChange = Change<readonly Json[]>

/** Removes the array's punctuation from a line of the response, which leaves one element. */
const toElement = (line: string) => line.replace(/^\[|[,\]]$/g, '')

/** The rows of a running query, which can be read once. Leaving the loop, or `close()`, ends the query on the server. */
export class QueryResult<T = Row> implements AsyncIterable<T> {
  readonly id: string
  readonly columns: readonly Column[]
  readonly #columns: readonly DecodedColumn[]
  readonly #transport: Transport
  readonly #response: IncomingMessage
  readonly #lines: AsyncGenerator<string[], void>
  readonly #signal: AbortSignal | undefined
  #firstLines: string[] | undefined
  #isClosed = false

  /** Waits for the header of the response. Applications call `SqlClient.stream` instead. */
  static async open<T>(transport: Transport, response: IncomingMessage, signal?: AbortSignal): Promise<QueryResult<T>> {
    const lines = transport.readLines(response, signal)
    try {
      return new QueryResult(transport, response, lines, (await lines.next()).value ?? [], signal)
    } catch (error) {
      response.destroy()
      throw error
    }
  }

  private constructor(
    transport: Transport,
    response: IncomingMessage,
    lines: AsyncGenerator<string[], void>,
    firstLines: string[],
    signal: AbortSignal | undefined,
  ) {
    const header = transport.parse(firstLines[0] ?? '', (line) => {
      const { queryId, schema } = JSON.parse(toElement(line)).header
      return { id: String(queryId), columns: parseColumns(schema) }
    })
    this.id = header.id
    this.columns = header.columns.map(({ name, type }) => ({ name, type }))
    this.#columns = header.columns
    this.#transport = transport
    this.#response = response
    this.#lines = lines
    this.#firstLines = firstLines
    this.#signal = signal
  }

  /** Yields the rows, without tombstones. */
  async *[Symbol.asyncIterator](): AsyncGenerator<T, void> {
    for await (const { row, isTombstone } of this.changes()) if (!isTombstone) yield row
  }

  /** Yields the rows and the tombstones. */
  async *changes(): AsyncGenerator<Change<T>, void> {
    for await (const batch of this.batches()) {
      for (const { row, isTombstone } of batch) {
        if (this.#isClosed) return
        this.#signal?.throwIfAborted()
        const entries = this.#columns.map(({ name, decode }, index) => [name, decode(row[index] ?? null)])
        yield { row: Object.fromEntries(entries) as T, isTombstone }
      }
    }
  }

  /** Yields the updates that arrived together, without converting their values. */
  async *batches(): AsyncGenerator<JsonChange[], void> {
    let lines = this.#firstLines
    if (lines === undefined) throw new Error('The rows of a query can be read only once.')
    this.#firstLines = undefined
    let isComplete = false
    try {
      for (; lines !== undefined; lines = (await this.#lines.next()).value ?? undefined) {
        const batch: JsonChange[] = []
        let failure: SqlServerError | undefined
        for (const line of lines) {
          const element = toElement(line)
          isComplete = line.endsWith(']')
          if (element.startsWith('{"row"')) batch.push(this.#transport.parse(element, parseChange))
          else if (element.startsWith('{"errorMessage"'))
            failure = new SqlServerError(this.#transport.parse(element, JSON.parse).errorMessage)
        }
        if (batch.length > 0) yield batch
        if (failure !== undefined) throw failure
      }
      if (!isComplete) throw this.#transport.invalid('an incomplete result.')
    } catch (error) {
      // Closing destroys the socket, which makes the pending read fail.
      if (!this.#isClosed) throw error
    } finally {
      this.close()
    }
  }

  /** Ends the query. A loop over its rows ends without an error. */
  close(): void {
    this.#isClosed = true
    this.#response.destroy()
  }
}

function parseChange(element: string): JsonChange {
  const fields = (parseJson(element) as JsonObject).get('row') as JsonObject
  return { row: fields.get('columns') as readonly Json[], isTombstone: fields.get('tombstone') === true }
}
