import { int64 } from '@ottla/connect'
import type { PostgresClient } from '../../postgres/postgres-client.ts'
import { qualifiedName } from '../../sql/database.ts'
import { nameFilter } from '../../sql/settings.ts'
import { doubleQuoted, singleQuoted } from '../../sql/standard-sql.ts'
import { CapturedTable, type CaptureOptions } from './captured-table.ts'
import type { ChangeEvent, ChangeEvents, Origin } from './change-events.ts'
import { parseLsn } from './pgoutput.ts'
import { capturedTables, type PublishedTable, publishedTables, quotedTable } from './publication.ts'
import { LOG_END } from './replication-slot.ts'

const MOMENT = `SELECT ${LOG_END}, floor(extract(epoch FROM now()) * 1000000)::int8`
const FETCH_SIZE_DEFAULT = 2000

/** Reads all captured tables in one transaction. */
export class SnapshotReader {
  isDone = false
  readonly #client: PostgresClient
  readonly #options: CaptureOptions
  readonly #events: ChangeEvents
  #origin!: Origin
  #tables: PublishedTable[] = []
  #current: CapturedTable | undefined
  /**
   * The most recently read change event. It is held back until the reader knows whether it is the last event of the
   * snapshot.
   */
  #held: ChangeEvent | undefined

  constructor(client: PostgresClient, options: CaptureOptions, events: ChangeEvents) {
    this.#client = client
    this.#options = options
    this.#events = events
  }

  /** Begins the snapshot transaction. Without an exported snapshot, it sees the current state of the tables. */
  async begin(exported?: string): Promise<void> {
    const client = this.#client
    const { settings } = this.#options
    await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY')
    if (exported !== undefined) await client.query(`SET TRANSACTION SNAPSHOT ${singleQuoted(exported)}`)
    await client.query('SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0')
    const [lsn, timeUs] = (await client.rows(MOMENT))[0]!
    this.#origin = {
      snapshot: 'true',
      timeUs: Number(timeUs),
      transactionId: null,
      lsn: parseLsn(lsn!),
      previousLsn: undefined,
    }
    const isWanted = nameFilter(settings['snapshot.include.collection.list'], [])
    const all = await (settings['snapshot.mode'] === 'initial_only' ? capturedTables : publishedTables)(
      client,
      settings,
    )
    this.#tables = all.filter((table) => isWanted(qualifiedName(table)))
    // A table that is rewritten during the snapshot would appear empty. Reading from it now takes a lock that prevents
    // the rewrite.
    for (const table of this.#tables) await client.query(`SELECT FROM ${quotedTable(table)} LIMIT 0`)
  }

  async read(): Promise<ChangeEvent[]> {
    const events = this.#held === undefined ? [] : [this.#held]
    while (events.length < 2 && !this.isDone) await this.#fetch(events)
    this.#held = events.pop()
    if (!this.isDone || this.#held === undefined) return events
    const last = this.#held.value as { source: object }
    const value = { ...last, source: { ...last.source, snapshot: 'last' } }
    return [...events, { ...this.#held, value, sourceOffset: this.#offset(true) }]
  }

  async #fetch(events: ChangeEvent[]): Promise<void> {
    const count = this.#options.settings['snapshot.fetch.size'] || FETCH_SIZE_DEFAULT
    this.#current ??= await this.#openNext()
    const table = this.#current
    if (table === undefined) {
      await this.#client.query('COMMIT')
      this.isDone = true
      return
    }
    const rows = await this.#client.rows(`FETCH ${count} FROM ottla`)
    const offset = this.#offset(false)
    for (const row of rows) {
      for (const event of this.#events.ofSnapshotRow(table, row, this.#origin)) {
        event.sourceOffset = offset
        events.push(event)
      }
    }
    if (rows.length === count) return
    await this.#client.query('CLOSE ottla')
    this.#current = undefined
  }

  /**
   * Opens a cursor on the next table. It selects the columns that the WAL would contain: published columns that are not
   * generated.
   */
  async #openNext(): Promise<CapturedTable | undefined> {
    const table = this.#tables.shift()
    if (table === undefined) return undefined
    const columns = (await this.#options.catalog.columns(table.oid))
      .filter(({ name, isGenerated }) => !isGenerated && (table.columns?.includes(name) ?? true))
      .map((column) => ({ ...column, isIdentity: true }))
    const where = table.rowFilter === undefined ? '' : `WHERE ${table.rowFilter}`
    const names = columns.map(({ name }) => doubleQuoted(name))
    await this.#client.query(`DECLARE ottla NO SCROLL CURSOR FOR SELECT ${names} FROM ${quotedTable(table)} ${where}`)
    return CapturedTable.of({ ...table, hasDefaultIdentity: false, columns }, this.#options)
  }

  /** Returns a snapshot offset. It has no `lsn_commit`, so streaming starts at the slot's position. */
  #offset(isLast: boolean) {
    return { last_snapshot_record: isLast, lsn: int64(this.#origin.lsn), ts_usec: this.#origin.timeUs, snapshot: true }
  }
}
