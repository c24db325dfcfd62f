/** Decides what each record does to a collection. */
import { type ConnectValue, DataError, type SinkRecord, uniqueTopicOf } from '@ottla/connect'
import { placeholderBytes, placeholderTest } from '@ottla/connect/formats'
import { fieldSchemaOf, isEnvelope, type OnLoss, valueAt } from '../cdc/transforms/change-record.ts'
import type { Bson, BsonDocument } from '../mongodb/bson.ts'
import { parseDocument, parseExtendedJson } from '../mongodb/json-parser.ts'
import { keyJson } from '../mongodb/json-writer.ts'
import { toDocument } from './connect-bson.ts'
import type { MongoSinkSettings } from './sink-settings.ts'

/** The `document` of a patch has update operators. A patch cannot create its document. */
export type Change =
  | { readonly kind: 'insert' | 'replace' | 'merge' | 'patch'; readonly id: Bson; readonly document: BsonDocument }
  | { readonly kind: 'delete' | 'truncate'; readonly id: Bson }

export function planChanges(
  record: SinkRecord,
  settings: MongoSinkSettings,
  createId: () => Bson,
  onLoss?: OnLoss,
): Change[] {
  const handler = settings['change.data.capture.handler']
  if (handler === '') return planDocument(record, settings, createId, onLoss)
  // The delete event before a tombstone may have been compacted away.
  const op = (record.value ?? null) === null ? 'd' : valueAt(record.value, 'op')
  if (op !== 'd' && !isEnvelope(record)) throw new DataError("the value is not one of Debezium's change events")
  return handler.includes('.rdbms.') ? [planRowEvent(record, op, settings)] : planDocumentEvent(record, op)
}

function planDocument(
  record: SinkRecord,
  settings: MongoSinkSettings,
  createId: () => Bson,
  onLoss?: OnLoss,
): Change[] {
  const strategy = settings['document.id.strategy'].split('.').at(-1)
  const findId = (document?: BsonDocument): Bson => {
    if (strategy === 'BsonOidStrategy') return createId()
    if (strategy === 'KafkaMetaDataStrategy')
      return `${uniqueTopicOf(record)}#${record.originalPartition}#${record.originalOffset}`
    const holder = strategy === 'ProvidedInValueStrategy' ? document : toDocument(record.keySchema, record.key, 'key')
    const id = strategy === 'FullKeyStrategy' ? holder : holder?.get('_id')
    if (id === undefined || id === null) throw new DataError(`the record has no _id for ${strategy}`)
    return id
  }
  if ((record.value ?? null) === null) {
    if (settings['delete.on.null.values']) return [{ kind: 'delete', id: findId() }]
    throw new DataError('the value is null; set delete.on.null.values=true, or filter out tombstones')
  }
  const document = toDocument(record.valueSchema, record.value, 'value')
  if (!document.has('_id') || settings['document.id.strategy.overwrite.existing']) document.set('_id', findId(document))
  else if (settings['delete.on.null.values'] && record.key !== null && differsFromKey(document, findId))
    onLoss?.({
      code: 'CHANGE_MAYBE_NOT_APPLIED',
      subject: record.topic,
      detail: `the documents of ${record.topic} keep an _id that differs from their key, so tombstones do not delete them`,
      remedy: 'Set document.id.strategy.overwrite.existing=true, and rebuild the copy',
    })
  const placeholder = settings['unavailable.value.placeholder']
  if (placeholder !== '' && [...document.values()].includes(placeholder))
    onLoss?.({ code: 'LARGE_VALUE_LOST', subject: record.topic })
  const model = settings['writemodel.strategy']
  return [
    {
      kind: model.includes('InsertOne') ? 'insert' : model.includes('UpdateOne') ? 'merge' : 'replace',
      id: document.get('_id')!,
      document,
    },
  ]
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

function planDocumentEvent({ key, value }: SinkRecord, op: ConnectValue): Change[] {
  const idJson = valueAt(key, 'id')
  if (typeof idJson !== 'string') throw new DataError('the key of a MongoDB change event has to have the string id')
  const id = parseExtendedJson(idJson)
  if (op === 'd') return [{ kind: 'delete', id }]
  const [after, update] = [valueAt(value, 'after'), valueAt(value, 'updateDescription')]
  if (after !== null || update === null) return [{ kind: 'replace', id, document: parseDocument(after) }]
  const itemsOf = (name: string): ConnectValue[] => [valueAt(update, name) ?? []].flat()
  const slice = (array: ConnectValue) =>
    new Map<string, Bson>().set('$each', []).set('$slice', Number(valueAt(array, 'size')))
  // One update cannot both shorten an array and set one of its elements.
  return Object.entries<BsonDocument>({
    $push: new Map(itemsOf('truncatedArrays').map((array) => [String(valueAt(array, 'field')), slice(array)])),
    $unset: new Map(itemsOf('removedFields').map((path) => [String(path), ''])),
    $set: parseDocument(valueAt(update, 'updatedFields') ?? '{}'),
  }).flatMap((entry) => (entry[1].size === 0 ? [] : [{ kind: 'patch', id, document: new Map([entry]) }]))
}

/** The columns of the row's key become the `_id`, and the others become fields. */
function planRowEvent(record: SinkRecord, op: ConnectValue, settings: MongoSinkSettings): Change {
  if (op === 't') return { kind: 'truncate', id: null }
  const id = toDocument(record.keySchema, record.key, 'key')
  if (op === 'd') return { kind: 'delete', id }
  const [schema, row] = [fieldSchemaOf(record.valueSchema, 'after'), valueAt(record.value, 'after')]
  if (schema?.fields === undefined)
    throw new DataError('the events of a table need schemas, which identify decimals, bytes and unchanged large values')
  const document = toDocument(schema, row, 'row')
  const placeholder = placeholderBytes(settings['unavailable.value.placeholder'])
  const kept = schema.fields
    .filter((field) => placeholderTest(field.schema, placeholder)?.(valueAt(row, field.name)))
    .map(({ name }) => name)
  for (const name of [...id.keys(), ...kept]) document.delete(name)
  if (document.has('_id'))
    throw new DataError(
      'the column _id conflicts with the document ID, which comes from the record key; rename it with a transform',
    )
  if (kept.length === 0) return { kind: 'replace', id, document: document.set('_id', id) }
  if (op !== 'u' || [...document.keys()].some((name) => name.includes('.')))
    throw new DataError(
      `column ${kept[0]}: the event has only the placeholder for this unchanged large (TOAST) value. In the source, set REPLICA IDENTITY FULL or add ReselectColumnsPostProcessor`,
    )
  return { kind: 'patch', id, document: new Map([['$set', document]]) }
}
