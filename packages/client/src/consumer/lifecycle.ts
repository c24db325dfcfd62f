import { endsWithin, type Timer } from '@ottla/platform'
import type { Cluster } from '../cluster.ts'
import {
  type CloseWait,
  type ConsumerCloseOptions,
  chooseCloseMs,
  SHORT_CLOSE_MS,
  STEP_CLOSE_MS,
} from './callbacks/close-wait.ts'
import type { ConsumerParts } from './consumer-parts.ts'
import type { StreamGuesses } from './deprecated-stream-guesses.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'
import type { ConsumerContext, Reading } from './reading.ts'
import type { RecordWaiter } from './record-waiter.ts'
import type { TopicSelection } from './topics.ts'

/**
 * How long `close` tries to commit. An unreachable cluster must not delay shutdown; uncommitted records are
 * redelivered.
 */
const LAST_COMMIT_MS = 10_000

/** Starts a consumer when the application first requests records, restarts it after a failure, and closes it. */
export class Lifecycle {
  readonly #cluster: Cluster
  readonly #parts: ConsumerParts
  readonly #waiter: RecordWaiter
  readonly #closeWait: CloseWait
  readonly #guesses: StreamGuesses
  readonly #reading: Reading
  readonly #onClosed: { readonly stopWatching: () => void; readonly done: () => void }
  #isStarted = false
  #hasFailed = false
  #hasTimedOut = false
  /** Set while the consumer leaves after a poll timeout. It must not join again before `onLost` has ended. */
  #departure: { isStartWanted: boolean } | undefined
  #closing: Promise<void> | undefined
  /** Whether `close` has made its last commit. Until then, handlers and `onRevoked` may still commit. */
  #isClosed = false
  #pollTimer: Timer | undefined

  constructor(
    { cluster, parts, waiter, closeWait, guesses }: ConsumerContext,
    reading: Reading,
    onClosed: { readonly stopWatching: () => void; readonly done: () => void },
  ) {
    this.#cluster = cluster
    this.#parts = parts
    this.#waiter = waiter
    this.#closeWait = closeWait
    this.#guesses = guesses
    this.#reading = reading
    this.#onClosed = onClosed
  }

  get isStarted(): boolean {
    return this.#isStarted
  }

