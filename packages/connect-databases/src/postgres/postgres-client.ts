import { addDetails, addRemedy } from '@ottla/connect/internal/error-text'
import { classifyFailure } from '@ottla/platform'
import type { Client, ClientConfig, QueryArrayResult } from 'pg'
import type { ConnectionOptions, SqlValue } from '../sql/database.ts'
import { type FailureKind, messageOf, SqlError } from '../sql/sql-error.ts'
import { tlsModeOf, tlsOptions } from '../sql/tls-options.ts'

export type TextRow = (string | null)[]

/** Fixes the output formats that the parsers expect, regardless of the server's or role's defaults. */
const FORMATS = ['datestyle = ISO', 'intervalstyle = iso_8601', 'bytea_output = hex', 'extra_float_digits = 3']

/** Returns the statements that set the formats and the search path, for the session or for one transaction. */
export function formatSettings(parameters: ConnectionOptions['parameters'], scope: 'SESSION' | 'LOCAL'): string {
  const path = parameters.get('currentschema')?.replace(/['\\]/g, '$&$&')
  const search = path ? [`SELECT set_config('search_path', E'${path}', ${scope === 'LOCAL'})`] : []
  return [...FORMATS.map((format) => `SET ${scope} ${format}`), ...search].join('; ')
}

/** The server decodes each transaction inside one of its own, for as long as the reader takes. Versions before 17 lack the setting. */
const NO_TRANSACTION_TIMEOUT = `SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'`

const asText = { getTypeParser: () => (text: string) => text }

/** A PostgreSQL connection that returns every value as a string and throws SqlErrors. */
export class PostgresClient {
  readonly driver: Client
  #failure: unknown

  static async open(
    options: ConnectionOptions,
    { isReplication = false, hasSession = true } = {},
  ): Promise<PostgresClient> {
    const { parameters } = options
    const isSsl = ['', 'true'].includes(parameters.get('ssl')?.toLowerCase() ?? 'false')
    const mode = tlsModeOf(parameters.get('sslmode') ?? (isSsl ? 'verify-full' : 'prefer'))
    const setUp = [
      ...(hasSession ? [formatSettings(parameters, 'SESSION')] : []),
      ...(isReplication ? [NO_TRANSACTION_TIMEOUT] : []),
    ]
    const config = { ...configOf(options), ...(isReplication && { replication: 'database', query_timeout: 0 }) }
    // Without `host`, Node would check the certificate of an IP address against localhost.
    const ssl = mode === 'disable' ? false : { ...tlsOptions(mode, parameters), host: options.host }
    try {
      return await PostgresClient.#connect({ ...config, ssl }, options, setUp)
    } catch (error) {
      const isTlsRejected = error instanceof SqlError && (error.code === '28000' || /support SSL/.test(error.message))
      if (mode !== 'prefer' || !isTlsRejected) throw error
      return PostgresClient.#connect({ ...config, ssl: false }, options, setUp)
    }
  }

  static async #connect(
    config: ClientConfig,
    { host, port }: ConnectionOptions,
    setUp: readonly string[],
  ): Promise<PostgresClient> {
    const { default: pg } = await import('pg')
    const client = new PostgresClient(new pg.Client(config))
    try {
      await client.driver.connect()
      if (setUp.length > 0) await client.driver.query(setUp.join('; '))
      return client
    } catch (error) {
      await client.close()
      throw postgresError(error, `cannot connect to PostgreSQL at ${host}:${port}: `)
    }
  }

  private constructor(driver: Client) {
    this.driver = driver
    // The driver emits this event when an idle connection breaks. The next query reports the error.
    driver.on('error', (error) => {
      this.#failure ??= error
    })
  }

  /** Runs a query. With a `name`, the server keeps it as a prepared statement. */
  async query(text: string, values?: readonly SqlValue[], name?: string): Promise<QueryArrayResult<TextRow>> {
    if (this.#failure !== undefined) throw postgresError(this.#failure)
    try {
      return await this.driver.query<TextRow>({ text, values: values as SqlValue[], name, rowMode: 'array' })
    } catch (error) {
      throw postgresError(error)
    }
  }

  /** Runs `COPY ... FROM STDIN`. */
  async copy(text: string, input: string): Promise<void> {
    const { default: pg } = await import('pg')
    if (this.#failure !== undefined) throw postgresError(this.#failure)
    await new Promise<void>((resolve, reject) => {
      const query = new pg.Query(text, (error) => (error ? reject(postgresError(error)) : resolve()))
      // The driver calls this method of a query when the server is ready for the rows.
      const handleCopyInResponse = (connection: { sendCopyFromChunk(chunk: Buffer): void; endCopyFrom(): void }) => {
        connection.sendCopyFromChunk(Buffer.from(input))
        connection.endCopyFrom()
      }
      this.driver.query(Object.assign(query, { handleCopyInResponse }))
    })
  }

  async rows(text: string, values?: readonly SqlValue[], name?: string): Promise<TextRow[]> {
    return (await this.query(text, values, name)).rows
  }

  /** Closes the connection without waiting for the server, which may be unreachable. */
  close(): Promise<void> {
    void this.driver.end()
    this.driver.connection.stream.destroy()
    return Promise.resolve()
  }
}

function configOf({ host, port, database, user, password, parameters }: ConnectionOptions): ClientConfig {
  return {
    host,
    port,
    database: database || user,
    user,
    // Pass the password as a function, so that the driver never falls back to the worker's own PGPASSWORD or .pgpass.
    password: () => {
      if (password) return password
      throw new SqlError('the server asks for a password, and none is set', { kind: 'other' })
    },
    application_name: parameters.get('applicationname') ?? 'ottla-connect',
    options: parameters.get('options'),
    connectionTimeoutMillis: Number(parameters.get('connecttimeout') ?? 30) * 1000,
    query_timeout: Number(parameters.get('sockettimeout') ?? 0) * 1000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 30_000,
    types: asText as never,
  }
}

interface DriverError {
  readonly severity?: string
  readonly code?: string
  readonly detail?: string
  readonly hint?: string
  readonly where?: string
}

export function postgresError(cause: unknown, prefix = ''): SqlError {
  if (cause instanceof SqlError) return cause.reword(prefix + cause.message)
  const { severity, code, detail, hint, where } = cause as DriverError
  // Omit the detail of NOT NULL and CHECK violations. Its "Failing row contains ..." text would copy the whole row into
  // logs and statuses.
  const details = code === '23502' || code === '23514' ? undefined : detail
  const message = addDetails(`${prefix}${messageOf(cause)}`, details)
  const parameter = /\$(\d+)/.exec(code?.startsWith('22') ? (where ?? '') : '')?.[1]
  // This has the code of a check constraint, although the row is valid.
  const lacksPartition = (cause as { routine?: string }).routine === 'ExecFindPartition'
  const failureClass = severity === undefined ? 'outage' : classifyFailure(cause)
  return new SqlError(hint ? addRemedy(message, hint.replace(/\.$/, '')) : message, {
    failureClass,
    kind: failureClass === 'outage' ? 'transient' : lacksPartition ? 'other' : kindOf(code ?? ''),
    code,
    valueIndex: parameter === undefined ? undefined : Number(parameter) - 1,
  })
}

function kindOf(state: string): FailureKind {
  if (state === '23503') return 'reference'
  // SQLSTATEs caused by one row: cardinality, data, constraints, check options, a value too large for an index, and
  // trigger exceptions.
  return /^(21|22|23|44|54000|P0001)/.test(state) ? 'row' : 'other'
}
