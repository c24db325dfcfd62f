import { int64, type SourcePosition } from '@ottla/connect'
import type { TextRow } from '../../postgres/postgres-client.ts'
import { retryAfterSchemaChange } from '../../sql/sql-error.ts'
import { singleQuoted } from '../../sql/standard-sql.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, Origin } from '../events/change-events.ts'
import { SnapshotProgress } from '../events/notifications.ts'
import { SnapshotMarks } from '../events/snapshot-marks.ts'
import type { Row } from '../events/struct-reader.ts'
import { nameOfTable } from '../events/table-selection.ts'
import { parseLsn } from './pgoutput.ts'
import { type PublishedTable, quotedTable } from './publication.ts'
import { LOG_END } from './replication-slot.ts'
import type { Session } from './session.ts'
import { type Moment, momentOf, sourceOf } from './source-info.ts'

/** The transaction ID is the next one to be assigned. Taking an ID would delay the creation of other slots. */
const MOMENT = `SELECT ${LOG_END}, floor(extract(epoch FROM now()) * 1000000)::int8, txid_snapshot_xmax(txid_current_snapshot())`
const FETCH_SIZE_DEFAULT = 2000

export interface SnapshotTable extends PublishedTable {
  /** The user's query, which replaces the usual one. */
  readonly query: string | undefined
}

export interface SnapshotOptions {
  /** The name of an exported snapshot. Without one, the reader sees the current state of the tables. */
  readonly exported?: string | undefined
  /** Lists the tables. It is called inside the snapshot's transaction. */
  tables(): Promise<SnapshotTable[]>
  /** Returns the offset of the snapshot's records. `position` says when the snapshot was taken. */
  offsetOf(position: SourcePosition, isLast: boolean): SourcePosition
}

interface Cursor {
  readonly table: CapturedTable
  readonly origin: Origin
  readonly hasOwnQuery: boolean
  /** The next rows, which the server sends while the worker handles the previous ones. */
  next: Promise<Row[]> | undefined
  /** The fetched rows that have not been returned yet. */
  rows: Row[]
}

/** Begins a transaction that none of the server's timeouts ends, however long Kafka takes to accept its rows. */
export async function beginRead({ client, version }: Session, exported?: string): Promise<void> {
  // The timer of a transaction starts with it, so this setting cannot be local.
  if (version >= 17) await client.query('SET transaction_timeout = 0')
  await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY')
  if (exported !== undefined) await client.query(`SET TRANSACTION SNAPSHOT ${singleQuoted(exported)}`)
  await client.query('SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0')
}

/** Reads tables in one transaction. */
export class SnapshotReader {
  isDone = false
  readonly #session: Session
  readonly #options: SnapshotOptions
  readonly #fetchSize: number
  readonly #marks = new SnapshotMarks()
  #moment!: Moment
  #progress!: SnapshotProgress
  #position!: { readonly lsn: number | bigint; readonly ts_usec: number; readonly txId: number }
  #tables: readonly SnapshotTable[] = []
  #nextTable = 0
  #cursor: Cursor | undefined

