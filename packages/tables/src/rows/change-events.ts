import { type ConnectSchema, type ConnectValue, DataError, type SchemaAndValue, type SinkRecord } from '@ottla/connect'
import { isPlainObject } from '@ottla/connect/formats'
import { parseDocument } from './documents.ts'
import type { Fields } from './row-converter.ts'

/** The effect of a record on a table with one row per key. The value of a delete is the old row, if that is known. */
export interface RowChange extends SchemaAndValue {
  readonly action: 'put' | 'delete' | 'truncate' | 'skip'
  /** For a change event: the connector that its source names, or an empty string. */
  readonly connector?: string | undefined
  /** The record's key as the table spells it, if that differs. */
  readonly key?: ConnectValue
}

const OPERATIONS = new Set<ConnectValue>(['c', 'r', 'u', 'd', 't'])
const ENVELOPE_FIELD = /^(op|source|before|after|ts_[mun]s|transaction|updateDescription)$/

/** Recognizes Debezium's envelope by its fields, because some converters drop the names of schemas. */
export function isChangeEvent(value: ConnectValue): value is Fields {
  return (
    isPlainObject(value) &&
    OPERATIONS.has(value.op) &&
    isPlainObject(value.source) &&
    ('after' in value || 'before' in value || value.op === 't') &&
    (!isForeignSource(value.source) || Object.keys(value).every((name) => ENVELOPE_FIELD.test(name)))
  )
}

/** Whether a value alone is reason to upsert. An audit log can have the same fields, with a source of its own kind. */
export function isCapturedChange(value: ConnectValue): value is Fields {
  return isChangeEvent(value) && !isForeignSource(value.source as Fields)
}

/** Debezium's source names its connector, unless a transform has emptied it. */
function isForeignSource(source: Fields): boolean {
  return typeof source.connector !== 'string' && Object.keys(source).length > 0
}

export function readChange({ value, valueSchema }: SinkRecord, expandsDocuments: boolean): RowChange {
  if (value === null || value === undefined) return { action: 'delete', schema: null, value: null }
  if (!isChangeEvent(value)) return { action: 'put', schema: valueSchema, value }
  const connector = String((value.source as Fields).connector ?? '')
  if (value.op === 't') return { action: 'truncate', schema: null, value: null }
  if (value.op === 'd')
    return { action: 'delete', connector, schema: fieldSchemaOf(valueSchema, 'before'), value: value.before }
  if (value.after === null || value.after === undefined) {
    if (connector === 'mongodb' && value.op === 'u') return { action: 'skip', schema: null, value: null }
    throw new DataError('the change event is not a delete, but has no row in its field "after"')
  }
  if (expandsDocuments && connector === 'mongodb' && typeof value.after === 'string')
    return { action: 'put', connector, schema: null, value: parseDocument(value.after) }
  return { action: 'put', connector, schema: fieldSchemaOf(valueSchema, 'after'), value: value.after }
}

export function listFieldNames({ schema, value }: SchemaAndValue): string[] {
  return schema?.fields?.map(({ name }) => name) ?? (isPlainObject(value) ? Object.keys(value) : [])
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
