import type { Logger } from '@ottla/platform'
import { readDueMs } from '@ottla/protocol/internal/job-headers'
import type { CloseWait } from '../consumer/callbacks/close-wait.ts'
import type { DeadLetters } from '../consumer/records/dead-letters.ts'
import { isPromise } from '../consumer/records/record-decoder.ts'
import type { CallContext, RunningCall } from '../user-code/call-context.ts'
import { type Caller, CallRunner } from '../user-code/call-runner.ts'
import type { Failure } from '../user-code/call-schedule.ts'
import type { CompletePolicy } from '../user-code/failure-policy.ts'
import type { HandlerWatch } from '../user-code/handler-watch.ts'
import type { Delivery } from './delivery.ts'
import { ShareBatch } from './share-record.ts'
import { checkVerdict, type FailureVerdict, type ShareRunOptions } from './share-run-options.ts'

/**
 * A record or batch that was passed to the application. It consists of the records of a `Delivery` from the index
 * `start` up to but excluding `end`.
 */
export interface Handed<Item> {
  readonly item: Item
  readonly delivery: Delivery
  readonly start: number
  readonly end: number
}

type Job = Handed<unknown>

/** The consumer operations that a `ShareRun` needs. */
export interface ShareRunReader {
  readonly groupId: string
  /** Whether records may be acquired before a slot is free for them. */
  readonly prefetches: boolean
  readonly watch: HandlerWatch
  readonly logger: Logger | undefined
  readonly closeWait: CloseWait
  /**
   * Returns the next item, or `undefined` when the consumer ends or `isStopped` is true. Returns a promise only if it
   * has to wait.
   */
  next(isStopped: () => boolean): Job | Promise<Job | undefined>
  isEnding(): boolean
  /** Runs a call in its span, if there is tracing. */
  trace(item: unknown, call: () => unknown): unknown
  /** Called when a handler has succeeded. */
  finish(handed: Job): void
  /** Called when a handler has failed, which is progress too. */
  onFailed(): void
  /** Makes a pending `next` try again. */
  wake(): void
}

/** One `run` of a share consumer: feeds a `CallRunner` with records, and acknowledges them as it decides. */
export class ShareRun {
  readonly runner: CallRunner<Job>
  readonly #reader: ShareRunReader
  readonly #options: ShareRunOptions<unknown, unknown>
  readonly #handler: (item: unknown, context?: CallContext) => unknown
  readonly #takesContext: boolean
  readonly #deadLetters: DeadLetters | undefined
  #failure: { readonly error: unknown } | undefined
  #wake: (() => void) | undefined
  #finishedMs = Number.NEGATIVE_INFINITY
  /**
   * Whether all its jobs so far were at their last attempt. One of those may have crashed the previous worker and cost the
   * others their attempts, so they run one at a time.
   */
  #isCautious = true

