import { classifyFailure } from '@ottla/platform'
import type { Connection as Driver, FieldPacket, ResultSetHeader } from 'mysql2'
import type {
  Column,
  Connection,
  ConnectionOptions,
  Cursor,
  KeyColumn,
  ListedTable,
  SqlRow,
  Statement,
  TableName,
} from '../sql/database.ts'
import { type FailureKind, ignoreRejection, messageOf, SqlError } from '../sql/sql-error.ts'
import { type TlsMode, tlsModeOf } from '../sql/tls-options.ts'
import { cellReader, columnOf } from './mysql-columns.ts'
import { selectSoleKey } from './mysql-sole-key.ts'
import { backQuoted, mysqlLiteral } from './mysql-text.ts'
import { mysqlTransport } from './mysql-tls.ts'

type RawRow = readonly (Buffer | null)[]

/**
 * The SQL that sets up each session. Strict mode makes the server reject values that it would otherwise truncate. The
 * time zone is UTC, so that TIMESTAMP columns have no ambiguous hour. The long write timeout lets a cursor stay open
 * while its task is paused.
 */
const SESSION = `SET NAMES utf8mb4, time_zone = '+00:00', net_write_timeout = 86400,
  sql_mode = CONCAT(REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', 'STRICT_ALL_TABLES'), ',STRICT_ALL_TABLES'), autocommit = 1`

const TABLES = `SELECT table_schema, table_name, IF(table_type LIKE '%VIEW', 'VIEW', 'TABLE'), table_schema <> DATABASE()
  FROM information_schema.tables
  WHERE table_type <> 'SEQUENCE' AND table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
  ORDER BY 1, 2`

export class MysqlConnection implements Connection {
  readonly #driver: Driver
  readonly #areZeroDatesNull: boolean
  #failure: SqlError | undefined
  /** Wakes the call that is waiting for the driver. The driver itself does not invoke callbacks after `destroy`. */
  #interrupt: (() => void) | undefined

  static async open(options: ConnectionOptions): Promise<Connection> {
    const mode = modeOf(options.parameters)
    try {
      return await MysqlConnection.#connect(options, mode)
    } catch (error) {
      if (mode !== 'prefer' || (error as SqlError).code !== 'HANDSHAKE_NO_SSL_SUPPORT') throw error
      return MysqlConnection.#connect(options, 'disable')
    }
  }

