import {
  ConnectError,
  type ConnectSchema,
  DataError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from '@ottla/connect'
import { isSameSchema } from '@ottla/connect/formats'
import { recordError, reportBadRecord } from '../records/bad-record.ts'
import { checkKey } from '../records/check-key.ts'
import { checkPlaceholder } from '../records/check-placeholder.ts'
import { type Action, formatAction, ignoresKey, indexOf, planAction } from './document.ts'
import { findMissingMapping, findTruncatedField } from './mapping.ts'
import { findMovedKeys } from './moved-keys.ts'
import { type BulkItem, isRetriable, SearchClient } from './search-client.ts'
import type { ElasticsearchSettings } from './settings.ts'

const SCHEMAS_PER_TOPIC_MAX = 100

export async function startElasticsearchSink(settings: ElasticsearchSettings, context: SinkContext): Promise<SinkTask> {
  return new ElasticsearchTask(settings, context, await SearchClient.open(settings, context))
}

/** Writes synchronously: when `put` returns, the server has accepted all of its records. */
class ElasticsearchTask implements SinkTask {
  readonly identifiesByOffset = true
  readonly needsKeyOrder: boolean
  readonly #settings: ElasticsearchSettings
  readonly #context: SinkContext
  readonly #client: SearchClient
  /** The index of each topic, with the latest schemas whose fields it has. */
  readonly #indexes = new Map<string, { readonly isStream: boolean; readonly schemas: (ConnectSchema | null)[] }>()
  /** The records that are already written or reported. They are skipped when the worker retries their batch. */
  readonly #settled = new Set<SinkRecord>()

  constructor(settings: ElasticsearchSettings, context: SinkContext, client: SearchClient) {
    this.#settings = settings
    this.#context = context
    this.#client = client
    this.needsKeyOrder = !settings['key.ignore']
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { 'batch.size': countMax, 'bulk.size.bytes': sizeMax } = this.#settings
    const actions: Action[] = []
    let size = 0
    for (const record of records) {
      if (this.#settled.has(record)) continue
      if (record.value !== null && !this.#isPrepared(record)) await this.#prepareIndex(record)
      if (this.needsKeyOrder) checkKey(this.#context, record)
      const isStream = this.#indexes.get(record.topic)?.isStream
      let action: Action | undefined
      try {
        action = planAction(record, this.#settings, isStream)
      } catch (error) {
        await this.#invalid(record, error)
        this.#settled.add(record)
      }
      if (action === undefined) continue
      if (!ignoresKey(record, this.#settings, isStream)) checkPlaceholder(this.#context, action.source)
      actions.push(action)
      size += Buffer.byteLength(formatAction(action))
      if (actions.length < countMax && (sizeMax < 0 || size < sizeMax)) continue
      await this.#write(actions.splice(0))
      size = 0
    }
    await this.#write(actions)
    this.#settled.clear()
  }

  stop(): void {
    this.#client.close()
  }

  #schemaOf({ topic, valueSchema }: SinkRecord): ConnectSchema | null {
    return this.#settings['schema.ignore'] || this.#settings['topic.schema.ignore'].includes(topic) ? null : valueSchema
  }

  #isPrepared(record: SinkRecord): boolean {
    const schema = this.#schemaOf(record)
    const known = this.#indexes.get(record.topic)?.schemas ?? []
    return known.includes(schema) || known.some((one) => one && schema && isSameSchema(one, schema))
  }

  async #prepareIndex(record: SinkRecord): Promise<void> {
    const [index, schema] = [indexOf(record.topic), this.#schemaOf(record)]
    const { isStream, mapping } = await this.#client.ensureIndex(index)
    const truncated = findTruncatedField(schema, mapping)
    if (truncated !== undefined)
      throw new ConnectError(
        `the index ${index} maps ${truncated} as an integer, so searches would ignore its fractions. Reindex it as a double, or set schema.ignore=true to accept that`,
      )
    const missing = mapping && findMissingMapping(schema, mapping)
    const reason = missing && (await this.#client.addMapping(index, missing))
    if (reason) this.#context.logger.warn({ index, reason }, 'could not map new fields; the server infers their types')
    const known = this.#indexes.get(record.topic)?.schemas ?? []
    this.#indexes.set(record.topic, { isStream, schemas: [schema, ...known].slice(0, SCHEMAS_PER_TOPIC_MAX) })
  }

  /**
   * Sends a bulk request. A retry repeats all actions from the first retriable failure onwards, so that updates stay in
   * order.
   */
  async #write(actions: readonly Action[]): Promise<void> {
    const conflictBehavior = this.#settings['behavior.on.version.conflict'] ?? 'IGNORE'
    let rest = actions
    for (let attempt = 0; rest.length > 0; attempt += 1) {
      const items = await this.#client.bulk(rest.map(formatAction))
      const retryAt = items.findIndex((item, index) => isTransient(item, rest[index]!))
      const done = retryAt < 0 ? items : items.slice(0, retryAt)
      const moved = await findMovedKeys(rest, done, this.#settings, this.#context)
      for (const [index, item] of done.entries()) {
        if (moved.has(rest[index]!)) continue
        const { record } = rest[index]!
        if (isRejected(item, record)) await this.#rejected(record, item)
        else if (item.status === 409 && conflictBehavior !== 'IGNORE')
          await this.#handle(record, new DataError(reasonOf(item)), conflictBehavior)
        this.#settled.add(record)
      }
      if (retryAt !== 0) attempt = 0
      const failed = items[retryAt]
      if (failed !== undefined)
        await this.#client.backOff(attempt, recordError(rest[retryAt]!.record, reasonOf(failed)).message, failed.status)
      rest = [...moved.values(), ...rest.slice(done.length)]
    }
  }

  async #invalid(record: SinkRecord, error: unknown): Promise<void> {
    const mayDrop = this.#settings['drop.invalid.message'] && error instanceof DataError && record.value !== null
    await (mayDrop ? this.#skip(record, error, 'warn') : reportBadRecord(this.#context, record, error))
  }

  async #rejected(record: SinkRecord, item: BulkItem): Promise<void> {
    const error = new DataError(reasonOf(item))
    if (isFaultOfIndex(item))
      throw new ConnectError(`${recordError(record, error).message}. Fix the index, and restart the task`)
    await this.#handle(record, error, this.#settings['behavior.on.malformed.documents'])
  }

  async #handle(record: SinkRecord, error: DataError, behavior: 'FAIL' | 'REPORT' | 'WARN' | 'IGNORE'): Promise<void> {
    if (behavior === 'FAIL' || behavior === 'REPORT') await reportBadRecord(this.#context, record, error)
    else await this.#skip(record, error, behavior === 'WARN' ? 'warn' : 'debug')
  }

  /** Logs a skipped record, and also sends it to the dead letter queue if the worker tolerates errors. */
  async #skip(record: SinkRecord, error: DataError, level: 'warn' | 'debug'): Promise<void> {
    const { logger, properties } = this.#context
    logger[level]({ error: recordError(record, error) }, 'skipped a record')
    if (properties['errors.tolerance']?.trim().toLowerCase() === 'all')
      await reportBadRecord(this.#context, record, error)
  }
}

/**
 * Whether a bulk item failed. A version conflict only means that the record is a duplicate, and a delete in a missing
 * index has nothing to do.
 */
function isRejected({ status, error }: BulkItem, record: SinkRecord): boolean {
  return error !== undefined && status !== 409 && !(status === 404 && record.value === null)
}

function isTransient({ status, error }: BulkItem, { operation }: Action): boolean {
  return isRetriable(status) || error?.type === 'cluster_block_exception' || (status === 409 && operation === 'update')
}

/** A closed, full or misconfigured index rejects valid documents too, so none of them may be skipped. */
function isFaultOfIndex({ status, error }: BulkItem): boolean {
  return (
    status !== 400 ||
    /index_closed|invalid_index_name|^validation|routing_missing/.test(error!.type) ||
    /Limit of total fields|no write index|pipeline with id|op_type|shards open/.test(JSON.stringify(error))
  )
}

function reasonOf({ status, error }: BulkItem): string {
  return `the server answered ${status} ${error?.type}: ${error?.reason}`
}
