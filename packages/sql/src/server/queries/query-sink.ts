import type { MaybePromise } from '@ottla/streams'
import type { Column } from '../../catalog/source.ts'
import type { Row } from '../../types/value.ts'

export interface ResultHeader {
  readonly kind: 'pull' | 'push' | 'print'
  readonly queryId: string
  /** The columns of the rows. The same statement usually passes the same array, so that a sink can cache by it. */
  readonly columns: readonly Column[]
}

/** The receiver of a query's results. A query waits for each promise that the sink returns, which slows it to the reader's pace. */
export interface QuerySink {
  /** Aborts when the reader has gone. A key lookup never asks for it, so a sink may create it on demand. */
  readonly signal: AbortSignal
  /** Called once, before the first row. A push query then receives every record that is written later. */
  start(header: ResultHeader): MaybePromise<void>
  writeRow(row: Row, isTombstone: boolean): Promise<void> | undefined
  /** Receives the output of `PRINT`. */
  writeLine(line: string): Promise<void> | undefined
}

/** The last message of a query. It is undefined after a pull query on a table, and after a query was closed. */
export type QueryEnding = 'Limit Reached' | 'Query Completed' | undefined
