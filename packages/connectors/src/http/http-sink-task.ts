import {
  ConnectError,
  DataError,
  type PartitionOffset,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from '@ottla/connect'
import { recordError, reportBadRecord } from '../records/bad-record.ts'
import { checkKey } from '../records/check-key.ts'
import { checkPlaceholder } from '../records/check-placeholder.ts'
import { ApiClient } from './api-client.ts'
import { isSuccess } from './http-client.ts'
import type { Reporter } from './reporter.ts'
import { RequestError } from './retrying-client.ts'
import type { HttpSinkSettings } from './settings.ts'
import { type Entry, SinkRequests } from './sink-requests.ts'

/** The maximum size of a response body that is copied into a reporter record, which must fit in a Kafka record. */
const REPORT_BYTES_MAX = 256 * 1024

/** Sends one request at a time. When `put` returns, the API has accepted all of its records. */
export class HttpSinkTask implements SinkTask {
  readonly needsKeyOrder = true
  readonly #settings: HttpSinkSettings
  readonly #context: SinkContext
  readonly #requests: SinkRequests
  readonly #api: ApiClient
  /** Whether a request seems to update a resource, rather than add an event. */
  readonly #overwrites: boolean
  /** The records that are already sent or reported. They are skipped when the worker retries their batch. */
  readonly #settled = new Set<SinkRecord>()
  #reporter: Reporter | undefined
  #hasSucceeded = false
  /** Whether a delete has found nothing since the last success. A repeated delete does that, but so does a wrong URL. */
  #isUnconfirmed = false

  static async start(settings: HttpSinkSettings, context: SinkContext): Promise<HttpSinkTask> {
    const task = new HttpSinkTask(settings, context, await ApiClient.open(settings, context))
    if (settings['reporter.bootstrap.servers'] !== '')
      task.#reporter = await (await import('./reporter.ts')).Reporter.open(settings, context)
    return task
  }

  private constructor(settings: HttpSinkSettings, context: SinkContext, api: ApiClient) {
    this.#settings = settings
    this.#context = context
    this.#requests = new SinkRequests(settings)
    this.#api = api
    this.#overwrites =
      settings['request.method'] !== 'POST' ||
      settings['behavior.on.null.values'] === 'delete' ||
      /^[^?]*\$\{key\}\/?(\?|$)/.test(settings['http.api.url'])
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const batch: Entry[] = []
    for (const record of records) {
      if (this.#settled.has(record)) continue
      if (this.#settings['http.api.url'].includes('{key}')) checkKey(this.#context, record)
      let entry: Entry | undefined
      try {
        entry = this.#entryOf(record)
      } catch (error) {
        await this.#send(batch.splice(0))
        await reportBadRecord(this.#context, record, error)
        this.#settled.add(record)
      }
      if (entry === undefined) continue
      if (this.#overwrites && entry.body !== undefined) checkPlaceholder(this.#context, entry.body)
      if (!this.#requests.mayJoin(batch, entry)) await this.#send(batch.splice(0))
      batch.push(entry)
    }
    await this.#send(batch)
    this.#settled.clear()
  }

  preCommit(offsets: readonly PartitionOffset[]): readonly PartitionOffset[] {
    // No task gets the record that could confirm the URL while all of them wait for this commit.
    if (this.#isUnconfirmed && this.#context.isAwaited?.()) {
      this.#isUnconfirmed = false
      this.#context.reportGap?.({
        code: 'CHANGE_MAYBE_NOT_APPLIED',
        subject: 'http.api.url',
        at: JSON.stringify(offsets),
        detail: 'a delete found nothing',
        remedy: "If http.api.url is wrong, correct it and reset the sink's offsets",
      })
    }
    return this.#isUnconfirmed ? [] : offsets
  }

  async stop(): Promise<void> {
    this.#api.close()
    await this.#reporter?.close()
  }

  #entryOf(record: SinkRecord): Entry | undefined {
    const behavior = this.#settings['behavior.on.null.values']
    if (record.value !== null || behavior === 'delete') return this.#requests.entryOf(record)
    if (behavior === 'fail') throw new DataError('the value is null, and behavior.on.null.values is fail')
    const { topic, partition, offset } = record
    if (behavior === 'log') this.#context.logger.info({ topic, partition, offset }, 'skipped a tombstone')
    return undefined
  }

  async #send(batch: readonly Entry[]): Promise<void> {
    if (batch.length === 0) return
    const records = batch.map(({ record }) => record)
    try {
      const isSplit = ({ status }: { readonly status: number }) => batch.length > 1 && this.#isFaultOfRecord(status)
      const response = await this.#api.send(this.#requests.requestOf(batch), isSplit)
      if (isSuccess(response)) {
        this.#hasSucceeded = true
        this.#isUnconfirmed = false
        await this.#reporter?.report('result', records, response.body.toString('utf8', 0, REPORT_BYTES_MAX))
      } else await this.#sendHalves(batch)
    } catch (error) {
      if (!(error instanceof RequestError)) throw error
      if (batch.length > 1 && this.#maySkip(error)) await this.#sendHalves(batch)
      else await this.#failed(records, error)
    }
    for (const record of records) this.#settled.add(record)
  }

  async #sendHalves(batch: readonly Entry[]): Promise<void> {
    await this.#send(batch.slice(0, batch.length >> 1))
    await this.#send(batch.slice(batch.length >> 1))
  }

  /** A wrong URL also results in 404, so that counts only if records choose the URL and another one has worked. */
  #isFaultOfRecord(status: number): boolean {
    if (status !== 404 && status !== 410) return [400, 409, 413, 422].includes(status)
    const isTrusted = this.#hasSucceeded || this.#settings['behavior.on.error'] !== 'fail'
    return isTrusted && /\$\{(?!topic\})/.test(this.#settings['http.api.url'])
  }

  /** Many APIs respond to a bad record with 500, so `behavior.on.error` also covers that. */
  #maySkip({ response }: RequestError): boolean {
    if (response === undefined) return false
    return (
      this.#isFaultOfRecord(response.status) ||
      (response.status === 500 && this.#settings['behavior.on.error'] !== 'fail')
    )
  }

  async #failed(records: readonly SinkRecord[], error: RequestError): Promise<void> {
    const { response } = error
    if (error.failureClass === 'login') throw error
    const behavior = this.#settings['behavior.on.error']
    const details = response && { status_code: response.status, reason_phrase: response.reason }
    await this.#reporter?.report('error', records, error.message, details)
    const placed = recordError(records[0]!, error)
    const isSkipped = this.#maySkip(error) && (behavior !== 'fail' || this.#context.canReportErrors)
    if (!isSkipped && records[0]!.value === null && [404, 410].includes(response?.status ?? 0)) {
      if (!this.#isUnconfirmed)
        this.#context.logger.warn(
          { status: response?.status },
          'a delete found nothing, so commits wait for a successful request; if none follows, check http.api.url',
        )
      this.#isUnconfirmed = true
      return
    }
    // Otherwise an outage or rejected credentials would discard the whole topic.
    if (!this.#maySkip(error))
      throw new ConnectError(`${placed.message}. Check the API, http.api.url and the credentials, and restart the task`)
    if (behavior === 'log') this.#context.logger.error({ error: placed, count: records.length }, 'skipped records')
    if (behavior !== 'fail') return
    if (!this.#context.canReportErrors) throw new ConnectError(placed.message)
    for (const record of records) await this.#context.reportError(record, recordError(record, error))
  }
}
