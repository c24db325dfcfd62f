import { type Counter, type Logger, type Platform, rateLimited, type Timer } from '@ottla/platform'
import { auditMetrics } from './audit-metrics.ts'

/** Writes all lines durably, or rejects. */
export type AuditWriter = (lines: readonly Uint8Array[]) => Promise<void>

export interface AuditQueueOptions {
  readonly destination: 'file' | 'topic'
  readonly bytesMax: number
  readonly platform: Platform
  /** Builds the line that reports how many events were dropped. */
  readonly gapLine: (droppedCount: number) => Uint8Array
}

const LINGER_MS = 100
const RETRY_MS = 1_000
const STOP_TIMEOUT_MS = 3_000
const LOG_INTERVAL_MS = 60_000
/** The size at which a batch of audit lines is closed and written: half of the default `max.message.bytes`. */
const BATCH_BYTES_MAX = 512 * 1024

/** A bounded queue of audit events for one destination. Requests never wait for it. */
export class AuditQueue {
  readonly #options: AuditQueueOptions
  readonly #logger: Logger
  readonly #counters: Record<keyof typeof auditMetrics, Counter>
  readonly #lines: Uint8Array[] = []
  #bytes = 0
  #droppedCount = 0
  #writer: AuditWriter | undefined
  #timer: Timer | undefined
  #writing: Promise<void> | undefined

  constructor(options: AuditQueueOptions) {
    const { logger, clock, metrics } = options.platform
    const labels = { destination: options.destination }
    this.#options = options
    this.#logger = rateLimited(logger.child(labels), clock, LOG_INTERVAL_MS)
    this.#counters = {
      written: metrics.counter(auditMetrics.written, labels),
      dropped: metrics.counter(auditMetrics.dropped, labels),
    }
  }

  get isFull(): boolean {
    return this.#bytes >= this.#options.bytesMax
  }

  /**
   * Queues an event. An important event may fill the queue to twice its limit, so that a flood of failed logins cannot
   * cause it to be dropped.
   */
  add(line: () => Uint8Array, isImportant: boolean): void {
    if (this.#bytes < this.#options.bytesMax * (isImportant ? 2 : 1)) {
      this.#push(line())
      this.#schedule(LINGER_MS)
      return
    }
    this.#droppedCount += 1
    this.#counters.dropped.add(1)
    this.#logger.error({}, 'the audit log is full; dropping events')
  }

  /** Starts writing. Events stay queued until this is called. */
  open(writer: AuditWriter): void {
    this.#writer = writer
    this.#schedule(0)
  }

  /** Stops the queue, after trying for a few seconds to write the remaining events. */
  async close(): Promise<void> {
    const writer = this.#writer
    if (writer === undefined) return
    this.#writer = undefined
    this.#timer?.cancel()
    const { clock, logger } = this.#options.platform
    let deadline: Timer | undefined
    await new Promise<unknown>((resolve) => {
      deadline = clock.setTimer(STOP_TIMEOUT_MS, () => resolve(undefined), { holdsProcess: true })
      void Promise.resolve(this.#writing)
        .then(() => this.#drain(writer))
        .then(resolve)
    })
    deadline?.cancel()
    const lostCount = this.#lines.splice(0).length + this.#droppedCount
    if (lostCount > 0)
      logger.error({ destination: this.#options.destination, lostCount }, 'audit events were not written')
  }

  #push(line: Uint8Array): void {
    this.#lines.push(line)
    this.#bytes += line.length
  }

  #schedule(delayMs: number): void {
    const writer = this.#writer
    if (writer === undefined || this.#timer !== undefined || this.#lines.length === 0) return
    this.#timer = this.#options.platform.clock.setTimer(delayMs, () => {
      this.#writing = this.#drain(writer).then(() => {
        this.#timer = undefined
        this.#schedule(RETRY_MS)
      })
    })
  }

  /** Resolves when the queue is empty or a write has failed. */
  async #drain(writer: AuditWriter): Promise<void> {
    while (this.#lines.length > 0) {
      let bytes = 0
      let count = 0
      while (count < this.#lines.length && bytes < BATCH_BYTES_MAX) bytes += this.#lines[count++]!.length
      try {
        await writer(this.#lines.slice(0, count))
      } catch (error) {
        this.#logger.warn({ reason: (error as Error).message }, 'cannot write the audit log; retrying')
        return
      }
      this.#lines.splice(0, count)
      this.#bytes -= bytes
      this.#counters.written.add(count)
      if (this.#droppedCount > 0) this.#push(this.#options.gapLine(this.#droppedCount))
      this.#droppedCount = 0
    }
  }
}
