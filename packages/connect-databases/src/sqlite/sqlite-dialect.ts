import type { ColumnKind, Dialect } from '../sql/database.ts'
import { kindOfField } from '../sql/field-kind.ts'
import { formatTimestamp } from '../sql/sql-time.ts'
import { doubleQuoted, hexOf, onConflictUpdate, singleQuoted } from '../sql/standard-sql.ts'
import { SqliteConnection } from './sqlite-connection.ts'

/**
 * Column types for new tables. Dates and times are stored as milliseconds, as the JDBC driver does. Their declared
 * types let a source read them back as dates and times.
 */
const types: Readonly<Partial<Record<ColumnKind, string>>> = {
  boolean: 'INTEGER',
  int8: 'INTEGER',
  int16: 'INTEGER',
  int32: 'INTEGER',
  int64: 'INTEGER',
  float32: 'REAL',
  float64: 'REAL',
  decimal: 'NUMERIC',
  string: 'TEXT',
  bytes: 'BLOB',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
}

export const sqlite: Dialect = {
  name: 'SQLite',
  valuesMax: 32_766,
  connect: SqliteConnection.open,
  quote: doubleQuoted,
  storedName: (name) => name,
  literal: (value) => {
    if (value === null) return 'NULL'
    if (typeof value === 'string') return singleQuoted(value)
    return value instanceof Uint8Array ? `x'${hexOf(value)}'` : String(value)
  },
  bind: (value, values) => {
    // The driver binds every number as a float, which a TEXT column would store as 1.0.
    values.push(Number.isSafeInteger(value) ? BigInt(value as number) : value)
    return '?'
  },
  timestamp: (instant, zone) => formatTimestamp(instant, zone),
  typeFor: (schema) => {
    const kind = kindOfField(schema)
    return kind && types[kind]
  },
  onConflict: onConflictUpdate,
}

/** Returns SQL that converts a column to milliseconds, whether a row stores milliseconds, a Julian day or a string. */
export function sqliteMilliseconds(column: string): string {
  return `iif(typeof(${column}) = 'integer', ${column}, CAST(round((julianday(${column}) - 2440587.5) * 86400000) AS INTEGER))`
}
