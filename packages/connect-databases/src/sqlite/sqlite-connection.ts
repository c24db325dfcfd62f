import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { ConfigError } from '@ottla/connect'
import type {
  Column,
  ColumnType,
  Connection,
  ConnectionOptions,
  Cursor,
  KeyColumn,
  ListedTable,
  SqlRow,
  SqlValue,
  Statement,
  TableName,
} from '../sql/database.ts'
import { type FailureKind, messageOf, SqlError } from '../sql/sql-error.ts'
import { doubleQuoted } from '../sql/standard-sql.ts'

/**
 * The subset of the `libsql` API that is used here. The package is optional, so the build cannot depend on its types.
 */
interface Driver {
  readonly inTransaction: boolean
  exec(sql: string): void
  prepare(sql: string): Prepared
  close(): void
}

interface Prepared {
  run(values: readonly SqlValue[]): { changes: number }
  all(values: readonly SqlValue[]): SqlValue[][]
  raw(isRaw: boolean): Prepared
  safeIntegers(areSafe: boolean): Prepared
  columns(): { name: string; table: string | null; column: string | null; type: string | null }[]
}

const DRIVER = 'libsql'
const BUSY_RETRY_MS = 20
const PREPARED_MAX = 16
const TABLES = `SELECT name, upper(type) FROM sqlite_master
  WHERE type IN ('table', 'view') AND substr(name, 1, 7) <> 'sqlite_' ORDER BY 1`
const SOLE_KEY = `SELECT c.name, upper(c.type) = 'TEXT' AND t.sql NOT LIKE '%COLLATE%'
  FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.name = ? COLLATE NOCASE AND t.type = 'table' AND c.pk > 0
    AND NOT EXISTS (SELECT 1 FROM pragma_foreign_key_list(t.name))
    AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE "unique" AND origin <> 'pk')
    AND NOT EXISTS (SELECT 1 FROM sqlite_master WHERE type = 'trigger' AND tbl_name = t.name COLLATE NOCASE)`

const REQUIRED_COLUMNS = `SELECT name, type FROM pragma_table_info(?) WHERE "notnull" AND NOT pk AND dflt_value IS NULL`

export class SqliteConnection implements Connection {
  readonly #driver: Driver
  readonly #busyTimeoutMs: number
  readonly #prepared = new Map<string, Prepared>()
  #isClosed = false

  static async open({ database: path, mayCreate, parameters }: ConnectionOptions): Promise<Connection> {
    const { default: Database } = (await import(DRIVER).catch((cause: unknown) => {
      throw new ConfigError(`SQLite needs the optional package ${DRIVER}: ${messageOf(cause)}`, { cause })
    })) as { default: new (path: string) => Driver }
    if (!mayCreate && !existsSync(path)) throw new SqlError(`the SQLite file ${path} does not exist`, { kind: 'other' })
    try {
      return new SqliteConnection(new Database(path), Number(parameters.get('busy_timeout') ?? 10_000))
    } catch (cause) {
      throw new SqlError(`cannot open the SQLite file ${path}: check its directory and permissions`, {
        kind: 'other',
        cause,
      })
    }
  }

  private constructor(driver: Driver, busyTimeoutMs: number) {
    this.#driver = driver
    this.#busyTimeoutMs = busyTimeoutMs
  }

  async listTables(): Promise<ListedTable[]> {
    const rows = await this.#retryWhileBusy(() => this.#rows(TABLES))
    return rows.map(([name, type]) => ({ name: String(name), type: String(type) }))
  }

  async describe({ name }: TableName): Promise<Column[] | undefined> {
    const columns = await this.#retryWhileBusy(() => this.#tableColumns(name))
    return columns.length === 0 ? undefined : columns
  }

  write(statements: readonly Statement[]): Promise<void> {
    return this.#retryWhileBusy(() => {
      this.#driver.exec('BEGIN IMMEDIATE')
      try {
        for (const { sql, values = [], onNoRows } of statements)
          if (this.#prepare(sql).run(values).changes === 0) onNoRows?.()
        this.#driver.exec('COMMIT')
      } catch (error) {
        this.#prepared.clear()
        if (this.#driver.inTransaction) this.#driver.exec('ROLLBACK')
        throw error
      }
    })
  }

