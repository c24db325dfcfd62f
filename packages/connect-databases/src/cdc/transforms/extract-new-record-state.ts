import {
  type ConnectHeader,
  type ConnectRecord,
  type ConnectSchema,
  DataError,
  defineTransform,
  originalSetting,
  type SettingsOf,
  type SourceRecord,
  schemas,
} from '@ottla/connect'
import type { Logger } from '@ottla/platform'
import { z } from 'zod'
import { choice, list } from '../../sql/settings.ts'
import { DEBEZIUM_VERSION } from '../events/capture-settings.ts'
import { fieldSchemaOf, isEnvelope, type OnLoss, type Struct, valueAt } from './change-record.ts'
import { SchemaCache } from './schema-cache.ts'

/** The settings that ExtractNewDocumentState has too. */
export const unwrapSettings = {
  'delete.tombstone.handling.mode': choice(
    ['', 'drop', 'tombstone', 'delete-to-tombstone', 'rewrite', 'rewrite-with-tombstone'],
    '',
  ).describe(
    'How to handle a delete event and its tombstone. Empty means one tombstone, unless delete.handling.mode or drop.tombstones is set.',
  ),
  'delete.handling.mode': choice(['', 'drop', 'none', 'rewrite'], '').describe(
    'The legacy setting for delete events. Empty means drop.',
  ),
  'drop.tombstones': z.boolean().optional().describe('The legacy setting for tombstones. Empty means true.'),
  'add.fields': list().describe('Fields of the event to add to the value, such as op, table or source.ts_ms:changed.'),
  'add.fields.prefix': z.string().default('__').describe('The prefix for the names of added fields.'),
  'add.headers': list().describe('Fields of the event to add as headers.'),
  'add.headers.prefix': z.string().default('__').describe('The prefix for the names of added headers.'),
}

const settings = {
  ...unwrapSettings,
  'route.by.field': z.string().default('').describe('A field of the row whose value becomes the topic name.'),
  'drop.fields.header.name': z
    .string()
    .default('')
    .describe('A header that lists the fields to remove from the value.'),
  'drop.fields.from.key': z
    .boolean()
    .default(false)
    .describe('Whether the listed fields are removed from the key too.'),
  'drop.fields.keep.schema.compatible': z.boolean().default(true).describe('Whether only optional fields are removed.'),
  'replace.null.with.default': z.boolean().default(false).describe("Whether a null becomes its field's default."),
}

type Settings = SettingsOf<typeof settings>

/** An event field to add to the result: its new name and its path in the event. */
export interface Addition {
  readonly onAbsent: () => void
  readonly name: string
  readonly path: readonly string[]
}

const formerNames = {
  'add.source.fields': originalSetting.renamed('add.fields'),
  'operation.header': originalSetting.renamed('add.headers', (isOn) =>
    isOn.toLowerCase() === 'true' ? { 'add.headers': 'op:debezium-operation' } : {},
  ),
}

/** A transform that replaces a change event with the row that it contains. Other records pass through unchanged. */
export const extractNewRecordState = defineTransform({
  name: 'io.debezium.transforms.ExtractNewRecordState',
  version: DEBEZIUM_VERSION,
  keepsTopic: (properties) => !properties['route.by.field'],
  settings,
  original: { name: 'Debezium 2.7 to 3.3', settings: formerNames },
  create: (given, logger, onLoss) => {
    const unwrapper = new Unwrapper(given, logger)
    return (record) => unwrapper.apply(record, onLoss)
  },
})

/** The first name of ExtractNewRecordState. It drops deletes unless it is told otherwise. */
export const unwrapFromEnvelope = defineTransform({
  name: 'io.debezium.transforms.UnwrapFromEnvelope',
  version: DEBEZIUM_VERSION,
  settings,
  original: { name: 'Debezium 0.9', settings: formerNames },
  create: (given, logger, onLoss) => {
    const unwrapper = new Unwrapper(
      { ...given, 'delete.handling.mode': given['delete.handling.mode'] || 'drop' },
      logger,
    )
    return (record) => unwrapper.apply(record, onLoss)
  },
})

class Unwrapper {
  readonly #settings: Settings
  /**
   * With `null`, a delete in Debezium's format becomes a null that keeps the row's schema. JsonConverter does not write
   * that as a tombstone.
   */
  readonly #deletes: 'drop' | 'null' | 'tombstone' | 'rewrite'
  readonly #keepsTombstones: boolean
  readonly #fields: readonly Addition[]
  readonly #headers: readonly Addition[]
  readonly #schemas = new SchemaCache()
  /** The headers that were added to the previous record, if it was a delete. In Debezium, its tombstone shares them. */
  #deleteHeaders: readonly ConnectHeader[] = []

