import { type Clock, nextTurn, type Random } from '@ottla/platform'
import type { Consumer as CoreConsumer } from '../../consumer/consumer.ts'
import type { ConsumedBatch } from '../../consumer/records/consumed-batch.ts'
import { isPromise } from '../../consumer/records/record-decoder.ts'
import { tracedRecords } from '../../consumer/traced-reading.ts'
import type { Tracing } from '../../tracing/tracing.ts'
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts'
import type { EventEmitter } from '../event-emitter.ts'
import { Backoff, mayRetry, type RetrySettings } from '../retry.ts'
import type { Logger } from '../types/config.ts'
import type { ConsumerConfig, ConsumerRunConfig, EachBatchHandler, EachMessageHandler } from '../types/consumer.ts'
import type { ConsumerEvents } from '../types/events.ts'
import type { Offsets } from '../types/messages.ts'
import { batchOf } from './batch.ts'
import { BatchContexts } from './batch-context.ts'
import { Handling, isMembershipError, isRebalanceError, rebalanceError } from './handling.ts'
import { type BufferRecord, messageOf } from './message.ts'
import type { OffsetCommits } from './offset-commits.ts'
import { type OffsetTracker, offsetsByTopic } from './offset-tracker.ts'
import { coreOffsets, offsetOf } from './offsets-to-commit.ts'
import type { RunControls } from './run-controls.ts'

export interface BatchRunnerOptions {
  readonly core: CoreConsumer<BufferRecord>
  readonly config: ConsumerConfig
  readonly settings: ConsumerRunConfig
  readonly retry: RetrySettings
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly emitter: EventEmitter
  readonly events: ConsumerEvents
  readonly tracker: OffsetTracker
  readonly commits: OffsetCommits
  readonly controls: RunControls
  readonly rootLogger: Logger
  readonly tracing: Tracing | undefined
}

/** The longest time to run handlers without yielding to the event loop, which responses and heartbeats need. */
const TURN_MS = 10
/**
 * The delay between batches if `run` was given no handler. The same messages are then fetched again and again, as in
 * KafkaJS, and the delay prevents a busy loop.
 */
const UNHANDLED_WAIT_MS = 1_000

/**
 * Delivers batches to the application's `eachMessage` or `eachBatch`. If a handler throws, it is retried from the first
 * unresolved message while other partitions continue. `handle` rejects when the retries are exhausted.
 */
export class BatchRunner {
  readonly #options: BatchRunnerOptions
  readonly #active = new Set<Handling>()
  #isRunning = true
  #turnedMs = 0
  /** Callbacks that end the wait for a commit when the runner stops. */
  readonly #committing = new Set<() => void>()

  constructor(options: BatchRunnerOptions) {
    this.#options = options
  }

