import { type Client, isRetriableError, succeeded } from '@ottla/client'
import type { Logger } from '@ottla/platform'
import type { AppSettings } from './settings.ts'

const CHECK_INTERVAL_MS = 500
/** What follows the application's id in the transactional id of a thread: the process id and the thread's number. */
const THREAD_SUFFIX = /^-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}-\d+$/

/**
 * Aborts the application's transactions that have exceeded their timeout. One that a crashed instance left open blocks the
 * next owner of its tasks, and by default the brokers look for such transactions only every ten seconds.
 */
export class TimedOutTransactions {
  readonly #client: Client
  readonly #logger: Logger
  readonly #settings: AppSettings
  #dueMs = 0

  constructor(client: Client, logger: Logger, settings: AppSettings) {
    this.#client = client
    this.#logger = logger
    this.#settings = settings
  }

  /** Starts a check in the background, unless one is running or has just ended. */
  abortIfDue(): void {
    const { clock } = this.#client
    if (!this.#settings.isExactlyOnce || clock.monotonicMs() < this.#dueMs) return
    this.#dueMs = Number.POSITIVE_INFINITY
    const schedule = () => {
      this.#dueMs = clock.monotonicMs() + CHECK_INTERVAL_MS
    }
    this.#abort().then(schedule, (error: unknown) => {
      // A broker before Kafka 3.8, or a missing permission, would fail every further check too.
      if (isRetriableError(error)) schedule()
      this.#logger.info({ error }, 'could not abort timed-out transactions; the brokers will abort them')
    })
  }

  async #abort(): Promise<void> {
    const { transactions } = this.#client.admin
    const { applicationId, producer } = this.#settings
    const durationMs = Number(producer.transactionTimeoutMs)
    // The brokers measure the duration, because the clock of this machine may differ from theirs.
    for (const { transactionalId } of await transactions.list({ states: ['Ongoing'], durationMs })) {
      const suffix = transactionalId.slice(applicationId.length)
      if (!(transactionalId.startsWith(applicationId) && THREAD_SUFFIX.test(suffix))) continue
      // Another instance may have a longer timeout.
      const { state, timeoutMs } = await transactions.describe(transactionalId)
      if (state !== 'Ongoing' || timeoutMs > durationMs) continue
      succeeded(await transactions.fence([transactionalId]))
      this.#logger.warn({ transactionalId }, 'aborted a transaction that had timed out')
    }
  }
}
