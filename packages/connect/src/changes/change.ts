/** The meaning of a record for a copy of its source. Sinks decode a record here, instead of reading envelopes themselves. */
import { type ConnectSchema, type ConnectValue, DataError, isPlainObject } from '@ottla/connect-data'
import type { ConnectRecord } from '../record.ts'
import { placeholderTest } from '../unavailable-value.ts'
import { type Replacement, readAlteredLayout, readReplacement, type TableLayout } from './replacement.ts'

type Struct = Readonly<Record<string, ConnectValue>>

/**
 * - `upsert`: the value is the key's new row. `compileUnchanged` finds the fields that keep their old values.
 * - `patch`: an update of a document that the event describes only by its differences.
 * - `delete`: the value is the old row, or null for a tombstone.
 * - `truncate`: the table has no rows any more. With a `replacement`, its columns or its key may have changed too.
 */
export type ChangeKind = 'upsert' | 'patch' | 'delete' | 'truncate'

export interface Change {
  readonly kind: ChangeKind
  /** The schema of the table's rows. */
  readonly schema: ConnectSchema | null
  readonly value: ConnectValue
  /** The `source` of a change event, which names the table. A plain row and a tombstone have none. */
  readonly source: Struct | undefined
  /** What has caused the upsert of a change event. */
  readonly cause?: 'insert' | 'update' | 'snapshot'
  /** The `updateDescription` of a document's update. */
  readonly differences?: ConnectValue
  readonly replacement?: Replacement | undefined
}

/** A change of a table's columns that keeps its rows. `value` has what the existing rows get in new columns. */
export interface Alteration extends Pick<Change, 'schema' | 'value' | 'source'> {
  readonly layout: TableLayout
}

const OPERATIONS = new Set<ConnectValue>(['c', 'r', 'u', 'd', 't'])
const ENVELOPE_FIELD = /^(op|source|before|after|ts_[mun]s|transaction|updateDescription)$/
const TOMBSTONE: Change = { kind: 'delete', schema: null, value: null, source: undefined }

/** Recognizes Debezium's envelope by its fields, because some converters drop the names of schemas. */
export function isChangeEvent(value: ConnectValue): value is Struct {
  return (
    isPlainObject(value) &&
    OPERATIONS.has(value.op) &&
    isPlainObject(value.source) &&
    ('after' in value || 'before' in value || value.op === 't') &&
    (!isForeignSource(value.source) || Object.keys(value).every((name) => ENVELOPE_FIELD.test(name)))
  )
}

/** Whether a value alone is reason to upsert. An audit log can have the same fields, with a source of its own kind. */
export function isCapturedChange(value: ConnectValue): value is Struct {
  return isChangeEvent(value) && !isForeignSource(value.source as Struct)
}

/** Classifies a captured change for routing, without reading its row. Returns undefined for any other value. */
export function kindOfCaptured(value: ConnectValue): Exclude<ChangeKind, 'patch'> | undefined {
  return isCapturedChange(value) ? kindOfEvent(value) : undefined
}

/** Classifies a value that is taken for a change event, whatever its other fields are. */
export function kindOfEvent(value: ConnectValue): Exclude<ChangeKind, 'patch'> {
  const op = (value as Struct | null)?.op
  return op === 'd' ? 'delete' : op === 't' ? 'truncate' : 'upsert'
}

/** Debezium's source names its connector, unless a transform has emptied it. */
function isForeignSource(source: Struct): boolean {
  return typeof source.connector !== 'string' && Object.keys(source).length > 0
}

/**
 * Decodes a change event, a plain row or a tombstone. A sink passes `isEvent` if it has to recognize events as its Java
 * counterpart does. Throws a DataError for an event that lacks its row.
 */
export function decodeChange(
  { value, valueSchema, headers }: Pick<ConnectRecord, 'value' | 'valueSchema' | 'headers'>,
  isEvent = isChangeEvent(value),
): Change {
  if (value === null || value === undefined) return TOMBSTONE
  if (!isEvent) return { kind: 'upsert', schema: valueSchema, value, source: undefined }
  const { op, before = null, after = null, updateDescription: differences } = value as Struct
  const source = ((value as Struct).source ?? {}) as Struct
  const side = op === 'd' ? 'before' : 'after'
  const schema = valueSchema?.fields?.find(({ name }) => name === side)?.schema ?? null
  if (op === 'd') return { kind: 'delete', schema, value: before, source }
  if (op === 't') return { kind: 'truncate', schema, value: null, source, replacement: readReplacement(headers) }
  const cause = op === 'u' ? 'update' : op === 'r' ? 'snapshot' : 'insert'
  if (after !== null) return { kind: 'upsert', schema, value: after, source, cause, differences }
  if (op === 'u' && (differences || source.connector === 'mongodb'))
    return { kind: 'patch', schema: null, value: null, source, differences }
  throw new DataError(`the change event with op ${String(op)} is not a delete, but has no row in its field "after"`)
}

export function decodeAlteration({ value, valueSchema, headers }: ConnectRecord): Alteration | undefined {
  const layout = readAlteredLayout(headers)
  if (layout === undefined || !isChangeEvent(value)) return undefined
  const schema = valueSchema?.fields?.find(({ name }) => name === 'before')?.schema ?? null
  return { layout, schema, value: value.before ?? {}, source: value.source as Struct }
}

/** Returns a function that lists the fields of a row that have the placeholder for an unchanged large value. */
export function compileUnchanged({ fields = [] }: ConnectSchema, placeholder: Buffer): (row: Struct) => string[] {
  const tests = fields.flatMap(({ name, schema }) => {
    const test = placeholderTest(schema, placeholder)
    return test === undefined ? [] : { name, test }
  })
  return (row) => {
    const names: string[] = []
    for (const { name, test } of tests) if (test(row[name])) names.push(name)
    return names
  }
}
