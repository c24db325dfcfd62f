import type { ConnectorContext, SourcePosition } from '@ottla/connect'
import { z } from 'zod'
import type { CaptureSettings } from '../events/capture-settings.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, ChangeEvents, RowChange } from '../events/change-events.ts'
import { isSignalTable, nameOfTable } from '../events/table-selection.ts'
import { IncrementalSnapshot, parseStored } from './incremental-snapshot.ts'
import { namesTable, parseSnapshotArguments, type Signal, type SnapshotArguments } from './signal.ts'
import type { SignalChannels } from './signal-channels.ts'
import type { SnapshotDatabase } from './snapshot-database.ts'

const blockingTables = z.array(z.object({ table: z.string(), query: z.string().optional() }))

/** The tables of a blocking snapshot, each with the query that replaces the usual one. */
export type BlockingTables = z.output<typeof blockingTables>

export interface SignalsOptions<Cell> {
  readonly settings: CaptureSettings
  readonly context: ConnectorContext
  readonly events: ChangeEvents
  readonly database: SnapshotDatabase<Cell>
  /** The channels outlive a database connection, so the task creates and closes them. */
  readonly channels: SignalChannels
  /** The offset after which the connector resumes. */
  readonly stored: SourcePosition
}

/**
 * Acts on signals. A connector calls `work` before it reads from the log, and adds `offsetFields` to each offset. For a
 * change of the signal table it calls `receive`, then emits the change, and then emits `takeChunk`. For any other change
 * it calls `observe`.
 */
export class Signals<Cell = string> {
  /** The state of requested snapshots. The object is replaced whenever the state changes. */
  offsetFields: SourcePosition = {}
  hasOffsetFields = false
  /** The tables that the connector has to read before it streams on. It then calls `finishBlocking`. */
  blocking: BlockingTables
  readonly #options: SignalsOptions<Cell>
  readonly #incremental: IncrementalSnapshot<Cell>
  #closingMarker: string | undefined

  constructor(options: SignalsOptions<Cell>) {
    const { settings, context, database, stored } = options
    this.#options = options
    this.#incremental = new IncrementalSnapshot(settings, context, database, stored)
    this.blocking = parseStored(blockingTables, stored, 'blocking_snapshot') ?? []
    this.#updateFields()
  }

  isSignalTable({ definition }: CapturedTable<Cell>): boolean {
    return isSignalTable(this.#options.settings, definition)
  }

  /** Handles the signals from the topic and the file, and reads the next chunk of an incremental snapshot. */
  async work(): Promise<void> {
    const { channels } = this.#options
    const signals = channels.take()
    const needsUpdate = signals.length > 0 || channels.topicOffset !== this.offsetFields.signal_topic_offset
    try {
      for (const signal of signals) await this.#handle(signal)
    } catch (error) {
      // The connector reconnects and resumes from an offset that does not have the effect of these signals.
      channels.putBack(signals)
      throw error
    }
    // After new signals, the first chunk waits for the next call, so that an offset has the request if the chunk fails.
    if (signals.length === 0 && this.#incremental.needsChunk) await this.#incremental.readChunk()
    else if (!needsUpdate) return
    this.#updateFields()
  }

  /** Handles a change of the signal table, whose first three columns are the ID, the type and the data. */
  async receive(table: CapturedTable<Cell>, { kind, before, after }: RowChange<Cell>): Promise<void> {
    const { settings, context } = this.#options
    const { columns } = table.definition
    if (columns.length < 3) return context.logger.warn({ table: table.name }, 'a signal table needs three columns')
    const [id, type, data = null] = [0, 1, 2].map((index) => {
      const cell = (after ?? before)![index]
      return cell === null || cell === undefined ? undefined : String(columns[index]!.type?.read(cell) ?? cell)
    })
    if (id === undefined || kind === 'u') return
    if (kind === 'd' || type === 'snapshot-window-close') this.#closingMarker = id
    else if (type === 'snapshot-window-open') this.#incremental.open(id)
    else if (settings['signal.enabled.channels'].includes('source')) await this.#handle({ id, type: type ?? '', data })
    this.#updateFields()
  }

  /** Returns the events of the chunk that the last received change closed. `position` is that change's offset. */
  takeChunk(position: SourcePosition): ChangeEvent[] {
    const marker = this.#closingMarker
    this.#closingMarker = undefined
    if (marker === undefined) return []
    const events = this.#incremental.close(marker, this.#options.events, () => ({
      ...position,
      ...this.#updateFields(),
    }))
    this.#updateFields()
    return events
  }

  /** Notes a change from the log. Without `change`, the table was truncated. */
  observe(table: CapturedTable<Cell>, change?: RowChange<Cell>): void {
    this.#incremental.observe(table, change)
  }

  finishBlocking(): void {
    this.blocking = []
    this.#updateFields()
  }

  #updateFields(): SourcePosition {
    const { topicOffset } = this.#options.channels
    this.offsetFields = {
      ...this.#incremental.offsetFields(),
      ...(this.blocking.length > 0 && { blocking_snapshot: JSON.stringify(this.blocking) }),
      ...(topicOffset !== undefined && { signal_topic_offset: topicOffset }),
    }
    this.hasOffsetFields = Object.keys(this.offsetFields).length > 0
    return this.offsetFields
  }

  /** An invalid signal is logged and ignored, because it stays in the log and would otherwise stop the task for good. */
  async #handle(signal: Signal): Promise<void> {
    const { id, type, data } = signal
    const { logger } = this.#options.context
    const problem = await this.#apply(signal)
    if (problem === undefined) logger.info({ id, type, data }, 'received a signal')
    else logger.warn({ id, type, problem }, 'ignored a signal')
  }

  /** Returns the reason if the signal cannot be followed. */
  async #apply(signal: Signal): Promise<string | undefined> {
    const { type } = signal
    if (type === 'log') return undefined
    if (type === 'pause-snapshot' || type === 'resume-snapshot') {
      if (!('incremental_snapshot_collections' in this.#incremental.offsetFields())) return 'no snapshot is running'
      this.#incremental.isPaused = type === 'pause-snapshot'
      return undefined
    }
    if (type !== 'execute-snapshot' && type !== 'stop-snapshot') return 'its type is unknown'
    const given = parseSnapshotArguments(signal)
    if (typeof given === 'string') return given
    if (type === 'execute-snapshot') return this.#execute(given)
    const entries = given['data-collections']
    this.#incremental.stop((table) => entries.length === 0 || entries.some((entry) => namesTable(entry, table)))
    return undefined
  }

  async #execute(given: SnapshotArguments): Promise<string | undefined> {
    const { settings, database } = this.#options
    const all = (await database.tables()).filter((table) => !isSignalTable(settings, table)).map(nameOfTable)
    const tables = new Set(given['data-collections'].flatMap((entry) => all.filter((name) => namesTable(entry, name))))
    if (tables.size === 0) return 'data-collections names no captured table'
    if (given.type === 'incremental' && settings['signal.data.collection'] === '')
      return 'an incremental snapshot needs signal.data.collection'
    for (const table of tables) {
      const filter = given['additional-conditions'].find((one) => namesTable(one['data-collection'], table))?.filter
      if (given.type === 'blocking') this.blocking = [...this.blocking, { table, query: filter }]
      else this.#incremental.add(table, given['additional-condition'] || filter || null, given['surrogate-key'] || null)
    }
    return undefined
  }
}
