import type { ConnectSchema, ConnectValue, SchemaAndValue, SinkRecord } from '@ottla/connect'
import { isPlainObject } from '@ottla/connect/formats'
import { type Change, decodeChange } from '@ottla/connect/internal/changes'
import { parseDocument } from './documents.ts'
import { traitsOf } from './sources.ts'

/** The effect of a record on a table with one row per key. The value of a delete is the old row, if that is known. */
export interface RowChange extends Change {
  /** For a change event: the connector that its source names, or an empty string. */
  readonly connector?: string | undefined
  /** The record's key as the table spells it, if that differs. */
  readonly key?: ConnectValue
}

export function readChange(record: SinkRecord, expandsDocuments: boolean): RowChange {
  const change = decodeChange(record)
  const { kind, value, source } = change
  if (source === undefined || kind === 'truncate' || kind === 'patch') return change
  const connector = String(source.connector ?? '')
  const isDocument = kind === 'upsert' && expandsDocuments && traitsOf({ connector }).hasDocuments
  return {
    ...change,
    connector,
    ...(isDocument && typeof value === 'string' && { schema: null, value: parseDocument(value) }),
  }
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
