import {
  ConnectError,
  RetriableError,
  type SourceContext,
  type SourceRecordInput,
  type SourceTask,
} from '@ottla/connect'
import type { Gap } from '@ottla/platform/gaps'
import { SqlError, withRetrySettings } from '../../sql/sql-error.ts'
import { JdbcDatabase } from '../jdbc-database.ts'
import type { SourceSettings } from './source-settings.ts'
import { parseTables } from './table-list.ts'
import { TableReader } from './table-reader.ts'

/** The minimum backoff after a failure, regardless of poll.interval.ms. */
const RETRY_MIN_MS = 500

/** Polls the task's tables in turn over one connection, each when its poll interval has elapsed. */
export class JdbcSourceTask implements SourceTask {
  readonly #settings: SourceSettings
  readonly #context: SourceContext
  readonly #database: JdbcDatabase
  readonly #readers: readonly TableReader[]

  static async start(settings: SourceSettings, context: SourceContext): Promise<JdbcSourceTask> {
    const task = new JdbcSourceTask(settings, context)
    if (settings.mode !== 'bulk')
      for (const reader of task.#readers)
        await reader.loadOffset(context, task.#database.options.database, task.#readers.length)
    await task.#database.connection().catch((error: unknown) => {
      throw withRetrySettings(error, { retryLimit: { setting: 'connection.attempts', count: 0 } })
    })
    return task
  }

  private constructor(settings: SourceSettings, context: SourceContext) {
    const level = settings['transaction.isolation.mode']
    this.#settings = settings
    this.#context = context
    this.#database = new JdbcDatabase(settings, context, {
      isolation: level === 'DEFAULT' ? undefined : level.replace('_', ' '),
    })
    const options = {
      dialect: this.#database.dialect,
      zone: this.#database.zone,
      settings,
      reportGap: (gap: Gap) => this.#context.reportGap?.(gap),
    }
    this.#readers = (settings.query === '' ? parseTables(settings.tables) : [undefined]).map(
      (table) => new TableReader(table, options),
    )
    // Close the connection on abort, so that a long query does not delay a rebalance.
    context.signal.addEventListener('abort', () => void this.stop(), { once: true })
  }

  async poll(): Promise<SourceRecordInput[]> {
    const { platform, signal } = this.#context
    // Table readers run in order of due time. A reader with an open query keeps its due time until the query ends, so
    // it stays first.
    const nowMs = platform.clock.monotonicMs()
    for (const reader of this.#readers
      .filter(({ dueAtMs }) => dueAtMs <= nowMs)
      .sort((one, other) => one.dueAtMs - other.dueAtMs)) {
      try {
        const records = await this.#read(reader)
        if (records.length > 0 || reader.isReading) return records
      } catch (error) {
        if (signal.aborted) break
        if (!(error instanceof SqlError)) throw error
        await this.#recover(reader, error)
      }
    }
    return []
  }

  stop(): Promise<void> {
    for (const reader of this.#readers) reader.saveRecentRows()
    return this.#database.disconnect()
  }

  async #read(reader: TableReader): Promise<SourceRecordInput[]> {
    const records = await reader.read(await this.#database.connection())
    if (!reader.isReading)
      reader.dueAtMs = this.#context.platform.clock.monotonicMs() + this.#settings['poll.interval.ms']
    return records
  }

  /**
   * Handles a failed query. Throws unless the table was dropped, in which case the connector will soon remove it from
   * this task.
   */
  async #recover(reader: TableReader, cause: SqlError): Promise<void> {
    const { logger, platform } = this.#context
    const { 'query.retry.attempts': count, 'poll.interval.ms': intervalMs } = this.#settings
    reader.abandon()
    await this.#database.disconnect()
    const delayMs = Math.max(RETRY_MIN_MS, intervalMs)
    if (cause.failureClass === 'permanent' && (await this.#isDropped(reader))) {
      reader.dueAtMs = platform.clock.monotonicMs() + delayMs
      return logger.warn({ table: reader.name }, 'the table does not exist')
    }
    const message = `reading ${reader.name} failed: ${cause.message}`
    if (count < 0 && cause.kind !== 'transient') throw new ConnectError(message, { cause })
    // The other tables that are due come first, so that one failing table does not hold them back.
    reader.dueAtMs = platform.clock.monotonicMs()
    const retryLimit = { setting: 'query.retry.attempts', count }
    throw new RetriableError(message, { cause, ...(count >= 0 && { retryLimit, retryDelayMs: delayMs }) })
  }

  async #isDropped({ table }: TableReader): Promise<boolean> {
    try {
      return table !== undefined && (await (await this.#database.connection()).describe(table)) === undefined
    } catch (error) {
      // Ignore this error, so that the caller reports the original failure.
      if (error instanceof SqlError) return false
      throw error
    }
  }
}
