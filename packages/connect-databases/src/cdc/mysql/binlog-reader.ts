import { isDeepStrictEqual } from 'node:util'
import { ConnectError, type SourcePosition } from '@ottla/connect'
import { assert, pushAll } from '@ottla/platform'
import { SqlError } from '../../sql/sql-error.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, RowChange } from '../events/change-events.ts'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { reportSkipped } from '../events/skipped-changes.ts'
import { nameOfTable } from '../events/table-selection.ts'
import type { Signals } from '../signals/signals.ts'
import {
  type BinlogEvent,
  checksForeignKeys,
  EventType,
  isRowsEvent,
  operationOf,
  parseMariadbGtid,
  parseMysqlGtid,
  parsePreviousGtids,
  parseRows,
  type Rows,
} from './binlog/binlog-events.ts'
import { BinlogStream, FILE_START } from './binlog/binlog-stream.ts'
import { CommittedEvents } from './binlog/committed-events.ts'
import { type CellDecoder, readRow } from './binlog/row-decoder.ts'
import type { BinlogCapture, EventPlace } from './binlog-capture.ts'
import type { BinlogOffset } from './binlog-offset.ts'
import { BinlogProgress } from './binlog-progress.ts'
import { BATCH_BYTES_MAX, type BinlogSession } from './binlog-session.ts'
import { type CascadedDelete, planCascadedDelete } from './cascaded-deletes.ts'
import { Cascades } from './cascades.ts'
import type { CopiedTables } from './copied-tables.ts'
import { readStatement } from './logged-statement.ts'
import { MappedTables } from './mapped-tables.ts'
import { applyStatement, movesRows, type StatementEffect } from './schema/ddl-statements.ts'
import type { HistoryRecord } from './schema/schema-history.ts'
import { parseSqlMode, type SqlMode } from './schema/sql-mode.ts'
import type { ServerConnection } from './server/server-connection.ts'
import { findMariadbGtids, listLogFiles } from './server/server-state.ts'
import { PositionLostError } from './start-position.ts'
import type { Cell } from './values/cell.ts'

/** The parts of a rows event that are the same for each of its rows. */
interface RowsEvent {
  readonly event: BinlogEvent
  readonly table: CapturedTable<Cell>
  readonly place: EventPlace
  /** The number of rows that were written before a restart. */
  readonly written: number
}

/** How long one read waits for an event, so that the task can write heartbeats and handle signals. */
const WAIT_MS = 200
/** The error with which the server ends a binlog stream that it cannot continue. */
const FATAL_BINLOG_ERROR = '1236'
const LOST_POSITION = /GTID|could not find first log|position > file size|impossible position/i

/** Converts binlog events to records. It holds one batch at a time, however large a transaction is. */
export class BinlogReader {
  readonly #session: BinlogSession
  readonly #capture: BinlogCapture
  readonly #offset: BinlogOffset
  readonly #progress: BinlogProgress
  readonly #tables: MappedTables
  readonly #cascades: Cascades
  readonly #signals: Signals<Cell>
  readonly #copied: CopiedTables | undefined
  readonly #countsAnnotations: boolean
  #connection!: ServerConnection
  #stream!: CommittedEvents
  /** Whether the stream is being read from the start of its file, up to an offset in the middle of a transaction. */
  #isSeeking = false
  #takenOffset: SourcePosition | undefined
  readonly #events: ChangeEvent[] = []
  readonly #history: HistoryRecord[] = []
  #transactionId: string | undefined
  #commitMicros: number | undefined
  #thread: number | null = null
  #query: string | null = null
  /** The index of the last row that was read. Debezium shows it in the `source` of the DDL that follows. */
  #lastRow = 0

  static async open(
    session: BinlogSession,
    offset: BinlogOffset,
    signals: Signals<Cell>,
    copied?: CopiedTables,
  ): Promise<BinlogReader> {
    const reader = new BinlogReader(session, offset, signals, copied)
    const isAfterRows = session.server.isMariadb && offset.gtids === undefined && offset.event === 0 && offset.row > 0
    await reader.#connect(isAfterRows)
    return reader
  }

