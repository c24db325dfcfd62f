import { ConfigError, type ConnectSchema, type ConnectValue, Decimal, type Properties } from '@ottla/connect'
import type { CatalogColumn, PostgresCatalog } from '../../postgres/postgres-catalog.ts'
import { findColumn, qualifiedName } from '../../sql/database.ts'
import { kindOfField } from '../../sql/field-kind.ts'
import { type FieldReader, optional, type RowField, RowStruct, type RowValue } from '../../sql/row-struct.ts'
import { nameFilter } from '../../sql/settings.ts'
import { shown } from '../../sql/sql-time.ts'
import { type CdcSettings, COLUMN_RULE, keyRules, splitList } from './cdc-settings.ts'
import { changeReader } from './change-types.ts'
import { envelopeSchema } from './envelope.ts'
import type { Relation, Tuple } from './pgoutput.ts'

export interface CaptureOptions {
  readonly settings: CdcSettings
  readonly properties: Properties
  readonly catalog: PostgresCatalog
}

export function captureFilter(
  settings: CdcSettings,
): (table: { readonly schema: string; readonly name: string }) => boolean {
  const hasSchema = nameFilter(settings['schema.include.list'], settings['schema.exclude.list'])
  const hasTable = nameFilter(settings['table.include.list'], settings['table.exclude.list'])
  return (table) => hasSchema(table.schema) && hasTable(qualifiedName(table))
}

/**
 * Holds a captured table's topic and schemas, and converts its PostgreSQL tuples to record keys and Connect structs.
 */
export class CapturedTable {
  readonly relation: Relation
  readonly topic: string
  readonly #keyFields: readonly RowField[]
  readonly #key: RowStruct | undefined
  readonly #row: RowStruct
  readonly #schemaName: string
  readonly #placeholder: string
  #envelope: { readonly row: ConnectSchema; readonly schema: ConnectSchema } | undefined

  /**
   * Builds the table from a Relation message, which has column names and types. Nullability comes from the catalog,
   * which may be newer than the WAL position being read.
   */
  static async of(relation: Relation, { settings, properties, catalog }: CaptureOptions): Promise<CapturedTable> {
    const current = await catalog.columns(relation.oid)
    const keyNames = keyColumns(relation, current, settings)
    const isIncluded = nameFilter(settings['column.include.list'], settings['column.exclude.list'])
    const keys: RowField[] = []
    const fields: RowField[] = []
    for (const [index, { name, typeOid, modifier }] of relation.columns.entries()) {
      const fullName = `${qualifiedName(relation)}.${name}`
      const { schema, read } = changeReader(await catalog.type(typeOid, modifier), settings)
      const isNullable = current.find((column) => column.name === name)?.isNullable ?? !keyNames.includes(name)
      const fieldName = settings['field.name.adjustment.mode'] === 'avro' ? avroName(name) : name
      const field = { name: fieldName, index, schema: optional(schema, isNullable), read }
      if (keyNames.includes(name)) keys[keyNames.indexOf(name)] = field
      if (isIncluded(fullName)) fields.push({ ...field, read: masked(field, fullName, properties) })
    }
    return new CapturedTable(relation, { keys, fields }, settings)
  }

  private constructor(
    relation: Relation,
    { keys, fields }: Record<'keys' | 'fields', RowField[]>,
    settings: CdcSettings,
  ) {
    this.relation = relation
    this.topic = [settings['topic.prefix'], relation.schema, relation.name]
      .join(settings['topic.delimiter'])
      .replace(/[^\w.-]/g, '_')
    this.#schemaName =
      settings['schema.name.adjustment.mode'] === 'avro' ? this.topic.split('.').map(avroName).join('.') : this.topic
    this.#keyFields = keys
    this.#key = keys.length === 0 ? undefined : new RowStruct(keys, { name: `${this.#schemaName}.Key` })
    this.#row = new RowStruct(fields, { name: `${this.#schemaName}.Value`, optional: true })
    this.#placeholder = settings['unavailable.value.placeholder']
  }

  get keySchema(): ConnectSchema | null {
    return this.#key?.schema ?? null
  }

