import {
  DataError,
  type PartitionOffset,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@ottla/connect'
import type { Document, MongoClient } from 'mongodb'
import { classifyError, type Driver, toDriverDocument, toDriverValue } from '../mongodb/driver.ts'
import { keyJson } from '../mongodb/json-writer.ts'
import { MissingRows } from '../sql/missing-rows.ts'
import { isTransient } from '../sql/sql-error.ts'
import { type Change, planChanges } from './document-changes.ts'
import type { MongoSinkSettings } from './sink-settings.ts'

const DOCUMENT_BYTES_MAX = 16 * 2 ** 20
const STATEMENTS_MAX = 1000
/** The errors of an update whose paths do not fit the document: BadValue and PathNotViable. */
const MISMATCH_CODES = [2, 28]

interface Write {
  readonly record: SinkRecord
  readonly change: Change
  readonly command: 'insert' | 'update' | 'delete'
  readonly statement: Document
  readonly sizeBytes: number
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
  readonly #driver: Driver
  readonly #client: MongoClient
  readonly #settings: MongoSinkSettings
  readonly #context: SinkContext
  readonly #missing: MissingRows
  /** The records that are already written or reported. They are skipped when the worker retries their batch. */
  readonly #settled = new Set<SinkRecord>()

  constructor(driver: Driver, client: MongoClient, settings: MongoSinkSettings, context: SinkContext) {
    this.#driver = driver
    this.#client = client
    this.#settings = settings
    this.#context = context
    this.#missing = new MissingRows(settings['missing.row.timeout.ms'], context)
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    try {
      for (const [namespace, target] of await this.#plan(records))
        while (target.writes.length > 0) await this.#writeNext(namespace, target)
    } catch (cause) {
      const error = classifyError(this.#driver, cause)
      throw isTransient(error) ? new RetriableError(error.message, { cause: error }) : error
    }
    this.#settled.clear()
    this.#missing.throwIfOverdue()
  }

  preCommit(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return this.#missing.limitOffsets(offsets)
  }

  close(partitions: readonly TopicPartition[]): void {
    this.#missing.release(partitions)
  }

  stop(): Promise<void> {
    return this.#client.close()
  }

  async #plan(records: readonly SinkRecord[]): Promise<Map<string, Target>> {
    const targets = new Map<string, Target>()
    const createId = () => ({ type: 'oid', value: new this.#driver.ObjectId().toHexString() }) as const
    for (const record of records.filter((one) => !this.#settled.has(one))) {
      const nameOf = (part: 'database' | 'collection') =>
        this.#context.properties[`topic.override.${record.topic}.${part}`] || this.#settings[part] || record.topic
      const [database, collection] = [nameOf('database'), nameOf('collection')]
      const target = targets.get(`${database}.${collection}`) ?? { database, collection, writes: [] }
      targets.set(`${database}.${collection}`, target)
      try {
        target.writes.push(
          ...planChanges(record, this.#settings, createId).map((change) => this.#toWrite(record, change)),
        )
      } catch (cause) {
        const error = classifyError(this.#driver, cause)
        if (!(error instanceof DataError)) throw error
        await this.#report(record, error.message)
      }
    }
    return targets
  }

  #toWrite(record: SinkRecord, change: Change): Write {
    const { kind } = change
    // $eq keeps an ID such as {"$ne": 1} from acting as a query.
    const q = kind === 'truncate' ? {} : { _id: { $eq: toDriverValue(this.#driver, change.id) } }
    const sized = (command: Write['command'], statement: Document) => ({
      record,
      change,
      command,
      statement,
      sizeBytes: this.#measure(statement),
    })
    if (!('document' in change)) return sized('delete', { q, limit: 0 })
    // A replacement that started with a name such as $set would act as an update.
    const document = toDriverDocument(
      this.#driver,
      kind === 'patch' ? change.document : new Map([['_id', change.id], ...change.document]),
    )
    if (kind === 'insert') return sized('insert', document)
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
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
    throw new DataError('the document is larger than 16 MB')
  }

  /** Sends one command, and removes the writes that it has dealt with. */
  async #writeNext(namespace: string, { database, collection, writes }: Target): Promise<void> {
    const run = writes.slice(0, this.#countRun(writes))
    const { command, change, record } = run[0]!
    const { w = 'majority', j, wtimeout } = this.#client.writeConcern ?? {}
    const statements = { [command === 'insert' ? 'documents' : `${command}s`]: run.map(({ statement }) => statement) }
    const result = await this.#client
      .db(database)
      .command({ [command]: collection, ...statements, writeConcern: { w, j, wtimeout } }, { ignoreUndefined: true })
    const failure = result.writeConcernError ?? result.writeErrors?.[0]
    const error = failure && classifyError(this.#driver, new this.#driver.MongoServerError(failure))
    if (result.writeConcernError || isTransient(error)) throw error
    if (change.kind === 'patch' && (failure ? MISMATCH_CODES.includes(failure.code) : result.n === 0)) {
      this.#context.logger.warn(
        { collection: namespace, offset: record.originalOffset },
        'skipped a partial update of a missing or different document',
      )
      this.#missing.add(namespace, keyJson.write(change.id), record)
      return void writes.shift()
    }
    for (const done of writes.splice(0, failure?.index ?? run.length)) {
      const { kind, id } = done.change
      if (done.record !== writes[0]?.record) this.#settled.add(done.record)
      if (kind !== 'patch' && !this.#missing.isEmpty)
        this.#missing.settle(namespace, kind === 'truncate' ? undefined : keyJson.write(id))
    }
    if (failure) await this.#report(writes.shift()!.record, failure.errmsg)
  }

  /** Returns how many of the first writes fit into one command. A patch goes alone, to see whether it found its document. */
  #countRun(writes: readonly Write[]): number {
    const countMax = Math.min(this.#settings['max.batch.size'] || STATEMENTS_MAX, STATEMENTS_MAX)
    let totalBytes = 0
    const end = writes.findIndex(({ command, change, sizeBytes }, index) => {
      totalBytes += sizeBytes
      return (
        index === countMax ||
        command !== writes[0]!.command ||
        change.kind === 'patch' ||
        totalBytes > DOCUMENT_BYTES_MAX
      )
    })
    return end < 0 ? writes.length : Math.max(1, end)
  }

  async #report(record: SinkRecord, problem: string): Promise<void> {
    const error = new DataError(
      `the record at ${record.originalTopic}-${record.originalPartition}, offset ${record.originalOffset} cannot be written: ${problem}`,
    )
    if (!this.#context.canReportErrors) throw error
    await this.#context.reportError(record, error)
    this.#settled.add(record)
  }
}
