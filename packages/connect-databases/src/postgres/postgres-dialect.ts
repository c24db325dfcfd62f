import type { ConnectSchema } from '@ottla/connect'
import type { ColumnKind, Dialect } from '../sql/database.ts'
import { kindOfField } from '../sql/field-kind.ts'
import { formatTimestamp } from '../sql/sql-time.ts'
import { doubleQuoted, onConflictUpdate, singleQuoted } from '../sql/standard-sql.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { formatBytes } from './postgres-text.ts'

const NAME_BYTES_MAX = 63

const types: Readonly<Record<Exclude<ColumnKind, 'array'>, string>> = {
  boolean: 'BOOLEAN',
  int8: 'SMALLINT',
  int16: 'SMALLINT',
  int32: 'INT',
  int64: 'BIGINT',
  float32: 'REAL',
  float64: 'DOUBLE PRECISION',
  decimal: 'DECIMAL',
  string: 'TEXT',
  bytes: 'BYTEA',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
}

export const postgres: Dialect = {
  name: 'PostgreSQL',
  valuesMax: 32_767,
  connect: PostgresConnection.open,
  quote: doubleQuoted,
  storedName: (name, isQuoted) => truncated(isQuoted ? name : name.replace(/[A-Z]+/g, (part) => part.toLowerCase())),
  literal: (value) => {
    if (value === null) return 'NULL'
    const text = value instanceof Uint8Array ? formatBytes(value) : String(value)
    // An E'...' string is interpreted the same way regardless of standard_conforming_strings.
    return text.includes('\\') ? `E${singleQuoted(text.replaceAll('\\', '\\\\'))}` : singleQuoted(text)
  },
  bind: (value, values) => `$${values.push(value)}`,
  // A timestamptz column applies the offset, and a timestamp column ignores it and keeps the wall-clock time.
  timestamp: (instant, zone) => formatTimestamp(instant, zone, { hasOffset: true }),
  typeFor,
  onConflict: onConflictUpdate,
}

function typeFor(schema: ConnectSchema): string | undefined {
  const kind = kindOfField(schema)
  if (kind !== 'array') return kind && types[kind]
  const item = schema.valueSchema && schema.valueSchema.type !== 'array' ? typeFor(schema.valueSchema) : undefined
  return item && `${item}[]`
}

function truncated(name: string): string {
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(NAME_BYTES_MAX))
  return name.slice(0, read)
}
