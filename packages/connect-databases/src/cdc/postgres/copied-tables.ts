import { isDeepStrictEqual } from 'node:util'
import { ConfigError, ConnectError, int64 } from '@ottla/connect'
import { explainFailure, SqlError } from '../../sql/sql-error.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'
import type { CopyState } from '../copy/copy-states.ts'
import { type CopySource, TableBusy, type TableCopies, type TableRead } from '../copy/table-copies.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { readAhead } from '../read-ahead.ts'
import { findBlockedWrites } from './checks/blocked-writes.ts'
import { findUnpublished } from './checks/table-watch.ts'
import { parseLsn, type Relation } from './pgoutput.ts'
import { capturedTables, captureFilter, type PublishedTable, quotedTable } from './publication.ts'
import type { Session } from './session.ts'
import { beginRead, FETCH_SIZE_DEFAULT } from './snapshot-reader.ts'
import { momentOf, sourceOf } from './source-info.ts'
import { findUnloggedChange, fitsRelation, isLoggable, readShapes, type TableShape } from './table-shapes.ts'
import type { WalProbe } from './wal-probe.ts'

/** Describes a read. It has seen the transactions that committed up to `lsn`, except those from `next` on or in `running`. */
export interface ReadMark {
  readonly lsn: number
  readonly next: number
  readonly running: readonly number[]
  readonly shape: TableShape
}

export type PostgresCopies = TableCopies<string, ReadMark>

/** A commit with `synchronous_commit=off` is visible before it is written, so this takes the position of inserts. */
const MOMENT = `SELECT txid_current_snapshot(),
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END`
const PUBLICATION = `SELECT pubinsert AND pubupdate AND pubdelete AND pubtruncate AND pubviaroot FROM pg_publication WHERE pubname = $1`
/** The application's statements queue behind a waiting lock, so it must not wait for long. */
const LOCK_TIMEOUT = `SET LOCAL lock_timeout = '500ms'`
/** The codes for a lock timeout, a deadlock, and a table that was dropped after it was listed. */
const BUSY = /^(55P03|40P01|42P01)$/

/** PostgreSQL's part of `copy.exact`: it watches the catalog, keeps the publication in step with it, and reads tables. */
export class CopiedTables implements CopySource<string, ReadMark> {
  readonly copies: PostgresCopies
  readonly #session: Session
  readonly #probe: WalProbe
  #listed = new Map<string, PublishedTable>()
  #checkAtMs = 0

  constructor(session: Session, copies: PostgresCopies, probe: WalProbe) {
    this.#session = session
    this.copies = copies
    this.#probe = probe
  }

