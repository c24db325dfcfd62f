import {
  ConnectError,
  DataError,
  type PlaceOffset,
  type SourceContext,
  type SourcePosition,
  type SourceRecordInput,
  type SourceTask,
  schemas,
} from '@ottla/connect'
import { type Gap, gapKinds } from '@ottla/platform/gaps'
import type { BatchCursor } from '../cdc/mongodb/batch-cursor.ts'
import { type Bson, type BsonDocument, documentAt, readBson } from '../mongodb/bson.ts'
import { classifyError, type Driver, isPositionLost } from '../mongodb/driver.ts'
import { updateJson } from '../mongodb/json-writer.ts'
import { SplitEvents } from '../mongodb/split-events.ts'
import { withRetrySettings } from '../sql/sql-error.ts'
import { EventReader } from './event-reader.ts'
import { type OutputFormat, outputFormat } from './output-formats.ts'
import type { MongoSourceSettings } from './source-settings.ts'
import { topicNamer } from './topic-names.ts'

/** The offset of MongoDB's connector. `_id` is a resume token as JSON, and `copy` marks an unfinished copy. */
type Offset = { readonly _id: string; readonly copy?: 'true' }

const CHECK_EVERY_MS = 60_000
const RETRY_MS = 1_000
const STRING = schemas.string()
const NOTHING = { schema: null, value: null }

/** Copies the existing documents if it is asked to, and then follows the change stream from before that copy. */
export class MongoSourceTask implements SourceTask {
  readonly #driver: Driver
  readonly #settings: MongoSourceSettings
  readonly #context: SourceContext
  readonly #reader: EventReader
  readonly #partition: SourcePosition
  readonly #key: OutputFormat
  readonly #value: OutputFormat
  readonly #topicOf: ReturnType<typeof topicNamer>
  readonly #isTolerant: boolean
  #offset: Offset | undefined
  #reportedOffset: Offset | undefined
  #cursor: BatchCursor | undefined
  /** The collections that are not completely copied. The cursor reads the first. */
  #uncopied: string[] | undefined
  #heartbeatMs = -Infinity
  #checkAtMs = -Infinity
  #canSplit: boolean | undefined
  #split: SplitEvents | undefined
  readonly #losses: Gap[] = []

  constructor(driver: Driver, settings: MongoSourceSettings, context: SourceContext) {
    const tolerance = settings['mongo.errors.tolerance'] || context.properties['errors.tolerance']
    this.#driver = driver
    this.#settings = settings
    this.#context = context
    this.#partition = { ns: settings['offset.partition.name'] || partitionNameOf(settings) }
    this.#key = outputFormat('key', settings, driver, (loss) => this.#losses.push(loss))
    this.#value = outputFormat('value', settings, driver, (loss) => this.#losses.push(loss))
    this.#topicOf = topicNamer(settings)
    this.#isTolerant = tolerance?.trim().toLowerCase() === 'all'
    this.#reader = new EventReader(driver, settings)
  }