  async planNullableColumns({ name: table }: TableName): Promise<Map<string, string>> {
    const rows = await this.#retryWhileBusy(() => this.#rows(REQUIRED_COLUMNS, [table]))
    return new Map(
      rows.map(([name, type]) => {
        const column = doubleQuoted(String(name))
        // This statement is an extension of libSQL. The file remains an ordinary SQLite database.
        return [String(name), `ALTER TABLE ${doubleQuoted(table)} ALTER COLUMN ${column} TO ${column} ${type}`]
      }),
    )
  }

  /**
   * Copies the result to a temporary table and reads from that. An open statement would block writers until the task
   * had read every row.
   */
  async openCursor(sql: string): Promise<Cursor> {
    const { columns, page } = await this.#retryWhileBusy(() => this.#copyResult(sql))
    let position = 0
    const read = async (count: number) => {
      const rows = await this.#retryWhileBusy(() => page.all([BigInt(position), BigInt(count)]))
      position += rows.length
      return rows.map(decodeStrings)
    }
    return { columns, read }
  }

  async findSoleKey({ name }: TableName): Promise<KeyColumn[] | undefined> {
    const rows = await this.#retryWhileBusy(() => this.#rows(SOLE_KEY, [name]))
    return rows.length === 0
      ? undefined
      : rows.map(([column, isExact]) => ({ name: String(column), isExactText: Boolean(isExact) }))
  }

  async findCaseFolding() {
    return (name: string) => name.replace(/[A-Z]+/g, (part) => part.toLowerCase())
  }

  nowMs(): Promise<number> {
    return Promise.resolve(Date.now())
  }

  close(): Promise<void> {
    if (!this.#isClosed) this.#driver.close()
    this.#isClosed = true
    this.#prepared.clear()
    return Promise.resolve()
  }

  #copyResult(sql: string): { columns: Column[]; page: Prepared } {
    // Reading sqlite_master makes the connection notice schema changes made by another process.
    const [[encoding] = []] = this.#rows('SELECT encoding, (SELECT count(*) FROM sqlite_master) FROM pragma_encoding')
    const described = this.#driver.prepare(sql).columns()
    const names = described.map((_, index) => `c${index}`)
    this.#driver.exec(`DROP TABLE IF EXISTS temp.ottla_result; CREATE TEMP TABLE ottla_result (${names})`)
    this.#driver.prepare(`INSERT INTO temp.ottla_result ${sql}`).run([])
    const columns = described.map(({ name, table, column, type }, index): Column => {
      const origin = table === null ? undefined : this.#tableColumns(table).find((one) => one.name === column)
      const { isNullable = true, isAutoIncrement = false } = origin ?? {}
      return { ...(type ? declaredType(type) : this.#storedType(names[index]!)), name, isNullable, isAutoIncrement }
    })
    // Fetch strings as bytes, because the driver truncates them at the first NUL and cannot read invalid UTF-8.
    const cells = names.map((name) => {
      const isText = encoding === 'UTF-8' ? `typeof(${name}) = 'text'` : '0'
      return `${isText}, iif(${isText}, CAST(${name} AS BLOB), ${name})`
    })
    return { columns, page: this.#reader(`SELECT ${cells} FROM temp.ottla_result WHERE rowid > ? LIMIT ?`) }
  }

  /** Infers a column's type from its values. An expression has no declared type. */
  #storedType(name: string): ColumnType {
    const found = this.#rows(`SELECT DISTINCT typeof(${name}) FROM temp.ottla_result`).flat()
    if (found.includes('blob')) return { kind: 'bytes' }
    if (found.includes('text')) return { kind: 'string' }
    if (found.includes('real')) return { kind: 'float64' }
    return { kind: found.includes('integer') ? 'int64' : 'string' }
  }

  #tableColumns(table: string): Column[] {
    const rows = this.#rows(`SELECT name, type, "notnull", pk FROM pragma_table_xinfo(?)`, [table])
    const keyCount = rows.filter(([, , , key]) => key !== 0n).length
    return rows.map(([name, type, isRequired, key]) => {
      const isRowId = keyCount === 1 && key !== 0n && /^integer$/i.test(String(type))
      const isNullable = isRequired === 0n && !isRowId
      return { ...declaredType(String(type)), name: String(name), isNullable, isAutoIncrement: isRowId }
    })
  }

  #rows(sql: string, values: readonly SqlValue[] = []): SqlValue[][] {
    return this.#reader(sql).all(values)
  }

