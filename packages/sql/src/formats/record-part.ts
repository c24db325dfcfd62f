import type { OnLoss } from '@ottla/connect-data'
import type { Field } from '../types/sql-type.ts'

export type FormatName = 'KAFKA' | 'DELIMITED' | 'JSON' | 'JSON_SR' | 'AVRO' | 'PROTOBUF' | 'PROTOBUF_NOSR' | 'NONE'

/** A format with its options from the WITH clause. It is plain data, so that it can be stored in a plan. */
export interface Format {
  readonly name: FormatName
  /** The character between the fields of DELIMITED. `TAB` and `SPACE` are already replaced with their characters. */
  readonly delimiter?: string | undefined
  /** Set for a key that is the id of a document: its columns with this string between them. It cannot be read. */
  readonly idDelimiter?: string | undefined
  /** Set for the key of a printed row that has only an internal identity. That is written in Base64. */
  readonly isIdentity?: true | undefined
  readonly schemaId?: number | undefined
  readonly schemaFullName?: string | undefined
  readonly nullableRepresentation?: 'OPTIONAL' | 'WRAPPER' | undefined
  /** Whether inferred columns have types that hold every value of the schema, instead of ksqlDB's types. */
  readonly isExact?: true | undefined
  /** The notation of times in Flink's JSON and CSV. Without it, they are numbers. */
  readonly times?: 'SQL' | 'ISO-8601' | undefined
  /** Set if text is read by Flink's rules. It says whether a field that cannot be read fails its record. */
  readonly badFields?: 'fail' | 'null' | undefined
  /** Set if a record is a change event of Debezium. The last columns are then `CHANGE_COLUMNS`. */
  readonly changes?: { readonly primaryKey: readonly string[] } | undefined
  /** The order in which Flink's JSON and CSV have the columns of a key. */
  readonly order?: readonly string[] | undefined
  /**
   * Whether a single column is wrapped in a record. It is set for a single key column, and for a value if the statement
   * or a setting asked for it. If it is undefined, the format's default applies.
   */
  readonly isWrapped?: boolean | undefined
}

/** The key or the value of a stream or table: its columns, and the format in which they are stored. */
export interface RecordPart {
  readonly part: 'key' | 'value'
  readonly format: Format
  readonly columns: readonly Field[]
  /** Called for each value that is changed or dropped. It may throw to stop the query. */
  readonly onLoss?: OnLoss | undefined
  /** Whether the key identifies a row, so that all of its fields need columns. */
  readonly isPrimaryKey?: boolean
  /** Whether the reader accepts a `RowBatch`. */
  readonly takesBatches?: boolean
  /** Whether a value in a field without a column is a loss. */
  readonly copiesAll?: boolean
  /** The positions of the columns in which a stand-in for the value, such as a removed field's default, is a loss. */
  readonly needed?: readonly number[]
  /** The positions of the columns that the query does not read. */
  readonly unused?: readonly number[] | undefined
}
