/** Rows as the REST API shows them. Unlike in a topic, a DATE, TIME or TIMESTAMP is a string. */
import { formatJsonDouble, type Json, quoteJson } from '@ottla/java-compat/json'
import { listEntries } from '../types/maps.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { formatValue, parseDate, parseTime, parseTimestamp } from '../types/text.ts'
import type { MapValue, Row, Value } from '../types/value.ts'
import { convertJson } from './json/convert-json.ts'
import { parseScalar } from './scalar-text.ts'

type Write = (value: Value) => string

/** Creates a function that writes a row as a JSON array, with exact numbers. */
export function createRestRowWriter(columns: readonly Field[]): (row: Row) => string {
  return createListWriter(columns, '[', ']', () => '')
}

/**
 * Converts a JSON value to a SQL type, with the coercions of the format JSON. A time may be a string or a number.
 * Throws an error that describes the problem if the value does not fit.
 */
export function readRestValue(json: Json, type: SqlType): Value {
  return convertJson(json, type, { parseString })
}

function parseString(text: string, type: SqlType): Value {
  if (type.kind === 'DATE') return parseDate(text)
  if (type.kind === 'TIME') return parseTime(text)
  return type.kind === 'TIMESTAMP' ? parseTimestamp(text) : parseScalar(text, type)
}

function createListWriter(fields: readonly Field[], opening: string, closing: string, label: (name: string) => string) {
  const writers = fields.map(({ type }) => createWriter(type))
  const prefixes = fields.map(({ name }, index) => (index > 0 ? ',' : '') + label(name))
  return (row: Row): string => {
    let text = opening
    for (let index = 0; index < writers.length; index++) text += prefixes[index] + writers[index]!(row[index] ?? null)
    return text + closing
  }
}

function createWriter(type: SqlType): Write {
  const write = createNonNullWriter(type)
  return (value) => (value === null ? 'null' : write(value))
}

function createNonNullWriter(type: SqlType): Write {
  switch (type.kind) {
    case 'STRING':
      return quoteJson as Write
    case 'DOUBLE':
      return formatJsonDouble as Write
    case 'BYTES':
    case 'DATE':
    case 'TIME':
    case 'TIMESTAMP':
      return (value) => `"${formatValue(value, type)}"`
    case 'ARRAY': {
      const write = createWriter(type.element)
      return (value) => `[${(value as Row).map(write).join(',')}]`
    }
    case 'MAP': {
      const write = createWriter(type.value)
      const writeEntry = ([key, item]: readonly [Value, Value]) =>
        `${quoteJson(formatValue(key, type.key))}:${write(item)}`
      return (value) =>
        `{${listEntries(value as MapValue)
          .map(writeEntry)
          .join(',')}}`
    }
    case 'STRUCT':
      return createListWriter(type.fields, '{', '}', (name) => `${quoteJson(name)}:`) as Write
    default:
      return String
  }
}
