/** The database interface that the connectors use. Each dialect's folder implements it. */
import type { ConnectSchema } from '@ottla/connect'
import type { TimeZone } from '@ottla/java-compat/time-zone'
import type { Instant } from './sql-time.ts'

/** A value passed to or from a driver. Exact numbers and times are passed as strings. */
export type SqlValue = null | string | number | bigint | Uint8Array

export type SqlRow = readonly SqlValue[]

export type ColumnKind =
  | 'boolean'
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'decimal'
  | 'string'
  | 'bytes'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'array'

export interface ColumnType {
  readonly kind: ColumnKind
  /** The database's own name for the type, if `kind` is not enough to write it: `interval`, `json`, `geometry`. */
  readonly typeName?: string
  /** The length of a PostgreSQL `bit` column. */
  readonly bitCount?: number
  /** The maximum number of digits of a decimal or characters of a string, if the type has a limit. */
  readonly precision?: number
  readonly scale?: number
  /** Whether JDBC reports this decimal type as NUMERIC. `numeric.mapping` applies only to such columns. */
  readonly isNumeric?: boolean
  /** Whether the connection returns this timestamp in UTC, regardless of `db.timezone`. */
  readonly isUtc?: boolean
  readonly item?: ColumnType
}

export interface Column extends ColumnType {
  readonly name: string
  readonly isNullable: boolean
  readonly isAutoIncrement: boolean
}

export interface KeyColumn {
  readonly name: string
  /** Whether the column holds strings that are equal only if they have the same characters. */
  readonly isExactText: boolean
}

export interface TableName {
  /** PostgreSQL's schema or MySQL's database. Without one, the connection's default applies. */
  readonly schema?: string
  readonly name: string
}

export interface ListedTable extends TableName {
  /** The JDBC table type, such as `TABLE`, `VIEW` or `PARTITIONED TABLE`. */
  readonly type: string
  readonly catalog?: string
  /** Whether the table is in a MySQL database other than the one in the URL. */
  readonly isElsewhere?: boolean
}

export interface Statement {
  readonly sql: string
  readonly values?: readonly SqlValue[]
  /** The input of PostgreSQL's `COPY ... FROM STDIN`. */
  readonly input?: string
  /** Called if the statement matches no row. */
  readonly onNoRows?: () => void
}

/** A query result that is read in batches, so that a table need not fit in memory. */
export interface Cursor {
  readonly columns: readonly Column[]
  /**
   * Returns fewer than `count` rows only at the end of the result. After that, the connection is free for other work.
   */
  read(count: number): Promise<SqlRow[]>
}

/** One connection, for one caller at a time. All methods reject with a SqlError. */
export interface Connection {
  listTables(): Promise<ListedTable[]>
  /** The columns of a table, or `undefined` if it does not exist. */
  describe(table: TableName): Promise<Column[] | undefined>
  /** Runs the statements atomically. */
  write(statements: readonly Statement[]): Promise<void>
  /**
   * Returns the index of the first value that the type of its column rejects. Only a database whose errors do not name
   * the column implements this.
   */
  findRejectedValue?(table: TableName, columns: readonly Column[], values: SqlRow): Promise<number | undefined>
  /**
   * Returns statements that remove NOT NULL from the columns that are outside the primary key and have no default,
   * keyed by column name.
   */
  planNullableColumns(table: TableName): Promise<Map<string, string>>
  /** Whether no unique index can match rows with these columns. Only a database that accepts such an upsert implements this. */
  lacksUniqueIndex?(table: TableName, columns: readonly Column[]): Promise<boolean>
  /**
   * Returns the columns of a table's only unique index, if nothing else depends on the order of its changes. It returns
   * undefined for a table with a trigger, a rule or a foreign key, and if the user cannot find that out.
   */
  findSoleKey?(table: TableName): Promise<KeyColumn[] | undefined>
  /** Returns the function that gives the names of one table the same case, if the database ignores their case. */
  findCaseFolding?(): Promise<((name: string) => string) | undefined>
  openCursor(sql: string): Promise<Cursor>
  /** Returns the current time according to the database's clock. */
  nowMs(): Promise<number>
  /** Closes the connection and aborts any pending call. It never rejects. */
  close(): Promise<void>
}

export interface ConnectionOptions {
  readonly host: string
  readonly port: number
  /** The name of the database, or the path of SQLite's file. */
  readonly database: string
  readonly user: string | undefined
  readonly password: string | undefined
  /** Driver properties, keyed by lower-case name. */
  readonly parameters: ReadonlyMap<string, string>
  /** The SQL isolation level for cursors, such as `READ COMMITTED`. */
  readonly isolation?: string | undefined
  /** Whether SQLite may create a file that is missing. */
  readonly mayCreate?: boolean
  /** Whether MySQL stores a 0 in an AUTO_INCREMENT column, instead of generating a value. */
  readonly keepsZero?: boolean
}

export interface Dialect {
  readonly name: 'PostgreSQL' | 'MySQL' | 'SQLite'
  /** The maximum number of values in one statement. */
  readonly valuesMax: number
  /** Loads the driver on first use. */
  connect(options: ConnectionOptions): Promise<Connection>
  quote(name: string): string
  /** Returns the name that the database stores for a quoted or unquoted identifier. */
  storedName(name: string, isQuoted: boolean): string
  literal(value: SqlValue): string
  /** Returns the SQL for a value: either a literal, or a placeholder after appending the value to `values`. */
  bind(value: SqlValue, values: SqlValue[]): string
  timestamp(instant: Instant, zone: TimeZone): SqlValue
  /** Returns the SQL type of a new column for a field, or undefined if the database has no suitable type. */
  typeFor(schema: ConnectSchema, isKey: boolean): string | undefined
  /** Returns the clause that turns an INSERT into an upsert. The given names are already quoted. */
  onConflict(keys: readonly string[], others: readonly string[]): string
  /** Set if `onConflict` also updates a row with another key. */
  readonly keyCheck?: {
    /** Returns the SQL to append to `onConflict`, so that the statement fails in that case. */
    clause(keys: readonly Column[]): string
    /** Matches the message of that failure. */
    readonly failure: RegExp
    /** Matches the message of a server that does not permit the clause, which assigns to a key column. */
    readonly denial: RegExp
  }
}

export function quoteTable(dialect: Dialect, { schema, name }: TableName): string {
  return schema === undefined ? dialect.quote(name) : `${dialect.quote(schema)}.${dialect.quote(name)}`
}

export function qualifiedName({ schema, name }: TableName): string {
  return schema === undefined ? name : `${schema}.${name}`
}

/** Finds a column by its exact name, or else case-insensitively. */
export function findColumn<C extends { readonly name: string }>(columns: readonly C[], name: string): C | undefined {
  const lower = name.toLowerCase()
  return columns.find((one) => one.name === name) ?? columns.find((one) => one.name.toLowerCase() === lower)
}

/** Runs a query with a small result, and returns its values as strings. */
export async function queryTexts(connection: Connection, sql: string): Promise<string[][]> {
  const rows = await (await connection.openCursor(sql)).read(2 ** 31 - 1)
  return rows.map((row) => row.map((cell) => String(cell ?? '')))
}
