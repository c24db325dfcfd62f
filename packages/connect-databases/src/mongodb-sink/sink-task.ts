import {
  ConnectError,
  DataError,
  type PartitionOffset,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@ottla/connect'
import { CopyCore, type CopyWriter } from '@ottla/connect/internal/changes'
import { assert, pushAll } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import type { ClientSession, Document, MongoClient } from 'mongodb'
import type { Bson } from '../mongodb/bson.ts'
import { classifyError, type Driver, toDriverDocument, toDriverValue } from '../mongodb/driver.ts'
import { keyJson } from '../mongodb/json-writer.ts'
import { isTransient } from '../sql/sql-error.ts'
import { type DocumentWrite, isEvent, planChanges } from './document-changes.ts'
import type { MongoSinkSettings } from './sink-settings.ts'
import { parseTopicSettings } from './topic-settings.ts'

const DOCUMENT_BYTES_MAX = 16 * 2 ** 20
const STATEMENTS_MAX = 1000
/** The errors of an update whose paths do not fit the document: BadValue and PathNotViable. */
const MISMATCH_CODES = [2, 28]
const DUPLICATE_KEY = 11000
/** The errors that a document's own names, values or size cause. Any other may reject valid documents too. */
const RECORD_CODES = [
  2,
  9,
  14,
  15,
  22,
  28,
  40,
  52,
  53,
  55,
  56,
  57,
  66,
  121,
  171,
  10334,
  DUPLICATE_KEY,
  16755,
  17280,
  17419,
  17420,
]

interface Write {
  readonly record: SinkRecord
  readonly change: DocumentWrite
  readonly command: 'insert' | 'update' | 'delete'
  readonly statement: Document
  readonly sizeBytes: number
  /** A sharded collection changes a document's shard key only in a transaction, and one document at a time. */
  readonly needsTransaction?: boolean
}

interface Target {
  readonly database: string
  readonly collection: string
  readonly writes: Write[]
}

/**
 * Writes each batch in order before `put` returns. It sends write commands itself, because the driver's bulk API takes
 * only plain objects, which reorder numeric keys.
 */
export class MongoSinkTask implements SinkTask {
  readonly needsKeyOrder = true
  readonly identifiesByOffset: boolean
  readonly #driver: Driver
  readonly #client: MongoClient
  readonly #settings: MongoSinkSettings
  readonly #topicSettings: ReadonlyMap<string, MongoSinkSettings>
  readonly #context: SinkContext
  readonly #core: CopyCore

  constructor(driver: Driver, client: MongoClient, settings: MongoSinkSettings, context: SinkContext) {
    this.#topicSettings = parseTopicSettings(settings, context.properties)
    this.identifiesByOffset = [settings, ...this.#topicSettings.values()].some((one) =>
      one['document.id.strategy'].endsWith('KafkaMetaDataStrategy'),
    )
    this.#driver = driver
    this.#client = client
    this.#settings = settings
    this.#context = context
    const tolerance = settings['mongo.errors.tolerance']
    this.#core = new CopyCore(context, {
      identifiesByOffset: this.identifiesByOffset,
      missingRowTimeoutMs: settings['missing.row.timeout.ms'],
      onBadRecord: tolerance === '' ? 'report-if-kept' : tolerance === 'none' ? 'fail' : 'warn',
    })
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    try {
      await this.#core.write(records, this.#createWriter())
    } catch (cause) {
      const error = classifyError(this.#driver, cause)
      throw isTransient(error) ? new RetriableError(error.message, { cause: error }) : error
    }
  }

  preCommit(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return this.#core.limitOffsets(offsets)
  }

  close(partitions: readonly TopicPartition[]): void {
    this.#core.close(partitions)
  }

  stop(): Promise<void> {
    return this.#client.close()
  }

  #createWriter(): CopyWriter {
    const targets = new Map<string, Target>()
    const createId = () => ({ type: 'oid', value: new this.#driver.ObjectId().toHexString() }) as const
    const onLoss = (gap: Gap) => this.#context.reportGap?.(gap)
    const settingsOf = ({ topic }: SinkRecord) => this.#topicSettings.get(topic) ?? this.#settings
    const collectionOf = (record: SinkRecord) => settingsOf(record).collection || record.topic
    const nameOf = (record: SinkRecord) => `${settingsOf(record).database}.${collectionOf(record)}`
    return {
      isEvent: (record) => isEvent(record, settingsOf(record)),
      targets: { nameOf, locate: (record) => ({ id: nameOf(record) }) },
      add: (record, change) => {
        const [name, settings] = [nameOf(record), settingsOf(record)]
        const writes = planChanges(record, change, settings, createId, onLoss).map((one) => this.#toWrite(record, one))
        if (targets.has(name)) pushAll(targets.get(name)!.writes, writes)
        else targets.set(name, { database: settings.database, collection: collectionOf(record), writes })
      },
      flush: async () => {
        for (const [name, target] of targets) while (target.writes.length > 0) await this.#writeNext(name, target)
      },
      classify: (cause) => ({ error: classifyError(this.#driver, cause) }),
    }
  }

  #toWrite(record: SinkRecord, change: DocumentWrite): Write {
    const { kind } = change
    // $eq keeps an ID such as {"$ne": 1} from acting as a query.
    const equals = (value: Bson) => ({ $eq: toDriverValue(this.#driver, value) })
    const byFilter =
      change.filter && Object.fromEntries(Array.from(change.filter, ([name, value]) => [name, equals(value)]))
    const q = kind === 'truncate' ? {} : (byFilter ?? { _id: equals(change.id) })
    const sized = (command: Write['command'], statement: Document) => ({
      record,
      change,
      command,
      statement,
      sizeBytes: this.#measure(statement),
    })
    if (!('document' in change)) return sized('delete', { q, limit: byFilter ? 1 : 0 })
    // A replacement that started with a name such as $set would act as an update.
    const document = toDriverDocument(
      this.#driver,
      kind === 'patch' || byFilter ? change.document : new Map([['_id', change.id], ...change.document]),
    )
    if (kind === 'insert') return sized('insert', document)
    if (change.hasTimes) {
      const now = new Date(this.#context.platform.clock.now())
      const u = { $set: (document as Map<string, unknown>).set('_modifiedTS', now), $setOnInsert: { _insertedTS: now } }
      return sized('update', { q, u, upsert: true })
    }
    const hasDollarName = kind === 'replace' && [...change.document.keys()].some((name) => name[0] === '$')
    const u =
      kind === 'merge' ? { $set: document } : hasDollarName ? [{ $replaceWith: { $literal: document } }] : document
    return sized('update', { q, u, upsert: kind !== 'patch' })
  }

  /** Serializing a statement also finds invalid names while it is known which record has them. */
  #measure(statement: Document): number {
    try {
      const { length } = this.#driver.BSON.serialize(statement)
      if (length <= DOCUMENT_BYTES_MAX) return length
      // The server allows a command to be a little larger than its document.
      if (statement.u instanceof Map && this.#driver.BSON.serialize(statement.u).length <= DOCUMENT_BYTES_MAX)
        return length
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
    throw new DataError('the document is larger than 16 MB')
  }

  /** Sends one command, and removes the writes that it has dealt with. */
  async #writeNext(namespace: string, target: Target): Promise<void> {
    const { writes } = target
    const { blocked, missing } = this.#core
    const run = writes.slice(0, this.#countRun(writes))
    const { change, record } = run[0]!
    if (change.kind === 'patch' && blocked.queueBehind(rowOf(namespace, run[0]!))) return void writes.shift()
    const result = await this.#send(target, run)
    const failure = result.writeConcernError ?? result.writeErrors?.[0]
    const error = failure && classifyError(this.#driver, new this.#driver.MongoServerError(failure))
    if (result.writeConcernError || isTransient(error)) throw error
    if (change.kind === 'patch' && (failure ? MISMATCH_CODES.includes(failure.code) : result.n === 0)) {
      this.#context.logger.warn(
        { collection: namespace, offset: record.originalOffset },
        'skipped a partial update of a missing or different document',
      )
      blocked.settle(rowOf(namespace, run[0]!))
      missing.add(namespace, keyJson.write(change.id), record)
      return void writes.shift()
    }
    assert(!failure || failure.index < run.length, 'a rejected write would count as written')
    for (const done of writes.splice(0, failure?.index ?? run.length)) {
      if (done.record !== writes[0]?.record) this.#core.settle(done.record)
      if (done.record !== writes[0]?.record && !blocked.isEmpty) blocked.settle(rowOf(namespace, done))
      if (done.change.kind !== 'patch' && !missing.isEmpty) missing.settle(namespace, rowOf(namespace, done).key)
    }
    if (failure) await this.#handleRejection(namespace, target, failure)
  }

  async #handleRejection(namespace: string, target: Target, { code, errmsg }: Document): Promise<void> {
    const write = target.writes.shift()!
    const { record, change } = write
    if (code === DUPLICATE_KEY && this.#settings['change.data.capture.handler'] !== '') {
      const wasBlocked = this.#core.blocked.add(rowOf(namespace, write), errmsg)
      // Two documents that have swapped their values block each other until the outdated form of one is gone.
      if (wasBlocked && change.kind === 'replace')
        await this.#send(target, [this.#toWrite(record, { kind: 'delete', id: change.id })])
    } else if (/shard key/i.test(errmsg) && !write.needsTransaction)
      target.writes.unshift({ ...write, needsTransaction: true })
    else if (RECORD_CODES.includes(code) || /shape \{_id/.test(errmsg)) {
      await this.#core.reject(record, { error: new DataError(errmsg) })
      this.#core.blocked.settle(rowOf(namespace, write))
    } else throw new ConnectError(`${namespace} rejects writes: ${errmsg}. Fix the collection, and restart the task`)
  }

  async #send({ database, collection }: Target, run: readonly Write[]): Promise<Document> {
    const { command, needsTransaction } = run[0]!
    const { w = 'majority', j, wtimeout } = this.#client.writeConcern ?? {}
    const db = this.#client.db(database)
    const body = {
      [command]: collection,
      [command === 'insert' ? 'documents' : `${command}s`]: run.map(({ statement }) => statement),
    }
    if (!needsTransaction) return db.command({ ...body, writeConcern: { w, j, wtimeout } }, { ignoreUndefined: true })
    const write = async (session: ClientSession) => {
      const result = await db.command(body, { session })
      if (result.writeErrors) await session.abortTransaction()
      return result
    }
    return this.#client.withSession((session) => session.withTransaction(write, { writeConcern: { w } }))
  }

  /** Returns how many of the first writes fit into one command. A patch goes alone, to see whether it found its document. */
  #countRun(writes: readonly Write[]): number {
    const countMax = Math.min(this.#settings['max.batch.size'] || STATEMENTS_MAX, STATEMENTS_MAX)
    let totalBytes = 0
    const end = writes.findIndex(({ command, change, sizeBytes, needsTransaction }, index) => {
      totalBytes += sizeBytes
      return (
        index === countMax ||
        needsTransaction ||
        command !== writes[0]!.command ||
        change.kind === 'patch' ||
        totalBytes > DOCUMENT_BYTES_MAX
      )
    })
    return end < 0 ? writes.length : Math.max(1, end)
  }
}

function rowOf(table: string, { record, change }: Write) {
  return { record, table, key: change.kind === 'truncate' ? undefined : keyJson.write(change.id) }
}
