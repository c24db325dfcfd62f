import { randomUUID } from 'node:crypto'
import { ConnectError, type ConnectorContext, type SourcePosition } from '@ottla/connect'
import { z } from 'zod'
import { isTransient } from '../../sql/sql-error.ts'
import type { Notifications } from '../events/notifications.ts'

/** A table that waits for its snapshot. The field names are those of Debezium's offsets. */
const request = z.object({
  incremental_snapshot_collections_id: z.string(),
  incremental_snapshot_collections_additional_condition: z.string().nullish(),
  incremental_snapshot_collections_surrogate_key: z.string().nullish(),
})

export type Request = z.output<typeof request>

/** The values of the columns by which a table is read, as SQL literals or Extended JSON. */
export type Key = readonly string[]

export interface Window {
  readonly id: string
  readonly rows: ReadonlyMap<string, unknown>
  /** The key of the last row that was read. It is undefined if the chunk has to be read again. */
  lastKey: Key | undefined
  isOpen: boolean
}

/** A table cannot be read. `status` is Debezium's name for the reason. */
export class ScanError extends ConnectError {
  readonly status: string

  constructor(status: string, message: string) {
    super(message)
    this.status = status
  }
}

/**
 * Reads tables in chunks while changes are streamed. Each chunk is read between two markers that are written to the
 * signal table. A row that changes in the log between these markers is dropped from the chunk, because the change is at
 * least as new. The other rows are emitted at the closing marker, so no row can overwrite a later change.
 */
export abstract class SnapshotQueue<Chunk extends Window = Window> {
  /** The key of the last row that was emitted from the first requested table. */
  protected lastKey: Key | undefined
  /** The highest key when the table's snapshot began. Later rows arrive through the log. */
  protected highestKey: Key | undefined
  protected chunk: Chunk | undefined
  readonly #logger: ConnectorContext['logger']
  readonly #notifications: Notifications
  #requests: Request[]
  #isPaused: boolean
  #signalId: string
  #rowCount = 0

  constructor({ logger }: ConnectorContext, notifications: Notifications, stored: SourcePosition) {
    const keyOf = (name: string) => parseStored(z.array(z.string()), stored, name)
    this.#logger = logger
    this.#notifications = notifications
    this.#signalId = String(stored.incremental_snapshot_correlation_id ?? randomUUID())
    this.#requests = parseStored(z.array(request), stored, 'incremental_snapshot_collections') ?? []
    // Debezium stores keys as serialized Java objects under other names, so its current table is read from the start.
    this.lastKey = keyOf('incremental_snapshot_last_key')
    this.highestKey = keyOf('incremental_snapshot_highest_key')
    this.#isPaused = stored.incremental_snapshot_paused === true
  }

  /** The fields that an offset needs so that the snapshot continues after a restart. */
  offsetFields(): SourcePosition {
    if (this.#requests.length === 0) return {}
    return {
      incremental_snapshot_collections: JSON.stringify(this.#requests),
      incremental_snapshot_correlation_id: this.#signalId,
      ...(this.lastKey && { incremental_snapshot_last_key: JSON.stringify(this.lastKey) }),
      ...(this.highestKey && { incremental_snapshot_highest_key: JSON.stringify(this.highestKey) }),
      ...(this.#isPaused && { incremental_snapshot_paused: true }),
    }
  }

  get needsChunk(): boolean {
    return this.#requests.length > 0 && this.chunk === undefined && !this.#isPaused
  }

  add(table: string, condition: string | null, surrogateKey: string | null): void {
    this.#requests.push({
      incremental_snapshot_collections_id: table,
      incremental_snapshot_collections_additional_condition: condition,
      incremental_snapshot_collections_surrogate_key: surrogateKey,
    })
  }

  /** Reports that a signal has added tables. */
  announce(signalId: string): void {
    this.#signalId = signalId || randomUUID()
    this.#notify('STARTED')
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused
    this.#notify(isPaused ? 'PAUSED' : 'RESUMED')
  }

  stop(isStopped: (table: string) => boolean): void {
    const [current] = this.#requests
    const stopped = this.#tables.filter(isStopped)
    if (stopped.length > 0) this.#notify('ABORTED', { data_collections: stopped.join() })
    this.#requests = this.#requests.filter((one) => !isStopped(one.incremental_snapshot_collections_id))
    if (this.#requests[0] !== current) this.#resetTable()
    if (this.#requests.length === 0) this.#isPaused = false
  }

  /** Handles an opening marker from the log. Markers of other chunks or other connectors are ignored. */
  open(markerId: string): void {
    if (this.chunk !== undefined && markerId.startsWith(this.chunk.id)) this.chunk.isOpen = true
  }

  /** Calls `readNext` between two markers. */
  abstract readChunk(): Promise<void>

  /** Reads the rows after `lastKey`. Returns undefined at the end of the table. */
  protected abstract read(id: string, wanted: Request): Promise<Chunk | undefined>

  /** Sets `chunk`. A mistake in a signal, such as an invalid condition, ends only the snapshot of that table. */
  protected async readNext(id: string): Promise<void> {
    for (; this.#requests.length > 0; this.#requests.shift()) {
      const table = this.#tables[0]!
      let status: string
      try {
        this.chunk = await this.read(id, this.#requests[0]!)
        if (this.chunk !== undefined) return this.#reportProgress(table, this.chunk)
        status = this.highestKey === undefined ? 'EMPTY' : 'SUCCEEDED'
        this.#logger.info({ table }, 'the incremental snapshot of a table is complete')
      } catch (error) {
        if (isTransient(error) || !(error instanceof ConnectError)) throw error
        status = error instanceof ScanError ? error.status : 'SQL_EXCEPTION'
        this.#logger.error(
          { table, error },
          'abandoned the incremental snapshot of a table; correct the cause and signal again',
        )
      }
      this.#notify('TABLE_SCAN_COMPLETED', {
        scanned_collection: table,
        total_rows_scanned: String(this.#rowCount),
        status,
      })
      this.#resetTable()
    }
    this.#notifications.incremental(this.#signalId, 'COMPLETED')
  }

  get #tables(): string[] {
    return this.#requests.map((one) => one.incremental_snapshot_collections_id)
  }

  #resetTable(): void {
    this.lastKey = this.highestKey = this.chunk = undefined
    this.#rowCount = 0
  }

  #reportProgress(table: string, { rows, lastKey }: Chunk): void {
    const format = (key: Key = []) => key.map((literal) => literal.replace(/^E?'(.*)'$/s, '$1')).join()
    this.#rowCount += rows.size
    this.#notify('IN_PROGRESS', {
      current_collection_in_progress: table,
      maximum_key: format(this.highestKey),
      last_processed_key: format(lastKey),
    })
  }

  #notify(type: string, details: Readonly<Record<string, string>> = {}): void {
    this.#notifications.incremental(this.#signalId, type, { data_collections: this.#tables.join(), ...details })
  }
}

export function parseStored<Value>(schema: z.ZodType<Value>, stored: SourcePosition, name: string): Value | undefined {
  const text = stored[name]
  try {
    return text === undefined || text === null ? undefined : schema.parse(JSON.parse(String(text)))
  } catch (cause) {
    throw new ConnectError(`${name} of the stored offset is invalid; remove it from the offset`, { cause })
  }
}
