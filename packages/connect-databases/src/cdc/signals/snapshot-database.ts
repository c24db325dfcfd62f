import type { SourcePosition } from '@ottla/connect'
import type { CapturedColumn, CapturedTable } from '../events/captured-table.ts'
import type { Origin } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'
import type { TableId } from '../events/table-selection.ts'

/** The access to a database that reads by key ranges need. */
export interface RangeDatabase<Cell = string> {
  /** Runs a statement, and returns its rows. `table` is set if the statement starts with that table's `select`. */
  query(sql: string, table?: CapturedTable<Cell>): Promise<readonly Row<Cell>[]>
  quoteName(name: string): string
  /** Writes a cell that `query` returned as an SQL literal. */
  quoteCell(cell: Cell, column: CapturedColumn<Cell>): string
  /** Replaces the standard comparison of rows. */
  compareKeys?(names: readonly string[], operator: '>' | '<=', literals: readonly string[]): string
  /** Replaces the standard item of ORDER BY. `<` is ascending. */
  orderBy?(name: string, direction: '<' | '>'): string
}

/** The access to a database that snapshots on request need. Each statement commits by itself. */
export interface SnapshotDatabase<Cell = string> extends RangeDatabase<Cell> {
  /** Lists the captured tables. */
  tables(): Promise<readonly TableId[]>
  /** Describes an item of `tables` as it is now. Returns undefined if the table no longer exists. */
  open(table: TableId): Promise<OpenTable<Cell> | undefined>
  quoteString(text: string): string
  /** Describes the rows of an incremental snapshot that are emitted now. Their `source.snapshot` is `incremental`. */
  originOf(table: TableId): Origin
}

export interface OpenTable<Cell = string> {
  readonly table: CapturedTable<Cell>
  /** A query for all of the table's columns, without a WHERE clause. */
  readonly select: string
  /** A condition that restricts the rows of `select`, such as a publication's row filter. */
  readonly condition?: string | undefined
}

/** Compares the connector's offset with the database, for incremental snapshots without markers. */
export interface LogProbe {
  /**
   * Whether queries see every transaction before the offset. A commit that waits for a synchronous replica is already
   * in the log, so a chunk could otherwise overwrite its changes with older rows.
   */
  isVisible(offset: SourcePosition): Promise<boolean>
  /** Reads the current end of the log, and returns a test for the offsets that have reached it. */
  findEnd(): Promise<(offset: SourcePosition) => boolean>
}