  #reader(sql: string): Prepared {
    return this.#driver.prepare(sql).raw(true).safeIntegers(true)
  }

  #prepare(sql: string): Prepared {
    const prepared = this.#prepared.get(sql) ?? this.#driver.prepare(sql)
    if (this.#prepared.size >= PREPARED_MAX) this.#prepared.clear()
    this.#prepared.set(sql, prepared)
    return prepared
  }

  /** Retries while another connection holds the lock. SQLite's own busy timeout would block the worker's thread. */
  async #retryWhileBusy<T>(work: () => T): Promise<T> {
    for (let waitedMs = 0; ; waitedMs += BUSY_RETRY_MS) {
      if (this.#isClosed) throw new SqlError('the connection is closed', { kind: 'transient' })
      try {
        return work()
      } catch (cause) {
        const code = String((cause as { code?: string }).code)
        const isBusy = /^SQLITE_(BUSY|LOCKED)/.test(code)
        if (!isBusy || waitedMs >= this.#busyTimeoutMs)
          throw new SqlError(messageOf(cause), { kind: kindOf(code), code })
      }
      await delay(BUSY_RETRY_MS)
    }
  }
}

/** Decodes a fetched row, in which each value follows a flag that says whether its bytes are a string. */
function decodeStrings(cells: readonly SqlValue[]): SqlRow {
  const row: SqlValue[] = []
  for (let index = 0; index < cells.length; index += 2) {
    const value = cells[index + 1] as SqlValue | ArrayBuffer
    const cell = value instanceof ArrayBuffer ? Buffer.from(value) : value
    row.push(cells[index] === 1n ? String(cell) : cell)
  }
  return row
}

/** SQLite's type affinity rules, plus the customary names for types that SQLite lacks. All integers are 64-bit. */
const declaredTypes: readonly (readonly [RegExp, ColumnType])[] = [
  // The JDBC sink creates these types to keep microseconds. Their affinity is TEXT.
  [/^TEXT_TIMESTAMP$/i, { kind: 'timestamp', typeName: 'text' }],
  [/^TEXT_DATE$/i, { kind: 'date', typeName: 'text' }],
  [/^TEXT_TIME$/i, { kind: 'time', typeName: 'text' }],
  [/INT/i, { kind: 'int64' }],
  [/CHAR|CLOB|TEXT/i, { kind: 'string' }],
  [/BLOB|BINARY/i, { kind: 'bytes' }],
  [/REAL|FLOA|DOUB/i, { kind: 'float64' }],
  [/^BOOL/i, { kind: 'boolean' }],
  [/^(DATETIME|TIMESTAMP)/i, { kind: 'timestamp' }],
  [/^DATE/i, { kind: 'date' }],
  [/^TIME/i, { kind: 'time' }],
]

function declaredType(declared: string): ColumnType {
  const [, name, precision, scale = '0'] =
    /^(NUMERIC|DECIMAL)\s*(?:\(\s*(\d{1,3})\s*(?:,\s*(\d{1,3})\s*)?\))?/i.exec(declared) ?? []
  if (name === undefined) return declaredTypes.find(([pattern]) => pattern.test(declared))?.[1] ?? { kind: 'string' }
  const limits = precision !== undefined && { precision: Number(precision), scale: Number(scale) }
  return { kind: 'decimal', isNumeric: name.toUpperCase() === 'NUMERIC', ...limits }
}

function kindOf(code: string): FailureKind {
  if (code === 'SQLITE_CONSTRAINT_FOREIGNKEY') return 'reference'
  if (/^SQLITE_(CONSTRAINT|MISMATCH|TOOBIG)/.test(code)) return 'row'
  return /^SQLITE_(BUSY|LOCKED|FULL|IOERR)/.test(code) ? 'transient' : 'other'
}
