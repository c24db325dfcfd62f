/** Decides what each record does to a collection. */

import { type ConnectValue, DataError, type SinkRecord } from '@ottla/connect'
import { compileUnchanged, placeholderBytes } from '@ottla/connect/formats'
import { type Change, kindOfEvent } from '@ottla/connect/internal/changes'
import { isEnvelope, type OnLoss, type Struct, valueAt } from '../cdc/transforms/change-record.ts'
import { type Bson, type BsonDocument, documentAt } from '../mongodb/bson.ts'
import { parseDocument, parseExtendedJson } from '../mongodb/json-parser.ts'
import { keyJson } from '../mongodb/json-writer.ts'
import { toDocument } from './connect-bson.ts'
import { DocumentBuilder } from './document-builder.ts'
import type { MongoSinkSettings } from './sink-settings.ts'

/** The `document` of a patch has update operators. A patch cannot create its document. */
export type DocumentWrite = {
  /** The fields that find the document, instead of its `_id`. */
  readonly filter?: BsonDocument
  /** Whether a merge also sets `_insertedTS` and `_modifiedTS`. */
  readonly hasTimes?: boolean
} & (
  | { readonly kind: 'insert' | 'replace' | 'merge' | 'patch'; readonly id: Bson; readonly document: BsonDocument }
  | { readonly kind: 'delete' | 'truncate'; readonly id: Bson }
)

export function isEvent(record: SinkRecord, { 'change.data.capture.handler': handler }: MongoSinkSettings): boolean {
  return (
    handler !== '' &&
    !handler.includes('.cdc.mongodb.') &&
    (isEnvelope(record) || kindOfEvent(record.value) === 'delete')
  )
}

export function planChanges(
  record: SinkRecord,
  change: Change,
  settings: MongoSinkSettings,
  createId: () => Bson,
  onLoss?: OnLoss,
): DocumentWrite[] {
  const handler = settings['change.data.capture.handler']
  if (handler === '') return planDocument(record, settings, createId, onLoss)
  if (handler.includes('.cdc.mongodb.')) return planStreamEvent(record, onLoss)
  // The delete event before a tombstone may have been compacted away.
  if (change.kind !== 'delete' && change.source === undefined)
    throw new DataError("the value is not one of Debezium's change events")
  return handler.includes('.rdbms.') ? [planRowEvent(record, change, settings)] : planDocumentEvent(record, change)
}

function planDocument(
  record: SinkRecord,
  settings: MongoSinkSettings,
  createId: () => Bson,
  onLoss?: OnLoss,
): DocumentWrite[] {
  const builder = new DocumentBuilder(record, settings, createId)
  const model = settings['writemodel.strategy']
  const isBusinessKey = model.includes('BusinessKey')
  if ((record.value ?? null) === null) {
    if (!settings['delete.on.null.values'])
      throw new DataError(
        'the value is null. To delete the document of a tombstone, set delete.on.null.values=true and a document.id.strategy that reads the key, such as FullKeyStrategy. To skip tombstones, add the transform Filter with the predicate RecordIsTombstone',
      )
    const id = builder.findId()
    return [{ kind: 'delete', id, ...(isBusinessKey && { filter: businessKeyOf(id, settings) }) }]
  }
  const { document, hasOwnId } = builder.build()
  if (
    hasOwnId &&
    settings['delete.on.null.values'] &&
    record.key !== null &&
    differsFromKey(document, () => builder.findId())
  )
    onLoss?.({
      code: 'CHANGE_MAYBE_NOT_APPLIED',
      subject: record.topic,
      detail: `the documents of ${record.topic} keep an _id that differs from their key, so tombstones do not delete them`,
      remedy: 'Set document.id.strategy.overwrite.existing=true, and rebuild the copy',
    })
  const placeholder = settings['unavailable.value.placeholder']
  if (placeholder !== '' && [...document.values()].includes(placeholder))
    onLoss?.({ code: 'LARGE_VALUE_LOST', subject: record.topic })
  const id = document.get('_id')!
  if (isBusinessKey) document.delete('_id')
  return [
    {
      kind: model.includes('InsertOne') ? 'insert' : model.includes('UpdateOne') ? 'merge' : 'replace',
      id,
      document,
      ...(isBusinessKey && { filter: businessKeyOf(id, settings) }),
      ...(model.includes('Timestamp') && { hasTimes: true }),
    },
  ]
}

/** The nested fields of a partial ID become paths, because the ID has only some fields of their documents. */
function businessKeyOf(id: Bson, settings: MongoSinkSettings): BsonDocument {
  const isPartial = settings['document.id.strategy'].includes('.Partial')
  const flatten = ([name, value]: [string, Bson]): [string, Bson][] =>
    isPartial && value instanceof Map
      ? [...value].flatMap(([inner, item]) => flatten([`${name}.${inner}`, item]))
      : [[name, value]]
  const key = new Map(id instanceof Map ? [...id].flatMap(flatten) : [])
  // An empty filter, or an operator in it, would match other documents.
  if (key.size > 0 && ![...key.keys()].some((name) => name.startsWith('$'))) return key
  throw new DataError(
    'a business key needs an _id with fields. Choose them with PartialValueStrategy, and set document.id.strategy.overwrite.existing=true',
  )
}