  /** The envelope schema. It is valid for every row read so far. */
  get valueSchema(): ConnectSchema {
    const row = this.#row.schema
    if (this.#envelope?.row !== row)
      this.#envelope = { row, schema: envelopeSchema(`${this.#schemaName}.Envelope`, row) }
    return this.#envelope.schema
  }

  /** Returns the record key, or null if the table has no key or the tuple lacks a key column. */
  key(tuple: Tuple): RowValue | null {
    return this.#key === undefined || !this.#hasKey(tuple) ? null : this.#key.read(tuple)
  }

  isKeyChanged(before: Tuple, after: Tuple): boolean {
    return this.#hasKey(before) && this.#keyFields.some(({ index }) => before[index] !== after[index])
  }

  /** Marks old values outside the replica identity as unknown. The WAL reports them as null. */
  knownPart(before: Tuple): Tuple {
    return before.map((cell, index) => (this.relation.columns[index]!.isIdentity ? cell : undefined))
  }

  /** Converts the old row. An unknown value becomes null, or zero if the column is NOT NULL. */
  rowBefore(tuple: Tuple): RowValue {
    return this.#row.read(tuple, ({ schema }) => (schema.optional ? null : zeroOf(schema)))
  }

  rowAfter(tuple: Tuple): RowValue {
    return this.#row.read(tuple, this.#unavailable)
  }

  /** Identifies a row in an error message. */
  describe(tuple: Tuple): string {
    const key = this.#keyFields.map(({ name, index }) => `${name} = ${shown(tuple[index])}`).join(', ')
    return `${key === '' ? 'a row' : `the row with ${key}`} of ${qualifiedName(this.relation)}`
  }

  #hasKey(tuple: Tuple): boolean {
    return this.#keyFields.every(({ index }) => tuple[index] !== undefined)
  }

  readonly #unavailable = ({ schema }: RowField) => placeholderOf(schema, this.#placeholder)
}

function keyColumns(relation: Relation, current: readonly CatalogColumn[], settings: CdcSettings): string[] {
  const table = qualifiedName(relation)
  const rule = keyRules(settings).find((one) => one.table!.test(table))
  if (rule !== undefined) {
    return rule.columns.map((name) => {
      const column = findColumn(relation.columns, name)
      if (column === undefined) throw new ConfigError(`message.key.columns names ${name}, which ${table} does not have`)
      return column.name
    })
  }
  const placeOf = (name: string) => current.find((column) => column.name === name)?.keyIndex
  return relation.columns
    .filter(({ name, isIdentity }) => (relation.hasDefaultIdentity ? isIdentity : placeOf(name) !== undefined))
    .map(({ name }) => name)
    .sort((one, other) => (placeOf(one) ?? 0) - (placeOf(other) ?? 0))
}

/** Applies `column.mask.with.N.chars` and `column.truncate.to.N.chars`. Masking takes precedence. */
function masked({ schema, read }: FieldReader, column: string, properties: Properties): FieldReader['read'] {
  for (const name of Object.keys(properties).sort()) {
    const [, action, length] = COLUMN_RULE.exec(name) ?? []
    const patterns = action === undefined ? [] : splitList(properties[name] ?? '')
    if (patterns.length === 0 || !nameFilter(patterns, [])(column) || schema.type !== 'string') continue
    const count = Number(length)
    if (action === 'mask.with') return () => '*'.repeat(count)
    return (text) => [...(read(text) as string).slice(0, 2 * count)].slice(0, count).join('')
  }
  return read
}

function avroName(name: string): string {
  return name.replace(/\W/g, '_').replace(/^\d/, '_$&')
}

function zeroOf(schema: ConnectSchema): ConnectValue {
  if (schema.type === 'struct') return { scale: 0, value: Buffer.alloc(1) }
  switch (kindOfField(schema)) {
    case 'decimal':
      return new Decimal(0n, Number(schema.parameters!.scale))
    case 'date':
    case 'time':
    case 'timestamp':
      return new Date(0)
    case 'string':
      return schema.name === 'io.debezium.time.ZonedTimestamp' ? '1970-01-01T00:00:00.000000Z' : ''
    case 'bytes':
      return Buffer.alloc(0)
    case 'boolean':
      return false
    case 'array':
      return []
    case undefined:
      return {}
    default:
      return 0
  }
}

function placeholderOf(schema: ConnectSchema, placeholder: string): ConnectValue {
  if (schema.type === 'map') return { [placeholder]: placeholder }
  const kind = kindOfField(schema.valueSchema ?? schema)
  if (kind === 'int32' || kind === 'int64') return [...Buffer.from(placeholder)]
  if (kind !== 'string' && kind !== 'bytes') return null
  const value = kind === 'string' ? placeholder : Buffer.from(placeholder)
  return schema.type === 'array' ? [value] : value
}
