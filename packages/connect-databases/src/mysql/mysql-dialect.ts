import type { ConnectSchema } from '@ottla/connect'
import type { ColumnKind, Dialect } from '../sql/database.ts'
import { kindOfField } from '../sql/field-kind.ts'
import { formatTimestamp } from '../sql/sql-time.ts'
import { MysqlConnection } from './mysql-connection.ts'
import { backQuoted, mysqlLiteral } from './mysql-text.ts'

const SCALE_MAX = 30

const types: Readonly<Partial<Record<ColumnKind, string>>> = {
  boolean: 'TINYINT',
  int8: 'TINYINT',
  int16: 'SMALLINT',
  int32: 'INT',
  int64: 'BIGINT',
  float32: 'FLOAT',
  float64: 'DOUBLE',
  string: 'LONGTEXT CHARACTER SET utf8mb4',
  bytes: 'LONGBLOB',
  date: 'DATE',
  time: 'TIME(3)',
  timestamp: 'DATETIME(3)',
}

/**
 * Types for key columns. An indexed column needs a length, and the binary collation keeps the keys `a` and `A`
 * distinct.
 */
const keyTypes: Readonly<Partial<Record<ColumnKind, string>>> = {
  string: 'VARCHAR(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin',
  bytes: 'VARBINARY(1024)',
}

/** The dialect for MySQL and MariaDB. */
export const mysql: Dialect = {
  name: 'MySQL',
  valuesMax: 65_535,
  connect: MysqlConnection.open,
  quote: backQuoted,
  storedName: (name) => name,
  literal: mysqlLiteral,
  // Values are written into the SQL as literals, as the JDBC drivers do. With placeholders, the server would prepare a
  // separate statement for every batch size.
  bind: mysqlLiteral,
  timestamp: (instant, zone) => formatTimestamp(instant, zone),
  typeFor,
  onConflict: (keys, others) =>
    `ON DUPLICATE KEY UPDATE ${(others.length > 0 ? others : keys).map((name) => `${name}=VALUES(${name})`)}`,
}

function typeFor(schema: ConnectSchema, isKey: boolean): string | undefined {
  const kind = kindOfField(schema)
  if (kind !== 'decimal') return kind && ((isKey ? keyTypes[kind] : undefined) ?? types[kind])
  const scale = Number(schema.parameters?.scale ?? SCALE_MAX)
  return `DECIMAL(65,${Math.max(0, Math.min(scale, SCALE_MAX))})`
}
