import { encodeValue, type Row } from './columns.ts'
import { SqlServerError } from './errors.ts'
import { QueryResult } from './query-result.ts'
import { parseError, type SqlClientOptions, Transport } from './transport.ts'

/** The options of one request. */
export interface RequestOptions {
  /** Settings of queries, such as `auto.offset.reset`. */
  readonly properties?: Readonly<Record<string, string>> | undefined
  /** The values of variables. A value becomes one name or literal, or a part of a string, and never other SQL. */
  readonly variables?: Readonly<Record<string, string>> | undefined
  /** Cancels the request, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/** The result of a statement. Its other fields depend on `@type`, as the reference of the REST API describes. */
export interface StatementResult {
  readonly '@type': string
  readonly statementText: string
  readonly warnings?: readonly { readonly message: string }[]
  readonly commandStatus?: { readonly status: string; readonly message: string; readonly queryId?: string | null }
  readonly commandSequenceNumber?: number
  readonly [field: string]: unknown
}

/**
 * A client for a SQL server. It needs no closing. Each statement and query sees the client's earlier statements, even
 * if a load balancer sends it to another server.
 *
 * @example
 * ```ts
 * import { SqlClient } from '@ottla/sql-client'
 *
 * const sql = new SqlClient({ url: 'http://127.0.0.1:8088' })
 * await sql.insert('ORDERS', [{ ID: 1n, TOTAL: '9.90' }])
 * for await (const row of await sql.stream('SELECT * FROM orders EMIT CHANGES;')) console.log(row)
 * ```
 */
export class SqlClient {
  readonly #transport: Transport
  #commandSequenceNumber: number | undefined

  constructor(options: SqlClientOptions = {}) {
    this.#transport = new Transport(options)
  }

  /** The server's URL, without credentials. */
  get url(): string {
    return this.#transport.url
  }

  /** Runs statements other than SELECT and PRINT. INSERT VALUES, SET and DEFINE have no result. */
  async execute(statements: string, options: RequestOptions = {}): Promise<StatementResult[]> {
    const response = await this.#send('/ksql', statements, options)
    const text = await this.#transport.readText(response, options.signal)
    const results: StatementResult[] = this.#transport.parse(text, (json) => [...JSON.parse(json)])
    for (const { commandSequenceNumber: number = -1 } of results)
      if (number > (this.#commandSequenceNumber ?? -1)) this.#commandSequenceNumber = number
    return results
  }

  /** Returns all rows of a query that ends: a pull query, or a push query with LIMIT. */
  async query<T = Row>(select: string, options: RequestOptions = {}): Promise<T[]> {
    const rows: T[] = []
    for await (const row of await this.stream<T>(select, options)) rows.push(row)
    return rows
  }

  /** Starts a push or pull query. The server sends rows only as fast as the application reads them. */
  async stream<T = Row>(select: string, options: RequestOptions = {}): Promise<QueryResult<T>> {
    return QueryResult.open<T>(this.#transport, await this.#send('/query', select, options), options.signal)
  }

  /** Runs a PRINT statement, and yields its lines. */
  async *print(statement: string, options: RequestOptions = {}): AsyncGenerator<string, void> {
    const response = await this.#send('/query', statement, options)
    for await (const lines of this.#transport.readLines(response, options.signal)) {
      for (const line of lines) {
        const error = parseError(line)
        if (error !== undefined) throw new SqlServerError(error)
        yield line
      }
    }
  }

  /**
   * Writes rows to a stream or table, and resolves when the brokers have all of them. If a row fails, the error names
   * its index, and the rows before it have been written.
   */
  async insert(
    target: string,
    rows: readonly object[],
    { properties, signal }: Omit<RequestOptions, 'variables'> = {},
  ): Promise<void> {
    const body = [JSON.stringify({ target, properties }), ...rows.map(encodeValue), ''].join('\n')
    const response = await this.#transport.post('/inserts-stream', body, signal)
    let count = 0
    for await (const lines of this.#transport.readLines(response, signal)) {
      for (const line of lines) {
        const ack = this.#transport.parse(line, JSON.parse)
        if (ack.status !== 'ok')
          throw new SqlServerError({ ...ack, message: `The row at index ${ack.seq} failed: ${ack.message}` })
        count++
      }
    }
    if (count !== rows.length) throw this.#transport.invalid(`acknowledgements for ${count} of ${rows.length} rows.`)
  }

  #send(path: string, ksql: string, { properties, variables, signal }: RequestOptions) {
    const commandSequenceNumber = this.#commandSequenceNumber
    const body = { ksql, streamsProperties: properties, sessionVariables: variables, commandSequenceNumber }
    return this.#transport.post(path, JSON.stringify(body), signal)
  }
}