  static async begin(session: Session, options: SnapshotOptions): Promise<SnapshotReader> {
    const reader = new SnapshotReader(session, options)
    const { client } = session
    await beginRead(session, options.exported)
    const [lsn, timeUs, id] = (await client.rows(MOMENT))[0]!
    reader.#position = { lsn: int64(parseLsn(lsn!)), ts_usec: Number(timeUs), txId: Number(id) }
    reader.#moment = momentOf('true', Number(timeUs), Number(id))
    reader.#tables = await options.tables()
    reader.#progress = new SnapshotProgress(session.events.notifications, reader.#tables.map(nameOfTable))
    // A table that is rewritten during the snapshot would appear empty. Reading from it now takes a lock that prevents
    // the rewrite.
    for (const table of reader.#tables.filter(hasRows))
      await client.query(`SELECT FROM ${quotedTable(table)} LIMIT 0`).catch(retryAfterSchemaChange)
    return reader
  }

  private constructor(session: Session, options: SnapshotOptions) {
    this.#session = session
    this.#options = options
    this.#fetchSize = session.settings['snapshot.fetch.size'] || FETCH_SIZE_DEFAULT
  }

  /** The end of the log when the snapshot began. */
  get lsn(): number | bigint {
    return this.#position.lsn
  }

  get tables(): readonly SnapshotTable[] {
    return this.#tables
  }

  async read(): Promise<ChangeEvent[]> {
    const events: ChangeEvent[] = []
    while (events.length === 0 && !this.isDone) {
      this.#cursor ??= await this.#openNext()
      await (this.#cursor === undefined ? this.#finish(events) : this.#readRows(this.#cursor, events))
    }
    return events
  }

  async #readRows(cursor: Cursor, events: ChangeEvent[]): Promise<void> {
    if (cursor.rows.length === 0) {
      if (cursor.next === undefined) {
        await this.#session.client.query('CLOSE ottla')
        this.#cursor = undefined
        return
      }
      cursor.rows = await cursor.next
      cursor.next = cursor.rows.length === this.#fetchSize ? this.#fetch(cursor) : undefined
    }
    const rows = cursor.rows.splice(0, this.#session.settings['max.batch.size'])
    const offset = this.#options.offsetOf(this.#position, false)
    this.#progress.rowCount += rows.length
    for (const row of rows) {
      const event = this.#session.events.ofSnapshotRow(cursor.table, row, cursor.origin)
      if (event === undefined) continue
      event.sourceOffset = offset
      const previous = this.#marks.add(event)
      if (previous !== undefined) events.push(previous)
    }
  }

  async #finish(events: ChangeEvent[]): Promise<void> {
    await this.#session.client.query('COMMIT')
    this.isDone = true
    this.#progress.advance()
    const last = this.#marks.end()
    if (last !== undefined) events.push({ ...last, sourceOffset: this.#options.offsetOf(this.#position, true) })
  }

  async #openNext(): Promise<Cursor | undefined> {
    const { client, tables, settings } = this.#session
    while (this.#nextTable < this.#tables.length) {
      const next = this.#tables[this.#nextTable++]!
      this.#marks.nextTable()
      this.#progress.advance(nameOfTable(next))
      if (!hasRows(next)) continue
      const { table, select, condition } = await tables.ofTable(next, { skipsUnused: true })
      const query = next.query ?? (condition === undefined ? select : `${select} WHERE ${condition}`)
      const declared = client.query(`DECLARE ottla NO SCROLL CURSOR FOR ${query}`)
      await (next.query === undefined ? declared.catch(retryAfterSchemaChange) : declared)
      const origin = { source: sourceOf(settings, this.#moment, next, this.#position.lsn) }
      const cursor = { table, origin, hasOwnQuery: next.query !== undefined }
      return { ...cursor, rows: [], next: this.#fetch(cursor) }
    }
    return undefined
  }

  #fetch({ table, hasOwnQuery }: Pick<Cursor, 'table' | 'hasOwnQuery'>): Promise<Row[]> {
    const fetched = this.#session.client.query(`FETCH ${this.#fetchSize} FROM ottla`).then(({ rows, fields }) => {
      if (!hasOwnQuery) return rows
      const indexes = table.definition.columns.map((column) => fields.findIndex(({ name }) => name === column.name))
      return rows.map((row: TextRow) => indexes.map((index) => row[index]))
    })
    // The task may stop before it awaits the result. A failure still reaches the next `read`.
    fetched.catch(() => undefined)
    return fetched
  }
}

/** A partitioned table has no rows of its own if all of its partitions are captured under their names. */
function hasRows({ partitionOids, query }: SnapshotTable): boolean {
  return query !== undefined || partitionOids?.length !== 0
}
