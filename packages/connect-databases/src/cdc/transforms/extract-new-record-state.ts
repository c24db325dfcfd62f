import {
  ConfigError,
  type ConnectHeader,
  type ConnectRecord,
  type ConnectSchema,
  type ConnectValue,
  DataError,
  defineTransform,
  type SettingsOf,
  schemas,
} from '@ottla/connect'
import { z } from 'zod'
import { optional } from '../../sql/row-struct.ts'
import { choice, list } from '../../sql/settings.ts'
import { DEBEZIUM_VERSION } from '../postgres/cdc-settings.ts'

const settings = {
  'delete.tombstone.handling.mode': choice(
    ['', 'drop', 'tombstone', 'delete-to-tombstone', 'rewrite', 'rewrite-with-tombstone'],
    '',
  ).describe(
    'How to handle a delete event and its tombstone. Empty means tombstone, unless delete.handling.mode or drop.tombstones is set.',
  ),
  'delete.handling.mode': choice(['', 'drop', 'none', 'rewrite'], '').describe(
    'The legacy setting for delete events. Empty means drop.',
  ),
  'drop.tombstones': z.boolean().optional().describe('The legacy setting for tombstones. Empty means true.'),
  'add.fields': list().describe('Fields of the event to add to the value, such as op, table or source.ts_ms:changed.'),
  'add.fields.prefix': z.string().default('__').describe('The prefix for the names of added fields.'),
  'add.headers': list().describe('Fields of the event to add as headers.'),
  'add.headers.prefix': z.string().default('__').describe('The prefix for the names of added headers.'),
  'route.by.field': z.string().default('').describe('A field of the row whose value becomes the topic name.'),
  'drop.fields.header.name': z.string().default('').describe('Not supported. Use ReplaceField.'),
}

type Settings = SettingsOf<typeof settings>
type Struct = Readonly<Record<string, ConnectValue>>

/** An event field to add to the result: its new name and its path in the event. */
interface Addition {
  readonly name: string
  readonly path: readonly string[]
}

/** A transform that replaces a change event with the row that it contains. Other records pass through unchanged. */
export const extractNewRecordState = defineTransform({
  name: 'io.debezium.transforms.ExtractNewRecordState',
  version: DEBEZIUM_VERSION,
  settings,
  create: (given) => {
    if (given['drop.fields.header.name'] !== '')
      throw new ConfigError('drop.fields.header.name is not supported; use ReplaceField')
    const unwrapper = new Unwrapper(given)
    return (record) => unwrapper.apply(record)
  },
})

class Unwrapper {
  readonly #deletes: 'drop' | 'none' | 'rewrite'
  readonly #keepsTombstones: boolean
  readonly #fields: readonly Addition[]
  readonly #headers: readonly Addition[]
  readonly #topicField: string
  readonly #rowSchemas = new WeakMap<ConnectSchema, ConnectSchema>()

