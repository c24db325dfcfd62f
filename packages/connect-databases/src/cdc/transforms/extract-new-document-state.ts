import {
  type ConnectRecord,
  DataError,
  defineTransform,
  originalSetting,
  type SettingsOf,
  schemas,
} from '@ottla/connect'
import type { Logger } from '@ottla/platform'
import { z } from 'zod'
import type { Bson, BsonDocument } from '../../mongodb/bson.ts'
import { parseDocument, parseExtendedJson } from '../../mongodb/json-parser.ts'
import { choice } from '../../sql/settings.ts'
import { MONGODB_DEBEZIUM_VERSION } from '../mongodb/mongodb-settings.ts'
import { isEnvelope, type OnLoss, valueAt } from './change-record.ts'
import { type ConvertedField, DocumentConverter } from './document-struct.ts'
import {
  type Addition,
  additionOf,
  applicable,
  chooseDeleteHandling,
  schemaAt,
  unwrapSettings,
} from './extract-new-record-state.ts'

const settings = {
  ...unwrapSettings,
  'delete.tombstone.handling.mode.rewrite-with-id': z
    .boolean()
    .default(false)
    .describe("Whether a rewritten delete has the document's _id."),
  'array.encoding': choice(['array', 'document'], 'array').describe(
    'Whether an array stays an array of one type, or becomes a struct with the fields _0, _1 and so on.',
  ),
  'flatten.struct': z
    .boolean()
    .default(false)
    .describe('Whether the fields of nested documents move to the top level.'),
  'flatten.struct.delimiter': z.string().default('_').describe('The separator in the names of flattened fields.'),
  'field.name.adjustment.mode': choice(['none', 'avro', 'avro_unicode'], 'none').describe(
    'How to replace characters that Avro does not allow in a field name.',
  ),
}

/** A transform that replaces a change event of MongoDB with its document, as a struct. Other records pass through. */
export const extractNewDocumentState = defineTransform({
  name: 'io.debezium.connector.mongodb.transforms.ExtractNewDocumentState',
  version: MONGODB_DEBEZIUM_VERSION,
  keepsTopic: () => true,
  settings,
  original: {
    name: 'Debezium 3.6',
    settings: { 'sanitize.field.names': originalSetting.fixed('false', 'Use field.name.adjustment.mode.') },
  },
  create: (given, logger, onLoss) => {
    const unwrapper = new DocumentUnwrapper(given, logger)
    return (record) => unwrapper.apply(record, onLoss)
  },
})

class DocumentUnwrapper {
  readonly #settings: SettingsOf<typeof settings>
  readonly #handling: ReturnType<typeof chooseDeleteHandling>
  readonly #converter: DocumentConverter
  readonly #fields: readonly Addition[]
  readonly #headers: readonly Addition[]

  constructor(given: SettingsOf<typeof settings>, logger?: Logger) {
    this.#settings = given
    this.#handling = chooseDeleteHandling(given)
    this.#converter = new DocumentConverter(given['array.encoding'], given['field.name.adjustment.mode'])
    this.#fields = given['add.fields'].map((entry) => additionOf(entry, given['add.fields.prefix'], logger))
    this.#headers = given['add.headers'].map((entry) => additionOf(entry, given['add.headers.prefix'], logger))
  }

  apply<R extends ConnectRecord>(record: R, onLoss?: OnLoss): R | null {
    const { deletes, keepsTombstones } = this.#handling
    const isTombstone = record.value === null || record.value === undefined
    if (!isTombstone && !isEnvelope(record)) return record
    const isDelete = valueAt(record.value, 'op') === 'd'
    if (isTombstone ? !keepsTombstones : isDelete && deletes === 'drop') return null
    const idJson = valueAt(record.key, 'id')
    if (typeof idJson !== 'string')
      throw new DataError('the key of a MongoDB change event has to be a struct or a map with the string id')
    const id = parseExtendedJson(idJson)
    // The key's schema has no name, which Debezium prints as null in the names of nested structs.
    const key = this.#converter.finish(this.#converter.convertFields(new Map([['id', id]]), 'null'))
    const added = isTombstone
      ? this.#headers
          .filter(({ path }) => path[0] === 'op')
          .map(({ name }) => ({ name, schema: schemas.string(), value: 'd' }))
      : readAdditions(this.#headers, record)
    const headers = [...record.headers, ...added.map(({ name, schema, value }) => ({ key: name, schema, value }))]
    const keyed = { ...record, keySchema: key.schema, key: key.value, headers }
    if (isTombstone || (isDelete && deletes !== 'rewrite')) return { ...keyed, valueSchema: null, value: null }
    if (valueAt(record.value, 'after') === null && removesValues(record))
      onLoss?.({
        code: 'CHANGE_NOT_APPLIED',
        subject: record.topic,
        detail: 'ExtractNewDocumentState cannot show what a partial update removes',
        remedy: 'Set capture.mode=change_streams_update_full, and take a snapshot',
      })
    const name = record.valueSchema?.name?.replace(/\.Envelope$/, '') ?? record.topic
    const own = this.#converter.convertFields(this.#documentOf(record, id, isDelete), name)
    const fields = [...own, ...readAdditions(this.#fields, record)]
    const { schema, value } = this.#converter.finish(
      this.#settings['flatten.struct'] ? this.#flatten(fields) : fields,
      name,
      // A source's records have to keep Debezium's bytes.
      'kind' in record && record.kind === 'sink' && valueAt(record.value, 'after') !== null,
    )
    return { ...keyed, valueSchema: schema, value }
  }

  #documentOf({ value: event }: ConnectRecord, id: Bson, isDelete: boolean): BsonDocument {
    const whole = valueAt(event, isDelete ? 'before' : 'after')
    const document = parseDocument(whole ?? valueAt(event, 'updateDescription', 'updatedFields') ?? '{}')
    if (whole === null && !isDelete) document.set('_id', id)
    if (this.#handling.deletes === 'rewrite') document.set('__deleted', isDelete)
    if (whole === null && this.#settings['delete.tombstone.handling.mode.rewrite-with-id']) document.set('_id', id)
    if (whole !== null || !this.#settings['flatten.struct']) return document
    return new Map(
      Array.from(document, ([path, value]) => [
        path.split('.').join(this.#settings['flatten.struct.delimiter']),
        value,
      ]),
    )
  }

  #flatten(fields: readonly ConvertedField[]): ConvertedField[] {
    return fields.flatMap((field) => {
      if (field.schema.type !== 'struct') return [field]
      const prefix = field.name + this.#settings['flatten.struct.delimiter']
      return this.#flatten(
        field.schema.fields!.map(({ name, schema }) => ({
          name: prefix + name,
          schema,
          value: valueAt(field.value, name),
        })),
      )
    })
  }
}

function removesValues({ value: event }: ConnectRecord): boolean {
  return ['removedFields', 'truncatedArrays']
    .map((name) => valueAt(event, 'updateDescription', name))
    .some((list) => Array.isArray(list) && list.length > 0)
}

function readAdditions(additions: readonly Addition[], { value: event, valueSchema }: ConnectRecord): ConvertedField[] {
  return applicable(additions, valueSchema).map(({ name, path }) => {
    const value = valueAt(event, ...path)
    const inferred = typeof value === 'number' || typeof value === 'bigint' ? schemas.int64 : schemas.string
    return { name, value, schema: valueSchema === null ? inferred({ optional: true }) : schemaAt(valueSchema, path) }
  })
}