  async poll(): Promise<SourceRecordInput[]> {
    try {
      // The driver connects by itself only once. If that fails, it rejects every later command.
      if (this.#cursor === undefined) await this.#reader.client.connect()
      this.#offset ??= await this.#findStart()
      await this.#reportTimeSeries()
      return await (this.#offset.copy ? this.#copy(this.#offset) : this.#stream(this.#offset))
    } catch (cause) {
      await this.#cursor?.close()
      this.#cursor = undefined
      if (this.#context.signal.aborted) return []
      const error = classifyError(this.#driver, cause)
      // A server that only imitates MongoDB may lack the stage, whatever version it reports.
      if (
        this.#split &&
        /(unrecognized|not supported|unsupported)/i.test(String(error)) &&
        /SplitLargeEvent/.test(String(error))
      ) {
        this.#canSplit = false
        return []
      }
      if (isPositionLost(error)) return this.#skipLostChanges(error)
      throw withRetrySettings(error, { retryDelayMs: RETRY_MS })
    }
  }

  /** Moves the stored offset past the changes that have no record, so that it stays within the oplog. */
  currentOffsets(): PlaceOffset[] {
    const offset = this.#offset
    if (offset === undefined || offset === this.#reportedOffset) return []
    this.#reportedOffset = offset
    return [{ partition: this.#partition, offset }]
  }

  stop(): Promise<void> {
    return this.#reader.client.close()
  }

  async #findStart(): Promise<Offset> {
    const stored = await this.#context.offsetOf(this.#partition)
    const copies = this.#settings['startup.mode'] === 'copy_existing' && (stored === null || 'copy' in stored)
    // During a copy, the Java connector stores a document's ID instead of a token.
    const hasToken = typeof stored?._id === 'string' && !stored._id.includes('"copyingData"')
    const token = hasToken ? String(stored._id) : await this.#reader.findStart(true)
    const offset: Offset = { _id: token, ...(copies && { copy: 'true' }) }
    if (!hasToken) await this.#context.storeOffset?.({ partition: this.#partition, offset })
    return offset
  }

  async #reportTimeSeries(): Promise<void> {
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (nowMs < this.#checkAtMs) return
    // A pipeline may leave the collection out on purpose.
    const code = this.#settings.collection ? 'CHANGES_NOT_LOGGED' : 'CHANGES_MAYBE_MISSED'
    const remedy = 'Write the data to an ordinary collection too, or acknowledge the gap if its changes are not needed'
    for (const subject of await this.#reader.listTimeSeries())
      this.#context.reportGap?.({
        code,
        subject,
        detail: `${subject} is a time series, which has no change events`,
        remedy,
      })
    this.#checkAtMs = nowMs + CHECK_EVERY_MS
  }

  async #copy(offset: Offset): Promise<SourceRecordInput[]> {
    this.#uncopied ??= await this.#reader.listCollections()
    const [namespace] = this.#uncopied
    if (namespace === undefined) {
      this.#offset = { _id: offset._id }
      return []
    }
    this.#cursor ??= this.#reader.openCopy(namespace)
    const { documents, isLast } = await this.#cursor.read()
    const records = documents.flatMap((bytes) => {
      const event = readBson(bytes)
      // The Java connector moves this field to the end.
      const ns = event.get('ns')
      if (event.delete('ns')) event.set('ns', ns!)
      return this.#toRecord(event, offset) ?? []
    })
    if (isLast) {
      this.#cursor = undefined
      this.#uncopied.shift()
    }
    return records
  }

  async #stream(start: Offset): Promise<SourceRecordInput[]> {
    if (this.#cursor === undefined) {
      this.#canSplit ??= await this.#reader.canSplitEvents()
      this.#split = this.#canSplit ? new SplitEvents() : undefined
      this.#cursor = this.#reader.openStream(start._id, this.#canSplit)
    }
    const { documents, resumeToken, isLast } = await this.#cursor.read()
    const records: SourceRecordInput[] = []
    let offset = start
    for (const bytes of documents) {
      const event = this.#split === undefined ? readBson(bytes) : this.#split.add(readBson(bytes))
      if (event === undefined) continue
      offset = { _id: updateJson.write(event.get('_id') ?? null) }
      const record = this.#toRecord(event, offset)
      if (record !== undefined) records.push(record)
    }
    const token = this.#split?.isIncomplete ? undefined : resumeToken && this.#reader.formatToken(resumeToken)
    this.#offset = token === undefined || token === offset._id ? offset : { _id: token }
    if (isLast) this.#cursor = undefined
    return records.length === 0 && this.#offset !== start ? this.#heartbeat(this.#offset) : records
  }

  #toRecord(event: BsonDocument, offset: Offset): SourceRecordInput | undefined {
    const settings = this.#settings
    const ns = documentAt(event, 'ns')
    const [database, collection = ''] = [ns?.get('db'), ns?.get('coll')]
    if (event.get('operationType') === 'invalidate') return undefined
    if (typeof database !== 'string' || typeof collection !== 'string')
      throw new ConnectError('an event has no ns, so it has no topic. The stages in pipeline have to keep ns')
    const isBare = settings['publish.full.document.only']
    const value = isBare ? documentAt(event, 'fullDocument') : event
    const isTombstone = settings['publish.full.document.only.tombstone.on.delete'] && !event.has('fullDocument')
    if (value === undefined && !isTombstone) return undefined
    const key = this.#keyOf(event)
    try {
      this.#losses.length = 0
      const record = this.#record(
        this.#topicOf(database, collection),
        offset,
        this.#key(key),
        value ? this.#value(value) : NOTHING,
      )
      for (const loss of this.#losses) {
        const at = gapKinds[loss.code].unit === 'record' ? updateJson.write(event.get('_id') ?? null) : undefined
        this.#context.reportGap?.({ ...loss, at })
      }
      return record
    } catch (cause) {
      const error = classifyError(this.#driver, cause)
      if (!(error instanceof DataError && this.#isTolerant)) throw error
      this.#context.logger.warn({ database, collection, error }, 'skipped an event that cannot be converted')
      const topic = settings['mongo.errors.deadletterqueue.topic.name'] || settings['errors.deadletterqueue.topic.name']
      return topic ? this.#record(topic, offset, asJson(key), asJson(value ?? new Map())) : undefined
    }
  }

  #keyOf(event: BsonDocument): BsonDocument {
    if (this.#settings['output.format.key'] === 'schema') return event
    const key = this.#settings['change.stream.document.key.as.key'] ? documentAt(event, 'documentKey') : undefined
    return key ?? new Map([['_id', event.get('_id') ?? null]])
  }

  #record(topic: string, sourceOffset: Offset, key: ReturnType<OutputFormat>, value: ReturnType<OutputFormat>) {
    const sourcePartition = this.#partition
    return {
      topic,
      sourcePartition,
      sourceOffset,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
    }
  }

  #heartbeat(offset: Offset): SourceRecordInput[] {
    const { 'heartbeat.interval.ms': intervalMs, 'heartbeat.topic.name': topic } = this.#settings
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (intervalMs === 0 || nowMs - this.#heartbeatMs < intervalMs) return []
    this.#heartbeatMs = nowMs
    const value = { schema: schemas.bytes({ optional: true }), value: null }
    return [this.#record(topic, offset, { schema: STRING, value: offset._id }, value)]
  }

  async #skipLostChanges(error: Error): Promise<SourceRecordInput[]> {
    const detail = "the connector's position is no longer in the oplog, so changes are missing"
    const remedy = "Empty the copies, set startup.mode=copy_existing, and reset the connector's offsets"
    if (!this.#isTolerant) throw new ConnectError(`${detail}. ${remedy}. ${error.message}`)
    this.#context.reportGap?.({
      code: 'CHANGES_NOT_LOGGED',
      subject: 'the oplog',
      at: this.#offset?._id,
      detail,
      remedy,
    })
    this.#offset = { _id: await this.#reader.findStart(false) }
    return []
  }
}

function asJson(document: Bson) {
  return { schema: STRING, value: updateJson.write(document) }
}

/** The Java connector names its offset after the sorted hosts, without the login and the options. */
function partitionNameOf({ 'connection.uri': uri, database, collection }: MongoSourceSettings): string {
  const [, scheme, hosts = ''] = /^([^/]+)\/\/(?:[^/]*@)?([^/?]*)/.exec(uri) ?? []
  return `${scheme}//${hosts.split(',').sort()}/${database}${collection && `.${collection}`}`
}
