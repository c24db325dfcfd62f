import { ConnectError, DataError, type SinkContext, type SinkRecord, type SinkTask } from '@ottla/connect'
import { recordError, reportBadRecord } from '../records/bad-record.ts'
import { bulkLines, indexOf, mappingOf } from './document.ts'
import { type BulkItem, isRetriable, SearchClient } from './search-client.ts'
import type { ElasticsearchSettings } from './settings.ts'

interface Action {
  readonly record: SinkRecord
  readonly lines: string
}

export async function startElasticsearchSink(settings: ElasticsearchSettings, context: SinkContext): Promise<SinkTask> {
  return new ElasticsearchTask(settings, context, await SearchClient.open(settings, context))
}

/** Writes synchronously: when `put` returns, the server has accepted all of its records. */
class ElasticsearchTask implements SinkTask {
  readonly #settings: ElasticsearchSettings
  readonly #context: SinkContext
  readonly #client: SearchClient
  readonly #knownTopics = new Set<string>()

  constructor(settings: ElasticsearchSettings, context: SinkContext, client: SearchClient) {
    this.#settings = settings
    this.#context = context
    this.#client = client
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { 'batch.size': countMax, 'bulk.size.bytes': sizeMax } = this.#settings
    const actions: Action[] = []
    let size = 0
    for (const record of records) {
      let lines: string | undefined
      try {
        lines = bulkLines(record, this.#settings)
      } catch (error) {
        await this.#invalid(record, error)
      }
      if (lines === undefined) continue
      if (record.value !== null && !this.#knownTopics.has(record.topic)) await this.#ensureIndex(record)
      actions.push({ record, lines })
      size += Buffer.byteLength(lines)
      if (actions.length < countMax && (sizeMax < 0 || size < sizeMax)) continue
      await this.#write(actions.splice(0))
      size = 0
    }
    await this.#write(actions)
  }

  stop(): void {
    this.#client.close()
  }

  async #ensureIndex({ topic, valueSchema }: SinkRecord): Promise<void> {
    const ignoresSchema = this.#settings['schema.ignore'] || this.#settings['topic.schema.ignore'].includes(topic)
    await this.#client.ensureIndex(indexOf(topic), ignoresSchema ? undefined : mappingOf(valueSchema))
    this.#knownTopics.add(topic)
  }

  /**
   * Sends a bulk request. A retry repeats all actions from the first retriable failure onwards, so that updates stay in
   * order.
   */
  async #write(actions: readonly Action[]): Promise<void> {
    const conflictBehavior = this.#settings['behavior.on.version.conflict'] ?? 'IGNORE'
    let rest = actions
    for (let attempt = 0; rest.length > 0; attempt += 1) {
      const items = await this.#client.bulk(rest.map(({ lines }) => lines))
      const isUpsert = this.#settings['write.method'] === 'UPSERT'
      const retryAt = items.findIndex(({ status }) => isRetriable(status) || (isUpsert && status === 409))
      for (const [index, item] of (retryAt < 0 ? items : items.slice(0, retryAt)).entries()) {
        const { record } = rest[index]!
        if (isRejected(item, record)) await this.#rejected(record, item)
        else if (item.status === 409 && conflictBehavior !== 'IGNORE')
          await this.#handle(record, new DataError(reasonOf(item)), conflictBehavior)
      }
      if (retryAt < 0) return
      if (retryAt > 0) attempt = 0
      rest = rest.slice(retryAt)
      await this.#client.backOff(attempt, recordError(rest[0]!.record, reasonOf(items[retryAt]!)).message)
    }
  }

  async #invalid(record: SinkRecord, error: unknown): Promise<void> {
    const mayDrop = this.#settings['drop.invalid.message'] && error instanceof DataError && record.value !== null
    await (mayDrop ? this.#skip(record, error, 'warn') : reportBadRecord(this.#context, record, error))
  }

  async #rejected(record: SinkRecord, item: BulkItem): Promise<void> {
    const error = new DataError(reasonOf(item))
    // A closed or blocked index rejects every document, so fail the task instead of skipping them all.
    if (item.status !== 400 || /index_closed|invalid_index_name/.test(item.error!.type))
      throw new ConnectError(recordError(record, error).message)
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

function reasonOf({ status, error }: BulkItem): string {
  return `the server answered ${status} ${error?.type}: ${error?.reason}`
}
