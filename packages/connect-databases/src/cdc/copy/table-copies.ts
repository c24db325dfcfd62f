import { ConnectError, type SourceContext, type SourcePosition, type SourceRecord, schemas } from '@ottla/connect'
import { type Replacement, ROW_NUMBER, replacementHeader } from '@ottla/connect/formats'
import { isTransient } from '../../sql/sql-error.ts'
import type { CaptureSettings } from '../events/capture-settings.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, ChangeEvents, Origin } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { type CopyState, CopyStates } from './copy-states.ts'

/** One consistent read of a whole table. */
export interface TableRead<Cell, Mark> {
  readonly table: CapturedTable<Cell>
  readonly origin: Origin
  /** It is undefined if the table no longer exists. */
  readonly mark: Mark | undefined
  /** Whether the log has the table's changes, with their keys. */
  readonly isLogged: boolean
  readonly rowsEstimate: number
  /** Returns no rows only at the end. */
  next(): Promise<readonly Row<Cell>[]>
}

export interface CopySource<Cell, Mark> {
  /** The read has to see every transaction that the task has passed in the log. */
  open(id: TableId): Promise<TableRead<Cell, Mark>>
  /** Ends the current read, also after `open` has failed. */
  close(): Promise<void>
}

/** A read cannot begin now, for example because a migration has locked the table. */
export class TableBusy extends Error {}

interface Reading<Cell, Mark> {
  readonly read: TableRead<Cell, Mark>
  readonly state: CopyState<Mark>
  /** The latest event, which is held back until it is known whether it is the last. */
  held: ChangeEvent
  saveAtMs: number
}

const BUSY_RETRY_MS = 1000
const PROGRESS_EVERY_MS = 1000
/** Refreshes take at most about this share of the time. */
const REFRESH_SHARE = 0.1
/** A table up to this size is read again for a new column, so that copies get the column before the next change. */
const SMALL_ROWS_MAX = 100_000
const NUMBERED_KEY = schemas.struct({ [ROW_NUMBER]: schemas.int64() }, { name: 'ottla.RowNumber' })

/**
 * Decides when each table is read, for `copy.exact`. A read starts with an event that replaces the table in its copies.
 * The log is not read meanwhile, and the changes that the read has seen are skipped afterwards. A copy therefore never
 * gets a row with older columns or values than it has.
 */
export class TableCopies<Cell, Mark> {
  readonly states: CopyStates<Mark>
  /** Whether the task has to call `read` at the end of the current transaction. `plan` updates it. */
  isDue = false
  readonly #settings: CaptureSettings
  readonly #context: SourceContext
  readonly #events: ChangeEvents
  readonly #retryAtMs = new WeakMap<CopyState<Mark>, number>()
  /** The schemas of each table's last read. */
  readonly #columns = new WeakMap<CopyState<Mark>, string>()
  readonly #onWritten = new Map<SourcePosition | null, () => void>()
  #reading: Reading<Cell, Mark> | undefined
  #planAtMs = 0

  constructor(settings: CaptureSettings, context: SourceContext, events: ChangeEvents) {
    this.states = new CopyStates(context, events.partition)
    this.#settings = settings
    this.#context = context
    this.#events = events
  }

  async load(): Promise<void> {
    await this.states.load()
    for (const { id, topic } of this.states.list()) {
      const other = topic && this.#events.topics.restore(topic, id)
      if (other) for (const one of [other, id]) this.request(one, 'it has shared its topic with another table')
    }
  }

  get isReading(): boolean {
    return this.#reading !== undefined
  }

  /** Has a table read as soon as possible, and replaced with its columns. It may be new, or may no longer exist. */
  request(id: TableId, reason: string): void {
    if (this.states.get(nameOfTable(id))?.state === 'waiting') return
    this.#context.logger.info({ table: nameOfTable(id), reason }, 'a table has to be read')
    this.states.update(id, { state: 'waiting', reason, unwritten: undefined })
    this.isDue = true
  }

  requestAll(reason: string): void {
    for (const { id } of this.states.list()) this.request(id, reason)
  }

  /** Handles new columns that are null in all rows. */
  addColumns({ id, rows, state }: CopyState<Mark>): void {
    if (rows <= SMALL_ROWS_MAX || state !== 'streaming') this.request(id, 'it has a new column')
  }

  /** Has a table's rows read again after the refresh interval. */
  markStale({ id, state, stale }: CopyState<Mark>): void {
    if (!stale && (state === 'streaming' || state === 'polled')) this.states.update(id, { stale: true })
  }

