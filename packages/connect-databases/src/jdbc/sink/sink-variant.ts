import { type ConnectSchema, type SinkRecord, schemas } from '@ottla/connect'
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
export interface SinkVariant {
  /**
   * Returns a record whose value is the row and whose topic is the table name, or undefined to skip the record. Throws a
   * DataError for a record that cannot be written.
   */
  unwrap?(record: SinkRecord): SinkRecord | undefined
  /** Chooses the column for a field. Returns undefined to use the dialect's default type. */
  columnFor?(schema: ConnectSchema, isKey: boolean, dialect: Dialect): NewColumn | undefined
}
