import { randomUUID } from 'node:crypto'
import { type ConnectHeader, type ConnectSchema, DataError, int64, schemas, type TaskContext } from '@ottla/connect'
import { type Bson, type BsonDocument, documentAt } from '../../mongodb/bson.ts'
import { looksLikeWrapper } from '../../mongodb/json-parser.ts'
import { documentJson, keyJson, updateJson } from '../../mongodb/json-writer.ts'
import { type ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import { sourceSchemaOf, transactionBlockSchema } from '../events/envelope.ts'
import { adjustSchemaName, nameTopic, type TableTopic } from '../events/names.ts'
import type { TableId } from '../events/table-selection.ts'
import { CollectionFilter, splitNamespace } from './collection-filter.ts'
import { FieldRules } from './field-rules.ts'
import { MONGODB_DEBEZIUM_VERSION, type MongodbSettings } from './mongodb-settings.ts'

const COLLECTIONS_CACHED_MAX = 10_000
const optional = { optional: true }
const named = (name: string) => ({ name: `io.debezium.connector.mongodb.changestream.${name}`, version: 1 })
const json = schemas.string({ ...optional, name: 'io.debezium.data.Json', version: 1 })
const truncation = schemas.struct({ field: schemas.string(), size: schemas.int32() }, named('truncatedarray'))

const envelopeFields = {
  before: json,
  after: json,
  updateDescription: schemas.struct(
    {
      removedFields: schemas.array(schemas.string(), optional),
      updatedFields: json,
      truncatedArrays: schemas.array(truncation, optional),
    },
    { ...optional, ...named('updatedescription') },
  ),
  source: sourceSchemaOf(
    'io.debezium.connector.mongo.Source',
    {
      collection: schemas.string(),
      ord: schemas.int32(),
      lsid: schemas.string(optional),
      txnNumber: schemas.int64(optional),
      wallTime: schemas.int64(optional),
    },
    3,
  ),
  op: schemas.string(optional),
  ts_ms: schemas.int64(optional),
  transaction: transactionBlockSchema,
}

export interface CapturedCollection extends TableId, TableTopic {
  readonly namespace: string
  readonly keySchema: ConnectSchema
  readonly valueSchema: ConnectSchema
  readonly rules: FieldRules
}

/** A change, or a document of a snapshot. */
export interface DocumentChange {
  readonly op: string
  readonly id: Bson
  readonly timeMs: number
  readonly ord: number
  readonly before?: BsonDocument | undefined
  readonly after?: BsonDocument | undefined
  readonly update?: BsonDocument | undefined
  readonly snapshot?: string
  readonly wallTime?: number | undefined
  readonly lsid?: string | undefined
  readonly txnNumber?: bigint | undefined
  readonly transactionId?: string | undefined
}

/** Builds Debezium's records for documents. */
export class DocumentEvents extends ChangeEvents {
  readonly filter: CollectionFilter
  readonly #settings: MongodbSettings
  readonly #context: TaskContext
  readonly #headers: readonly ConnectHeader[]
  readonly #collections = new Map<string, CapturedCollection | null>()
  readonly #ambiguous = new WeakSet<CapturedCollection>()

  constructor(settings: MongodbSettings, context: TaskContext) {
    super(settings, context, 'server_id')
    this.filter = new CollectionFilter(settings)
    this.#settings = settings
    this.#context = context
    const headers = {
      connectorLogicalName: settings['topic.prefix'],
      taskId: String(context.taskId),
      connectorName: 'mongodb',
      runId: randomUUID(),
    }
    this.#headers = Object.entries(settings['extended.headers.enabled'] ? headers : {}).map(([name, value]) => ({
      key: `__debezium.context.${name}`,
      schema: schemas.string(),
      value: String(value),
    }))
  }

  /** Returns null if the collection is not captured. */
  collectionOf(namespace: string): CapturedCollection | null {
    let collection = this.#collections.get(namespace)
    if (collection === undefined) {
      if (this.#collections.size >= COLLECTIONS_CACHED_MAX) this.#collections.clear()
      collection = this.filter.has(namespace) ? this.#describe(namespace) : null
      this.#collections.set(namespace, collection)
    }
    return collection
  }

  ofSnapshotDocument(collection: CapturedCollection, after: BsonDocument, snapshot: string, ord = -1): ChangeEvent[] {
    const timeMs = this.#context.platform.clock.now()
    return this.ofDocument(collection, { op: 'r', id: after.get('_id') ?? null, after, snapshot, timeMs, ord })
  }

  ofDocument(collection: CapturedCollection, change: DocumentChange): ChangeEvent[] {
    if (this.#settings['skipped.operations'].includes(change.op)) return []
    try {
      const event = this.#event(collection, change)
      const hasTombstone = change.op === 'd' && this.#settings['tombstones.on.delete']
      return hasTombstone ? [event, { ...event, valueSchema: null, value: null }] : [event]
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      return this.skipOrFail(
        new DataError(`the document ${keyJson.write(change.id)} of ${collection.namespace}: ${error.message}`),
        collection.namespace,
      )
    }
  }

  #event(collection: CapturedCollection, change: DocumentChange): ChangeEvent {
    const { topic, keySchema, valueSchema, keyField, rules } = collection
    const { before, after, update, timeMs, txnNumber, transactionId } = change
    const id = keyJson.write(change.id)
    const check = (part: BsonDocument) => this.#checkAmbiguity(collection, id, part)
    const value = {
      before: before ? documentJson.write(rules.applyToDocument(before)) : null,
      after: after ? documentJson.write(rules.applyToDocument(after), check) : null,
      updateDescription: update ? describeUpdate(update, rules, check) : null,
      source: {
        version: MONGODB_DEBEZIUM_VERSION,
        connector: 'mongodb',
        name: this.#settings['topic.prefix'],
        ts_ms: timeMs,
        snapshot: change.snapshot ?? null,
        db: collection.schema,
        sequence: null,
        ts_us: timeMs * 1000,
        ts_ns: BigInt(timeMs) * 1_000_000n,
        collection: collection.name,
        ord: change.ord,
        lsid: change.lsid ?? null,
        txnNumber: txnNumber === undefined ? null : int64(txnNumber),
        wallTime: change.wallTime ?? null,
      },
      op: change.op,
      ts_ms: this.#context.platform.clock.now(),
      transaction: transactionId === undefined ? null : this.count(collection.namespace, transactionId),
    }
    const key = keyField === undefined ? { id } : { id, [keyField.name]: keyField.value }
    return {
      topic,
      keySchema,
      key,
      valueSchema,
      value,
      headers: this.#headers,
      sourcePartition: this.partition,
      sourceOffset: null,
    }
  }

  #checkAmbiguity(collection: CapturedCollection, id: string, part: BsonDocument): void {
    if (this.#ambiguous.has(collection) || !looksLikeWrapper(part)) return
    this.#ambiguous.add(collection)
    this.#context.reportGap?.({
      code: 'VALUE_AMBIGUOUS',
      subject: collection.namespace,
      detail: `the document ${id} of ${collection.namespace} has a field named ${part.keys().next().value}, which readers of Extended JSON take for a type`,
      remedy: 'Rename such fields, or store their documents as strings',
    })
  }

  #describe(namespace: string): CapturedCollection {
    const id = splitNamespace(namespace)
    const { topic, keyField } = nameTopic(this.#settings, id, 'database')
    this.topics.claim(topic, id)
    const nameOf = (suffix: string) => ({
      name: adjustSchemaName(`${topic}.${suffix}`, this.#settings['schema.name.adjustment.mode']),
    })
    return {
      ...id,
      namespace,
      topic,
      keyField,
      keySchema: schemas.struct(
        { id: schemas.string(), ...(keyField && { [keyField.name]: schemas.string() }) },
        nameOf('Key'),
      ),
      valueSchema: schemas.struct(envelopeFields, nameOf('Envelope')),
      rules: new FieldRules(this.#settings, namespace),
    }
  }
}

function describeUpdate(update: BsonDocument, rules: FieldRules, check: (part: BsonDocument) => void) {
  const updated = documentAt(update, 'updatedFields')
  const removed = ((update.get('removedFields') ?? []) as string[]).flatMap((path) => rules.applyToPath(path) ?? [])
  const truncated = ((update.get('truncatedArrays') ?? []) as BsonDocument[]).flatMap((array) => {
    const field = rules.applyToPath(array.get('field') as string)
    return field === undefined ? [] : [{ field, size: Number(array.get('newSize')) }]
  })
  return {
    removedFields: removed.length > 0 ? removed : null,
    updatedFields: updated ? updateJson.write(rules.applyToUpdate(updated), check) : null,
    truncatedArrays: truncated.length > 0 ? truncated : null,
  }
}