  private constructor(session: BinlogSession, offset: BinlogOffset, signals: Signals<Cell>, copied?: CopiedTables) {
    const { capture, server } = session
    this.#session = session
    this.#capture = capture
    this.#offset = offset
    this.#signals = signals
    this.#tables = new MappedTables(session)
    this.#cascades = new Cascades(session, copied && ((name) => copied.markStale(name)))
    this.#copied = copied
    this.#countsAnnotations = server.isMariadb && (offset.countsAnnotations || capture.settings['include.query'])
    this.#progress = new BinlogProgress(offset, { ...server, countsAnnotations: this.#countsAnnotations })
  }

  get isInTransaction(): boolean {
    return this.#progress.isInTransaction
  }

  /** Returns the offset after all events that have been read, if it has changed and is not inside a transaction. */
  takeBoundaryOffset(): SourcePosition | undefined {
    assert(this.#events.length === 0, 'an offset would pass changes that were not returned')
    assert(this.#history.length === 0, 'an offset would pass DDL that is not in the schema history')
    const boundary = this.#isSeeking ? undefined : this.#progress.boundaryOffset
    const offset = boundary && { ...boundary, ...this.#signals.offsetFields }
    if (offset === undefined || isDeepStrictEqual(offset, this.#takenOffset)) return undefined
    this.#takenOffset = offset
    return offset
  }

  get isSilent(): boolean {
    return this.#stream.isSilent
  }

  /** Returns the next records. Their DDL is in the schema history by then, so no stored offset can be ahead of it. */
  async read(waitMs = WAIT_MS): Promise<ChangeEvent[]> {
    const batchSize = this.#capture.settings['max.batch.size']
    if (this.#copied !== undefined && this.#cascades.isStale) await this.#cascades.load()
    let bytes = 0
    while (this.#events.length < batchSize && bytes < BATCH_BYTES_MAX) {
      const event = this.#nextEvent()
      if (event === undefined) {
        if (bytes > 0 || !(await this.#stream.wait(waitMs))) break
      } else if (this.#needsTransactionStart(event)) {
        await this.#connect(true)
      } else {
        bytes += event.body.length + 1
        this.#session.streamed.file = this.#stream.file
        this.#session.streamed.position = event.end
        this.#handle(event)
        if (this.#cascades.isStale && (operationOf(event) ?? 'c') !== 'c') await this.#cascades.load()
        const signaling = isRowsEvent(event.type) ? this.#handleRows(event) : undefined
        if (signaling !== undefined) await signaling
        if (this.#copied?.copies.isAltering) break
        if ((this.#signals.blocking.length > 0 || this.#copied?.copies.isDue) && !this.isInTransaction) break
      }
    }
    if (this.#history.length > 0) await this.#session.history.append(this.#history.splice(0))
    return this.#events.splice(0)
  }

  async #connect(fromFileStart: boolean): Promise<void> {
    const { server, control, tracksGtids } = this.#session
    const { settings } = this.#capture
    const { file, gtids } = this.#offset
    const position = fromFileStart ? FILE_START : this.#offset.position
    if (server.isMariadb && tracksGtids && gtids === undefined)
      this.#progress.gtids = await findMariadbGtids(control, { file, position })
    this.#isSeeking = fromFileStart
    this.#connection?.close()
    this.#connection = await this.#session.connectForBinlog()
    const silenceMaxMs = settings['connect.keep.alive'] ? settings['connect.keep.alive.interval.ms'] : 0
    const request = { isMariadb: server.isMariadb, serverId: settings['database.server.id'], silenceMaxMs }
    const stream = await BinlogStream.open(this.#connection, { ...request, file, position, gtids })
    this.#stream = new CommittedEvents(stream, {
      files: async () => [...(await listLogFiles(control)).keys()],
      // The server would end the main stream if another one had its server ID. The ID 0 is for clients that are not replicas.
      open: async (file, position) =>
        BinlogStream.open(await this.#session.connectForBinlog(), {
          ...request,
          serverId: 0,
          file,
          position,
          gtids: undefined,
        }),
    })
  }

  #nextEvent(): BinlogEvent | undefined {
    try {
      return this.#stream.next()
    } catch (error) {
      if (!(error instanceof SqlError) || error.code !== FATAL_BINLOG_ERROR) throw error
      if (LOST_POSITION.test(error.message)) throw new PositionLostError(error.message)
      const advice = /same server_uuid\/server_id/.test(error.message) ? ' Choose another database.server.id.' : ''
      throw new ConnectError(`the server cannot send its binlog: ${error.message}${advice}`, { cause: error })
    }
  }

  /** Debezium does not see where MariaDB's transactions begin, so its offset can be in the middle of one. */
  #needsTransactionStart({ type, start }: BinlogEvent): boolean {
    if (this.#progress.isInTransaction || (type !== EventType.tableMap && !isRowsEvent(type))) return false
    if (this.#isSeeking || this.#stream.file !== this.#offset.file || this.#offset.gtids !== undefined)
      throw new ConnectError(`the rows at ${this.#stream.file}:${start} are outside a transaction`)
    return true
  }

  #handle(event: BinlogEvent): void {
    const { type, body } = event
    const progress = this.#progress
    if (this.#isSeeking && (event.end > this.#offset.position || this.#stream.file !== this.#offset.file))
      this.#isSeeking = false
    if (type !== EventType.annotateRows || this.#countsAnnotations) progress.count()
    switch (type) {
      case EventType.tableMap:
        this.#tables.add(event)
        break
      case EventType.query:
      case EventType.compressedQuery:
      case EventType.executeLoadQuery:
        this.#handleQuery(event)
        break
      case EventType.xid:
      case EventType.xaPrepare:
        this.#commit(event)
        break
      case EventType.committedXa:
        if (!progress.isInTransaction) this.#begin(event)
        break
      case EventType.lostXa:
        if (this.#isFilteredOut) break
        this.#report(event, 'an XA transaction was committed, but its changes are no longer in the binlog')
        break
      case EventType.taggedGtid:
      case EventType.gtid: {
        const { gtid, commitMicros } = parseMysqlGtid(event)
        progress.gtid = gtid
        this.#commitMicros = commitMicros
        break
      }
      case EventType.mariadbGtid: {
        const { gtid, isStandalone } = parseMariadbGtid(event)
        progress.gtid = gtid
        if (!isStandalone) this.#begin(event)
        break
      }
      case EventType.rowsQuery:
      case EventType.annotateRows:
        if (this.#capture.settings['include.query'])
          this.#query = body.toString('utf8', Number(type === EventType.rowsQuery))
        break
      case EventType.previousGtids:
        if (this.#session.tracksGtids) progress.gtids ??= parsePreviousGtids(event)
        break
      case EventType.rotate:
        if (this.#stream.hasChangedFile) progress.complete(this.#stream.file, event.end, event.timestampSeconds)
        break
      case EventType.partialUpdateRows:
        if (this.#isFilteredOut) break
        this.#cascades.observeUpdates(this.#tables.nameOf(event))
        if (this.#tables.find(event) === undefined) break
        if (this.#copied) this.#copied.markStale(this.#tables.nameOf(event))
        else this.#report(event, "an update has only parts of a JSON value; set binlog_row_value_options to ''")
        break
      case EventType.incident:
        this.#report(event, 'the server reports that changes are missing from its binlog')
        break
    }
  }

  /** Whether the current transaction comes from a source that the GTID settings leave out. */
  get #isFilteredOut(): boolean {
    const { gtid } = this.#progress
    const { settings, hasGtidSource } = this.#capture
    return gtid !== undefined && settings['gtid.source.filter.dml.events'] && !hasGtidSource(gtid.source)
  }

  #begin(event: BinlogEvent): void {
    const progress = this.#progress
    const { file } = this.#stream
    progress.begin(file, event)
    if (!this.#capture.settings['provide.transaction.metadata'] || this.#isFilteredOut) return
    this.#transactionId = progress.gtid?.text ?? `file=${file},pos=${event.start}`
    const records = this.#capture.events.begin(this.#transactionId, this.#timeMs(event))
    if (progress.writtenRows(file, event) === 0) this.#emit(records, progress.eventOffset(file, event, true))
  }

  #commit(event: BinlogEvent): void {
    const progress = this.#progress
    const id = this.#transactionId
    const records = id === undefined ? [] : this.#capture.events.end(id, this.#timeMs(event))
    const isWritten = progress.isEndWritten || this.#isSeeking
    this.#complete(event)
    if (records.length === 0 || isWritten) return
    const offset = progress.boundaryOffset
    assert(offset !== undefined, 'a committed transaction has no offset')
    this.#emit(records, offset)
  }

  #complete(event: BinlogEvent): void {
    this.#progress.complete(this.#stream.file, event.end, event.timestampSeconds)
    this.#tables.clear({ ifFull: true })
    this.#transactionId = undefined
    this.#commitMicros = undefined
    this.#thread = null
    this.#query = null
  }

  /** Returns a promise only for the signal table, whose rows may need queries. */
  #handleRows(event: BinlogEvent): Promise<void> | undefined {
    const written = this.#progress.writtenRows(this.#stream.file, event)
    // Rows that were written before a restart are converted again only to continue the transaction's counters.
    const isSkipped = written === Infinity && (this.#isSeeking || this.#transactionId === undefined)
    if (isSkipped || this.#isFilteredOut) return undefined
    const mapped = this.#tables.find(event)
    const cascaded = operationOf(event) === 'd' ? this.#observeDelete(event, mapped?.table) : []
    if (mapped === undefined) {
      this.#observeSkipped(event)
      return void this.#copied?.markStale(this.#tables.nameOf(event))
    }
    const { table, decoders } = mapped
    const parsed = parseRows(event)
    if (!parsed.isComplete) {
      this.#observeSkipped(event)
      if (this.#copied) this.#copied.markStale(table.name)
      else this.#report(event, `a change of ${table.name} lacks columns; every session needs binlog_row_image=FULL`)
      return undefined
    }
    const changes = readChanges(parsed, decoders)
    if (parsed.operation === 'u')
      this.#cascades.observeUpdates(table.name, () => ({ columns: table.definition.columns, changes }))
    this.#lastRow = changes.length - 1
    const rows = { event, table, place: this.#place(event), written }
    if (this.#signals.isSignalTable(table)) return this.#handleSignals(rows, changes)
    // The children come first, so that a parent's offset includes them.
    for (const { eventsOf } of cascaded)
      for (const { before } of changes.slice(written))
        this.#emit(eventsOf(before!, rows.place), this.#progress.rowOffset(event, written))
    if (this.#copied !== undefined) return void this.#emitCopied(this.#copied, rows, changes)
    for (let row = 0; row < changes.length; row += 1) {
      this.#signals.observe(table, changes[row])
      this.#emitChange(rows, changes[row]!, row)
    }
    return undefined
  }

  /** An update that becomes no record can still cascade to a captured table. */
  #observeSkipped(event: BinlogEvent): void {
    if (operationOf(event) !== 'u') return
    this.#cascades.observeUpdates(this.#tables.nameOf(event), () => {
      const parsed = parseRows(event)
      const layout = parsed.isComplete ? this.#tables.findLayout(event) : undefined
      return layout && { columns: layout.columns, changes: readChanges(parsed, layout.decoders) }
    })
  }

  /** Returns the cascades of a delete that become events. The others are reported. */
  #observeDelete(event: BinlogEvent, parent: CapturedTable<Cell> | undefined): CascadedDelete[] {
    const name = this.#tables.nameOf(event)
    const actions = this.#cascades
      .listCertain(name)
      .filter(({ child }) => this.#copied?.takesCascades(nameOfTable(child)))
    const isExact = actions.length > 0 && checksForeignKeys(event) && parseRows(event).isComplete
    const planned =
      isExact && parent
        ? actions.flatMap((action) => planCascadedDelete(this.#session, parent.definition, action) ?? [])
        : []
    this.#cascades.observeDelete(
      name,
      planned.map(({ action }) => action),
    )
    return planned
  }

  /** Emits the changes for `copy.exact`, unless a read of their table includes them. An error stops only that table. */
  #emitCopied(copied: CopiedTables, rows: RowsEvent, changes: readonly RowChange<Cell>[]): void {
    if (!copied.admits(rows.table.name)) return
    try {
      for (let row = 0; row < changes.length; row += 1) this.#emitChange(rows, changes[row]!, row)
    } catch (error) {
      copied.copies.stop(rows.table.definition, error)
    }
  }

  async #handleSignals(rows: RowsEvent, changes: readonly RowChange<Cell>[]): Promise<void> {
    for (const [row, change] of changes.entries()) {
      if (row >= rows.written) await this.#signals.receive(rows.table, change)
      this.#emitChange(rows, change, row)
      this.#session.position = this.#session.lastSignal = rows.place
      for (const record of this.#signals.takeChunk(this.#progress.rowOffset(rows.event, row + 1)))
        this.#events.push(record)
    }
  }

  #emitChange({ event, table, place, written }: RowsEvent, change: RowChange<Cell>, row: number): void {
    const { schema, name } = table.definition
    const origin = { source: this.#capture.source(place, schema, name, row), transactionId: this.#transactionId }
    const records = this.#capture.events.ofChange(table, change, origin)
    if (row < written) return
    // If a row has several records, only the last one completes it.
    const earlier = records.length > 1 ? this.#progress.rowOffset(event, row) : undefined
    this.#emit(records, this.#progress.rowOffset(event, row + 1), earlier)
  }

  #handleQuery(event: BinlogEvent): void {
    const { sql, database, sqlMode, threadId } = readStatement(event, this.#session.server)
    if (sql === 'BEGIN' || sql.startsWith('XA START')) {
      if (!this.#progress.isInTransaction) this.#begin(event)
      this.#thread = threadId
    } else if (sql === 'COMMIT' || sql === 'ROLLBACK' || /^XA (COMMIT|ROLLBACK)/.test(sql)) {
      this.#commit(event)
    } else if (this.#isSeeking) {
      if (!this.#progress.isInTransaction) this.#complete(event)
    } else if (!/^(SAVEPOINT|ROLLBACK TO|XA END)/.test(sql)) {
      this.#handleStatement(event, sql, database, parseSqlMode(sqlMode, this.#session.server.isMariadb))
    }
  }

  #handleStatement(event: BinlogEvent, sql: string, defaultDatabase: string, sqlMode: SqlMode): void {
    const { catalog } = this.#session
    const capture = this.#capture
    const progress = this.#progress
    const { file } = this.#stream
    const isWritten = progress.writtenRows(file, event) > 0
    const position = progress.historyPosition(file, event)
    const effect = applyStatement(catalog, sql, defaultDatabase, sqlMode, position)
    if (this.#copied !== undefined) this.#copied.observeStatement(effect)
    else if (!isWritten) this.#check(event, effect)
    if (effect.modified === undefined) this.#tables.clear()
    if (effect.modified === undefined && /\b(REFERENCES|FOREIGN|CONSTRAINT|RENAME|CHANGE|DROP)\b/i.test(sql))
      this.#cascades.isStale ||= effect.changes.some(({ id }) => id !== undefined && capture.isInHistory(id))
    const place = this.#place(event)
    const { history, events } = capture.describe(effect.changes, catalog, {
      place,
      position,
      defaultDatabase,
      row: this.#lastRow,
    })
    for (const record of history) this.#history.push(sqlMode.length === 0 ? record : { ...record, sqlMode })
    for (const { type, id } of effect.changes) {
      const table = type === 'TRUNCATE' && capture.hasTable(id!) ? catalog.find(id!) : undefined
      if (table === undefined || this.#copied?.admits(nameOfTable(table)) === false) continue
      const source = capture.source(place, table.schema, table.name, this.#lastRow)
      this.#signals.observe(capture.capturedTable(table))
      pushAll(events, capture.events.ofTruncation(capture.capturedTable(table), { source }))
    }
    const before = progress.eventOffset(file, event, false)
    if (!progress.isInTransaction) this.#complete(event)
    if (!isWritten) this.#emit(events, progress.boundaryOffset ?? progress.eventOffset(file, event, true), before)
  }

  #check(event: BinlogEvent, { changes, modified, repartitioned, dropped = [], failure }: StatementEffect): void {
    const { hasTable, settings, context } = this.#capture
    if (modified !== undefined && hasTable(modified) && !this.#isFilteredOut) {
      this.#report(event, `${nameOfTable(modified)} was changed by a session without binlog_format=ROW`)
    }
    for (const id of this.#isFilteredOut ? [] : (repartitioned?.filter(hasTable) ?? [])) {
      const problem = `a partition of ${nameOfTable(id)} was truncated, dropped or exchanged, which no event can express`
      if (settings['skipped.operations'].includes('t'))
        context.logger.warn({ problem }, 'copies keep the rows of a partition')
      else if (!this.#isSeeking) {
        const remedy = 'Change the copies in the same way'
        this.#skipOrFail(event, `${problem}. ${remedy}, and set skipped.operations=t to continue`)
        const at = `${this.#stream.file}:${event.start}`
        context.reportGap?.({ code: 'CHANGES_NOT_LOGGED', subject: nameOfTable(id), at, detail: problem, remedy })
      }
    }
    const lost = dropped.filter(hasTable).map(nameOfTable)
    if (lost.length > 0 && !this.#isFilteredOut && !settings['skipped.operations'].includes('t'))
      context.reportGap?.({
        code: 'CHANGES_MAYBE_MISSED',
        subject: lost.join(', '),
        at: `${this.#stream.file}:${event.start}`,
        detail: `the table ${lost.join(', ')} was dropped, which deletes no rows from its copies`,
        remedy: 'Empty them',
      })
    const renamed = changes
      .filter(movesRows)
      .flatMap(({ id, previousId }) => (settings['skipped.operations'].includes('t') ? [id] : [id, previousId]))
    const moved = new Set(renamed.filter(hasTable).map(nameOfTable))
    if (moved.size > 0 && !this.#isFilteredOut)
      context.reportGap?.({
        code: 'CHANGES_MAYBE_MISSED',
        subject: [...moved].join(', '),
        at: `${this.#stream.file}:${event.start}`,
        detail: `a rename has changed the rows of ${[...moved].join(', ')} without events`,
        remedy: 'Empty the copies, and signal a snapshot',
      })
    if (failure === undefined) return
    const { id, error } = failure
    const place = `${this.#stream.file}:${event.start}`
    if (id !== undefined && hasTable(id) && !settings['schema.history.internal.skip.unparseable.ddl']) {
      throw new ConnectError(
        `the DDL for ${nameOfTable(id)} at ${place} cannot be applied: ${error.message}. Exclude the table, or reset the connector's offsets to take a new snapshot. ${LOST_DELETES_REMEDY}`,
        { cause: error },
      )
    }
    context.logger.warn({ place, table: id && nameOfTable(id), error }, 'skipped a statement that cannot be applied')
  }

  /** Fails at changes that cannot become records, or reports that they are skipped. */
  #report(event: BinlogEvent, problem: string): void {
    if (this.#isSeeking) return
    this.#skipOrFail(event, problem)
    reportSkipped(this.#capture.context, 'the binlog', problem, `${this.#stream.file}:${event.start}`)
  }

  #skipOrFail({ start }: BinlogEvent, problem: string): void {
    const mode = this.#capture.settings['event.processing.failure.handling.mode']
    const place = `${this.#stream.file}:${start}`
    if (mode === 'fail') {
      throw new ConnectError(
        `at ${place}, ${problem}. With event.processing.failure.handling.mode=warn, the change is skipped`,
      )
    }
    this.#capture.context.logger[mode === 'warn' ? 'warn' : 'debug']({ place, problem }, 'skipped a change')
  }

  #emit(records: readonly ChangeEvent[], lastOffset: SourcePosition, earlierOffset = lastOffset): void {
    const { offsetFields } = this.#signals
    for (let index = 0; index < records.length; index += 1) {
      const record = records[index]!
      record.sourceOffset = Object.assign(index === records.length - 1 ? lastOffset : earlierOffset, offsetFields)
      this.#events.push(record)
    }
  }

  #place(event: BinlogEvent): EventPlace {
    const showsGtid = !this.#session.server.isMariadb || this.#session.tracksGtids
    return {
      timeMicros: this.#commitMicros ?? event.timestampSeconds * 1e6,
      snapshot: null,
      serverId: event.serverId,
      gtid: (showsGtid && this.#progress.gtid?.text) || null,
      file: this.#stream.file,
      position: event.start,
      thread: this.#thread,
      query: this.#query,
    }
  }

  #timeMs(event: BinlogEvent): number {
    return Math.floor(this.#place(event).timeMicros / 1000)
  }
}

function readChanges({ operation: kind, cursor }: Rows, decoders: readonly CellDecoder[]): RowChange<Cell>[] {
  const changes: RowChange<Cell>[] = []
  while (!cursor.isAtEnd) {
    const before = kind === 'c' ? undefined : readRow(cursor, decoders)
    changes.push({ kind, before, after: kind === 'd' ? undefined : readRow(cursor, decoders) })
  }
  return changes
}