  constructor(given: Settings) {
    const {
      'delete.tombstone.handling.mode': mode,
      'delete.handling.mode': olderMode,
      'drop.tombstones': drops,
    } = given
    const isOlder = mode === '' && (olderMode !== '' || drops !== undefined)
    if (isOlder) this.#deletes = olderMode || 'drop'
    else this.#deletes = mode.startsWith('rewrite') ? 'rewrite' : mode === 'drop' ? 'drop' : 'none'
    this.#keepsTombstones = isOlder ? drops === false : mode === 'rewrite-with-tombstone'
    this.#fields = given['add.fields'].map((entry) => additionOf(entry, given['add.fields.prefix']))
    this.#headers = given['add.headers'].map((entry) => additionOf(entry, given['add.headers.prefix']))
    this.#topicField = given['route.by.field']
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    const { value, valueSchema: schema } = record
    if (value === null || value === undefined) return this.#keepsTombstones ? this.#tombstone(record) : null
    if (!isEnvelope(record)) return record
    const event = value as Struct
    const isDelete = event.op === 'd'
    const row = (isDelete ? event.before : event.after) as Struct | null | undefined
    // A truncate event has no row.
    if (isDelete ? this.#deletes === 'drop' : !row) return null
    const headers = this.#headers.length === 0 ? record.headers : [...record.headers, ...this.#headersOf(event, schema)]
    const routed = { ...record, headers, topic: this.#topicOf(row) ?? record.topic }
    if (isDelete && (this.#deletes === 'none' || !row)) return { ...routed, valueSchema: null, value: null }
    return { ...routed, valueSchema: schema && this.#rowSchema(schema), value: this.#withAdditions(row!, event) }
  }

  #tombstone<R extends ConnectRecord>(record: R): R {
    const added = this.#headers
      .filter(({ path }) => path[0] === 'op')
      .map(({ name }) => ({ key: name, schema: schemas.string(), value: 'd' }))
    return added.length === 0 ? record : { ...record, headers: [...record.headers, ...added] }
  }

  #topicOf(row: Struct | null | undefined): string | undefined {
    if (this.#topicField === '' || !row) return undefined
    if (!Object.hasOwn(row, this.#topicField))
      throw new DataError(`route.by.field is ${this.#topicField}, which the row does not have`)
    return row[this.#topicField]?.toString()
  }

  #headersOf(event: Struct, schema: ConnectSchema | null): ConnectHeader[] {
    return this.#headers.map(({ name, path }) => ({
      key: name,
      schema: schema && schemaAt(schema, path),
      value: valueAt(event, path),
    }))
  }

  #withAdditions(row: Struct, event: Struct): Struct {
    if (this.#fields.length === 0 && this.#deletes !== 'rewrite') return row
    const added = Object.fromEntries(this.#fields.map(({ name, path }) => [name, valueAt(event, path)]))
    return { ...row, ...(this.#deletes === 'rewrite' && { __deleted: String(event.op === 'd') }), ...added }
  }

  #rowSchema(envelope: ConnectSchema): ConnectSchema {
    const known = this.#rowSchemas.get(envelope)
    if (known !== undefined) return known
    const row = schemaAt(envelope, ['after'])
    const fields = [...(row.fields ?? [])]
    if (this.#deletes === 'rewrite') fields.push({ name: '__deleted', schema: schemas.string({ optional: true }) })
    for (const { name, path } of this.#fields) {
      if (fields.some((field) => field.name === name))
        throw new DataError(`add.fields would add ${name}, which the row already has`)
      fields.push({ name, schema: schemaAt(envelope, path) })
    }
    const schema = { ...row, optional: false, fields }
    this.#rowSchemas.set(envelope, schema)
    return schema
  }
}

/**
 * Whether a record is a change event. A schemaless value, as from JsonConverter with schemas.enable=false, is
 * recognized by its fields.
 */
function isEnvelope({ value, valueSchema }: ConnectRecord): boolean {
  if (valueSchema !== null) return valueSchema.name?.endsWith('.Envelope') ?? false
  return (
    typeof value === 'object' &&
    ['op', 'source'].every((name) => Object.hasOwn(value!, name)) &&
    ('after' in value! || 'before' in value!)
  )
}

/** Parses an entry of `add.fields` or `add.headers`, such as `op`, `lsn`, `source.ts_ms` or `source.ts_ms:changed`. */
function additionOf(entry: string, prefix: string): Addition {
  const [field = '', name = field.replace('.', '_')] = entry.split(':').map((part) => part.trim())
  if (field.includes('.') || /^(op|ts_[mun]s)$/.test(field)) return { name: prefix + name, path: field.split('.') }
  return {
    name: prefix + name,
    path: [/^(id|total_order|data_collection_order)$/.test(field) ? 'transaction' : 'source', field],
  }
}

function valueAt(event: Struct, path: readonly string[]): ConnectValue {
  return path.reduce<ConnectValue>(
    (part, name) => (part && Object.hasOwn(part as Struct, name) ? (part as Struct)[name] : null),
    event,
  )
}

function schemaAt(envelope: ConnectSchema, path: readonly string[]): ConnectSchema {
  const schema = path.reduce<ConnectSchema | undefined>(
    (part, name) => part?.fields?.find((field) => field.name === name)?.schema,
    envelope,
  )
  if (schema === undefined) throw new DataError(`the change event has no field ${path.join('.')}`)
  return optional(schema)
}
