import { randomUUID } from 'node:crypto'
import { ConnectError, type ConnectorContext, DataError, type SourcePosition } from '@ottla/connect'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { z } from 'zod'
import { isTransient } from '../../sql/sql-error.ts'
import type { CaptureSettings } from '../events/capture-settings.ts'
import type { CapturedColumn, CapturedTable } from '../events/captured-table.ts'
import type { ChangeEvent, ChangeEvents, RowChange } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'
import { nameOfTable, splitList, type TableId } from '../events/table-selection.ts'
import type { OpenTable, SnapshotDatabase } from './snapshot-database.ts'

/** A table that waits for its snapshot. The field names are those of Debezium's offsets. */
const request = z.object({
  incremental_snapshot_collections_id: z.string(),
  incremental_snapshot_collections_additional_condition: z.string().nullish(),
  incremental_snapshot_collections_surrogate_key: z.string().nullish(),
})

type Request = z.output<typeof request>

/** The values of the columns by which a table is read, as SQL literals. */
type Key = readonly string[]

interface Chunk<Cell> {
  readonly id: string
  readonly table: CapturedTable<Cell>
  /** The names of the columns that identify a row. */
  readonly identity: readonly string[]
  /** The rows that have not changed since the opening marker, by identity. */
  readonly rows: Map<string, { readonly row: Row<Cell>; readonly key: Key }>
  /** The key of the last row that was read. It is undefined if the chunk has to be read again. */
  lastKey: Key | undefined
  isOpen: boolean
}

/**
 * Reads tables in chunks while changes are streamed. Each chunk is read between two markers that are written to the
 * signal table. A row that changes in the log between these markers is dropped from the chunk, because the change is at
 * least as new. The other rows are emitted at the closing marker, so no row can overwrite a later change.
 */
export class IncrementalSnapshot<Cell> {
  isPaused: boolean
  readonly #settings: CaptureSettings
  readonly #context: ConnectorContext
  readonly #database: SnapshotDatabase<Cell>
  #requests: Request[]
  /** The key of the last row that was emitted from the first requested table. */
  #lastKey: Key | undefined
  /** The highest key when the table's snapshot began. Later rows arrive through the log. */
  #highestKey: Key | undefined
  #table: TableId | undefined
  #chunk: Chunk<Cell> | undefined

  constructor(
    settings: CaptureSettings,
    context: ConnectorContext,
    database: SnapshotDatabase<Cell>,
    stored: SourcePosition,
  ) {
    const keyOf = (name: string) => parseStored(z.array(z.string()), stored, name)
    this.#settings = settings
    this.#context = context
    this.#database = database
    this.#requests = parseStored(z.array(request), stored, 'incremental_snapshot_collections') ?? []
    // Debezium stores keys as serialized Java objects under other names, so its current table is read from the start.
    this.#lastKey = keyOf('incremental_snapshot_last_key')
    this.#highestKey = keyOf('incremental_snapshot_highest_key')
    this.isPaused = stored.incremental_snapshot_paused === true
  }