  get isClosing(): boolean {
    return this.#closing !== undefined
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Called whenever the application requests records. */
  ensureStarted(): void {
    if (!this.#isStarted || this.#hasTimedOut) this.#start()
  }

  rejoinAfterTimeout(): void {
    if (this.#hasTimedOut) this.#start()
  }

  subscribe(topics: TopicSelection): void {
    const wasManual = this.#parts.membership() === undefined
    this.#parts.subscribe(topics)
    this.#waiter.wake()
    if (this.#isStarted && wasManual) {
      this.#start()
      return
    }
    if (this.#isStarted) this.#parts.lookUpTopics()
    // The membership may still be running after a failure such as a topic authorization error.
    if (this.#isStarted || this.#hasFailed) this.#parts.membership()?.resubscribe()
  }

  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    const { assignment } = this.#parts
    // A record may only serve to name its partition.
    if (partitions.some((one) => 'offset' in one && !('timestampMs' in one)))
      this.#cluster.logger?.warn({}, 'assign ignores offsets: call seek(partition, offset) after it')
    this.#reading.passAbandoned()
    this.#reading.finishDelivered()
    await this.#parts.switchToManualAssignment()
    await assignment.keepOnly(partitions)
    // Defer the position lookup: the application may seek next, and with `auto.offset.reset=none` the lookup could
    // fail. The next read looks up the positions that are still missing.
    const isSought = !this.#reading.isActive
    if (isSought) this.#isStarted = false
    await assignment.take(
      partitions.filter((one) => !assignment.has(one)),
      { isSought, isManual: true },
    )
  }

  close(options: ConsumerCloseOptions): Promise<void> {
    const isHandling = this.#reading.isActive
    this.#closing ??= this.#close(chooseCloseMs(options, isHandling ? STEP_CLOSE_MS : SHORT_CLOSE_MS))
    return this.#parts.assignment.callbacks.join(isHandling ? this.#closeWait.join(this.#closing) : this.#closing)
  }

  /**
   * Reports a failure to the application's loop, `poll` or `run`. The consumer restarts, if it can, when the
   * application next requests records.
   */
  fail(error: unknown): void {
    this.#isStarted = false
    this.#hasFailed = true
    this.#waiter.fail(error)
  }

  async #close(timeoutMs: number): Promise<void> {
    const { assignment, committer, config, fetcher, finder, group, stop } = this.#parts
    const { clock } = this.#cluster
    assignment.isLeavingGroup = true
    this.#waiter.end()
    this.#pollTimer?.cancel()
    const isHandling = this.#reading.isActive
    if (isHandling && this.#parts.membership() !== undefined)
      assignment
        .flushMarks()
        .catch((error: unknown) => this.#cluster.logger?.warn({ error }, 'onRevoked failed while closing'))
    const isSettled = await this.#closeWait.wait(assignment.settled({ needsMarks: isHandling }), timeoutMs)
    // A stream that requests no more records has full buffers.
    if (!isSettled && isHandling) this.#guesses.takeBack()
    if (!isSettled && isHandling && timeoutMs > 0) {
      const fields = { groupId: group?.groupId, timeoutMs, ...this.#reading.describeCurrent() }
      this.#cluster.logger?.warn(fields, 'closing while a record is still being handled; it will be delivered again')
    }
    this.#reading.abandonDelivered()
    const membership = this.#hasTimedOut ? undefined : this.#parts.membership()
    const leave = () =>
      membership === undefined && config.enableAutoCommit && committer !== undefined
        ? committer.commitHandled(assignment.isTransactional ? [] : assignment.partitions)
        : assignment.revoke(assignment.partitions, { skipsProcessing: true })
    try {
      // Commits that the application has not awaited need the partitions and the membership.
      const leaving = config.enableAutoCommit || committer === undefined ? leave() : committer.settled().then(leave)
      await endsWithin(clock, Math.min(config.defaultApiTimeoutMs, LAST_COMMIT_MS), leaving)
    } catch (error) {
      this.#cluster.logger?.warn({ error, groupId: group?.groupId }, 'could not commit while closing')
    }
    this.#isClosed = true
    for (const partition of assignment.partitions) partition.advance('lost')
    this.#waiter.interrupt()
    await membership?.leave('the consumer was closed')
    this.#onClosed.stopWatching()
    this.#reading.blocks.stop()
    finder.close()
    stop()
    await fetcher.close()
    this.#onClosed.done()
  }

  #start(): void {
    if (this.#waiter.isOver) return
    if (this.#departure !== undefined) {
      this.#departure.isStartWanted = true
      return
    }
    this.#isStarted = true
    this.#hasTimedOut = false
    this.#reading.blocks.start()
    this.#parts.lookUpTopics()
    const membership = this.#parts.membership()
    membership?.start()
    // A failure may have ended the search for start offsets, and no new assignment need follow it.
    if (membership === undefined || this.#hasFailed) void this.#parts.finder.find()
    this.#enforcePollInterval()
  }

  /**
   * Enforces `max.poll.interval.ms`: a member that stops polling leaves the group, so that others can take over its
   * partitions.
   */
  #enforcePollInterval(): void {
    const { clock } = this.#cluster
    const { maxPollIntervalMs } = this.#parts.config
    const sinceMs = this.#reading.busySinceMs
    const leftMs = (sinceMs ?? clock.monotonicMs()) + maxPollIntervalMs - clock.monotonicMs()
    this.#pollTimer?.cancel()
    if (leftMs > 0) {
      this.#pollTimer = clock.setTimer(leftMs, () => this.#enforcePollInterval())
      return
    }
    this.#leaveAfterPollTimeout().catch((error: unknown) => this.fail(error))
  }

  async #leaveAfterPollTimeout(): Promise<void> {
    const membership = this.#parts.membership()
    if (membership === undefined || this.#parts.group === undefined) return
    const { assignment, config, group } = this.#parts
    const fields = {
      groupId: group.groupId,
      maxPollIntervalMs: config.maxPollIntervalMs,
      ...this.#reading.describeCurrent(),
    }
    this.#cluster.logger?.warn(
      fields,
      'left the group: handling took longer than max.poll.interval.ms, so the records will be delivered again',
    )
    this.#hasTimedOut = true
    const departure = { isStartWanted: false }
    this.#departure = departure
    try {
      assignment.stopAll()
      await membership.leave('the application exceeded max.poll.interval.ms', { isForGood: false })
      await assignment.loseAll()
    } finally {
      this.#departure = undefined
    }
    if (departure.isStartWanted) this.#start()
  }
}
