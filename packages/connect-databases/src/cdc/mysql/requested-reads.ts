import { ConnectError, type SourcePosition } from '@ottla/connect'
import { backQuoted } from '../../mysql/mysql-text.ts'
import type { CapturedColumn, CapturedTable } from '../events/captured-table.ts'
import type { Origin } from '../events/change-events.ts'
import type { TableId } from '../events/table-selection.ts'
import type { LogProbe, OpenTable, SnapshotDatabase } from '../signals/snapshot-database.ts'
import { parseBinlogOffset } from './binlog-offset.ts'
import type { BinlogSession } from './binlog-session.ts'
import { Catalog } from './schema/catalog.ts'
import { applyStatement, quoteTable } from './schema/ddl-statements.ts'
import { type Column, labelsOf, type Table } from './schema/table.ts'
import type { ServerConnection } from './server/server-connection.ts'
import { hasReached, readLogEnd, readMysqlGtids } from './server/server-state.ts'
import { snapshotPlace } from './snapshot-reader.ts'
import { listTables } from './snapshot-schemas.ts'
import { selectAll, TableScan } from './table-scan.ts'
import { type Cell, type CivilTime, pad, type Row, ZERO_TIMESTAMP } from './values/cell.ts'

/** Reads tables for the snapshots that signals request, and for `copy.exact`. */
export class RequestedReads implements SnapshotDatabase<Cell>, LogProbe {
  readonly quoteName = backQuoted
  readonly #session: BinlogSession
  readonly #definitions = new WeakMap<CapturedTable<Cell>, Table>()
  readonly #columns = new WeakMap<CapturedColumn<Cell>, Column>()
  #connection: ServerConnection | undefined

  constructor(session: BinlogSession) {
    this.#session = session
  }