  /** Stops one table because of an error of its own. Any other error is thrown again. */
  stop(id: TableId, error: unknown, { mayRecover = false } = {}): void {
    // A task that has stopped at a gap reads the row again after the acknowledgement.
    if (!(error instanceof ConnectError) || isTransient(error) || this.#context.signal.aborted) throw error
    const nowMs = this.#context.platform.clock.now()
    const table = nameOfTable(id)
    this.#context.reportGap?.({
      code: 'TABLE_STOPPED',
      subject: table,
      at: JSON.stringify(this.states.get(table)?.mark),
      detail: `${table} is not copied: ${error.message}`,
      ...(mayRecover && { remedy: 'Remove the cause. The table is then read by itself' }),
    })
    const state = this.states.update(id, { state: 'stopped', reason: error.message, stale: mayRecover })
    this.#retryAtMs.set(state, nowMs + Math.max(BUSY_RETRY_MS, this.#settings['copy.refresh.interval.ms']))
  }

  /** Looks for a table whose time has come. The task calls it before each poll. */
  plan(): void {
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (this.isDue || nowMs < this.#planAtMs) return
    this.#planAtMs = nowMs + BUSY_RETRY_MS / 4
    this.isDue = this.#findDue() !== undefined
  }

  /** Returns the next records of the tables that are due. `offset` is the task's position between two transactions. */
  async read(source: CopySource<Cell, Mark>, offset: SourcePosition): Promise<ChangeEvent[]> {
    const state = this.#reading?.state ?? this.#findDue()
    this.isDue = state !== undefined
    if (state === undefined) return []
    try {
      this.#reading ??= await this.#begin(source, state)
      const events = await this.#readRows(this.#reading, offset)
      if (this.#reading === undefined) await source.close()
      return events
    } catch (error) {
      const hasBegun = this.#reading !== undefined
      if (error instanceof TableBusy) {
        if (state.state === 'waiting') this.states.update(state.id, { reason: error.message })
        this.#retryAtMs.set(state, this.#context.platform.clock.now() + BUSY_RETRY_MS)
      } else this.stop(state.id, error, { mayRecover: !hasBegun })
      this.#reading = undefined
      await source.close()
      return []
    }
  }

  /** Forgets the current read after the connection has failed. */
  abandon(): void {
    if (this.#reading !== undefined) this.request(this.#reading.state.id, 'its last read was interrupted')
    this.#reading = undefined
  }

  /** The task's `commitRecord`. */
  readonly commitRecord = ({ sourceOffset }: SourceRecord): Promise<void> | void => {
    const finish = this.#onWritten.get(sourceOffset)
    if (finish === undefined) return
    this.#onWritten.delete(sourceOffset)
    finish()
    return this.states.save()
  }

  #findDue(): CopyState<Mark> | undefined {
    const nowMs = this.#context.platform.clock.now()
    const intervalMs = this.#settings['copy.refresh.interval.ms']
    const ready = this.states.list().filter((state) => nowMs >= (this.#retryAtMs.get(state) ?? 0))
    return (
      ready.find(({ state }) => state === 'waiting') ??
      ready.find(
        ({ stale, read_ms, took_ms }) => stale && nowMs >= read_ms + Math.max(intervalMs, took_ms / REFRESH_SHARE),
      )
    )
  }

  async #begin(source: CopySource<Cell, Mark>, state: CopyState<Mark>): Promise<Reading<Cell, Mark>> {
    const read = await source.open(state.id)
    const { table, mark } = read
    const topic = this.#events.topics.assign(table.topic, table.definition)
    // A migration that the task has not noticed yet may have changed the columns since the last read.
    const columns = JSON.stringify([table.key.schema, table.valueSchema])
    const keepsColumns = state.state !== 'waiting' && state.state !== 'stopped' && this.#columns.get(state) === columns
    this.#columns.set(state, columns)
    const replacement: Replacement = {
      scope: mark === undefined ? 'drop' : keepsColumns ? 'rows' : 'table',
      keyNames: (table.key.schema ?? NUMBERED_KEY).fields!.map(({ name }) => name),
    }
    const held = { ...this.#events.ofTruncation(table, read.origin)[0]!, headers: [replacementHeader(replacement)] }
    const read_ms = mark === undefined ? state.read_ms : this.#context.platform.clock.now()
    const progress = { rows: 0, rows_estimate: read.rowsEstimate, read_ms, stale: false, unwritten: undefined }
    this.states.update(state.id, { state: 'reading', topic, reason: undefined, mark, ...progress })
    return { read, state, held, saveAtMs: 0 }
  }

  async #readRows(reading: Reading<Cell, Mark>, offset: SourcePosition): Promise<ChangeEvent[]> {
    const { read, state } = reading
    const rows = await read.next()
    if (rows.length === 0) return this.#finish(reading, { ...offset })
    const events: ChangeEvent[] = []
    for (const row of rows) {
      const event = this.#events.ofSnapshotRow(read.table, row, read.origin)!
      state.rows += 1
      if (event.key === null) Object.assign(event, { keySchema: NUMBERED_KEY, key: { [ROW_NUMBER]: state.rows } })
      reading.held.sourceOffset = offset
      events.push(reading.held)
      reading.held = event
    }
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (nowMs >= reading.saveAtMs) {
      reading.saveAtMs = nowMs + PROGRESS_EVERY_MS
      this.states.update(state.id, {})
    }
    return events
  }

  #finish({ read, state, held }: Reading<Cell, Mark>, offset: SourcePosition): ChangeEvent[] {
    const { id } = state
    this.#reading = undefined
    // A table that was dropped before its first read has no copies.
    if (state.read_ms === 0) {
      this.states.remove(id)
      return []
    }
    const took_ms = this.#context.platform.clock.now() - state.read_ms
    this.states.update(id, { state: read.isLogged ? 'streaming' : 'polled', took_ms, unwritten: offset })
    const confirm = () => {
      if (state.unwritten !== offset) return
      if (read.mark === undefined) this.states.remove(id)
      else this.states.update(id, { unwritten: undefined })
    }
    if (this.#context.storeOffset === undefined) confirm()
    else this.#onWritten.set(offset, confirm)
    held.sourceOffset = offset
    return [held]
  }
}
