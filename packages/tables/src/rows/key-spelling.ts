import { type ConnectValue, Decimal, type SinkRecord } from '@ottla/connect'
import { detailsOf, isPlainObject } from '@ottla/connect/formats'
import { PermanentError } from '../format/permanent-error.ts'
import { findField, listFieldNames, type RowChange } from './change-events.ts'
import type { Fields } from './row-converter.ts'
import { toText } from './scalars.ts'

/** The table property with the `KeyField`s, as JSON. */
export const KEY_FIELDS_PROPERTY = 'ottla.key-fields'
/** Debezium's routers add this field to the keys of different tables in one topic. */
const ROUTED_TABLE = '__dbz__physicalTableIdentifier'
const NUMBER = /^-?(0|[1-9]\d{0,99})(\.\d{1,100})?$/

export interface KeyField {
  readonly name: string
  /** The digits after the point of a number. */
  readonly scale?: number | undefined
  readonly isString: boolean
  readonly default?: string | null | undefined
  readonly isBoolean?: boolean | undefined
}

export function describeKey({ key, keySchema: schema }: Pick<SinkRecord, 'key' | 'keySchema'>): KeyField[] {
  return listFieldNames({ schema, value: key }).map((name) => {
    const field = findField({ schema, value: key }, name)
    const sample = field.value ?? field.schema?.default
    const isString = typeof sample === 'string'
    const fallback = field.schema?.default ?? (field.schema?.optional ? null : undefined)
    return {
      name,
      isString,
      isBoolean: typeof sample === 'boolean' || undefined,
      scale:
        sample instanceof Decimal
          ? sample.scale
          : typeof sample === 'number' || typeof sample === 'bigint'
            ? 0
            : undefined,
      default: fallback === null || fallback === undefined ? fallback : toText(fallback),
    }
  })
}

/** Spells structured keys like a table's first key, so that a row keeps its identity when the key's schema changes. */
export class KeySpelling {
  readonly fields: readonly KeyField[]
  readonly #isIdentity: boolean

  /** Unless the key `isIdentity` of the rows, an incompatible key is no error. */
  constructor(fields: readonly KeyField[], isIdentity: boolean) {
    this.fields = fields
    this.#isIdentity = isIdentity
  }

  /** Returns undefined if the key needs no change. `columns` lists those of the table's first schema. */
  respell(record: SinkRecord, change: RowChange, columns: () => readonly string[]): Fields | undefined {
    const { key, keySchema } = record
    if (!isPlainObject(key) || this.fields.length === 0 || ROUTED_TABLE in key) return undefined
    const isTyped = keySchema !== null || change.connector !== undefined
    const isSame = (field: KeyField) =>
      field.name in key && (!isTyped || convert(key[field.name], field) === key[field.name])
    if (this.fields.every(isSame) && Object.keys(key).length === this.fields.length) return undefined
    const missing = this.fields.filter(({ name }) => !(name in key))
    const spelled = new Map<string, ConnectValue>()
    let hasNewField = false
    for (const name of Object.keys(key)) {
      const { schema, value } = findField({ schema: keySchema, value: key }, name)
      const formerAt = missing.findIndex(
        (old) =>
          (schema && detailsOf(schema)?.aliases?.includes(old.name)) || isRenamed(old.name, name, change, columns),
      )
      const field =
        this.fields.find((one) => one.name === name) ?? (formerAt < 0 ? undefined : missing.splice(formerAt, 1)[0])
      // A table's earlier rows can have any value in a column that joins its primary key.
      const isImplied = change.connector === undefined && toText([value]) === toText([schema?.default])
      if (field !== undefined) spelled.set(field.name, isTyped ? convert(value, field) : value)
      else if (!isImplied) spelled.set(name, value)
      hasNewField ||= field === undefined && !isImplied
    }
    // A topic can have keys of several unrelated kinds.
    if (change.connector === undefined && missing.length > 0 && (hasNewField || !isTyped)) return undefined
    const isIncompatible =
      change.connector === undefined
        ? missing.some((field) => field.default === undefined)
        : hasNewField || missing.length > 0
    if (isIncompatible && this.#isIdentity)
      throw new PermanentError(
        `the key of ${record.originalTopic} has changed from (${this.fields.map(({ name }) => name)}) to (${Object.keys(key)}) at offset ${record.originalOffset}, so it no longer finds the earlier rows. Set iceberg.tables.default-id-columns to columns that identify both the old and the new rows`,
      )
    if (isIncompatible) return undefined
    for (const field of missing) spelled.set(field.name, convert(field.default, field))
    return Object.fromEntries(spelled)
  }
}

/** A renamed column keeps its position in the row, whereas one that replaces a dropped column comes last. */
function isRenamed(former: string, name: string, change: RowChange, listColumns: () => readonly string[]): boolean {
  const row = change.connector === undefined ? [] : listFieldNames(change)
  if (row.includes(former) || !row.includes(name)) return false
  const columns = listColumns()
  const at = columns.indexOf(former)
  return !columns.includes(name) && row.slice(0, row.indexOf(name)).every((earlier) => columns.indexOf(earlier) < at)
}

function convert(value: ConnectValue, { isString, isBoolean, scale }: KeyField): ConnectValue {
  if (value === null || value === undefined) return null
  if (isBoolean && (value === 'true' || value === 'false')) return value === 'true'
  if (isString) return value instanceof Uint8Array ? value : toText(value)
  if (scale === undefined || typeof value === 'number') return value
  const text = toText(value)
  const number = NUMBER.test(text) ? Decimal.parse(text)!.withScale(scale) : undefined
  // The strings "1" and "1.0" are different keys.
  return number === undefined || (typeof value === 'string' && toText(number) !== text) ? value : number
}