  static async #connect(options: ConnectionOptions, mode: TlsMode): Promise<Connection> {
    const { host, port, database, user = '', password = '', parameters, isolation } = options
    const { default: mysql } = await import('mysql2')
    const driver = mysql.createConnection({
      ...mysqlTransport(options, mode),
      database,
      user,
      password,
      allowPublicKeyRetrieval: parameters.get('allowpublickeyretrieval')?.toLowerCase() === 'true',
      charset: 'utf8mb4',
      connectTimeout: Number(parameters.get('connecttimeout') ?? 30_000),
      rowsAsArray: true,
      typeCast: false,
      flags: ['-LOCAL_FILES'],
    })
    const connection = new MysqlConnection(
      driver,
      /^convert_?to_?null$/i.test(parameters.get('zerodatetimebehavior') ?? ''),
    )
    try {
      await connection.#query(SESSION)
      if (options.keepsZero) await connection.#query(`SET sql_mode = CONCAT(@@sql_mode, ',NO_AUTO_VALUE_ON_ZERO')`)
      if (isolation !== undefined) await connection.#query(`SET SESSION TRANSACTION ISOLATION LEVEL ${isolation}`)
      return connection
    } catch (error) {
      await connection.close()
      if (!(error instanceof SqlError)) throw error
      throw error.reword(`cannot connect to MySQL at ${host}:${port}: ${error.message}`)
    }
  }

  private constructor(driver: Driver, areZeroDatesNull: boolean) {
    this.#driver = driver
    this.#areZeroDatesNull = areZeroDatesNull
    driver.on('error', (error) => this.#fail(mysqlError(error)))
  }

  async listTables(): Promise<ListedTable[]> {
    const { rows } = await this.#query(TABLES)
    return rows.map(([schema, name, type, isOther]) => ({
      catalog: String(schema),
      schema: String(schema),
      name: String(name),
      type: String(type),
      isElsewhere: String(isOther) === '1',
    }))
  }

  async describe(table: TableName): Promise<Column[] | undefined> {
    try {
      const { fields } = await this.#query(`SELECT * FROM ${quoteName(table)} LIMIT 0`)
      return fields.map((field) => columnOf(field, false))
    } catch (error) {
      if ((error as SqlError).code === 'ER_NO_SUCH_TABLE') return undefined
      throw error
    }
  }

  async write(statements: readonly Statement[]): Promise<void> {
    if (statements.length === 1) return this.#run(statements[0]!)
    await this.#query('BEGIN')
    try {
      for (const statement of statements) await this.#run(statement)
      await this.#query('COMMIT')
    } catch (error) {
      await this.#query('ROLLBACK').catch(() => this.close())
      throw error
    }
  }

  async planNullableColumns(table: TableName): Promise<Map<string, string>> {
    const { rows } = await this.#query(`SHOW FULL COLUMNS FROM ${quoteName(table)}`)
    const statements = new Map<string, string>()
    for (const row of rows) {
      const [name, type, collation, isNullable, key, fallback, extra, , comment] = row.map((cell) => cell?.toString())
      if (isNullable === 'YES' || key === 'PRI' || fallback !== undefined || extra) continue
      // MODIFY replaces the whole definition.
      const definition = `${type}${collation ? ` COLLATE ${collation}` : ''} NULL COMMENT ${mysqlLiteral(comment ?? '')}`
      statements.set(name!, `ALTER TABLE ${quoteName(table)} MODIFY ${backQuoted(name!)} ${definition}`)
    }
    return statements
  }

  async lacksUniqueIndex(table: TableName, columns: readonly Column[]): Promise<boolean> {
    try {
      const { rows } = await this.#query(`SHOW INDEX FROM ${quoteName(table)}`)
      return !rows.some(
        ([, nonUnique, , , column]) => String(nonUnique) === '0' && columns.some(({ name }) => name === String(column)),
      )
    } catch (error) {
      // A user who may write to the table may not be allowed to see its indexes.
      if ((error as SqlError).kind === 'other') return false
      throw error
    }
  }

  async findSoleKey(table: TableName): Promise<KeyColumn[] | undefined> {
    const result = await this.#query(selectSoleKey(table)).catch(ignoreRejection)
    if (!result?.rows.length) return undefined
    return result.rows.map(([name, isExact]) => ({ name: String(name), isExactText: String(isExact) === '1' }))
  }

  /** Opens a cursor. The server streams the whole result, so the socket is paused while enough rows are buffered. */
  async openCursor(sql: string): Promise<Cursor> {
    if (this.#failure !== undefined) throw this.#failure
    const waiting: SqlRow[] = []
    let readers: ReturnType<typeof cellReader>[] = []
    let columns: Column[] | undefined
    let wanted = 1
    let hasEnded = false
    const wake = () => this.#interrupt?.()
    this.#driver
      .query(sql)
      .on('fields', (fields: FieldPacket[] = []) => {
        readers = fields.map((field) => cellReader(field, this.#areZeroDatesNull))
        columns = fields.map((field) => columnOf(field, this.#areZeroDatesNull))
        wake()
      })
      .on('result', (row: unknown) => {
        if (!Array.isArray(row)) return
        if (waiting.push((row as RawRow).map((cell, index) => cell && readers[index]!(cell))) < wanted) return
        this.#driver.pause()
        wake()
      })
      .on('error', (error) => this.#fail(mysqlError(error)))
      .on('end', () => {
        hasEnded = true
        wake()
      })
    await this.#until(() => columns !== undefined || hasEnded)
    const read = async (count: number) => {
      wanted = count
      if (waiting.length < count) this.#driver.resume()
      await this.#until(() => waiting.length >= count || hasEnded)
      return waiting.splice(0, count)
    }
    return { columns: columns ?? [], read }
  }

  async findCaseFolding() {
    const { rows } = await this.#query('SELECT @@lower_case_table_names')
    return String(rows[0]![0]) === '0' ? undefined : (name: string) => name.toLowerCase()
  }

  async nowMs(): Promise<number> {
    const { rows } = await this.#query('SELECT FLOOR(UNIX_TIMESTAMP(NOW(3)) * 1000)')
    return Number(String(rows[0]![0]))
  }

  close(): Promise<void> {
    if (this.#failure === undefined && this.#interrupt === undefined) this.#driver.end(() => {})
    this.#driver.destroy()
    // `destroy` only half-closes the socket, and the server would keep sending the result.
    ;(this.#driver as unknown as { stream: { destroy(): void } }).stream.destroy()
    this.#fail(new SqlError('the connection is closed', { kind: 'transient' }))
    return Promise.resolve()
  }

  async #run({ sql, onNoRows }: Statement): Promise<void> {
    const { rows: result } = await this.#query(sql)
    if ((result as unknown as ResultSetHeader).affectedRows === 0) onNoRows?.()
  }

  async #query(sql: string): Promise<{ rows: RawRow[]; fields: FieldPacket[] }> {
    if (this.#failure !== undefined) throw this.#failure
    let outcome: { error: unknown; rows: RawRow[]; fields: FieldPacket[] } | undefined
    this.#driver.query(sql, (error, rows, fields) => {
      outcome = { error, rows: rows as unknown as RawRow[], fields }
      this.#interrupt?.()
    })
    await this.#until(() => outcome !== undefined)
    if (outcome!.error) throw mysqlError(outcome!.error)
    return outcome!
  }

  async #until(holds: () => boolean): Promise<void> {
    while (this.#failure === undefined && !holds()) {
      await new Promise<void>((resolve) => {
        this.#interrupt = resolve
      })
      this.#interrupt = undefined
    }
    if (this.#failure !== undefined) throw this.#failure
  }

  #fail(error: SqlError): void {
    this.#failure ??= error
    this.#interrupt?.()
  }
}

function quoteName({ schema, name }: TableName): string {
  return (schema === undefined ? [name] : [schema, name]).map(backQuoted).join('.')
}

function modeOf(parameters: ReadonlyMap<string, string>): TlsMode {
  const is = (name: string, value: string) => parameters.get(name)?.toLowerCase() === value
  const named = parameters.get('sslmode')
  if (named !== undefined) return tlsModeOf(named)
  if (is('usessl', 'false')) return 'disable'
  if (is('verifyservercertificate', 'true')) return 'verify-ca'
  return is('usessl', 'true') || is('requiressl', 'true') ? 'require' : 'prefer'
}

/**
 * MySQL errors caused by one row: truncation, invalid value, missing default, an error raised by a trigger, and a
 * failed CHECK.
 */
const ROW = [1265, 1292, 1364, 1366, 1644, 3819, 4025]
const MISSING_PARENT = [1216, 1452]

function mysqlError(cause: unknown): SqlError {
  const { code, errno = 0, sqlState = '' } = cause as { code?: string; errno?: number; sqlState?: string }
  const failureClass = sqlState ? classifyFailure(cause) : 'outage'
  // The driver's error is not attached as the cause, because it contains the statement with all its rows.
  return new SqlError(messageOf(cause), {
    kind: failureClass === 'outage' ? 'transient' : kindOf(errno, sqlState),
    failureClass,
    code,
  })
}

function kindOf(errno: number, state: string): FailureKind {
  if (MISSING_PARENT.includes(errno)) return 'reference'
  return /^2[23]/.test(state) || ROW.includes(errno) ? 'row' : 'other'
}
