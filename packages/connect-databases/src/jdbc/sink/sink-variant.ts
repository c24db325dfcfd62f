import { type ConnectSchema, type SinkRecord, schemas } from '@ottla/connect'
import type { Change, CopyWriter } from '@ottla/connect/internal/changes'
import type { ColumnType, Dialect } from '../../sql/database.ts'

/** The value schema of a record that removes all rows of its table. */
export const TRUNCATION: ConnectSchema = schemas.struct({}, { name: 'ottla.Truncation' })

/** The definition of a column that the sink creates. */
export interface NewColumn {
  /** The SQL type. */
  readonly type: string
  readonly column: ColumnType
}

/** The behavior in which Debezium's JDBC sink differs from Confluent's. */
export interface SinkVariant extends Pick<CopyWriter, 'isEvent' | 'skips'> {
  /** The name under which the user sets `max.retries`. */
  readonly retriesSetting?: string
  /** The setting and the value with which the user allows new tables and columns. */
  readonly evolution?: string
  /** Whether a record that cannot be written stops only its table. */
  readonly stopsTables?: boolean
  readonly truncates?: boolean
  readonly replaces?: boolean
  /** Whether each change is an upsert or a delete by the record's key. */
  readonly keysRows?: boolean
  /** Whether a table keeps its rows while the source reads it again. */
  readonly merges?: boolean
  /** Returns the table's name before any of its characters are replaced. */
  nameOf?(record: SinkRecord, change: Change): string
  /** Returns a record whose value is the row and whose topic is the table. A replacement has only the schemas. */
  unwrap?(record: SinkRecord, change: Change): SinkRecord
  /** Returns the name that a copy has under another name of its source table, if the sink can know it. */
  nameUnder?(table: Record<'schema' | 'name', string>, record: SinkRecord, change: Change): string | undefined
  /** Chooses the column for a field. Returns undefined to use the dialect's default type. */
  columnFor?(schema: ConnectSchema, isKey: boolean, dialect: Dialect): NewColumn | undefined
}
