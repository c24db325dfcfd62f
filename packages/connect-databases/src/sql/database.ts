/** What the connectors ask of a database. Each dialect's folder implements it. */
import type { ConnectSchema } from '@ottla/connect'
import type { TimeZone } from '@ottla/java-compat/time-zone'
import type { Instant } from './sql-time.ts'

/** A value as a driver takes or gives it. Exact numbers and times travel as text. */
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
  /** The digits of a decimal, or the characters of a string, where the type limits them. */
  readonly precision?: number
  readonly scale?: number
  /** Whether JDBC calls this decimal NUMERIC. `numeric.mapping` applies only to those. */
  readonly isNumeric?: boolean
  /** Whether the connection shows this timestamp in UTC, whatever `db.timezone` says. */
  readonly isUtc?: boolean
  readonly item?: ColumnType
}

export interface Column extends ColumnType {
  readonly name: string
  readonly isNullable: boolean
  readonly isAutoIncrement: boolean
}

export interface TableName {
  /** PostgreSQL's schema or MySQL's database. Without one, the connection's default applies. */
  readonly schema?: string
  readonly name: string
}

export interface ListedTable extends TableName {
  /** In JDBC's words: `TABLE`, `VIEW`, `PARTITIONED TABLE`. */
  readonly type: string
  readonly catalog?: string
  /** Whether it is in another of MySQL's databases than the one that the URL names. */
  readonly isElsewhere?: boolean
}

export interface Statement {
  readonly sql: string
  readonly values?: readonly SqlValue[]
}

/** A result that is read in parts, so that a table need not fit into memory. */
export interface Cursor {
  readonly columns: readonly Column[]
  /** Gives fewer than `count` rows only at the end. The connection is free for other work from then on. */
  read(count: number): Promise<SqlRow[]>
}

/** One connection, for one caller at a time. All methods reject with a SqlError. */
export interface Connection {
  listTables(): Promise<ListedTable[]>
  /** The columns of a table, or `undefined` if it does not exist. */
  describe(table: TableName): Promise<Column[] | undefined>
  /** Runs all of the statements or none. */
  write(statements: readonly Statement[]): Promise<void>
  openCursor(sql: string): Promise<Cursor>
  /** The time by the database's clock. */
  nowMs(): Promise<number>
  /** Also ends a call that is waiting. It never rejects. */
  close(): Promise<void>
}

export interface ConnectionOptions {
  readonly host: string
  readonly port: number
  /** The name of the database, or the path of SQLite's file. */
  readonly database: string
  readonly user: string | undefined
  readonly password: string | undefined
  /** The driver's properties, by their names in lower case. */
  readonly parameters: ReadonlyMap<string, string>
  /** For cursors, in SQL's words: `READ COMMITTED`. */
  readonly isolation?: string | undefined
  /** Whether SQLite may create a file that is missing. */
  readonly mayCreate?: boolean
}

export interface Dialect {
  readonly name: 'PostgreSQL' | 'MySQL' | 'SQLite'
  /** How many values one statement can take. */
  readonly valuesMax: number
  /** Loads the driver on first use. */
  connect(options: ConnectionOptions): Promise<Connection>
  quote(name: string): string
  /** The name as the database stores it when it is written with or without quotes. */
  storedName(name: string, isQuoted: boolean): string
  literal(value: SqlValue): string
  /** The SQL that stands for a value in a statement. It adds the value to `values` if it is sent apart. */
  bind(value: SqlValue, values: SqlValue[]): string
  timestamp(instant: Instant, zone: TimeZone): SqlValue
  /** The type of a new column for a field; `undefined` if the database has none. */
  typeFor(schema: ConnectSchema, isKey: boolean): string | undefined
  /** What follows an INSERT to make it an upsert. The names are quoted. */
  onConflict(keys: readonly string[], others: readonly string[]): string
}

export function quoteTable(dialect: Dialect, { schema, name }: TableName): string {
  return schema === undefined ? dialect.quote(name) : `${dialect.quote(schema)}.${dialect.quote(name)}`
}

export function qualifiedName({ schema, name }: TableName): string {
  return schema === undefined ? name : `${schema}.${name}`
}

/** The column of exactly this name, or else one that differs only in letter case. */
export function findColumn<C extends { readonly name: string }>(columns: readonly C[], name: string): C | undefined {
  const lower = name.toLowerCase()
  return columns.find((one) => one.name === name) ?? columns.find((one) => one.name.toLowerCase() === lower)
}