/** Plans an event of MongoDB's own source. */
function planStreamEvent(record: SinkRecord, onLoss?: OnLoss): DocumentWrite[] {
  if ((record.value ?? null) === null) return []
  const event = toDocument(record.valueSchema, record.value, 'value')
  // With output.format.value=schema, the documents within an event are JSON strings.
  const at = (holder: BsonDocument | undefined, name: string) =>
    typeof holder?.get(name) === 'string' ? parseDocument(holder.get(name)) : documentAt(holder, name)
  const operation = event.get('operationType')
  if (typeof operation !== 'string')
    throw new DataError(
      "the value is not one of MongoDB's change events; set publish.full.document.only=false in the source",
    )
  if (/^(drop|rename|dropDatabase)$/.test(operation))
    onLoss?.({
      code: 'CHANGE_NOT_APPLIED',
      subject: record.topic,
      detail: `the sink does not apply a ${operation} of ${record.topic}`,
      remedy: 'Do the same to the copy',
    })
  if (!/^(insert|replace|update|delete)$/.test(operation)) return []
  const id = at(event, 'documentKey')?.get('_id')
  if (id === undefined) throw new DataError('the change event has no documentKey')
  if (operation === 'delete') return [{ kind: 'delete', id }]
  const [document, update] = [at(event, 'fullDocument'), at(event, 'updateDescription')]
  if (document !== undefined) return [{ kind: 'replace', id, document }]
  if (update === undefined) throw new DataError('the change event has neither fullDocument nor updateDescription')
  const itemsOf = (name: string) => [update.get(name) ?? []].flat()
  const sizes = itemsOf('truncatedArrays').flatMap((one) =>
    one instanceof Map ? [[one.get('field'), one.get('newSize')] as const] : [],
  )
  return planPatches(id, sizes, itemsOf('removedFields'), at(update, 'updatedFields') ?? new Map())
}

function differsFromKey(document: BsonDocument, findId: () => Bson): boolean {
  try {
    return keyJson.write(findId()) !== keyJson.write(document.get('_id') ?? null)
  } catch (error) {
    // The document does not need its key, and a tombstone with such a key is rejected.
    if (error instanceof DataError) return false
    throw error
  }
}

function planDocumentEvent(
  { key }: SinkRecord,
  { kind, value: after, differences: update = null }: Change,
): DocumentWrite[] {
  const idJson = valueAt(key, 'id')
  if (typeof idJson !== 'string') throw new DataError('the key of a MongoDB change event has to have the string id')
  const id = parseExtendedJson(idJson)
  if (kind === 'delete') return [{ kind: 'delete', id }]
  if (after !== null || update === null) return [{ kind: 'replace', id, document: parseDocument(after) }]
  const itemsOf = (name: string): ConnectValue[] => [valueAt(update, name) ?? []].flat()
  const sizes = itemsOf('truncatedArrays').map((array) => [valueAt(array, 'field'), valueAt(array, 'size')] as const)
  return planPatches(id, sizes, itemsOf('removedFields'), parseDocument(valueAt(update, 'updatedFields') ?? '{}'))
}

function planPatches(
  id: Bson,
  arraySizes: readonly (readonly [field: unknown, size: unknown])[],
  removed: readonly unknown[],
  updated: BsonDocument,
): DocumentWrite[] {
  const slice = (size: unknown) => new Map<string, Bson>().set('$each', []).set('$slice', Number(size))
  // One update cannot both shorten an array and set one of its elements.
  return Object.entries<BsonDocument>({
    $push: new Map(arraySizes.map(([field, size]) => [String(field), slice(size)])),
    $unset: new Map(removed.map((path) => [String(path), ''])),
    $set: updated,
  }).flatMap((entry) => (entry[1].size === 0 ? [] : [{ kind: 'patch', id, document: new Map([entry]) }]))
}

/** The columns of the row's key become the `_id`, and the others become fields. */
function planRowEvent(record: SinkRecord, change: Change, settings: MongoSinkSettings): DocumentWrite {
  const { kind, schema, value: row } = change
  if (kind === 'truncate') return { kind: 'truncate', id: null }
  const id = toDocument(record.keySchema, record.key, 'key')
  if (kind === 'delete') return { kind: 'delete', id }
  if (schema?.fields === undefined)
    throw new DataError('the events of a table need schemas, which identify decimals, bytes and unchanged large values')
  const document = toDocument(schema, row, 'row')
  const placeholder = placeholderBytes(settings['unavailable.value.placeholder'])
  const kept = compileUnchanged(schema, placeholder)(row as Struct)
  for (const name of [...id.keys(), ...kept]) document.delete(name)
  if (document.has('_id'))
    throw new DataError(
      'the column _id conflicts with the document ID, which comes from the record key; rename it with a transform',
    )
  if (kept.length === 0) return { kind: 'replace', id, document: document.set('_id', id) }
  if (change.cause !== 'update' || [...document.keys()].some((name) => name.includes('.')))
    throw new DataError(
      `column ${kept[0]}: the event has only the placeholder for this unchanged large (TOAST) value. In the source, set REPLICA IDENTITY FULL or add ReselectColumnsPostProcessor`,
    )
  return { kind: 'patch', id, document: new Map([['$set', document]]) }
}
