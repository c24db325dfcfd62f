import { ConnectError } from '@ottla/connect'
import { assert, pushAll } from '@ottla/platform'
import type { CapturedTable } from '../events/captured-table.ts'
import { LOST_DELETES_REMEDY } from '../events/lost-deletes.ts'
import { reportSkipped } from '../events/skipped-changes.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import { type BinlogEvent, parseTableMap, type TableMap, tableNumberOf } from './binlog/binlog-events.ts'
import { type CellDecoder, cellDecoder } from './binlog/row-decoder.ts'
import { parseStorage, type Storage, StorageType } from './binlog/storage-types.ts'
import type { BinlogSession } from './binlog-session.ts'
import type { Column, Table } from './schema/table.ts'
import type { Cell } from './values/cell.ts'

export interface MappedTable {
  readonly table: CapturedTable<Cell>
  readonly decoders: readonly CellDecoder[]
}

/** Enough of a table to compare its rows. */
interface RowLayout {
  readonly columns: readonly Column[]
  readonly decoders: readonly CellDecoder[]
}

const ENTRIES_MAX = 10_000
/** The column types of a MariaDB sequence, which the binlog shows as a table with one row. */
const SEQUENCE_TYPES = '8,8,8,8,8,8,1,8'

/** Matches the table maps, which precede the rows of each statement, with the definitions in the catalog. */
export class MappedTables {
  readonly #session: BinlogSession
  readonly #entries = new Map<
    number,
    { readonly body: Buffer; name?: string; mapped?: MappedTable | null; layout?: RowLayout | null }
  >()

  constructor(session: BinlogSession) {
    this.#session = session
  }

  add(event: BinlogEvent): void {
    const number = tableNumberOf(event)
    if (this.#entries.get(number)?.body.equals(event.body)) return
    this.#entries.set(number, { body: Buffer.from(event.body) })
  }

  /** Returns the table of a rows event, or undefined if its rows are not captured. */
  find(event: BinlogEvent): MappedTable | undefined {
    const entry = this.#entries.get(tableNumberOf(event))
    if (entry === undefined) throw new ConnectError(`the rows at position ${event.start} have no table map before them`)
    // A map is matched only when its rows are needed, because older rows may have had other columns.
    if (entry.mapped === undefined) entry.mapped = this.#map(entry.body) ?? null
    return entry.mapped ?? undefined
  }

  /** Returns the name of a rows event's table, even if it is not captured. Call `find` first. */
  nameOf(event: BinlogEvent): string {
    const entry = this.#entries.get(tableNumberOf(event))
    assert(entry !== undefined, 'a rows event has no table map')
    if (entry.name === undefined) {
      const { database, table } = parseTableMap(entry.body)
      entry.name = nameOfTable({ schema: database, name: table })
    }
    return entry.name
  }

  /** Describes the rows of an event even if they are not captured, provided that they match the history. Call `find` first. */
  findLayout(event: BinlogEvent): RowLayout | undefined {
    const entry = this.#entries.get(tableNumberOf(event))
    assert(entry !== undefined, 'a rows event has no table map')
    if (entry.layout === undefined) entry.layout = this.#mapLayout(parseTableMap(entry.body))
    return entry.layout ?? undefined
  }

  /** Forgets the table maps after DDL, or if there are too many. Call it only between statements. */
  clear({ ifFull = false } = {}): void {
    if (!ifFull || this.#entries.size > ENTRIES_MAX) this.#entries.clear()
  }

  #map(body: Buffer): MappedTable | undefined {
    const { capture, catalog, server } = this.#session
    const map = parseTableMap(body)
    const id = { schema: map.database, name: map.table }
    if (!capture.hasTable(id)) return undefined
    const table = catalog.find(id)
    if (table === undefined) {
      if (server.isMariadb && map.types.join() === SEQUENCE_TYPES) return undefined
      return this.#mismatch(id, catalog.problemOf(id) ?? 'the history does not have the table')
    }
    // The decoder of a required column reads the zero TIMESTAMP as 1970, which an exact copy must not have.
    const adapt = (column: Column) => (capture.settings['copy.exact'] ? { ...column, isOptional: true } : column)
    const decoders = this.#createDecoders(map, table, adapt)
    return typeof decoders === 'string'
      ? this.#mismatch(id, decoders)
      : { table: capture.capturedTable(table), decoders }
  }

  #mapLayout(map: TableMap): RowLayout | null {
    const id = { schema: map.database, name: map.table }
    const table = this.#session.capture.isInHistory(id) ? this.#session.catalog.find(id) : undefined
    if (table === undefined) return null
    // Text stays bytes, so that an unsupported character set in a table that is not captured cannot fail the task.
    const adapt = (column: Column): Column => (column.kind === 'text' ? { ...column, kind: 'binary' } : column)
    const decoders = this.#createDecoders(map, table, adapt)
    return typeof decoders === 'string' ? null : { columns: table.columns, decoders }
  }

  /** Returns the reason instead if the table map does not match the definition. */
  #createDecoders(map: TableMap, table: Table, adapt: (column: Column) => Column): CellDecoder[] | string {
    const { server } = this.#session
    const storage = parseStorage(map)
    const hidden = storage.slice(table.columns.length)
    const isHash = ({ type }: Storage) => server.isMariadb && table.mayHaveHashColumns && type === StorageType.longLong
    if (storage.length < table.columns.length || !hidden.every(isHash))
      return `the binlog has ${storage.length} columns, and the history has ${table.columns.length}`
    const decoders: CellDecoder[] = []
    for (const [index, column] of table.columns.entries()) {
      const decoder = cellDecoder(adapt(column), storage[index]!)
      if (decoder === undefined)
        return `${column.name} is ${column.typeName}, but has type ${storage[index]!.type} in the binlog`
      decoders.push(decoder)
    }
    pushAll(
      decoders,
      hidden.map((): CellDecoder => (cursor) => cursor.int64(true)),
    )
    assert(decoders.length === storage.length, 'a column of the binlog has no decoder')
    return decoders
  }

  #mismatch(id: TableId, reason: string): undefined {
    const { capture, streamed } = this.#session
    const { settings, context } = capture
    const mode = settings['inconsistent.schema.handling.mode']
    if (settings['copy.exact']) {
      context.logger.warn(
        { table: nameOfTable(id), reason },
        'rows do not match the schema history, so the table is read again',
      )
      return undefined
    }
    const problem = `the rows of ${nameOfTable(id)} do not match the schema history: ${reason}`
    if (mode === 'fail') {
      throw new ConnectError(
        `${problem}. Exclude the table, or reset the connector's offsets to take a new snapshot. ${LOST_DELETES_REMEDY}. If no table has changed since the connector's offset, a new history with snapshot.mode=recovery is enough`,
      )
    }
    const fields = { table: nameOfTable(id), reason }
    context.logger[mode === 'warn' ? 'warn' : 'debug'](fields, 'skipping rows that do not match the schema history')
    reportSkipped(context, nameOfTable(id), problem, `${streamed.file}:${streamed.position}`)
    return undefined
  }
}
