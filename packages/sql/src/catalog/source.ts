import type { BoundExpression } from '../expressions/bound.ts'
import type { Format, RecordPart } from '../formats/record-part.ts'
import type { WindowType } from '../syntax/query.ts'
import type { SourceType } from '../syntax/statement.ts'
import { type Field, formatField } from '../types/sql-type.ts'
import type { LiveView, SyncedTable } from './live-view.ts'
import type { TableConnector } from './table-connector.ts'

/** A column of a stream or table, and the part of the record that it is stored in. */
export interface Column extends Field {
  readonly role: 'key' | 'value' | 'header'
  /** The header that a column with the role `header` holds. If it is undefined, the column holds all headers. */
  readonly headerKey?: string | undefined
  /** True for a key column that the value holds too, as with the older `KEY='column'` property. */
  readonly isAlsoInValue?: boolean | undefined
}

/** The window that follows the key columns in a record's key. A session has no size. */
export interface KeyWindow {
  readonly type: WindowType
  readonly sizeMs?: number | undefined
}

/** The column that holds a record's time, and its date pattern if the column is a string. */
export interface TimestampColumn {
  readonly name: string
  readonly format?: string | undefined
  /** Set for a computed column. It reads the source's full row, in which ROWTIME is the record's own timestamp. */
  readonly expression?: BoundExpression | undefined
}

/** A column that a table of Flink's dialect declares. Its expression reads the full row, like that of `TimestampColumn`. */
export interface DeclaredColumn extends Field {
  readonly expression: BoundExpression
  /** INSERT INTO sets the physical columns, and the one that is the record's `timestamp`. */
  readonly kind: 'physical' | 'timestamp' | 'virtual' | 'proctime'
}

/** Where a new query starts to read a stream. */
export type Startup = 'earliest' | 'latest' | { readonly timestamp: number }

/** The parts of a table's definition that only Flink's dialect has. */
export interface Declaration {
  readonly columns: readonly DeclaredColumn[]
  /** The column of WATERMARK FOR, and how far the watermark is behind it. */
  readonly watermark?: { readonly column: string; readonly delayMs: number } | undefined
  readonly startup?: Startup | undefined
  /** The time zone of the columns' expressions, unless it is UTC. */
  readonly zone?: string | undefined
}

/** A query with a name. It is parsed and planned again for each statement that uses it. */
export interface View {
  readonly name: string
  readonly statement: string
  /** The streams and tables that it read when it was created. */
  readonly sources: readonly string[]
  readonly creator?: string | undefined
}

/** A stream or a table. It is plain data, so that it can be stored in a plan. */
export interface Source {
  readonly name: string
  /** The source's original name, if SWAP WITH has renamed it. Generated schemas keep the original name. */
  readonly originalName?: string | undefined
  readonly type: SourceType
  readonly columns: readonly Column[]
  readonly topic: string
  readonly keyFormat: Format
  readonly valueFormat: Format
  readonly window?: KeyWindow | undefined
  readonly timestamp?: TimestampColumn | undefined
  readonly declaration?: Declaration | undefined
  readonly connector?: TableConnector | undefined
  /** Set for a live view. Its topic has change events, whatever its formats say. */
  readonly view?: LiveView | undefined
  /** Set for a table of a sync, which exists only inside the plan of a live view. */
  readonly synced?: SyncedTable | undefined
  /** True if it was created with CREATE SOURCE STREAM or CREATE SOURCE TABLE. */
  readonly isReadOnly: boolean
  /** True if it was created with CREATE ... AS SELECT. */
  readonly isDerived: boolean
  /** True if it has exact types, and its value columns come from the latest schema of its subject. */
  readonly followsSchema?: true | undefined
  /** The login that created it, if the server has logins and that one has a name. */
  readonly creator?: string | undefined
  /** The statement that created it. */
  readonly statement: string
}

/** Returns the columns and the format of a source's key or value. */
export function recordPartOf(source: Source, part: 'key' | 'value'): RecordPart {
  const format = part === 'key' ? source.keyFormat : source.valueFormat
  return { part, format, columns: source.columns.filter((column) => isStoredIn(column, part)) }
}

export function isStoredIn(column: Column, part: 'key' | 'value'): boolean {
  return column.role === part || (part === 'value' && column.isAlsoInValue === true)
}

/** Formats columns as ksqlDB prints a schema, such as `` `K` INTEGER KEY, `V` STRING ``. */
export function formatColumns(columns: readonly Column[]): string {
  return columns.map((column) => formatField(column) + formatRole(column)).join(', ')
}

function formatRole({ role, headerKey }: Column): string {
  if (role === 'header') return headerKey === undefined ? ' HEADERS' : ` HEADER('${headerKey}')`
  return role === 'key' ? ' KEY' : ''
}

/** Returns whether a record of a source can have several rows: as a JSON array, or before and after a change. */
export function hasRowBatches({ type, valueFormat }: Source): boolean {
  if (valueFormat.changes !== undefined) return true
  return type === 'STREAM' && valueFormat.name === 'JSON' && valueFormat.badFields !== undefined
}
