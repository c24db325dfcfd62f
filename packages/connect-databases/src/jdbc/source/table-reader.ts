import { isDeepStrictEqual } from 'node:util'
import { DataError, type SourceContext, type SourcePosition, type SourceRecordInput } from '@ottla/connect'
import { assert } from '@ottla/platform'
import {
  type Column,
  type Connection,
  type Cursor,
  qualifiedName,
  quoteTable,
  type SqlRow,
  type TableName,
} from '../../sql/database.ts'
import { optional, RowStruct } from '../../sql/row-struct.ts'
import { shown } from '../../sql/sql-time.ts'
import { toTopicPart } from '../../sql/topic-owners.ts'
import { columnReader, type ReaderOptions } from './column-reader.ts'
import { type LateRows, type OffsetScan, RecentRows } from './recent-rows.ts'
import { ReusedIds } from './reused-ids.ts'
import { type Offset, parseOffset, Watermark } from './watermark.ts'

/** The state of one execution of the query. */
interface Pass {
  readonly cursor: Cursor
  readonly struct: RowStruct
  /** A row that has been fetched but not returned yet, because its offset depends on the next row. */
  held: SqlRow[]
  rowCount: number
  /** The number of returned rows that share the timestamp of the next row. */
  tiedCount: number
  /** Set if the query reads rows that the offset has already passed. */
  readonly late: LateRows | undefined
}

const RECENT_ROWS_PER_TABLE = 10_000
const RECENT_ROWS_PER_TASK = 200_000

/** PostgreSQL and SQLite report a column as NOT NULL even if an outer join can produce null for it. */
const OUTER_JOIN = /\b(left|right|full)\s+(outer\s+)?join\b/i

/** Repeatedly reads one table, or the connector's query, continuing from the last offset. */
export class TableReader {
  readonly table: TableName | undefined
  /** The monotonic time at which the next query is due. */
  dueAtMs = 0
  readonly #options: ReaderOptions
  readonly #topic: string
  readonly #partition: SourcePosition
  #offset: Offset | undefined
  #watermark: Watermark | undefined
  #pass: Pass | undefined
  #recent: RecentRows | undefined
  #reused: ReusedIds | undefined
  #isResuming = false
  #hasReadLateRows = false
  #shape: { readonly columns: readonly Column[]; readonly struct: RowStruct } | undefined

  constructor(table: TableName | undefined, options: ReaderOptions) {
    this.table = table
    this.#options = options
    this.#topic = options.settings['topic.prefix'] + toTopicPart(table?.name ?? '')
    this.#partition = table === undefined ? { query: 'query' } : { protocol: '1', table: qualifiedName(table) }
  }

  get name(): string {
    return this.table === undefined ? 'the query' : qualifiedName(this.table)
  }

  /** Whether a poll of the table is unfinished. The connection cannot be used for anything else until it ends. */
  get isReading(): boolean {
    return this.#pass !== undefined || this.#hasReadLateRows
  }

