import { backQuoted } from '../../mysql/mysql-text.ts'
import { nameFilter } from '../../sql/settings.ts'
import { nameOfTable } from '../events/table-selection.ts'
import type { BinlogCapture } from './binlog-capture.ts'
import { quoteTable } from './schema/ddl-statements.ts'
import { isSameName, type Table } from './schema/table.ts'
import { ByteCursor } from './server/byte-cursor.ts'
import { NULL_CELL, type ServerConnection } from './server/server-connection.ts'
import type { Row } from './values/cell.ts'
import { type TextCellDecoder, textCellDecoder } from './values/text-cells.ts'

/** Returns a query for the columns that records need. It names them, because `*` leaves out invisible columns. */
export function selectAll(capture: BinlogCapture, table: Table): string {
  const isIncluded = nameFilter(capture.settings['column.include.list'], capture.settings['column.exclude.list'])
  const keyIndexes = capture.capturedTable(table).key.indexes
  const names = table.columns
    .filter(({ name }, index) => keyIndexes.includes(index) || isIncluded(`${nameOfTable(table)}.${name}`))
    // The server prints only six digits of a FLOAT, but all digits of a DOUBLE.
    .map(({ name, kind }) => (kind === 'float' ? `${backQuoted(name)} * 1e0 AS ` : '') + backQuoted(name))
  return `SELECT ${names.join(', ') || 'NULL'} FROM ${quoteTable(table)}`
}

/** Streams the result of a query as rows of a table. Columns are matched by name, and the missing ones are undefined. */
export class TableScan {
  /** The size of the row that `next` returned last. */
  rowBytes = 0
  readonly #connection: ServerConnection
  readonly #columns: readonly ({ readonly index: number; readonly decode: TextCellDecoder } | undefined)[]
  readonly #emptyRow: Row

  static async start(connection: ServerConnection, table: Table, sql: string): Promise<TableScan> {
    return new TableScan(connection, table, await connection.start(sql))
  }

  private constructor(connection: ServerConnection, { columns }: Table, names: readonly string[]) {
    this.#connection = connection
    this.#emptyRow = columns.map(() => undefined)
    this.#columns = names.map((name) => {
      const index = columns.findIndex((column) => isSameName(column.name, name))
      return index < 0 ? undefined : { index, decode: textCellDecoder(columns[index]!) }
    })
  }

  /** Returns the next row, null after the last one, or undefined if the caller must wait for the connection. */
  next(): Row | null | undefined {
    const packet = this.#columns.length === 0 ? null : this.#connection.nextRow()
    if (!packet) return packet
    this.rowBytes = packet.length
    const cursor = new ByteCursor(packet)
    const row = this.#emptyRow.slice()
    for (const column of this.#columns) {
      if (packet[cursor.position] === NULL_CELL) {
        cursor.position += 1
        if (column !== undefined) row[column.index] = null
        continue
      }
      const start = cursor.skip(cursor.packed())
      if (column !== undefined) row[column.index] = column.decode(packet, start, cursor.position)
    }
    return row
  }
}
