import type { SourcePosition } from '@ottla/connect'
import type { CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, RowChange } from '../events/change-events.ts'
import { isSignalTable, nameOfTable } from '../events/table-selection.ts'
import { IncrementalSnapshot, type SnapshotOptions } from './incremental-snapshot.ts'
import type { SignalChannels } from './signal-channels.ts'
import { SignalHandler } from './signal-handler.ts'
import type { LogProbe } from './snapshot-database.ts'

export interface SignalsOptions<Cell> extends SnapshotOptions<Cell> {
  /** The channels outlive a database connection, so the task creates and closes them. */
  readonly channels: SignalChannels
}

/**
 * Acts on signals. A connector calls `work` before it reads from the log, and adds `offsetFields` to each offset. For a
 * change of the signal table it calls `receive`, then emits the change, and then emits `takeChunk`. For any other change
 * it calls `observe`.
 */
export class Signals<Cell = string> extends SignalHandler {
  readonly #options: SignalsOptions<Cell>
  readonly #incremental: IncrementalSnapshot<Cell>
  #closingMarker: string | undefined
  #window: { readonly id: string; readonly isPassed: (position: SourcePosition) => boolean } | undefined

  constructor(options: SignalsOptions<Cell>) {
    const { settings, database } = options
    const incremental = new IncrementalSnapshot(options)
    const listTables = async () =>
      (await database.tables()).filter((table) => !isSignalTable(settings, table)).map(nameOfTable)
    super({ ...options, listTables }, incremental)
    this.#options = options
    this.#incremental = incremental
  }

  isSignalTable({ definition }: CapturedTable<Cell>): boolean {
    return isSignalTable(this.#options.settings, definition)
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
    else if (settings['signal.enabled.channels'].includes('source')) await this.handle({ id, type: type ?? '', data })
    this.updateFields()
  }

  /** Returns the events of the chunk that the last received change closed. `position` is that change's offset. */
  takeChunk(position: SourcePosition): ChangeEvent[] {
    const marker = this.#closingMarker
    this.#closingMarker = undefined
    if (marker === undefined) return []
    const events = this.#incremental.close(marker, this.#options.events, () => ({
      ...position,
      ...this.updateFields(),
    }))
    this.updateFields()
    return events
  }

  /** Notes a change from the log. Without `change`, the table was truncated. */
  observe(table: CapturedTable<Cell>, change?: RowChange<Cell>): void {
    this.#incremental.observe(table, change)
  }

  /**
   * Advances an incremental snapshot with `read.only`. The connector calls it between transactions. A chunk's window is
   * open from its query until the connector has read the log as far as it reached after that query.
   */
  async readWithoutMarkers(position: SourcePosition, log: LogProbe): Promise<ChangeEvent[]> {
    if (!this.#options.settings['read.only']) return []
    if (this.#incremental.needsChunk && (await log.isVisible(position))) {
      this.#window = { id: await this.#incremental.readOpenChunk(), isPassed: await log.findEnd() }
      this.updateFields()
    }
    if (!this.#window?.isPassed(position)) return []
    this.#closingMarker = this.#window.id
    this.#window = undefined
    return this.takeChunk(position)
  }
}
