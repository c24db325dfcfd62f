import type { Format, RecordPart } from '../formats/record-part.ts'
import type { WindowType } from '../syntax/query.ts'
import type { SourceType } from '../syntax/statement.ts'
import { type Field, formatField } from '../types/sql-type.ts'

/** A column of a stream or table, and the part of the record that it is stored in. */
export interface Column extends Field {
  readonly role: 'key' | 'value' | 'header'
  /** The header that a column with the role `header` holds. If it is undefined, the column holds all headers. */
  readonly headerKey?: string | undefined
  /** True for the key column that the older `KEY='column'` property names. The value holds it too. */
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
  /** True if it was created with CREATE SOURCE STREAM or CREATE SOURCE TABLE. */
  readonly isReadOnly: boolean
  /** True if it was created with CREATE ... AS SELECT. */
  readonly isDerived: boolean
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