  /**
   * Loads the stored offset. Also looks under the partition formats used by other releases of Confluent's source and
   * its drivers.
   */
  async loadOffset(context: SourceContext, database: string, tableCount = 1): Promise<void> {
    const { table } = this
    const recentMax = Math.min(RECENT_ROWS_PER_TABLE, Math.ceil(RECENT_ROWS_PER_TASK / tableCount))
    this.#recent = new RecentRows(context, this.name, this.#options.settings.mode, recentMax)
    if (table !== undefined && this.#options.settings.mode === 'incrementing')
      this.#reused = new ReusedIds(context, this.name)
    const older =
      table === undefined
        ? []
        : [{ protocol: '1', table: `${database}.${qualifiedName(table)}` }, { table: table.name }]
    for (const partition of [this.#partition, ...older]) {
      const stored = await context.offsetOf(partition)
      if (stored === null) continue
      this.#offset = parseOffset(stored)
      this.#isResuming = true
      return
    }
  }

  /** Lets the next task notice rows that commit late while no task runs. */
  saveRecentRows(): void {
    if (!this.#isResuming) this.#recent?.save()
  }

  /** Discards the open query after the connection is lost. The next read resumes after the last offset returned. */
  abandon(): void {
    this.#pass = undefined
    this.#watermark = undefined
    this.#hasReadLateRows = false
  }

  async read(connection: Connection): Promise<SourceRecordInput[]> {
    let records = await this.#readBatch(connection)
    // A query for late rows also returns many delivered ones, and the worker waits after an empty poll.
    while (records.length === 0 && this.#hasReadLateRows) records = await this.#readBatch(connection)
    return records
  }

  async #readBatch(connection: Connection): Promise<SourceRecordInput[]> {
    this.#pass ??= await this.#begin(connection)
    const pass = this.#pass
    const { late } = pass
    const { 'batch.max.rows': count, mode } = this.#options.settings
    const fetched = await pass.cursor.read(count)
    assert(mode === 'bulk' || this.#watermark !== undefined, 'rows would be returned without offsets')
    const rows = pass.held.concat(late ? fetched.filter((row) => late.has(this.#watermark!.offsetOf(row))) : fetched)
    const hasEnded = fetched.length < count
    if (hasEnded) this.#pass = undefined
    pass.held = mode === 'timestamp' && !hasEnded ? rows.slice(-1) : []
    const records: SourceRecordInput[] = []
    for (let index = 0; index < rows.length - pass.held.length; index += 1) {
      records.push(this.#recordOf(pass, rows[index]!, rows[index + 1]))
    }
    if (hasEnded && !late) this.#recent?.saveIfDue()
    return records
  }

  #recordOf(pass: Pass, row: SqlRow, next: SqlRow | undefined): SourceRecordInput {
    const watermark = this.#watermark
    assert(row.length === pass.cursor.columns.length, 'a row does not have one value for each column')
    pass.rowCount += 1
    try {
      const value = pass.struct.read(row)
      // Rows can share a timestamp. Advance the offset only at the last of them, or a restart would skip the rest.
      const isTied = this.#options.settings.mode === 'timestamp' && next?.at(-1) === row.at(-1)
      if (watermark !== undefined && !isTied) {
        const offset = watermark.offsetOf(row)
        this.#recent?.add(offset, pass.tiedCount + 1)
        if (pass.late === undefined) this.#offset = offset
      }
      pass.tiedCount = isTied ? pass.tiedCount + 1 : 0
      const sourceOffset = watermark === undefined || this.#offset === undefined ? null : this.#offset
      return {
        topic: this.#topic,
        valueSchema: pass.struct.schema,
        value,
        sourcePartition: sourceOffset && this.#partition,
        sourceOffset,
      }
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      const place =
        watermark?.describe(row) ?? `row ${pass.rowCount} (${pass.cursor.columns[0]!.name} = ${shown(row[0])})`
      throw new DataError(`${place} of ${this.name} cannot be read: ${error.message}`)
    }
  }

  async #begin(connection: Connection): Promise<Pass> {
    const { settings } = this.#options
    const select = settings.mode === 'bulk' ? this.#selectAll() : await this.#selectNew(connection)
    // New rows always follow late ones, so that a steady flow of late rows cannot hold them up.
    const late = this.#hasReadLateRows ? undefined : await this.#findLate(connection)
    this.#hasReadLateRows = late !== undefined
    const cursor = await connection.openCursor(
      late === undefined
        ? `${select}\n${settings['query.suffix']}`
        : this.#watermark!.selectBetween(this.#from, late.after, late.last, { hasValues: true }),
    )
    const columns = cursor.columns.slice(0, cursor.columns.length - (this.#watermark?.addedCount ?? 0))
    // Reuse the schema object while the columns are unchanged, because converters cache by schema identity.
    if (!isDeepStrictEqual(this.#shape?.columns, columns)) this.#shape = { columns, struct: this.#structOf(columns) }
    return { cursor, struct: this.#shape!.struct, held: [], rowCount: 0, tiedCount: 0, late }
  }

  async #findLate(connection: Connection): Promise<LateRows | undefined> {
    const watermark = this.#watermark
    if (watermark === undefined || this.#recent === undefined || this.#offset === undefined) return undefined
    const select = (after: Offset, last: Offset) =>
      watermark.selectBetween(this.#from, after, last, { hasValues: false })
    await this.#recent.recount(async (after, last) => {
      const cursor = await connection.openCursor(`SELECT count(*) FROM (${select(after, last)}) counted`)
      return Number((await cursor.read(2))[0]![0])
    })
    if (this.#offset.incrementing !== undefined)
      await this.#reused?.check(this.#offset.incrementing, async (limit) => {
        const [row = [null]] = await (await connection.openCursor(watermark.selectHighestId(this.#from, limit))).read(2)
        return watermark.offsetOf(row).incrementing ?? -Infinity
      })
    const scan: OffsetScan = async (after, last, visit) => {
      const cursor = await connection.openCursor(select(after, last))
      for (let hasMore = true; hasMore;) {
        const rows = await cursor.read(RECENT_ROWS_PER_TABLE)
        for (const row of rows) visit(watermark.offsetOf(row))
        hasMore = rows.length === RECENT_ROWS_PER_TABLE
      }
    }
    if (!this.#isResuming) return this.#recent.findLate(scan)
    await this.#recent.resume(this.#offset, scan)
    this.#isResuming = false
    return undefined
  }

  get #from(): string {
    return this.table === undefined ? `(${this.#selectAll()}\n)` : quoteTable(this.#options.dialect, this.table)
  }

  #selectAll(): string {
    const { dialect, settings } = this.#options
    return this.table === undefined
      ? settings.query.replace(/;\s*$/, '')
      : `SELECT * FROM ${quoteTable(dialect, this.table)}`
  }

  /** Reads no row. Throws a ConfigError if the columns do not suit the mode. */
  async findWatermark(connection: Connection): Promise<Watermark> {
    const probe = await connection.openCursor(`SELECT * FROM ${this.#from} source WHERE 1 = 0`)
    await probe.read(1)
    return new Watermark(probe.columns, this.table, this.#options)
  }

  async #selectNew(connection: Connection): Promise<string> {
    const { settings } = this.#options
    const from = this.#from
    this.#watermark ??= await this.findWatermark(connection)
    if (settings.mode === 'incrementing') return this.#watermark.select(from, this.#offset ?? {}, 0)
    const nowMs = await connection.nowMs()
    const initial = settings['timestamp.initial']
    if (initial !== undefined && this.#offset === undefined) {
      this.#offset = { timestamp: initial === -1 ? nowMs : initial }
      this.#recent?.begin(this.#offset)
    }
    // More rows can still get the current second. Even a column with fractions may be filled with whole seconds.
    const untilMs = Math.floor((nowMs - settings['timestamp.delay.interval.ms']) / 1000) * 1000
    return this.#watermark.select(from, this.#offset ?? {}, untilMs)
  }

  #structOf(columns: readonly Column[]): RowStruct {
    const hasOuterJoin = OUTER_JOIN.test(this.#options.settings.query)
    const fields = columns.map((column, index) => {
      const { schema, read } = columnReader(column, this.#options, `${this.name}.${column.name}`)
      return { name: column.name, index, read, schema: optional(schema, column.isNullable || hasOuterJoin) }
    })
    return new RowStruct(fields, this.table === undefined ? {} : { name: this.table.name })
  }
}