  async poll(): Promise<void> {
    if (!this.copies.isReading && this.#session.context.platform.clock.monotonicMs() >= this.#checkAtMs)
      await this.#check()
    this.copies.plan()
  }

  /** Returns the table's state if a transaction's changes to it have to become records. */
  findStreaming(name: string, id: number, commitLsn: number | bigint): CopyState<ReadMark> | undefined {
    const state = this.copies.states.get(name)
    if (state?.state !== 'streaming') return undefined
    const { lsn, next, running } = state.mark!
    // The log has only the lower 32 bits of an ID, which wrap around.
    return commitLsn <= lsn && ((id - next) | 0) < 0 && !running.includes(id) ? undefined : state
  }

  /** Has a table read again if its changes no longer fit its copies. The catalog may be ahead of the log. */
  async checkRelation(state: CopyState<ReadMark>, relation: Relation): Promise<void> {
    if (!fitsRelation(state.mark!.shape, relation)) await this.#check()
    if (!fitsRelation(state.mark!.shape, relation)) this.copies.request(state.id, 'its columns have changed')
  }

  async open(id: TableId): Promise<TableRead<string, ReadMark>> {
    return this.#open(id).catch((error: unknown) => {
      if (!(error instanceof SqlError && BUSY.test(error.code ?? ''))) throw error
      this.#checkAtMs = 0
      throw new TableBusy(`another session is using the table: ${error.message}`)
    })
  }

  async close(): Promise<void> {
    await this.#session.client.query('ROLLBACK')
  }

  async #check(): Promise<void> {
    const { client, settings, context } = this.#session
    const { copies } = this
    const { 'publication.name': publication } = settings
    if ((await client.rows(PUBLICATION, [publication]))[0]?.[0] !== 't')
      throw new ConfigError(
        `copy.exact needs the publication ${publication} to publish all operations, with publish_via_partition_root`,
      )
    await this.#list()
    const shapes = await readShapes(
      this.#session,
      Array.from(this.#listed.values(), ({ oid }) => oid),
    )
    const isCaptured = captureFilter(settings)
    for (const { id, mark, state } of copies.states.list()) {
      if (!isCaptured(id)) copies.states.remove(id)
      else if (!this.#listed.has(nameOfTable(id)) && (mark !== undefined || state === 'stopped'))
        copies.request(id, 'it was dropped or renamed')
    }
    for (const [name, table] of this.#listed) {
      const [state, shape] = [copies.states.get(name), shapes.get(table.oid)]
      if (shape === undefined) continue
      if (state === undefined) copies.request(table, 'it is new')
      else if (state.mark !== undefined && state.state !== 'waiting') this.#compare(state, state.mark, shape)
    }
    await this.#unpublish([...shapes.values()].filter(isLoggable).map(({ oid }) => oid))
    // A publication that an administrator manages can still block writes.
    const blocked = await findBlockedWrites(this.#session, { isPlanned: false })
    if (blocked.length > 0) context.reportGap?.(blocked)
    this.#checkAtMs = context.platform.clock.monotonicMs() + settings['copy.check.interval.ms']
  }

  async #list(): Promise<void> {
    const tables = await capturedTables(this.#session.client, this.#session.settings)
    this.#listed = new Map(tables.map((table) => [nameOfTable(table), table]))
  }

  #compare(state: CopyState<ReadMark>, mark: ReadMark, shape: TableShape): void {
    const { copies } = this
    const known = mark.shape
    // Such a table is read again anyway, once the cause of its fault is gone.
    if (state.state === 'stopped' && state.stale) return
    const reason = findUnloggedChange(known, shape)
    if (reason !== undefined) copies.request(state.id, reason)
    else if (shape.columns.length > known.columns.length) copies.addColumns(state)
    if (state.state === 'polled' && (known.activity !== shape.activity || known.files !== shape.files))
      copies.markStale(state)
    if (
      state.state === 'streaming' &&
      (known.files !== shape.files || !isDeepStrictEqual(known.columns, shape.columns))
    )
      copies.states.update(state.id, { mark: { ...mark, shape } })
  }

  /** Removes the tables from the publication that are not streamed, above all those whose writes it would block. */
  async #unpublish(kept: readonly number[]): Promise<void> {
    const { client, settings, context } = this.#session
    const { 'publication.name': publication, 'publication.autocreate.mode': mode } = settings
    if (mode !== 'filtered') return
    const query = `SELECT prrelid::regclass FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
      WHERE pubname = $1 AND prrelid <> ALL ($2::oid[])`
    for (const [table] of await client.rows(query, [publication, `{${kept}}`])) {
      const drop = `ALTER PUBLICATION ${doubleQuoted(publication)} DROP TABLE ONLY ${table}`
      await client.query(`${LOCK_TIMEOUT}; ${drop}`).catch((error: unknown) => {
        if (!(error instanceof SqlError) || (error.kind === 'transient' && !BUSY.test(error.code ?? ''))) throw error
        context.logger.warn({ table, error }, 'could not remove a table from the publication; trying again later')
      })
    }
  }

  /** The lock waits for the table's open transactions. The log would lack their changes, and so would the read. */
  async #publish(table: PublishedTable): Promise<void> {
    const { client, settings } = this.#session
    const { 'publication.name': publication, 'publication.autocreate.mode': mode } = settings
    const add = `ALTER PUBLICATION ${doubleQuoted(publication)} ADD TABLE ${quotedTable(table)}`
    if (mode !== 'filtered') throw new ConnectError(`the publication lacks it. Run ${add}`)
    await client
      .query(`${LOCK_TIMEOUT}; LOCK TABLE ${quotedTable(table)} IN SHARE MODE; ${add}`)
      .catch(explainFailure('it cannot be published', 'The user has to own the table and the publication'))
  }

  async #open(id: TableId): Promise<TableRead<string, ReadMark>> {
    const session = this.#session
    const { client, settings, tables, context } = session
    const originAt = (lsn: bigint) => ({
      source: sourceOf(settings, momentOf('true', context.platform.clock.now() * 1000, null), id, int64(lsn)),
    })
    if (!this.#listed.has(nameOfTable(id))) await this.#list()
    const listed = this.#listed.get(nameOfTable(id))
    if (listed === undefined) {
      const table = tables.ofDropped(id)
      return { table, origin: originAt(0n), mark: undefined, isLogged: false, rowsEstimate: 0, next: async () => [] }
    }
    const readShape = async () => {
      const shape = (await readShapes(session, [listed.oid])).get(listed.oid)
      if (shape !== undefined) return shape
      this.#listed.delete(nameOfTable(id))
      throw new TableBusy('the table is being replaced')
    }
    const lacksEntry = async (shape: TableShape) =>
      isLoggable(shape) && (await findUnpublished(session, [listed.oid])).size > 0
    const before = await readShape()
    if (before.isFiltered) throw new ConnectError('the publication has a row filter or a column list for it')
    if (await lacksEntry(before)) await this.#publish(listed)
    if (!(await this.#probe.isVisible())) throw new TableBusy('a committed transaction is not visible yet')
    await beginRead(session)
    // The lock comes before the first query, which takes the snapshot. A later rewrite would make the table look empty.
    await client.query(`${LOCK_TIMEOUT}; LOCK TABLE ${quotedTable(listed)} IN ACCESS SHARE MODE`)
    const [snapshot, end] = (await client.rows(MOMENT))[0]!
    const [, next, ...running] = snapshot!.match(/\d+/g)!.map((one) => Number(BigInt.asUintN(32, BigInt(one))))
    const shape = await readShape()
    const [[oid] = []] = await client.rows('SELECT $1::regclass::oid', [
      quotedTable({ ...listed, isPartitioned: true }),
    ])
    if (Number(oid) !== listed.oid || (await lacksEntry(shape))) {
      this.#listed.delete(nameOfTable(id))
      throw new TableBusy('the table has just changed')
    }
    const { table, select } = await tables.ofTable(listed, { skipsUnused: true })
    await client.query(`DECLARE ottla NO SCROLL CURSOR FOR ${select}`)
    const fetch = `FETCH ${settings['snapshot.fetch.size'] || FETCH_SIZE_DEFAULT} FROM ottla`
    const lsn = parseLsn(end!)
    // The counters are those from before the snapshot, so that they cannot include a change that the read lacks.
    const mark = { lsn: Number(lsn), next: next!, running, shape: { ...shape, activity: before.activity } }
    const { rowsEstimate } = shape
    return {
      table,
      origin: originAt(lsn),
      mark,
      isLogged: isLoggable(shape),
      rowsEstimate,
      next: readAhead(
        () => client.rows(fetch),
        (rows) => rows.length === 0,
      ),
    }
  }
}
