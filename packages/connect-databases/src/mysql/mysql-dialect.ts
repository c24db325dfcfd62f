import type { ConnectSchema } from '@ottla/connect'
import type { Column, ColumnKind, Dialect } from '../sql/database.ts'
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
  keyCheck: {
    clause: keyCheckClause,
    failure: /out of range in 'exp\(/,
    denial: /denied .* for column|\bvindex\b|\bshard(ing)? (key|column)/i,
  },
}

/**
 * ON DUPLICATE KEY matches by any unique index, and most collations ignore trailing spaces. An expression cannot raise an
 * error of its own, so this one overflows if the keys differ.
 */
function keyCheckClause(keys: readonly Column[]): string {
  // IF() does not return all other types unchanged.
  const target = keys.find(({ kind, typeName }) => /^(int|string|bytes)/.test(kind) && typeName === undefined)
  if (target === undefined) return ''
  const same = keys
    .map(({ name }) => backQuoted(name))
    .map((key) => `${key}<=>VALUES(${key}) AND CHAR_LENGTH(${key})<=>CHAR_LENGTH(VALUES(${key}))`)
  const name = backQuoted(target.name)
  return `,${name}=IF(EXP(IF(${same.join(' AND ')},0,1000)),${name},${name})`
}

function typeFor(schema: ConnectSchema, isKey: boolean): string | undefined {
  const kind = kindOfField(schema)
  if (kind !== 'decimal') return kind && ((isKey ? keyTypes[kind] : undefined) ?? types[kind])
  const scale = Number(schema.parameters?.scale ?? SCALE_MAX)
  return `DECIMAL(65,${Math.max(0, Math.min(scale, SCALE_MAX))})`
}