  constructor(
    reader: ShareRunReader,
    options: ShareRunOptions<unknown, unknown>,
    policy: CompletePolicy,
    deadLetters: DeadLetters | undefined,
  ) {
    this.#reader = reader
    this.#options = options
    this.#deadLetters = deadLetters
    this.#handler = (options.eachRecord ?? options.eachBatch) as (item: unknown) => unknown
    this.#takesContext = options.timeoutMs !== undefined || this.#handler.length > 1
    this.runner = new CallRunner(this.#createCaller(), {
      watch: reader.watch,
      policy,
      concurrency: options.concurrency ?? 1,
    })
    reader.closeWait.watchHandlers(() => this.runner.calls.length)
  }

  /** Calls the handler until the consumer ends. Rejects with the first unhandled error once the other calls are done. */
  async run(): Promise<void> {
    const { runner } = this
    const isStopped = () => this.#failure !== undefined
    // The retry of a held record can take the slot while `next` waits.
    const mustNotTake = () => isStopped() || !runner.hasRoom
    try {
      while (!isStopped() && !this.#reader.isEnding()) {
        if (!runner.hasRoom || (this.#isCautious && runner.findBusySinceMs() !== undefined)) {
          await this.#changed()
          continue
        }
        const next = this.#reader.next(mustNotTake)
        const job = isPromise(next) ? await next : next
        if (job === undefined) continue
        this.#isCautious &&= job.delivery.isLastAttempt(job.delivery.records[job.start]!.deliveryCount)
        runner.add([job])
      }
    } catch (error) {
      this.#failure ??= { error }
    }
    // A stop waits for handlers, but not for the end of an outage or for evidence.
    for (; !runner.isEmpty; await this.#changed()) {
      if (runner.isStalled || isStopped()) runner.drop(() => true)
      if (runner.isEmpty) break
    }
    runner.close()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  /** Returns how many more records can start now, or `undefined` if that does not limit a fetch. */
  countFree(): number | undefined {
    const { eachRecord, concurrency = 1 } = this.#options
    if (this.#reader.prefetches || eachRecord === undefined) return undefined
    return Math.max(1, concurrency - this.runner.calls.length)
  }

  /** Whether its calls end by themselves, because they have a timeout. */
  get isTimed(): boolean {
    return this.#options.timeoutMs !== undefined && this.runner.calls.length > 0
  }

  /** Returns since when it has been busy without finishing a record. One long job among others is no wait. */
  findStuckSinceMs(): number | undefined {
    const busySinceMs = this.runner.findBusySinceMs()
    return busySinceMs === undefined ? undefined : Math.max(busySinceMs, this.#finishedMs)
  }

  /** Returns how long the oldest record has been due, if records wait here for an outage or for evidence. */
  findOldestDueAgeMs(): number | undefined {
    if (!this.runner.isStalled) return undefined
    const nowMs = this.#reader.watch.clock.now()
    let oldestMs = nowMs
    for (const { delivery, start } of this.runner.listItems()) {
      const { headers, timestampMs } = delivery.records[start]!
      if (timestampMs >= 0) oldestMs = Math.min(oldestMs, Math.max(timestampMs, readDueMs(headers, timestampMs)))
    }
    return Math.round(nowMs - oldestMs)
  }

  /** Called when the consumer ends, and when it has lost or given up locks. */
  interrupt(): void {
    if (this.#takesContext) this.runner.abort(this.#isLost)
    this.#wake?.()
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }

  readonly #isLost = ({ delivery }: Job): boolean =>
    delivery.lossAt(this.#reader.watch.clock.monotonicMs()) !== undefined

  #createCaller(): Caller<Job> {
    const reader = this.#reader
    const { onFailure, eachBatch } = this.#options
    const isPolicy = typeof onFailure === 'object'
    return {
      laneOf: ({ delivery }) => (isPolicy && eachBatch !== undefined ? delivery : undefined),
      keyOf: () => undefined,
      sizeOf: () => 0,
      passing: 'other-keys',
      overtakesOutages: eachBatch === undefined,
      // The older forms of `onFailure` apply to a whole batch.
      ...(isPolicy && eachBatch !== undefined && { split }),
      locate: ({ delivery, start }) => {
        const { topic, partition, offset } = delivery.records[start]!
        return { topic, partition, offset }
      },
      call: (jobs, context) => this.#call(jobs, context),
      awaitResult: reader.closeWait.ownCaller.awaitHandler,
      setAside: (job, failure) => this.#setAside(job, failure),
      isLost: (job) => isPolicy && this.#isLost(job),
      isObsolete: (job) =>
        this.#failure !== undefined || job.delivery.isSettled(job.start, job.end) || this.#isLost(job),
      onFinished: (jobs) => {
        for (const job of jobs) reader.finish(job)
        if (this.runner.calls.length > 1) this.#finishedMs = reader.watch.clock.monotonicMs()
      },
      onDropped: (job) => this.#isLost(job) || job.delivery.handBack(job.start, job.end),
      onFatal: (error) => this.#fail(error),
      onChanged: (hasFailed) => {
        if (hasFailed) reader.onFailed()
        // The jobs that were kept for probing may now wait beside an idle worker.
        if (this.runner.hasRecovered) this.runner.drop(({ delivery }) => delivery.rules?.takesBack === true)
        reader.closeWait.onHandlerEnded()
        this.#wake?.()
      },
    }
  }

  #call(jobs: readonly Job[], context: RunningCall): unknown {
    const { delivery, start } = jobs[0]!
    // The parts of a batch keep their order, so they are adjacent.
    const item = jobs[0]!.item ?? new ShareBatch(delivery.records.slice(start, jobs.at(-1)!.end), delivery, start)
    const result = this.#reader.trace(item, () =>
      this.#takesContext ? this.#handler(item, context) : this.#handler(item),
    )
    return context.limit(result, this.#options.timeoutMs)
  }

  #setAside(job: Job, failure: Failure): unknown {
    const { onFailure } = this.#options
    const { delivery, start, end } = job
    if (onFailure === undefined) return this.#failWith(job, failure.error, failure.error)
    if (typeof onFailure === 'string') return this.#settle(job, failure.kind === 'bad' ? 'reject' : onFailure, failure)
    if (typeof onFailure === 'object') {
      if (this.#deadLetters === undefined || delivery.isSettled(start, end)) return this.#settle(job, 'reject', failure)
      const failed = { record: delivery.records[start]!, bytes: delivery.bytes[start]!, failure }
      return this.#deadLetters
        .forward(failed, this.#reader.isEnding)
        .then(() => delivery.settleRange(start, end, 'accept'))
    }
    return (async () => {
      try {
        const verdict = await onFailure(failure.error, delivery.records[start]!)
        checkVerdict(verdict, failure.error)
        this.#settle(job, verdict, failure)
      } catch (fatal) {
        this.#failWith(job, failure.error, fatal)
      }
    })()
  }

  #settle(job: Job, verdict: FailureVerdict, { error }: Failure): undefined {
    const { delivery, start, end } = job
    const { groupId, logger, watch } = this.#reader
    const { topic, partition, offset, deliveryCount } = delivery.records[start]!
    for (let index = start; index < end && delivery.rules?.hasDeadLetterTopic; index += 1) {
      const record = delivery.records[index]!
      const isDead = verdict === 'reject' || delivery.isLastAttempt(record.deliveryCount)
      if (isDead && !delivery.isSettled(index, index + 1) && !this.#isLost(job))
        watch.onForwarded({ topic, partition, offset: record.offset, error }, true)
    }
    delivery.settleRange(start, end, verdict === 'reject' ? 'reject' : 'release', { error })
    logger?.warn({ groupId, topic, partition, offset, deliveryCount, verdict, error }, 'a handler failed')
  }

  /** Releases with backoff, so that an application that restarts `run` in a loop does not use up the attempts at once. */
  #failWith({ delivery, start, end }: Job, error: unknown, fatal: unknown): undefined {
    delivery.settleRange(start, end, 'release', { error })
    this.#fail(fatal)
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#reader.wake()
    this.#wake?.()
  }
}

/** A part has no item, because its batch is built for each call. */
function split({ delivery, start, end }: Job): Job[] {
  return Array.from({ length: end - start }, (_, index) => ({
    item: undefined,
    delivery,
    start: start + index,
    end: start + index + 1,
  }))
}
