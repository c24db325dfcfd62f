import { ConfigError, ConnectError, type SourcePosition } from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { type Column, findColumn, qualifiedName, type SqlRow, type TableName } from '../../sql/database.ts'
import { readInt64 } from '../../sql/row-struct.ts'
import { compiled } from '../../sql/settings.ts'
import type { Instant } from '../../sql/sql-time.ts'
import { sqliteMilliseconds } from '../../sqlite/sqlite-dialect.ts'
import { type ReaderOptions, readInstant } from './column-reader.ts'

/** A table's source offset, in the format that Confluent's JDBC source stores. */
export type Offset = {
  readonly incrementing?: number | bigint
  readonly timestamp?: number
  /** The entire fraction of the second, in nanoseconds. */
  readonly timestamp_nanos?: number
}

export function parseOffset(stored: SourcePosition): Offset {
  for (const name of ['incrementing', 'timestamp', 'timestamp_nanos']) {
    const value = stored[name]
    const isValid =
      value === undefined || Number.isSafeInteger(value) || (name === 'incrementing' && typeof value === 'bigint')
    if (!isValid) throw new ConnectError(`${name} of an offset has to be an integer`)
  }
  return stored as Offset
}

/** Orders offsets as the query orders their rows. */
export function compareOffsets(one: Offset, other: Offset): number {
  const compare = (left: number | bigint = -Infinity, right: number | bigint = -Infinity) =>
    left < right ? -1 : Number(left > right)
  return (
    compare(one.timestamp, other.timestamp) ||
    compare(one.timestamp_nanos, other.timestamp_nanos) ||
    compare(one.incrementing, other.incrementing)
  )
}

/**
 * Holds the incrementing and timestamp columns that identify new rows, and builds the SQL that selects rows after an
 * offset.
 */
export class Watermark {
  readonly #options: ReaderOptions
  readonly #number: Column | undefined
  readonly #times: readonly Column[]

  /** Throws a ConfigError if the columns do not suit the mode. */
  constructor(columns: readonly Column[], table: TableName | undefined, options: ReaderOptions) {
    const { settings } = options
    const choice = new ColumnChoice(columns, table, options)
    this.#options = options
    this.#number = settings.mode.includes('incrementing') ? choice.incrementing() : undefined
    this.#times = settings.mode.includes('timestamp') ? choice.timestamps() : []
  }

  /** The number of columns that `select` appends to each row for `offsetOf` to read. */
  get addedCount(): number {
    return (this.#number === undefined ? 0 : 1) + (this.#times.length === 0 ? 0 : 1)
  }

  select(from: string, after: Offset, untilMs: number): string {
    const until = this.#times.length === 0 ? [] : [`${this.#time()} < ${this.#upperBound(untilMs)}`]
    return this.#select(['source.*'], from, [...until, ...this.#conditionsAfter(after)])
  }

  /** Selects the rows after one offset, up to and including another. */
  selectBetween(from: string, after: Offset, last: Offset, { hasValues }: { hasValues: boolean }): string {
    const until =
      this.#times.length === 0
        ? `${this.#quoted(this.#number!)} <= ${last.incrementing}`
        : `${this.#time()} <= ${this.#timeOf(last)} AND NOT (${this.#conditionsAfter(last)})`
    return this.#select(hasValues ? ['source.*'] : [], from, [until, ...this.#conditionsAfter(after)])
  }

  selectHighestId(from: string, limit: number | bigint): string {
    const id = this.#quoted(this.#number!)
    return `SELECT max(${id}) FROM ${from} source WHERE ${id} <= ${limit}`
  }

  offsetOf(row: SqlRow): Offset {
    const number = this.#number === undefined ? null : row.at(-1)!
    const offset = number === null ? {} : { incrementing: readInt64(number) }
    if (this.#times.length === 0) return offset
    const { ms, nanos } = readInstant(row.at(-this.addedCount)!, this.#zone)
    return { timestamp_nanos: (((ms % 1000) + 1000) % 1000) * 1e6 + nanos, ...offset, timestamp: ms }
  }

  /** Identifies a row in an error message. */
  describe(row: SqlRow): string {
    const column = this.#number ?? this.#times[0]!
    return `the row with ${column.name} = ${row.at(-1)}`
  }

  #select(values: readonly string[], from: string, conditions: readonly string[]): string {
    const order = [this.#times.length > 0 && this.#time(), this.#number && this.#quoted(this.#number)].filter(Boolean)
    const added = order.map((part, index) => `${part} AS ottla_order_${index}`)
    return `SELECT ${[...values, ...added].join(', ')} FROM ${from} source WHERE ${conditions.join(' AND ')} ORDER BY ${order.join(', ')}`
  }

  #conditionsAfter(after: Offset): [] | [string] {
    const number = this.#number && this.#quoted(this.#number)
    const isHigher = after.incrementing === undefined ? `${number} IS NOT NULL` : `${number} > ${after.incrementing}`
    if (this.#times.length === 0) return [isHigher]
    if (after.timestamp === undefined) return []
    const [time, last] = [this.#time(), this.#timeOf(after)]
    // The `>=` condition lets the database use an index on the timestamp column.
    return [number === undefined ? `${time} > ${last}` : `${time} >= ${last} AND (${time} > ${last} OR ${isHigher})`]
  }

  #timeOf({ timestamp = 0, timestamp_nanos = 0 }: Offset): string {
    return this.#literal({ ms: timestamp, nanos: timestamp_nanos % 1e6 })
  }

  get #zone(): TimeZone {
    return this.#times.every(({ isUtc }) => isUtc) ? TimeZone.utc : this.#options.zone
  }

  get #isSqlite(): boolean {
    return this.#options.dialect.name === 'SQLite'
  }

  #quoted({ name }: Column): string {
    return `source.${this.#options.dialect.quote(name)}`
  }