  async tables(): Promise<TableId[]> {
    return (await listTables(this.#session)).filter(this.#session.capture.hasTable)
  }

  /**
   * Returns the table definition to use for a read. Prefers the definition in the schema history, so that the records
   * have the same schema as streamed records. That definition is outdated if the binlog has DDL that the connector has
   * not reached.
   */
  async describe(id: TableId): Promise<Table | undefined> {
    const { control, catalog } = this.#session
    const [[, sql] = []] = await control.query(`SHOW CREATE TABLE ${quoteTable(id)}`)
    const scratch = new Catalog(catalog.serverCharset, 0)
    applyStatement(scratch, sql ?? '', id.schema)
    const [current, known] = [scratch.find(id), catalog.find(id)]
    const shapeOf = (table: Table | undefined) =>
      table?.columns.map(({ name, kind, scale }) => `${name} ${SAME_KINDS[kind] ?? kind} ${scale}`).join()
    return shapeOf(current) === shapeOf(known) ? known : current
  }

  async open(id: TableId): Promise<OpenTable<Cell> | undefined> {
    const definition = await this.describe(id)
    return definition && this.openDefined(definition)
  }

  openDefined(definition: Table): OpenTable<Cell> {
    const table = this.#session.capture.capturedTable(definition)
    this.#definitions.set(table, definition)
    for (const [index, column] of table.definition.columns.entries())
      this.#columns.set(column, definition.columns[index]!)
    return { table, select: selectAll(this.#session.capture, definition) }
  }

  async query(sql: string, table?: CapturedTable<Cell>): Promise<Row[]> {
    this.#connection ??= await this.#session.connectForRows()
    const definition = table && this.#definitions.get(table)
    if (definition === undefined) return this.#connection.query(sql)
    const scan = await TableScan.start(this.#connection, definition, sql)
    const rows: Row[] = []
    for (let row = scan.next(); row !== null; row = scan.next()) {
      if (row === undefined) await this.#connection.waitForResult()
      else rows.push(withPaddedKeys(row, definition))
    }
    return rows
  }

  /** The server would scan the index from its start for a comparison of rows. */
  compareKeys(names: readonly string[], operator: '>' | '<=', literals: readonly string[]): string {
    return names.reduceRight(
      (rest, name, at) =>
        rest === ''
          ? `${name} ${operator} ${literals[at]}`
          : `${name} ${operator[0]} ${literals[at]} OR ${name} = ${literals[at]} AND (${rest})`,
      '',
    )
  }

  /** A hexadecimal literal means the same in every SQL mode. */
  quoteString(text: string): string {
    return `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`
  }

  quoteCell(cell: Cell, captured: CapturedColumn<Cell>): string {
    const column = this.#columns.get(captured)!
    switch (column.kind) {
      case 'bit':
        return String(BigInt(`0x${(cell as Buffer).toString('hex')}`))
      case 'date':
      case 'datetime': {
        const { year, month, day, micros } = cell as CivilTime
        return `'${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)} ${formatDuration(micros)}'`
      }
      case 'time':
        return `CAST('${formatDuration(cell as number)}' AS TIME(6))`
      case 'timestamp':
        return cell === ZERO_TIMESTAMP ? '0' : `'${String(cell).replace('T', ' ').slice(0, -1)}'`
      // The server orders these types by the positions of their labels.
      case 'enum':
        return String(labelsOf(column).indexOf(cell as string) + 1)
      case 'set': {
        const members = (cell as string).split(',')
        return String(
          labelsOf(column).reduce((sum, label, bit) => sum + (BigInt(members.includes(label)) << BigInt(bit)), 0n),
        )
      }
      default:
        if (Buffer.isBuffer(cell)) return `x'${cell.toString('hex')}'`
        return typeof cell === 'string' && column.kind !== 'decimal' ? this.quoteString(cell) : String(cell)
    }
  }

  async isVisible(offset: SourcePosition): Promise<boolean> {
    const { control, server, capture } = this.#session
    const read = parseBinlogOffset(offset)
    if (server.isMariadb) {
      const status = Object.fromEntries(await control.query("SHOW STATUS LIKE 'Binlog_snapshot_%'"))
      return hasReached({ file: status.Binlog_snapshot_file, position: Number(status.Binlog_snapshot_position) }, read)
    }
    if (read.gtids === undefined)
      throw new ConnectError('an incremental snapshot with read.only=true needs gtid_mode=ON and an offset with GTIDs')
    return (await readMysqlGtids(control)).executed.includes(read.gtids, capture.hasGtidSource)
  }

  async findEnd(): Promise<(offset: SourcePosition) => boolean> {
    const end = await readLogEnd(this.#session.control)
    return (offset) => hasReached(parseBinlogOffset(offset), end) || hasReached(this.#session.streamed, end)
  }

  originOf({ schema, name }: TableId): Origin {
    const place = {
      ...(this.#session.lastSignal ?? snapshotPlace(this.#session, this.#session.position)),
      snapshot: 'incremental',
    }
    return { source: this.#session.capture.source(place, schema, name) }
  }
}

/** SHOW CREATE TABLE shows BOOLEAN as TINYINT, and MariaDB's JSON as LONGTEXT. */
const SAME_KINDS: Readonly<Record<string, string>> = { boolean: 'integer', json: 'text' }

/** Gives a TIMESTAMP in the key all its fractional digits, so that the row is recognized in the binlog. */
function withPaddedKeys(row: Row, { columns, keyNames }: Table): Row {
  for (const [index, { kind, name, length }] of columns.entries()) {
    const cell = row[index]
    if (kind === 'timestamp' && length && cell && keyNames.includes(name))
      row[index] = `${String(cell).slice(0, 19)}.${String(cell).slice(20, -1).padEnd(length, '0')}Z`
  }
  return row
}

function formatDuration(micros: number): string {
  const seconds = Math.floor(Math.abs(micros) / 1e6)
  const clock = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60].map((part) => pad(part, 2))
  return `${micros < 0 ? '-' : ''}${clock.join(':')}.${pad(Math.abs(micros) % 1e6, 6)}`
}