  constructor(given: Settings, logger?: Logger) {
    const { deletes, keepsTombstones } = chooseDeleteHandling(given)
    this.#settings = given
    this.#deletes = deletes
    this.#keepsTombstones = keepsTombstones
    this.#fields = given['add.fields'].map((entry) => additionOf(entry, given['add.fields.prefix'], logger))
    this.#headers = given['add.headers'].map((entry) => additionOf(entry, given['add.headers.prefix'], logger))
  }

  apply<R extends ConnectRecord>(record: R, onLoss?: OnLoss): R | null {
    const { value, valueSchema: schema } = record
    const inherited = this.#deleteHeaders
    this.#deleteHeaders = []
    if (value === null || value === undefined) return this.#keepsTombstones ? this.#tombstone(record, inherited) : null
    if (!isEnvelope(record)) return record
    const event = value as Struct
    const isDelete = event.op === 'd'
    const row = (isDelete ? event.before : event.after) as Struct | null | undefined
    const added = this.#headersOf(event, schema)
    const followsDebezium = isDelete && hasDebeziumFormat(record)
    if (followsDebezium) this.#deleteHeaders = added
    if (event.op === 't' && this.#deletes !== 'drop')
      onLoss?.({
        code: 'CHANGE_NOT_APPLIED',
        subject: record.topic,
        detail: `ExtractNewRecordState drops a truncation of ${record.topic}`,
        remedy: 'Delete the earlier rows from its copies',
      })
    if (isDelete ? this.#deletes === 'drop' : !row) return null
    const headers = added.length === 0 ? record.headers : [...record.headers, ...added]
    const topic = this.#topicOf(row)
    if (isDelete && !topic && this.#settings['route.by.field'] !== '')
      onLoss?.({
        code: 'CHANGE_NOT_APPLIED',
        subject: record.topic,
        detail: `a delete of ${record.topic} has no value for route.by.field, so the routed copy keeps its row`,
        remedy: 'Set REPLICA IDENTITY FULL, and rebuild the copy',
      })
    const routed = { ...record, headers, topic: topic || record.topic }
    if (isDelete && (this.#deletes !== 'rewrite' || !row)) {
      const valueSchema = this.#deletes === 'null' && followsDebezium ? (fieldSchemaOf(schema, 'after') ?? null) : null
      return { ...routed, valueSchema, value: null }
    }
    const valueSchema = schema && this.#schemas.get(schema, '', () => this.#rowSchema(schema))
    return this.#dropFields({ ...routed, valueSchema, value: this.#withAdditions(row!, event, schema) })
  }

  #tombstone<R extends ConnectRecord>(record: R, inherited: readonly ConnectHeader[]): R {
    const own = this.#headers
      .filter(({ path }) => path[0] === 'op')
      .map(({ name }) => ({ key: name, schema: schemas.string(), value: 'd' }))
    return { ...record, headers: [...record.headers, ...inherited, ...own] }
  }

  #topicOf(row: Struct | null | undefined): string | undefined {
    const field = this.#settings['route.by.field']
    if (field === '' || !row) return undefined
    if (!Object.hasOwn(row, field)) throw new DataError(`route.by.field is ${field}, which the row does not have`)
    return row[field]?.toString().trim()
  }

  #headersOf(event: Struct, schema: ConnectSchema | null): ConnectHeader[] {
    return applicable(this.#headers, schema).map(({ name, path }) => ({
      key: name,
      schema: schema && this.#schemas.get(schema, `header ${name}`, () => schemaAt(schema, path)),
      value: valueAt(event, ...path),
    }))
  }

  #withAdditions(row: Struct, event: Struct, envelope: ConnectSchema | null): Struct {
    const replacesNull = this.#settings['replace.null.with.default']
    if (this.#fields.length === 0 && this.#deletes !== 'rewrite' && !replacesNull) return row
    const defaults = (replacesNull ? (fieldSchemaOf(envelope, 'after')?.fields ?? []) : []).filter(
      ({ name }) => valueAt(row, name) === null,
    )
    return {
      ...row,
      ...Object.fromEntries(defaults.map((field) => [field.name, field.schema.default ?? null])),
      ...(this.#deletes === 'rewrite' && { __deleted: String(event.op === 'd') }),
      ...Object.fromEntries(
        applicable(this.#fields, envelope).map(({ name, path }) => [name, valueAt(event, ...path)]),
      ),
    }
  }

  #rowSchema(envelope: ConnectSchema): ConnectSchema {
    const row = schemaAt(envelope, ['after'])
    const fields = [...(row.fields ?? [])]
    if (this.#deletes === 'rewrite') fields.push({ name: '__deleted', schema: schemas.string({ optional: true }) })
    for (const { name, path } of applicable(this.#fields, envelope)) {
      if (fields.some((field) => field.name === name))
        throw new DataError(`add.fields would add ${name}, which the row already has`)
      fields.push({ name, schema: schemaAt(envelope, path) })
    }
    return { ...row, optional: false, fields }
  }

  #dropFields<R extends ConnectRecord>(record: R): R {
    const header = this.#settings['drop.fields.header.name']
    const names = header === '' ? undefined : record.headers.find(({ key }) => key === header)?.value
    if (!Array.isArray(names) || names.length === 0) return record
    const [valueSchema, value] = this.#without(names, record.valueSchema, record.value as Struct)
    if (!this.#settings['drop.fields.from.key'] || record.key === null) return { ...record, valueSchema, value }
    const [keySchema, key] = this.#without(names, record.keySchema, record.key as Struct)
    return { ...record, keySchema, key, valueSchema, value }
  }

  #without(names: readonly unknown[], schema: ConnectSchema | null, struct: Struct): [ConnectSchema | null, Struct] {
    const keepsRequired = this.#settings['drop.fields.keep.schema.compatible'] && schema !== null
    const isKept = (name: string) => !names.includes(name) || (keepsRequired && !fieldSchemaOf(schema, name)?.optional)
    const derive = () => ({ ...schema!, fields: schema!.fields!.filter(({ name }) => isKept(name)) })
    return [
      schema && this.#schemas.get(schema, JSON.stringify(names), derive),
      Object.fromEntries(Object.entries(struct).filter(([name]) => isKept(name))),
    ]
  }
}

/**
 * Whether a record comes from a source connector that uses Debezium's format. If not, a delete becomes a plain
 * tombstone, which sink connectors and consumers of `record.format=legacy` expect.
 */
function hasDebeziumFormat(record: ConnectRecord): boolean {
  const { kind, sourceOffset } = record as Partial<SourceRecord>
  return kind === 'source' && sourceOffset?.record_format !== 'legacy'
}

/** Parses an entry of `add.fields` or `add.headers`, such as `op`, `lsn`, `source.ts_ms` or `source.ts_ms:changed`. */
export function additionOf(entry: string, prefix: string, logger?: Logger): Addition {
  let hasWarned = false
  const onAbsent = () => {
    if (!hasWarned) logger?.warn({ entry }, 'left out an added field or header that the change event lacks')
    hasWarned = true
  }
  const [field = '', name = field.replace('.', '_')] = entry.split(':').map((part) => part.trim())
  if (field.includes('.') || /^(op|ts_[mun]s|updateDescription)$/.test(field))
    return { name: prefix + name, path: field.split('.'), onAbsent }
  return {
    name: prefix + name,
    path: [/^(id|total_order|data_collection_order)$/.test(field) ? 'transaction' : 'source', field],
    onAbsent,
  }
}

/** As in Debezium, leaves out a field that its part of the event lacks. An unknown part is an error. */
export function applicable(additions: readonly Addition[], envelope: ConnectSchema | null): Addition[] {
  const isAbsent = ([part = '', field]: readonly string[]) =>
    /^(before|after|source|transaction)$/.test(part) &&
    fieldSchemaOf(fieldSchemaOf(envelope, part), field!) === undefined
  return additions.filter(({ path, onAbsent }) => {
    if (envelope === null || !isAbsent(path)) return true
    onAbsent()
    return false
  })
}

/** Returns the schema of an event's field, made optional and without its default. */
export function schemaAt(envelope: ConnectSchema, path: readonly string[]): ConnectSchema {
  const found = path.reduce<ConnectSchema | undefined>(fieldSchemaOf, envelope)
  if (found === undefined) throw new DataError(`the change event has no field ${path.join('.')}`)
  const { default: _, ...schema } = found
  return { ...schema, optional: true }
}

export function chooseDeleteHandling(given: SettingsOf<typeof unwrapSettings>) {
  const { 'delete.tombstone.handling.mode': mode, 'delete.handling.mode': olderMode, 'drop.tombstones': drops } = given
  const isOlder = mode === '' && (olderMode !== '' || drops !== undefined)
  const chosen = isOlder ? olderMode || 'drop' : mode
  const keepsTombstones = isOlder ? drops === false : mode === 'rewrite-with-tombstone'
  if (chosen === 'none' || chosen === 'tombstone') return { deletes: 'null', keepsTombstones } as const
  return {
    deletes: chosen.startsWith('rewrite') ? 'rewrite' : chosen === 'drop' ? 'drop' : 'tombstone',
    keepsTombstones,
  } as const
}
