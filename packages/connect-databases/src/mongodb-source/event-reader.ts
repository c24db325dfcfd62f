/** Opens the change stream, and the cursors that present existing documents as its events. */
import { JavaPattern } from '@ottla/java-compat/regex'
import type { Document, MongoClient } from 'mongodb'
import { BatchCursor } from '../cdc/mongodb/batch-cursor.ts'
import { splitNamespace } from '../cdc/mongodb/collection-filter.ts'
import { readBson } from '../mongodb/bson.ts'
import { type Driver, toDriverDocument } from '../mongodb/driver.ts'
import { parseDocument } from '../mongodb/json-parser.ts'
import { updateJson } from '../mongodb/json-writer.ts'
import { type MongoSourceSettings, parsePipeline, parseStartTime } from './source-settings.ts'

const WAIT_MS = 250

export class EventReader {
  readonly client: MongoClient
  readonly #driver: Driver
  readonly #settings: MongoSourceSettings

  constructor(driver: Driver, settings: MongoSourceSettings) {
    this.client = new driver.MongoClient(settings['connection.uri'])
    this.#driver = driver
    this.#settings = settings
  }

  /** Returns the resume token of the present moment, or of the time that the settings name, as JSON. */
  async findStart(isFirst: boolean): Promise<string> {
    const { database, collection, 'startup.mode.timestamp.start.at.operation.time': time } = this.#settings
    const hasTime = isFirst && time !== '' && this.#settings['startup.mode'] === 'timestamp'
    const $changeStream = {
      ...this.#scope,
      ...(hasTime && { startAtOperationTime: new this.#driver.Timestamp(parseStartTime(time)) }),
    }
    const db = this.client.db(database || 'admin')
    const { cursor } = await db.command(
      { aggregate: collection || 1, pipeline: [{ $changeStream }], cursor: { batchSize: 0 } },
      { useBigInt64: true },
    )
    await db.command({ killCursors: splitNamespace(cursor.ns).name, cursors: [cursor.id] })
    return this.formatToken(cursor.postBatchResumeToken)
  }

  formatToken(token: object): string {
    return updateJson.write(readBson(this.#driver.BSON.serialize(token) as Buffer))
  }

  /** Unlike `resumeAfter`, `startAfter` also continues after the watched collection was dropped. */
  openStream(token: string, splitsEvents: boolean): BatchCursor {
    const settings = this.#settings
    const after = settings['publish.full.document.only'] ? 'updateLookup' : settings['change.stream.full.document']
    const before = settings['change.stream.full.document.before.change']
    const $changeStream = {
      ...this.#scope,
      startAfter: toDriverDocument(this.#driver, parseDocument(token)),
      ...(after !== '' && { fullDocument: after }),
      ...(before !== '' && before !== 'default' && { fullDocumentBeforeChange: before }),
      ...(settings['change.stream.show.expanded.events'] && { showExpandedEvents: true }),
    }
    const db = this.client.db(settings.database || 'admin')
    const target = settings.collection === '' ? db : db.collection(settings.collection)
    const options = { ...this.#options, maxAwaitTimeMS: WAIT_MS }
    const stages = [
      { $changeStream },
      ...this.#stages(settings.pipeline),
      ...(splitsEvents ? [{ $changeStreamSplitLargeEvent: {} }] : []),
    ]
    return new BatchCursor(target.aggregate<Buffer>(stages, options))
  }

  /** Lists the collections to copy, each as database.collection. */
  async listCollections(): Promise<string[]> {
    const { database, collection, 'startup.mode.copy.existing.namespace.regex': regex } = this.#settings
    const all = collection ? [`${database}.${collection}`] : (await this.#list()).map(({ name }) => name)
    const pattern = new JavaPattern(`.*(?:${regex}).*`)
    return all.filter((name) => pattern.matches(name)).sort()
  }

  /** Lists the time series in the connector's scope. They have no change events. */
  async listTimeSeries(): Promise<string[]> {
    return (await this.#list()).flatMap(({ name, type }) => (type === 'timeseries' ? name : []))
  }

  /** Whether the server can split large events, and the user's pipeline does not do so already. */
  async canSplitEvents(): Promise<boolean> {
    const [major, , patch] = (await this.client.db('admin').command({ buildInfo: 1 })).versionArray
    return (
      (major > 6 || (major === 6 && patch >= 9)) && !this.#settings.pipeline.includes('$changeStreamSplitLargeEvent')
    )
  }

  async #list(): Promise<{ name: string; type: string | undefined }[]> {
    const { database, collection } = this.#settings
    const databases = database
      ? [database]
      : (await this.client.db().admin().listDatabases({ nameOnly: true })).databases
          .map(({ name }) => name)
          .filter((name) => !['admin', 'config', 'local'].includes(name))
    const all = []
    for (const one of databases) {
      const listed = this.client
        .db(one)
        .listCollections(collection ? { name: collection } : {}, { nameOnly: true, authorizedCollections: true })
      for await (const { name, type } of listed)
        if (!name.startsWith('system.')) all.push({ name: `${one}.${name}`, type })
    }
    return all
  }

  /** It reads from the primary, which has every change from before the stream's start. */
  openCopy(namespace: string): BatchCursor {
    const settings = this.#settings
    const { schema: db, name: coll } = splitNamespace(namespace)
    const newRoot = {
      _id: { _id: '$_id', copyingData: { $literal: true } },
      operationType: 'insert',
      ns: { $literal: { db, coll } },
      documentKey: { _id: '$_id' },
      fullDocument: '$$ROOT',
    }
    const pipeline = [
      ...this.#stages(settings['startup.mode.copy.existing.pipeline']),
      { $replaceRoot: { newRoot } },
      ...this.#stages(settings.pipeline),
    ]
    const options = {
      ...this.#options,
      allowDiskUse: settings['startup.mode.copy.existing.allow.disk.use'],
      readPreference: 'primary',
    } as const
    return new BatchCursor(this.client.db(db).collection(coll).aggregate<Buffer>(pipeline, options))
  }

  get #scope(): Document {
    return this.#settings.database === '' ? { allChangesForCluster: true } : {}
  }

  get #options() {
    const { collation, 'batch.size': size, 'poll.max.batch.size': sizeMax } = this.#settings
    return {
      raw: true,
      batchSize: Math.min(size || sizeMax, sizeMax),
      ...(collation !== '' && { collation: JSON.parse(updateJson.write(parseDocument(collation))) }),
    }
  }

  #stages(json: string): Document[] {
    return parsePipeline(json).map((stage) => toDriverDocument(this.#driver, stage))
  }
}
