import { type ConnectSchema, type ConnectValue, DataError, type SchemaAndValue, type SinkRecord } from '@ottla/connect'
import { isPlainObject } from '@ottla/connect/formats'
import type { Fields } from './row-converter.ts'

/** The effect of a record on a table with one row per key. The value of a delete is the old row, if that is known. */
export interface RowChange extends SchemaAndValue {
  readonly action: 'put' | 'delete' | 'truncate'
}

/** Recognizes Debezium's envelope by its fields, because some converters drop the names of schemas. */
export function isChangeEvent(value: ConnectValue): value is Fields {
  return (
    isPlainObject(value) &&
    typeof value.op === 'string' &&
    isPlainObject(value.source) &&
    ('after' in value || 'before' in value || value.op === 't')
  )
}

export function readChange({ value, valueSchema }: SinkRecord): RowChange {
  if (value === null || value === undefined) return { action: 'delete', schema: null, value: null }
  if (!isChangeEvent(value)) return { action: 'put', schema: valueSchema, value }
  if (value.op === 't') return { action: 'truncate', schema: null, value: null }
  if (value.op === 'd') return { action: 'delete', schema: fieldSchemaOf(valueSchema, 'before'), value: value.before }
  if (value.after === null || value.after === undefined)
    throw new DataError('the change event is not a delete, but has no row in its field "after"')
  return { action: 'put', schema: fieldSchemaOf(valueSchema, 'after'), value: value.after }
}

function fieldSchemaOf(struct: ConnectSchema | null, name: string): ConnectSchema | null {
  return struct?.fields?.find((field) => field.name === name)?.schema ?? null
}

/** Returns a nested field by its name with dots. */
export function findField(data: SchemaAndValue, path: string): SchemaAndValue {
  let { schema, value } = data
  for (const name of isPlainObject(value) && Object.hasOwn(value, path) ? [path] : path.split('.')) {
    schema = fieldSchemaOf(schema, name)
    value = isPlainObject(value) && Object.hasOwn(value, name) ? value[name] : null
  }
  return { schema, value: value ?? null }
}