  /** The fields that an offset needs so that the snapshot continues after a restart. */
  offsetFields(): SourcePosition {
    if (this.#requests.length === 0) return {}
    return {
      incremental_snapshot_collections: JSON.stringify(this.#requests),
      ...(this.#lastKey && { incremental_snapshot_last_key: JSON.stringify(this.#lastKey) }),
      ...(this.#highestKey && { incremental_snapshot_highest_key: JSON.stringify(this.#highestKey) }),
      ...(this.isPaused && { incremental_snapshot_paused: true }),
    }
  }

  get needsChunk(): boolean {
    return this.#requests.length > 0 && this.#chunk === undefined && !this.isPaused
  }

  add(table: string, condition: string | null, surrogateKey: string | null): void {
    this.#requests.push({
      incremental_snapshot_collections_id: table,
      incremental_snapshot_collections_additional_condition: condition,
      incremental_snapshot_collections_surrogate_key: surrogateKey,
    })
  }

  stop(isStopped: (table: string) => boolean): void {
    const [current] = this.#requests
    this.#requests = this.#requests.filter((one) => !isStopped(one.incremental_snapshot_collections_id))
    if (this.#requests[0] !== current) this.#lastKey = this.#highestKey = this.#chunk = undefined
    if (this.#requests.length === 0) this.isPaused = false
  }

  async readChunk(): Promise<void> {
    const id = randomUUID()
    const { quoteName, quoteString } = this.#database
    const signalTable = splitList(this.#settings['signal.data.collection'].replace(/["`]/g, ''), '.')
      .map(quoteName)
      .join('.')
    const insert = (...cells: string[]) =>
      this.#database.query(`INSERT INTO ${signalTable} VALUES (${cells.map(quoteString)})`)
    const now = () => new Date(this.#context.platform.clock.now()).toISOString()
    const opened = `"openWindowTimestamp": "${now()}"`
    await insert(`${id}-open`, 'snapshot-window-open', `{${opened}}`)
    let chunk: Chunk<Cell> | undefined
    while (chunk === undefined && this.#requests.length > 0) {
      chunk = await this.#readOrGiveUp(id, this.#requests[0]!)
      if (chunk !== undefined) break
      this.#requests.shift()
      this.#lastKey = this.#highestKey = undefined
    }
    this.#chunk = chunk
    if (this.#settings['incremental.snapshot.watermarking.strategy'] === 'insert_delete')
      await this.#database.query(`DELETE FROM ${signalTable} WHERE id = ${quoteString(`${id}-open`)}`)
    else await insert(`${id}-close`, 'snapshot-window-close', `{${opened}, "closeWindowTimestamp": "${now()}"}`)
  }

  /** Handles an opening marker from the log. Markers of other chunks or other connectors are ignored. */
  open(markerId: string): void {
    if (this.#chunk !== undefined && markerId.startsWith(this.#chunk.id)) this.#chunk.isOpen = true
  }

  /** Drops a changed row from the chunk. Without `change`, the table was truncated. */
  observe(table: CapturedTable<Cell>, change?: RowChange<Cell>): void {
    const chunk = this.#chunk
    if (!chunk?.isOpen || chunk.table.name !== table.name) return
    const rows = change === undefined ? [undefined] : [change.before, change.after].filter((row) => row !== undefined)
    for (const row of rows) {
      const identity = row && identify(table, chunk.identity, row)
      const entry = identity === undefined ? undefined : chunk.rows.get(identity)
      if (entry !== undefined && row === change!.after && row!.includes(undefined)) {
        // An event that lacks the row's large values cannot replace the row, so the row gets the event's other values.
        const merged = chunk.table.definition.columns.map(({ name }, index) => {
          const cell = row![table.definition.columns.findIndex((column) => column.name === name)]
          return cell === undefined ? entry.row[index] : cell
        })
        chunk.rows.set(identity!, { ...entry, row: merged })
      } else if (identity !== undefined) chunk.rows.delete(identity)
      else {
        // It is not known which rows changed, so the chunk is read again.
        chunk.rows.clear()
        chunk.lastKey = undefined
      }
    }
  }

  /** Handles a closing marker, and returns the chunk's events. `offsetOf` is called after each row has been counted. */
  close(markerId: string, events: ChangeEvents, offsetOf: () => SourcePosition): ChangeEvent[] {
    const chunk = this.#chunk
    if (!chunk?.isOpen || !markerId.startsWith(chunk.id)) return []
    this.#chunk = undefined
    const origin = this.#database.originOf(chunk.table.definition)
    const emitted: ChangeEvent[] = []
    for (const { row, key } of chunk.rows.values()) {
      this.#lastKey = key
      const event = events.ofSnapshotRow(chunk.table, row, origin)
      if (event !== undefined) emitted.push({ ...event, sourceOffset: offsetOf() })
    }
    this.#lastKey = chunk.lastKey ?? this.#lastKey
    return emitted
  }

  /** A mistake in a signal, such as an invalid condition, ends only the snapshot of that table. */
  async #readOrGiveUp(id: string, wanted: Request): Promise<Chunk<Cell> | undefined> {
    const { logger } = this.#context
    const name = wanted.incremental_snapshot_collections_id
    try {
      // Listing the tables is expensive in a large database, so it is done only for a table's first chunk.
      if (this.#highestKey === undefined || this.#table === undefined)
        this.#table = (await this.#database.tables()).find((table) => nameOfTable(table) === name)
      const opened = this.#table && (await this.#database.open(this.#table))
      if (opened === undefined) throw new ConnectError('the table does not exist or is not captured')
      const chunk = await this.#read(id, wanted, opened)
      if (chunk === undefined) logger.info({ table: name }, 'the incremental snapshot of a table is complete')
      return chunk
    } catch (error) {
      if (isTransient(error) || !(error instanceof ConnectError)) throw error
      logger.error(
        { table: name, error },
        'gave up the incremental snapshot of a table; correct the cause and signal again',
      )
      return undefined
    }
  }

  async #read(
    id: string,
    wanted: Request,
    { table, select, condition }: OpenTable<Cell>,
  ): Promise<Chunk<Cell> | undefined> {
    const database = this.#database
    const { columns, keyNames } = table.definition
    const primary = keyNames.length > 0 ? keyNames : table.key.indexes.map((index) => columns[index]!.name)
    const surrogate = wanted.incremental_snapshot_collections_surrogate_key
    const names = surrogate ? [surrogate] : primary
    const indexes = names.map((name) => columns.findIndex((column) => column.name === name))
    if (indexes.length === 0) throw new ConnectError('the table has no key; name a unique column as surrogate-key')
    if (indexes.includes(-1)) throw new ConnectError(`the table lacks one of the key columns ${names.join(', ')}`)
    const quoted = names.map(database.quoteName)
    const keyOf = (row: Row<Cell>) =>
      indexes.map((index) => {
        const cell = row[index] ?? undefined
        if (cell === undefined) throw new ConnectError(`${columns[index]!.name} is null in a row; name a surrogate-key`)
        return database.quoteCell(cell, columns[index]!)
      })
    const query = (bounds: readonly (string | undefined)[], order: readonly string[], limit: number) => {
      const all = [condition, wanted.incremental_snapshot_collections_additional_condition, ...bounds].filter(Boolean)
      const where = all.length === 0 ? '' : `WHERE (${all.join(') AND (')})`
      return database.query(`${select} ${where} ORDER BY ${order} LIMIT ${limit}`, table)
    }
    if (this.#highestKey === undefined) {
      // A comparison of keys would silently skip a row with a null in its key, so such a row is reported first.
      const nullable = quoted.filter((_, position) => columns[indexes[position]!]!.isNullable)
      if (nullable.length > 0) (await query([`${nullable.join(' IS NULL OR ')} IS NULL`], quoted, 1)).forEach(keyOf)
      const [highest] = await query(
        [],
        quoted.map((name) => `${name} DESC`),
        1,
      )
      if (highest === undefined) return undefined
      this.#highestKey = keyOf(highest)
    }
    const bounds = [this.#lastKey && `(${quoted}) > (${this.#lastKey})`, `(${quoted}) <= (${this.#highestKey})`]
    const rows = await query(bounds, quoted, this.#settings['incremental.snapshot.chunk.size'])
    if (rows.length === 0) return undefined
    const identity = keyNames.length > 0 ? keyNames : names
    const entries = rows.map((row) => [identify(table, identity, row)!, { row, key: keyOf(row) }] as const)
    const byIdentity = new Map(entries)
    if (byIdentity.size < rows.length)
      throw new ConnectError(`${identity.join(', ')} is not unique; name a surrogate-key`)
    return { id, table, identity, rows: byIdentity, lastKey: entries.at(-1)![1].key, isOpen: false }
  }
}

/**
 * Returns a string that is equal for the same row in the log and in a query's result, or undefined if the row lacks one
 * of the columns.
 */
function identify<Cell>(
  { definition }: CapturedTable<Cell>,
  names: readonly string[],
  row: Row<Cell>,
): string | undefined {
  const values = names.map((name) => {
    const index = definition.columns.findIndex((column) => column.name === name)
    const cell = row[index]
    return cell === undefined || cell === null ? cell : comparableValue(definition.columns[index]!, cell)
  })
  return values.includes(undefined) ? undefined : stringifyExactJson(values)
}

/**
 * Converts a key cell to a value that JSON can represent. A cell that its field cannot hold, such as NaN in a decimal
 * column, is compared as a string. `event.processing.failure.handling.mode` applies when the row's event is built.
 */
function comparableValue<Cell>({ type }: CapturedColumn<Cell>, cell: Cell): unknown {
  try {
    const value = type?.read(cell) ?? String(cell)
    return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value
  } catch (error) {
    if (!(error instanceof DataError)) throw error
    return { unconverted: String(cell) }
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