  get active(): Iterable<Handling> {
    return this.#active
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /** Stops all handlers after their current message. */
  stop(): void {
    this.#isRunning = false
    for (const resolve of this.#committing) resolve()
    for (const handling of this.#active) handling.wake()
  }

  /** The oldest last-progress time among the running handlers; `undefined` if none is running. */
  get busySince(): number | undefined {
    let since: number | undefined
    for (const { progressMs } of this.#active) since = Math.min(since ?? progressMs, progressMs)
    return since
  }

  async handle(consumed: ConsumedBatch<Buffer, Buffer>): Promise<void> {
    const { tracker, clock } = this.#options
    const entry = tracker.open(consumed, consumed.firstOffset)
    const handling = new Handling(consumed, entry, clock.monotonicMs())
    this.#active.add(handling)
    try {
      const ended = this.#emitBatchEvents(handling)
      await this.#runWithRetries(handling)
      ended()
      await this.#commit(handling)
    } catch (error) {
      // Stop the other handlers too.
      this.stop()
      throw error
    } finally {
      this.#active.delete(handling)
      // Rewind to the first unresolved message, so that the rest is delivered again.
      if (!handling.isWhole && !handling.isSought && !handling.isLost) this.#giveBack(handling)
    }
  }

  #mayContinue({ isSought, isLeaving }: Handling): boolean {
    return this.#isRunning && !isSought && !isLeaving
  }

  async #runWithRetries(handling: Handling): Promise<void> {
    const { retry, random, rootLogger, settings } = this.#options
    let backoff = new Backoff(retry, random)
    while (this.#mayContinue(handling)) {
      const before = handling.nextOffset
      try {
        if (settings.eachMessage) await this.#eachMessage(handling, settings.eachMessage)
        else if (settings.eachBatch) await this.#eachBatch(handling, settings.eachBatch)
        else await this.#wait(handling, UNHANDLED_WAIT_MS)
        return
      } catch (cause) {
        const error = cause instanceof Error ? cause : new KafkaJSError(String(cause))
        if (isRebalanceError(error) && handling.isLeaving) return
        const { topic, partition, nextOffset } = handling
        const place = { topic, partition, offset: String(nextOffset) }
        const handler = settings.eachMessage ? 'eachMessage' : 'eachBatch'
        rootLogger.namespace('Runner').error(`Error when calling ${handler}`, { ...place, stack: error.stack, error })
        // The next owner receives the message, and a lost session often is the reason for the error.
        if (handling.isLeaving) return
        // The batch may be from a deleted topic, so only a restart at the committed offsets is sure to help.
        if ('type' in error && error.type === 'TRANSACTION_ABORTABLE') throw backoff.exceeded(error)
        if (!mayRetry(error) && !isMembershipError(error))
          throw new KafkaJSNonRetriableError(error, { cause: error.cause ?? error })
        if (nextOffset > before) backoff = new Backoff(retry, random)
        if (backoff.isOver) throw backoff.exceeded(error)
        await this.#commit(handling)
        if (!this.#mayContinue(handling)) return
        await this.#wait(handling, backoff.next())
        // A handler that threw after it resolved its last message has nothing left to retry.
        if (handling.isWhole) return
      }
    }
  }

  /** Stopping the consumer, a seek or a rebalance ends the backoff early. */
  async #wait(handling: Handling, delayMs: number): Promise<void> {
    const { clock } = this.#options
    const woken = handling.woken()
    const timer = clock.setTimer(delayMs, () => handling.wake(), { holdsProcess: true })
    await woken
    timer.cancel()
    handling.progressMs = clock.monotonicMs()
  }

  async #eachMessage(handling: Handling, eachMessage: EachMessageHandler): Promise<void> {
    const { clock, controls, commits, settings, config } = this.#options
    const { paused } = controls
    const contexts = new BatchContexts(handling.consumed)
    const { topic, partition, consumed } = handling
    const heartbeat = () => this.#heartbeat(handling)
    const pause = () => this.#pause(handling)
    const tracing = this.#options.tracing?.isOn === true ? this.#options.tracing : undefined
    for (const record of consumed) {
      if (record.offset < handling.nextOffset) continue
      if (!this.#mayContinue(handling) || paused.has(topic, partition)) return
      const handle = () =>
        eachMessage({ topic, partition, message: messageOf(record, contexts.at(record.offset)), heartbeat, pause })
      const result = tracing === undefined ? handle() : tracing.process(tracedRecords(record), config.groupId, handle)
      if (isPromise(result)) await result
      handling.resolveUpTo(record.offset + 1)
      handling.progressMs = clock.monotonicMs()
      if (handling.progressMs - this.#turnedMs > TURN_MS) await this.#turn()
      if (settings.autoCommit !== false && commits.isDue) await this.#commit(handling)
    }
    handling.resolveAll()
  }

  async #eachBatch(handling: Handling, eachBatch: EachBatchHandler): Promise<void> {
    const { tracker, commits, settings } = this.#options
    const { topic, partition, nextOffset } = handling
    if (this.#options.controls.paused.has(topic, partition)) return
    const batch = batchOf(handling.consumed, nextOffset)
    const lastOffset = batch.messages.at(-1)?.offset
    let wasToldToStop = false
    const told = (stops: boolean) => {
      wasToldToStop ||= stops
      return stops
    }
    await eachBatch({
      batch,
      resolveOffset: (offset) => {
        // A transaction marker may follow the last message, so resolving that message resolves the whole batch.
        const next = String(offset) === lastOffset ? handling.consumed.nextOffset : Math.max(0, offsetOf(offset) + 1)
        if (this.#active.has(handling)) handling.moveTo(next)
        else this.#resolveLate(handling, next)
      },
      heartbeat: () => this.#heartbeat(handling),
      pause: () => this.#pause({ topic, partition }),
      commitOffsetsIfNecessary: async (offsets?: Offsets) => {
        if (offsets !== undefined) await commits.commitThese(coreOffsets(offsets))
        else if (commits.isDue) await commits.commit()
      },
      uncommittedOffsets: () => offsetsByTopic(tracker.uncommitted.map((one) => ({ ...one, offset: one.resolved }))),
      isRunning: () => !told(!this.#isRunning),
      isStale: () => told(handling.isSought || handling.isLost),
    })
    // A handler that saw `isRunning()` false or `isStale()` true has probably skipped messages, so do not auto-resolve.
    if (settings.eachBatchAutoResolve !== false && !wasToldToStop) handling.resolveAll()
  }

  /** A handler may pause its partition, return, and resolve its messages when work in the background has finished. */
  #resolveLate(handling: Handling, nextOffset: number): void {
    const { entry } = handling
    if (!this.#isRunning || !this.#options.tracker.isCurrent(entry) || nextOffset <= entry.resolved) return
    const successor = [...this.#active].find((one) => one.entry === entry)
    if (successor !== undefined) {
      successor.moveTo(nextOffset)
      return
    }
    handling.moveTo(nextOffset)
    this.#giveBack(handling)
  }

  /**
   * Implements `heartbeat()`. Real heartbeats run in the background; this records progress and throws during a
   * rebalance.
   */
  async #heartbeat(handling: Handling): Promise<void> {
    handling.progressMs = this.#options.clock.monotonicMs()
    if (handling.progressMs - this.#turnedMs > TURN_MS) await this.#turn()
    if (handling.isLeaving) throw rebalanceError()
  }

  async #turn(): Promise<void> {
    const { clock } = this.#options
    await nextTurn(clock)
    this.#turnedMs = clock.monotonicMs()
  }

  #pause({ topic, partition }: { readonly topic: string; readonly partition: number }): () => void {
    const { controls } = this.#options
    const topics = [{ topic, partitions: [partition] }]
    controls.pause(topics)
    return () => controls.resume(topics)
  }

  /** Commits the resolved offsets. On revocation and on stop, the core consumer commits instead. */
  async #commit(handling: Handling): Promise<void> {
    const { settings, commits, logger } = this.#options
    if (settings.autoCommit === false || handling.isLeaving || !this.#isRunning) return
    try {
      await this.#untilStopped(commits.commit())
    } catch (error) {
      if (!handling.isLeaving && !mayRetry(error)) throw error
      // The next commit will include these offsets.
      logger.warn(`Could not commit offsets: ${(error as Error).message}`)
    }
  }

  /** Waits for a commit unless the runner stops first, so that an unreachable cluster cannot block a stop. */
  #untilStopped(committing: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#committing.add(resolve)
      committing.then(resolve, reject).finally(() => this.#committing.delete(resolve))
    })
  }

  #giveBack({ topic, partition, nextOffset }: Handling): void {
    const { core, logger } = this.#options
    // The seek rejects if the partition is no longer assigned.
    core.seek({ topic, partition }, nextOffset).catch((error: Error) => logger.debug(error.message))
  }

  /** Emits START_BATCH_PROCESS and returns a function that emits END_BATCH_PROCESS. */
  #emitBatchEvents({ topic, partition, consumed }: Handling): () => void {
    const { emitter, events, clock } = this.#options
    if (!emitter.has(events.START_BATCH_PROCESS) && !emitter.has(events.END_BATCH_PROCESS)) return () => undefined
    const sinceMs = clock.monotonicMs()
    const lastOffset = consumed.nextOffset - 1
    const payload = {
      topic,
      partition,
      highWatermark: String(consumed.highWatermark),
      batchSize: consumed.recordCount,
      offsetLag: String(consumed.highWatermark - 1 - lastOffset),
      offsetLagLow: String(consumed.highWatermark - 1 - consumed.firstOffset),
      firstOffset: String(consumed.firstOffset),
      lastOffset: String(lastOffset),
    }
    emitter.emit(events.START_BATCH_PROCESS, payload)
    return () => {
      emitter.emit(events.END_BATCH_PROCESS, { ...payload, duration: Math.round(clock.monotonicMs() - sinceMs) })
    }
  }
}
