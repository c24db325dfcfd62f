import {
  ConnectError,
  type PlaceOffset,
  type SourceContext,
  type SourcePosition,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import { assert } from '@ottla/platform'
import { storeNote } from '../../sql/notes.ts'
import { pause } from '../../sql/pause.ts'
import type { RowValue } from '../../sql/row-struct.ts'
import { explainFailure, isTransient, SqlError } from '../../sql/sql-error.ts'
import { TableCopies } from '../copy/table-copies.ts'
import { SKIPPED_TO_SNAPSHOT } from '../events/capture-settings.ts'
import type { ChangeEvent } from '../events/change-events.ts'
import { LOST_DELETES_REMEDY, reportLostDeletes } from '../events/lost-deletes.ts'
import { captureFailure } from '../events/retry.ts'
import { isSignalTable, nameOfTable, orderForSnapshot, type TableId } from '../events/table-selection.ts'
import { SignalChannels } from '../signals/signal-channels.ts'
import { Signals } from '../signals/signals.ts'
import { BinlogCapture, type ConnectorName } from './binlog-capture.ts'
import { formatBinlogOffset, parseBinlogOffset } from './binlog-offset.ts'
import { BinlogReader } from './binlog-reader.ts'
import { BinlogSession } from './binlog-session.ts'
import type { BinlogSettings } from './binlog-settings.ts'
import { type BinlogCopies, CopiedTables } from './copied-tables.ts'
import { recoverHistory } from './history-recovery.ts'
import { RequestedReads } from './requested-reads.ts'
import { openHistoryStore } from './schema/history-store.ts'
import { SchemaHistory } from './schema/schema-history.ts'
import { recordSchemas, SnapshotReader, type TableToRead } from './snapshot-reader.ts'
import { beginSnapshot } from './snapshot-schemas.ts'
import { checkOffset, findEarliestOffset, PositionLostError } from './start-position.ts'
import type { Cell } from './values/cell.ts'

const IN_SNAPSHOT = { snapshot: true, history_complete: true }

/** The readers of one session. */
interface Work {
  readonly session: BinlogSession
  /** The initial snapshot, with the offset from which streaming continues after it. */
  snapshot?:
    | { readonly reader: SnapshotReader; readonly offset: SourcePosition; readonly isRepeated: boolean }
    | undefined
  stream?: Stream
}

interface Stream {
  readonly reader: BinlogReader
  readonly signals: Signals<Cell>
  readonly reads: RequestedReads
  readonly copied: CopiedTables | undefined
  /** The snapshot that a signal has requested, during which the binlog is not read. */
  blocking?: SnapshotReader | undefined
}

/**
 * Takes a snapshot if needed, then streams changes from the binlog. After a failure it resumes after the last record that
 * `poll` returned.
 */
export class BinlogTask implements SourceTask {
  /** It exists only with `copy.exact`, because the worker calls it for every record. */
  readonly commitRecord?: BinlogCopies['commitRecord']
  readonly #copies: BinlogCopies | undefined
  readonly #capture: BinlogCapture
  readonly #history: SchemaHistory
  /** The offset after everything that `poll` has returned. It is undefined until the snapshot is complete. */
  #offset: SourcePosition | undefined
  #reportedOffset: SourcePosition | undefined
  /**
   * The position of the first attempt at an unfinished snapshot. Streaming starts there after a later attempt, because
   * only the binlog shows which of the rows that were already written have been deleted since.
   */
  #firstAttempt: SourcePosition | undefined
  #work: Work | undefined
  #closing: AbortController | undefined
  #channels: SignalChannels | undefined
  #serverId: unknown

  static async start(connector: ConnectorName, settings: BinlogSettings, context: SourceContext): Promise<BinlogTask> {
    const task = new BinlogTask(new BinlogCapture(connector, settings, context))
    context.signal.addEventListener('abort', () => task.#disconnect(), { once: true })
    try {
      const stored = await context.offsetOf(task.#capture.events.partition)
      const isCaptured = stored === null ? () => false : task.#capture.hasTable
      await (task.#copies?.load() ?? task.#capture.events.topics.load(isCaptured))
      const isResuming = stored !== null && !parseBinlogOffset(stored).isInSnapshot
      if (isResuming && settings['snapshot.mode'] !== 'always') task.#offset = task.#reportedOffset = stored
      else if (isResuming) reportLostDeletes(context, stored, SKIPPED_TO_SNAPSHOT)
      // Debezium's offsets do not qualify, because it can store one before its schema history is complete.
      if (!isResuming && stored?.history_complete === true && task.#copies === undefined) {
        const { snapshot: _snapshot, history_complete: _history, ...position } = stored
        task.#firstAttempt = position
      }
      if (!task.#isFinished) await task.#connect()
      if (task.#offset !== undefined) task.#capture.events.notifications.initial('SKIPPED')
    } catch (error) {
      if (context.signal.aborted) return task
      await task.stop()
      throw captureFailure(settings, error)
    }
    return task
  }

  private constructor(capture: BinlogCapture) {
    this.#capture = capture
    if (capture.settings['copy.exact']) {
      this.#copies = new TableCopies(capture.settings, capture.context, capture.events)
      this.commitRecord = this.#copies.commitRecord
    }
    this.#history = new SchemaHistory(
      openHistoryStore(capture.settings, capture.context),
      capture.settings['topic.prefix'],
    )
  }

  async poll(): Promise<SourceRecordInput[]> {
    if (this.#isFinished) return []
    try {
      const work = this.#work ?? (await this.#connect())
      const events = await (this.#offset === undefined ? this.#readSnapshot(work) : this.#readChanges(work))
      await this.#copies?.states.save()
      return this.#capture.events.notifications.appendTo(events)
    } catch (error) {
      this.#disconnect()
      if (this.#capture.context.signal.aborted || this.#startsAgainAfter(error)) return []
      throw captureFailure(this.#capture.settings, error)
    } finally {
      const isSilent = this.#work?.stream?.reader.isSilent
      this.#capture.context.reportWait?.(isSilent ? 'the server sends neither binlog events nor heartbeats' : null)
    }
  }

  /** Moves the stored offset past changes that are not captured, so that it does not fall behind the retained binlog. */
  currentOffsets(): PlaceOffset[] {
    const offset = this.#offset
    const states = this.#copies?.takeOffsets() ?? []
    if (offset === undefined || offset === this.#reportedOffset) return states
    this.#reportedOffset = offset
    return [...states, { partition: this.#capture.events.partition, offset }]
  }

  async stop(): Promise<void> {
    this.#disconnect()
    await this.#channels?.close()
    await this.#history.store.close()
  }

  get #mode(): BinlogSettings['snapshot.mode'] {
    return this.#capture.settings['snapshot.mode']
  }

  get #isFinished(): boolean {
    return this.#mode === 'initial_only' && this.#offset !== undefined
  }

  /** Opens a session, and rebuilds the table definitions at the task's offset. */
  async #connect(): Promise<Work> {
    this.#capture.context.signal.throwIfAborted()
    this.#closing = new AbortController()
    const session = await BinlogSession.open(this.#capture, this.#history, this.#closing.signal)
    await this.#checkServer(session)
    if (this.#mode === 'never') this.#offset ??= formatBinlogOffset(await findEarliestOffset(session), 0)
    try {
      if (this.#offset !== undefined) await checkOffset(session, parseBinlogOffset(this.#offset))
    } catch (error) {
      if (!this.#startsAgainAfter(error)) throw error
    }
    await this.#recoverSchemas(session)
    this.#work = { session }
    return this.#work
  }

  /** Without GTIDs, an offset is valid on only one server, although another may have a file with the same name. */
  async #checkServer({ server, tracksGtids }: BinlogSession): Promise<void> {
    const { context } = this.#capture
    const id = server.variables.get('server_id')
    if (tracksGtids || id === undefined) return
    this.#serverId ??= (await context.notes?.read('server'))?.id
    if (this.#serverId === id) return
    if (this.#serverId !== undefined && this.#offset !== undefined)
      context.reportGap?.({
        code: 'CHANGES_MAYBE_MISSED',
        subject: 'server_id',
        at: id,
        detail: `the server_id has changed from ${this.#serverId} to ${id}, and an offset without GTIDs is not valid in another server's binlog`,
        remedy: "Empty the copies, and reset the connector's offsets",
      })
    this.#serverId = id
    storeNote(context, 'server', { id })
  }

  async #recoverSchemas(session: BinlogSession): Promise<void> {
    const stored = this.#offset && parseBinlogOffset(this.#offset)
    const position = stored && { ...stored, gtids: session.tracksGtids ? stored.gtids : undefined }
    const isRecovery = this.#mode.endsWith('recovery')
    if (isRecovery && position === undefined)
      throw new ConnectError(
        `snapshot.mode=${this.#mode} needs a stored offset. For a new connector, set snapshot.mode=initial`,
      )
    const hasHistory = await this.#history.recover(session.catalog, position)
    if (hasHistory || position === undefined || this.#mode === 'never') return
    if (!isRecovery) {
      throw new ConnectError(
        `the connector has an offset, but ${this.#history.store.description} has no schema history. If no table has changed since the offset, set snapshot.mode=recovery. Otherwise reset the connector's offsets. ${LOST_DELETES_REMEDY}`,
      )
    }
    await recoverHistory(session, position)
  }

  /** Discards an offset that the binlog no longer has, if the snapshot mode allows that. */
  #startsAgainAfter(error: unknown): boolean {
    if (!(error instanceof PositionLostError) || this.#mode !== 'when_needed') return false
    if (this.#copies === undefined)
      reportLostDeletes(this.#capture.context, this.#offset, `the binlog no longer has the offset: ${error.reason}`)
    this.#offset = undefined
    return true
  }

  async #readSnapshot(work: Work): Promise<ChangeEvent[]> {
    const { settings, context, events: builder } = this.#capture
    const schemaEvents = work.snapshot === undefined ? await this.#beginSnapshot(work) : []
    const { reader, offset, isRepeated } = work.snapshot!
    const rows = await reader.read()
    const events = schemaEvents.length > 0 ? [...schemaEvents, ...rows] : rows
    const unfinished = { ...offset, ...IN_SNAPSHOT }
    for (const event of events) event.sourceOffset = unfinished
    if (!reader.isDone) return events
    await work.session.control.query('UNLOCK TABLES')
    context.logger.info({ offset }, 'the snapshot is complete')
    const last = events.at(-1)
    if (last !== undefined) {
      last.sourceOffset = offset
      ;(last.value as { source: RowValue }).source.snapshot = 'last'
    }
    // The stored offset lets a restart keep the tables that an exact copy has read by then.
    if (this.#copies && last === undefined) await context.storeOffset?.({ partition: builder.partition, offset })
    this.#offset = offset
    this.#firstAttempt = undefined
    // After a repeated snapshot, a new session restores the table definitions that were valid at the first attempt.
    if (this.#isFinished || isRepeated) this.#disconnect()
    if (settings['heartbeat.interval.ms'] > 0) events.push(builder.heartbeat(offset))
    return events
  }

  async #beginSnapshot(work: Work): Promise<ChangeEvent[]> {
    const { session } = work
    const { settings, context, hasTable } = this.#capture
    await pause(context, settings['snapshot.delay.ms'])
    const connection = await session.connectForRows()
    const schemas = await beginSnapshot(session, connection)
    const earlier = await this.#findFirstAttempt(session, schemas.tables.filter(hasTable))
    // The history gets the DDL since the first attempt from the binlog, so it must not get the newer definitions too.
    const events = await recordSchemas(session, schemas, { isStored: earlier === undefined })
    const captured = schemas.tables.filter(hasTable).map((id) => session.catalog.find(id)!)
    if (captured.length === 0) {
      const advice = 'table.include.list needs the form database.table, and the user needs SELECT to see a table'
      context.logger.warn({ advice }, 'no table matches the include and exclude lists')
    }
    // An exact copy reads its tables one by one while it streams.
    this.#copies?.requestAll('the binlog no longer has its changes')
    await this.#copies?.states.save()
    const readsRows = this.#mode !== 'no_data' && this.#mode !== 'schema_only' && this.#copies === undefined
    const tables = (readsRows ? orderForSnapshot(settings, captured) : [])
      .filter((table) => !isSignalTable(settings, table))
      .map((table) => ({ table }))
    session.position = schemas.position
    const offset = earlier ?? formatBinlogOffset(schemas.position, Math.floor(context.platform.clock.now() / 1000))
    this.#firstAttempt = offset
    await context.storeOffset?.({ partition: this.#capture.events.partition, offset: { ...offset, ...IN_SNAPSHOT } })
    work.snapshot = {
      reader: new SnapshotReader(session, connection, tables),
      offset,
      isRepeated: earlier !== undefined,
    }
    return events
  }

  /** Returns the position of the first attempt if the connector can still stream from there. */
  async #findFirstAttempt(session: BinlogSession, tables: readonly TableId[]): Promise<SourcePosition | undefined> {
    if (this.#firstAttempt === undefined) return undefined
    const position = parseBinlogOffset(this.#firstAttempt)
    let reason = 'the schema history does not describe all captured tables at that position'
    try {
      await checkOffset(session, { ...position, gtids: session.server.isMariadb ? undefined : position.gtids })
      const catalog = session.createCatalog()
      await this.#history.recover(catalog, position)
      if (tables.every((table) => catalog.find(table) !== undefined)) return this.#firstAttempt
    } catch (error) {
      if (!(error instanceof PositionLostError)) throw error
      reason = error.reason
    }
    const message = 'cannot stream from the interrupted snapshot, so rows that were deleted since then get no event'
    this.#capture.context.logger.warn({ reason }, message)
    reportLostDeletes(
      this.#capture.context,
      this.#firstAttempt,
      `the changes since an interrupted snapshot cannot be read: ${reason}`,
    )
    return undefined
  }

  async #readChanges(work: Work): Promise<ChangeEvent[]> {
    const { settings, events: builder } = this.#capture
    assert(this.#offset !== undefined, 'streaming would start before the snapshot is complete')
    work.stream ??= await this.#openStream(work, this.#offset)
    const { reader, copied } = work.stream
    const events = await (copied ? this.#readCopies(copied, reader) : this.#readLog(work.session, work.stream))
    const offset = reader.takeBoundaryOffset() ?? events.at(-1)?.sourceOffset ?? this.#offset
    // A failure of the query must not lose events that the copies count as sent.
    if (builder.isHeartbeatDue && !(copied && events.length > 0 && settings['heartbeat.action.query'] !== '')) {
      if (settings['heartbeat.action.query'] !== '')
        await work.stream.reads
          .query(settings['heartbeat.action.query'])
          .catch(explainFailure('heartbeat.action.query failed'))
      events.push(builder.heartbeat(offset))
    }
    this.#offset = offset
    return events
  }

  async #readLog(session: BinlogSession, stream: Stream): Promise<ChangeEvent[]> {
    const { reader, signals, reads } = stream
    await signals.work()
    const isBlocked = signals.blocking.length > 0 && !reader.isInTransaction
    const events = reader.isInTransaction ? [] : await signals.readWithoutMarkers(this.#offset!, reads)
    return events.length > 0 ? events : isBlocked ? this.#readBlocking(session, stream) : reader.read()
  }

  async #readCopies(copied: CopiedTables, reader: BinlogReader): Promise<ChangeEvent[]> {
    await copied.poll(this.#offset!)
    return copied.copies.poll(copied, {
      offset: () => this.#offset!,
      isBetweenTransactions: () => !reader.isInTransaction,
      read: (waitMs) => reader.read(waitMs),
    })
  }

  async #openStream({ session, snapshot }: Work, stored: SourcePosition): Promise<Stream> {
    const { settings, context, events } = this.#capture
    if (snapshot !== undefined) await pause(context, settings['streaming.delay.ms'])
    const offset = await checkOffset(session, parseBinlogOffset(stored))
    session.position = offset
    this.#channels ??= new SignalChannels(settings, context, stored)
    const reads = new RequestedReads(session)
    const signals = new Signals({ settings, context, events, database: reads, channels: this.#channels, stored })
    context.logger.info({ offset: stored }, 'reading the binlog')
    const copied = this.#copies && new CopiedTables(session, this.#copies, reads)
    await copied?.start()
    return { reader: await BinlogReader.open(session, offset, signals, copied), signals, reads, copied }
  }

  /** Reads the tables of a blocking snapshot. Streaming then continues where it stopped, and repeats newer changes. */
  async #readBlocking(session: BinlogSession, stream: Stream): Promise<ChangeEvent[]> {
    const { signals, reads } = stream
    if (stream.blocking === undefined) {
      const existing = await reads.tables()
      const tables: TableToRead[] = []
      for (const { table: name, query } of signals.blocking) {
        const id = existing.find((one) => nameOfTable(one) === name)
        const table = id && (await reads.describe(id))
        if (table !== undefined) tables.push({ table, query })
      }
      stream.blocking = new SnapshotReader(session, await session.connectForRows(), tables)
    }
    const reader = stream.blocking
    const events = await reader.read().catch((error: unknown) => {
      // A mistake in the signal's query must not stop the task, which would run the same query after each restart.
      if (!(error instanceof SqlError) || isTransient(error)) throw error
      this.#capture.context.logger.error({ error }, 'abandoned a blocking snapshot; correct the cause and signal again')
      this.#capture.events.notifications.initial('ABORTED')
      reader.close()
      return []
    })
    const unfinished = { ...this.#offset, ...signals.offsetFields }
    for (const event of events) event.sourceOffset = unfinished
    if (reader.isDone) {
      stream.blocking = undefined
      signals.finishBlocking()
      const { blocking_snapshot: _, ...finished } = unfinished as SourcePosition
      this.#offset = finished
      if (events.length > 0) events.at(-1)!.sourceOffset = finished
    }
    return events
  }

  #disconnect(): void {
    this.#work = undefined
    this.#copies?.rewind()
    this.#closing?.abort()
  }
}
