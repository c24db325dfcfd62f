import type { QuotaCaller } from '@ottla/metadata/quota'
import type { ShareGroupConfig } from '../coordinator/share-group-config.ts'
import { type DeadLetterSource, sendDeadLetters } from './dead-letters.ts'
import type { DeadRun, Deliveries } from './deliveries.ts'
import { retryWhile } from './retry-while.ts'
import type { ShareContext } from './share-context.ts'

export interface DeadLetterQueueOptions extends Omit<DeadLetterSource, 'config'> {
  readonly context: ShareContext
  readonly deliveries: Deliveries
  readonly config: () => ShareGroupConfig
  /** Returns the client whose produce quota is charged for dead letters that are added now. */
  readonly payer: () => QuotaCaller | undefined
  readonly onFailure: (error: unknown) => void
}

/**
 * The records of one share partition that are waiting to be written to the dead letter topic. A record is archived only
 * after its dead letter is written. While the topic rejects writes, the records wait and count toward the record lock
 * limit, so none is dropped.
 */
export class DeadLetterQueue {
  readonly #options: DeadLetterQueueOptions
  #last: Promise<void> = Promise.resolve()
  #count = 0
  #throttledUntilMs = 0
  #isClosed = false

  constructor(options: DeadLetterQueueOptions) {
    this.#options = options
  }

  /** The number of offset ranges that are not archived yet. */
  get count(): number {
    return this.#count
  }

  /** Resolves when the ranges added so far are archived, or the queue is closed. */
  get settled(): Promise<void> {
    return this.#last
  }

  add(run: DeadRun): void {
    this.#count += 1
    const payer = this.#options.payer()
    this.#last = this.#last.then(() => this.#writeAndArchive(run, payer)).catch(this.#options.onFailure)
  }

  close(): void {
    this.#isClosed = true
  }

  async #writeAndArchive(run: DeadRun, payer: QuotaCaller | undefined): Promise<void> {
    const { context, deliveries, groupId, topic, partition } = this.#options
    for (let first = Math.max(run.first, deliveries.startOffset); first <= run.last && !this.#isClosed;) {
      const last = await retryWhile(
        context.parts.clock,
        () => this.#send({ ...run, first }, payer),
        (error) => {
          if (this.#isClosed) return false
          context.meter.deadLetterFailures.add(1)
          context.logger.warn(
            { groupId, topic, partition, offset: first, error },
            'writing a dead letter failed; retrying',
          )
          return true
        },
      )
      deliveries.archive({ first, last, value: run.value })
      first = Math.max(last + 1, deliveries.startOffset)
    }
    this.#count -= 1
  }

  /**
   * Writes the first dead letters of a range and returns the last offset handled. Skips the range if the group no
   * longer has a dead letter topic.
   */
  async #send(run: DeadRun, payer: QuotaCaller | undefined): Promise<number> {
    const { parts, meter } = this.#options.context
    const throttleMs = this.#throttledUntilMs - parts.clock.monotonicMs()
    if (throttleMs > 0 && !this.#isClosed) await parts.clock.sleep(throttleMs)
    const config = this.#options.config()
    if (config.deadLetterTopic === '' || this.#isClosed) return run.last
    const { last, count, sizeBytes } = await sendDeadLetters(parts, { ...this.#options, config }, run)
    meter.deadLetters.add(count)
    if (payer !== undefined)
      this.#throttledUntilMs = parts.clock.monotonicMs() + parts.quotas.chargeProduce(payer, sizeBytes)
    return last
  }
}