  #firstTime(): string {
    const names = this.#times.map((column) => this.#quoted(column))
    return names.length === 1 ? names[0]! : `COALESCE(${names.join(', ')})`
  }

  #time(): string {
    return this.#isSqlite ? sqliteMilliseconds(this.#firstTime()) : this.#firstTime()
  }

  #literal(instant: Instant): string {
    const { dialect } = this.#options
    return this.#isSqlite ? String(instant.ms) : dialect.literal(dialect.timestamp(instant, this.#zone))
  }

  /**
   * Returns the SQL for the latest timestamp that the query selects. SQLite interprets a timestamp string as UTC, so a
   * value stored as a string is compared with the wall-clock time in the configured zone.
   */
  #upperBound(ms: number): string {
    if (!this.#isSqlite) return this.#literal({ ms, nanos: 0 })
    return `iif(typeof(${this.#firstTime()}) = 'text', ${ms + this.#zone.offsetAt(ms)}, ${ms})`
  }
}

class ColumnChoice {
  readonly #columns: readonly Column[]
  readonly #table: TableName | undefined
  readonly #options: ReaderOptions

  constructor(columns: readonly Column[], table: TableName | undefined, options: ReaderOptions) {
    this.#columns = columns
    this.#table = table
    this.#options = options
  }

  incrementing(): Column {
    const { settings } = this.#options
    const name = this.#mapped(settings['incrementing.column.mapping'])?.[0] ?? settings['incrementing.column.name']
    const counting = this.#columns.filter(({ isAutoIncrement }) => isAutoIncrement)
    if (name === '' && counting.length !== 1)
      throw this.#error('needs exactly one auto-increment column, or incrementing.column.name')
    const column = name === '' ? counting[0]! : this.#named(name)
    const isWhole = column.kind.startsWith('int') || (column.kind === 'decimal' && !column.scale)
    if (!isWhole && this.#options.dialect.name !== 'SQLite')
      throw this.#error(`has ${column.kind} values in the incrementing column ${column.name}, which needs integers`)
    this.#checkNotNullable([column])
    return column
  }

  timestamps(): Column[] {
    const { settings, dialect } = this.#options
    const names = this.#mapped(settings['timestamp.columns.mapping']) ?? settings['timestamp.column.name']
    if (names.length === 0) throw this.#error('matches no entry of timestamp.columns.mapping')
    const columns = names.map((name) => this.#named(name))
    const wrong = dialect.name === 'SQLite' ? undefined : columns.find(({ kind }) => kind !== 'timestamp')
    if (wrong !== undefined) throw this.#error(`has ${wrong.kind} values in the timestamp column ${wrong.name}`)
    this.#checkNotNullable(columns)
    return columns
  }

  #mapped(entries: readonly string[]): string[] | undefined {
    const table = this.#table
    if (table === undefined) return undefined
    for (const entry of entries) {
      const colon = entry.lastIndexOf(':')
      const pattern = compiled(entry.slice(0, colon))!
      if (!pattern.test(qualifiedName(table)) && !pattern.test(table.name)) continue
      return entry
        .slice(colon + 1)
        .replace(/^\s*\[|\]$/g, '')
        .split('|')
        .map((name) => name.trim())
    }
    return undefined
  }

  #named(name: string): Column {
    const column = findColumn(this.#columns, name)
    if (column !== undefined) return column
    throw this.#error(`has no column ${name}; it has ${this.#columns.map((one) => one.name).join(', ')}`)
  }

  /**
   * Throws unless at least one of the given incrementing or timestamp columns is NOT NULL. No poll would ever find a
   * row in which all of them are null.
   */
  #checkNotNullable(columns: readonly Column[]): void {
    if (this.#table === undefined || !this.#options.settings['validate.non.null']) return
    if (columns.some(({ isNullable }) => !isNullable)) return
    throw this.#error(
      `allows null in ${columns.map(({ name }) => name).join(', ')}. Make it NOT NULL, or set validate.non.null=false`,
    )
  }

  #error(problem: string): ConfigError {
    return new ConfigError(
      `${this.#table === undefined ? 'the query' : `the table ${qualifiedName(this.#table)}`} ${problem}`,
    )
  }
}
