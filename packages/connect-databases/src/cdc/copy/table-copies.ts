import { randomBytes } from 'node:crypto'
import {
  ConnectError,
  type PlaceOffset,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
} from '@ottla/connect'
import { TableWaits } from '@ottla/connect/internal/changes'
import { isTransient } from '../../sql/sql-error.ts'
import type { CaptureSettings } from '../events/capture-settings.ts'
import type { ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { Compactor } from './compactor.ts'
import { type CopyLog, type CopySource, type TableAlteration, TableBusy, TableChanged } from './copy-source.ts'
import { type CopyState, CopyStates } from './copy-states.ts'
import { alterationEvent, describeLayout, replacementEvent } from './layout-events.ts'
import { LogTime } from './log-time.ts'
import { openWindow, ReadRun } from './read-run.ts'

const BUSY_RETRY_MS = 1000
const PROGRESS_EVERY_MS = 1000
const PLAN_EVERY_MS = 250
/** How long a poll waits for the log while chunks wait for it too. */
const CHUNK_WAIT_MS = 20
/** A large table must not keep a small one waiting, and each read takes memory. */
const READS_MAX = 4
/** Refreshes take at most about this share of the time. */
const REFRESH_SHARE = 0.1
/** A table up to this size is read again for a new column, so that copies get the column before the next change. */
const SMALL_ROWS_MAX = 100_000
/** A sink keeps a copy unless it is behind by more renames than this. */
const PREDECESSORS_MAX = 8
/** The gaps of a sink that another read repairs. */
const LOST_RECORDS = ['COPY_INCOMPLETE', 'READER_OVERTAKEN', 'TOPIC_RECREATED', 'LOG_TRUNCATED']

/**
 * Decides when each table is read or altered, for `copy.exact`. Chunks take turns with the log. The changes from before a
 * read's start are skipped, so a copy never gets a row with older columns than it has.
 */
export class TableCopies<Cell, Mark> {
  readonly states: CopyStates<Mark>
  /** Whether the log's reader has to return at the end of the current transaction. */
  isDue = false
  readonly #settings: CaptureSettings
  readonly #context: SourceContext
  readonly #events: ChangeEvents
  readonly #compactor: Compactor
  readonly #time: LogTime
  readonly #waits: TableWaits
  readonly #retryAtMs = new WeakMap<CopyState<Mark>, number>()
  /** The schemas of each table's last read. */
  readonly #columns = new WeakMap<CopyState<Mark>, string>()
  readonly #onWritten = new Map<SourcePosition | null, () => void>()
  /** The unfinished reads by their topics, in the order of their next turns. */
  readonly #runs = new Map<string, ReadRun<Cell, Mark>>()
  readonly #alterations: {
    readonly state: CopyState<Mark>
    readonly alteration: TableAlteration<Cell>
    readonly timeMs: number
  }[] = []
  #planAtMs = 0
  /** Whether the last turn of the reads has done anything. */
  #isAdvancing = false

  constructor(settings: CaptureSettings, context: SourceContext, events: ChangeEvents) {
    this.states = new CopyStates(context, events.partition)
    this.#time = new LogTime(context, events.partition)
    this.#compactor = new Compactor(settings['copy.record.format'] === 'compact')
    this.#waits = new TableWaits(context)
    this.#settings = settings
    this.#context = context
    this.#events = events
  }

  async load(): Promise<void> {
    await Promise.all([this.states.load(), this.#time.load()])
    for (const { id, topic } of this.states.list()) {
      const other = topic && this.#events.topics.restore(topic, id)
      if (other) for (const one of [other, id]) this.request(one, 'it has shared its topic with another table')
    }
    this.rewind()
  }

  /** Whether the log's reader has to return at once, because its next change may have the new columns. */
  get isAltering(): boolean {
    return this.#alterations.length > 0
  }

  /** Has a table read as soon as possible. It may be new, or may no longer exist. */
  request(id: TableId, reason: string): void {
    if (this.states.get(nameOfTable(id))?.state === 'waiting') return
    this.#context.logger.info({ table: nameOfTable(id), reason }, 'a table has to be read')
    this.#fallBehind(id, { state: 'waiting', reason, unwritten: undefined, cursor: undefined })
    this.isDue = true
  }

  requestAll(reason: string): void {
    for (const { id } of this.states.list()) this.request(id, reason)
  }

  /** Handles new columns that are null in all rows, for sinks that get no alterations. */
  addColumns({ id, rows, state }: CopyState<Mark>): void {
    if (rows <= SMALL_ROWS_MAX || state !== 'streaming') this.request(id, 'it has a new column')
  }

  /**
   * Passes a migration on without a read, and returns whether that is possible. Until Kafka has its event, the stored state
   * asks for a read, so that a crash neither loses nor repeats it.
   */
  tryAlter(state: CopyState<Mark>, mark: Mark, alteration: TableAlteration<Cell>): boolean {
    const mode = this.#settings['copy.alter.mode']
    const hasDefaults = alteration.fills.some((cell) => cell !== undefined && cell !== null)
    if (state.state !== 'streaming' || mode === 'never' || (hasDefaults && mode !== 'always')) return false
    this.states.update(state.id, { mark, unwritten: alteration, cursor: undefined })
    // The task may be behind the log, and a copy counts as complete up to the time of the first event that it lacks.
    this.#alterations.push({ state, alteration, timeMs: this.#time.completeMs ?? state.read_ms })
    this.#columns.delete(state)
    return true
  }

  /** Has a table's rows read again after the refresh interval. */
  markStale({ id, state, stale }: CopyState<Mark>): void {
    if (!stale && state !== 'waiting' && state !== 'stopped') this.#fallBehind(id, { stale: true })
  }

  /** Stops one table because of an error of its own. Any other error is thrown again. */
  stop(id: TableId, error: unknown, { mayRecover = false } = {}): void {
    // A task that has stopped at a gap reads the row again after the acknowledgement.
    if (!(error instanceof ConnectError) || isTransient(error) || this.#context.signal.aborted) throw error
    const nowMs = this.#context.platform.clock.now()
    const table = nameOfTable(id)
    this.#waits.end(table)
    this.#context.reportGap?.({
      code: 'TABLE_STOPPED',
      subject: table,
      at: JSON.stringify(this.states.get(table)?.mark),
      detail: `${table} is not copied: ${error.message}`,
      ...(mayRecover && { remedy: 'Remove the cause. The table is then read by itself' }),
    })
    const stopped = { reason: error.message, stale: mayRecover, unwritten: undefined, cursor: undefined }
    const state = this.#fallBehind(id, { state: 'stopped', ...stopped })
    this.#retryAtMs.set(state, nowMs + Math.max(BUSY_RETRY_MS, this.#settings['copy.refresh.interval.ms']))
  }

  /** Returns the next events of the log, or of a table that is read or altered. */
  async poll(source: CopySource<Cell, Mark>, log: CopyLog): Promise<ChangeEvent[]> {
    await this.#time.measure(source, log.offset)
    await this.#plan()
    const mayRead = () => this.isDue && log.isBetweenTransactions()
    if (!this.isAltering && !mayRead()) {
      const events = await log.read(this.#isAdvancing ? 1 : this.#runs.size > 0 ? CHUNK_WAIT_MS : undefined)
      if (this.#runs.size > 0) this.#observe(events)
      const records = this.#compactor.compact(events)
      if (this.#runs.size > 0) for (const record of records) this.#findRun(record)?.number(record)
      this.isDue ||= this.#isAdvancing || this.#runs.size > 0
      if (records.length > 0) return records
    }
    if (this.isAltering) return this.#alter(source, log.offset())
    return mayRead() ? this.#takeTurn(source, log.offset()) : []
  }

  /** Goes back to what Kafka is known to have, at the start and after the connection has failed. */
  rewind(): void {
    this.#time.abandon()
    this.#waits.endAll()
    this.#runs.clear()
    for (const { state } of this.#alterations.splice(0)) this.request(state.id, 'its migration was interrupted')
    for (const state of this.states.list().filter((one) => one.state === 'reading')) {
      const { id, cursor, topic } = state
      // Release 0.5 keeps the cursor of an earlier read.
      if (cursor?.read_ms !== state.read_ms) this.request(id, 'its last read was interrupted')
      else this.#runs.set(topic!, new ReadRun(this.states.update(id, { rows: cursor.rows }), cursor))
    }
  }

  /** A part of the task's `currentOffsets`. */
  takeOffsets(): PlaceOffset[] {
    return [...this.states.takeOffsets(), ...this.#time.takeOffsets()]
  }

  /** The task's `commitRecord`. */
  readonly commitRecord = ({ sourceOffset }: SourceRecord): Promise<void> | void => {
    const finish = this.#onWritten.get(sourceOffset)
    if (finish === undefined) return
    this.#onWritten.delete(sourceOffset)
    finish()
    return this.states.save()
  }

  /** Updates a state, and notes the time up to which the table was complete. */
  #fallBehind(id: TableId, changes: Partial<CopyState<Mark>>): CopyState<Mark> {
    const { state, stale, read_ms } = this.states.get(nameOfTable(id)) ?? {}
    if (state === 'polled') this.states.update(id, { complete_ms: read_ms })
    else if (state === 'streaming' && !stale) this.states.update(id, { complete_ms: this.#time.completeMs })
    return this.states.update(id, changes)
  }

  /** A tombstone is no part of a read. */
  #findRun({ topic, value }: ChangeEvent): ReadRun<Cell, Mark> | undefined {
    return value === null ? undefined : this.#runs.get(topic)
  }

  #observe(events: readonly ChangeEvent[]): void {
    for (const event of events) {
      const run = this.#findRun(event)
      run?.observe(event)
      if (run !== undefined && event.key === null) this.request(run.state.id, 'it was truncated during its read')
    }
  }

  async #plan(): Promise<void> {
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (nowMs < this.#planAtMs) return
    this.#planAtMs = nowMs + PLAN_EVERY_MS
    for (const sink of this.#settings['copy.sink.connectors'])
      for (const { code, subject, lastMs } of (await this.#context.listGapsOf?.(sink)) ?? []) {
        if (!LOST_RECORDS.includes(code)) continue
        const state = this.states.list().find(({ topic }) => subject === topic || subject === `${topic}-0`)
        if (state !== undefined && state.state !== 'stopped' && state.read_ms <= lastMs)
          this.request(state.id, `its copy in ${sink} is incomplete`)
      }
    if (!this.#isAdvancing) this.isDue ||= this.#findDue() !== undefined
  }

  readonly #isReady = (state: CopyState<Mark>) =>
    this.#context.platform.clock.now() >= (this.#retryAtMs.get(state) ?? 0)

  #findDue(): CopyState<Mark> | undefined {
    if (this.#runs.size >= READS_MAX) return undefined
    const nowMs = this.#context.platform.clock.now()
    const intervalMs = this.#settings['copy.refresh.interval.ms']
    // The read of a single chunk is cheap, and a slow one has mostly waited for other tables.
    const restMs = ({ rows, took_ms }: CopyState<Mark>) =>
      rows <= this.#settings['incremental.snapshot.chunk.size'] ? 0 : took_ms / REFRESH_SHARE
    const ready = this.states.list().filter((state) => state.state !== 'reading' && this.#isReady(state))
    return (
      ready.find(({ state }) => state === 'waiting') ??
      ready.find((state) => state.stale && nowMs >= state.read_ms + Math.max(intervalMs, restMs(state)))
    )
  }

  async #alter(source: CopySource<Cell, Mark>, offset: SourcePosition): Promise<ChangeEvent[]> {
    const { state, alteration, timeMs } = this.#alterations[0]!
    const layout = await describeLayout(alteration, source, this.#settings)
    // The layout has today's types, which may not hold the values from this point of the log.
    if (layout.types?.size && (await source.isRetypedLater?.(state.id)))
      this.request(state.id, 'a later statement has changed the type of a column')
    const events: ChangeEvent[] = []
    try {
      if (state.state === 'streaming') events.push(alterationEvent(this.#events, alteration, layout, timeMs))
    } catch (error) {
      this.stop(state.id, error)
    }
    this.#alterations.shift()
    return this.#send(events, offset, () => {
      if (state.unwritten === alteration) this.states.update(state.id, { unwritten: undefined })
    })
  }

  /** Begins a read, or advances the one whose turn it is. */
  async #takeTurn(source: CopySource<Cell, Mark>, offset: SourcePosition): Promise<ChangeEvent[]> {
    this.isDue = this.#isAdvancing = false
    for (const [topic, { state, window }] of this.#runs) {
      if (state.state === 'reading' && this.states.get(nameOfTable(state.id)) === state) continue
      this.#runs.delete(topic)
      await window?.read.scan?.close()
    }
    const due = this.#findDue()
    const run = due ? undefined : [...this.#runs.values()].find((one) => this.#isReady(one.state))
    const state = due ?? run?.state
    if (state === undefined) return []
    const table = nameOfTable(state.id)
    try {
      const events = await (run === undefined ? this.#begin(source, state, offset) : this.#advance(source, run, offset))
      this.#waits.end(table)
      return events
    } catch (error) {
      if (error instanceof TableChanged) this.request(state.id, error.message)
      else if (error instanceof TableBusy) {
        this.#waits.add(table, `the read of ${table} waits: ${error.message}`)
        if (state.state === 'waiting') this.states.update(state.id, { reason: error.message })
        this.#retryAtMs.set(state, this.#context.platform.clock.now() + BUSY_RETRY_MS)
      } else this.stop(state.id, error, { mayRecover: run === undefined })
      return []
    }
  }

  async #begin(source: CopySource<Cell, Mark>, state: CopyState<Mark>, offset: SourcePosition): Promise<ChangeEvent[]> {
    const read_ms = this.#context.platform.clock.now()
    const read = await source.open(state.id)
    const { table, mark } = read
    const isFirst = state.read_ms === 0
    this.#isAdvancing = true
    // A table that was dropped before its first read has no copies.
    if (mark === undefined && isFirst && state.predecessors === undefined) {
      this.states.remove(state.id)
      return []
    }
    const topic = this.#events.topics.assign(table.topic, table.definition)
    const layout = await describeLayout(read, source, this.#settings)
    const window = openWindow(read, undefined, this.#settings['incremental.snapshot.chunk.size'])
    const first = mark === undefined ? undefined : await window.fill(source)
    // A migration that the task has not noticed yet may have changed the columns since the last read.
    const columns = JSON.stringify([table.key.schema, table.valueSchema])
    const keepsColumns = state.state !== 'waiting' && state.state !== 'stopped' && this.#columns.get(state) === columns
    this.#columns.set(state, columns)
    const scope = mark === undefined ? 'drop' : keepsColumns ? 'rows' : 'table'
    const successor = read.successor && this.#passOn(state, read.successor)
    const predecessors = isFirst ? state.predecessors : undefined
    const event = replacementEvent(this.#events, read, { ...layout, scope, isFirst, successor, predecessors })
    const progress = { rows: 0, rows_estimate: read.rowsEstimate, read_ms, is_logged: read.ranges !== undefined }
    const cleared = { reason: undefined, stale: false, unwritten: undefined, cursor: undefined }
    this.states.update(state.id, { state: 'reading', topic, mark, ...progress, ...cleared })
    if (first === undefined) return this.#finish(state, [event], offset)
    const run = new ReadRun<Cell, Mark>(state, {
      id: `r${randomBytes(6).toString('hex')}`,
      step: -1,
      position: undefined,
    })
    run.window = window
    run.observe(event)
    this.#runs.set(topic, run)
    if (first.rows.length > 0) return this.#send([run.number(event)], offset)
    return this.#finish(state, [run.number(event, true)], offset)
  }

  /** Lets a renamed table inherit its copies, and returns its name, unless that name has copies of its own. */
  #passOn({ id, mark, predecessors = [] }: CopyState<Mark>, successor: TableId): TableId | undefined {
    if (this.states.get(nameOfTable(successor))?.read_ms !== 0) return undefined
    return this.states.update(successor, { mark, predecessors: [...predecessors, id].slice(-PREDECESSORS_MAX) }).id
  }

  async #advance(source: CopySource<Cell, Mark>, run: ReadRun<Cell, Mark>, offset: SourcePosition) {
    const { state } = run
    const topic = state.topic!
    this.#runs.delete(topic)
    this.#runs.set(topic, run)
    if (run.window === undefined) {
      const read = await source.open(state.id, state.mark)
      run.window = openWindow(read, run.position, this.#settings['incremental.snapshot.chunk.size'])
    }
    const filled = await run.window.fill(source)
    const chunk = run.window.take(offset)
    this.#isAdvancing = (filled ?? chunk) !== undefined
    if (chunk === undefined) return []
    const events = run.convert(chunk, this.#events, this.#compactor)
    if (chunk.isLast) return this.#finish(state, events, offset)
    const nowMs = this.#context.platform.clock.monotonicMs()
    // A transaction stores its cursor for free, and must not be repeated.
    if (nowMs < run.saveAtMs && this.#context.storeOffset !== undefined) return this.#send(events, offset)
    run.saveAtMs = nowMs + PROGRESS_EVERY_MS
    const cursor = state.is_logged ? run.cursor : undefined
    return this.#send(events, offset, () => {
      if (this.#runs.get(topic) === run && state.state === 'reading') this.states.update(state.id, { cursor })
    })
  }

  async #finish(state: CopyState<Mark>, events: ChangeEvent[], offset: SourcePosition): Promise<ChangeEvent[]> {
    const { id } = state
    await this.#runs.get(state.topic!)?.window?.read.scan?.close()
    this.#runs.delete(state.topic!)
    const took_ms = this.#context.platform.clock.now() - state.read_ms
    const unwritten = {}
    this.states.update(id, { state: state.is_logged ? 'streaming' : 'polled', took_ms, unwritten })
    return this.#send(events, offset, () => {
      if (state.unwritten !== unwritten) return
      if (state.mark === undefined) this.states.remove(id)
      else this.states.update(id, { unwritten: undefined, cursor: undefined })
    })
  }

  /** Gives one table's events their offset. `onWritten` runs when Kafka has them all, or else inside their transaction. */
  #send(events: ChangeEvent[], offset: SourcePosition, onWritten?: () => void): ChangeEvent[] {
    for (const event of events) event.sourceOffset = offset
    const last = events.at(-1)
    if (last === undefined || onWritten === undefined) return events
    last.sourceOffset = { ...offset }
    if (this.#context.storeOffset === undefined) onWritten()
    else this.#onWritten.set(last.sourceOffset, onWritten)
    return events
  }
}
