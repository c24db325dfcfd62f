import { type Clock, nextTurn } from '@ottla/platform'
import { isRejectedLogin, recoveryOf } from '../errors.ts'
import { isPromise } from './records/record-decoder.ts'

/** The longest time to deliver buffered records without yielding to the event loop. */
const TURN_MS = 10
/** A wait without a deadline renews its timer at this interval. */
const RENEWAL_MS = 60_000
const KEEPS_PROCESS = { holdsProcess: true }

/** Makes the application wait until records arrive, the consumer ends, or a failure occurs. */
export class RecordWaiter {
  /** Set while a `run` is active. */
  onInterrupted: (() => void) | undefined
  readonly #clock: Clock
  readonly #waiting = new Set<() => void>()
  #turnedMs = 0
  #idleMs = 0
  #idleSinceMs: number | undefined
  #isEnding = false
  #failure: { readonly error: unknown; readonly isLasting: boolean } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The total time that the application has waited for records. */
  get idleMs(): number {
    return this.#idleMs + (this.#idleSinceMs === undefined ? 0 : this.#clock.monotonicMs() - this.#idleSinceMs)
  }

  /** Whether the consumer is closing, so that no more records are delivered. */
  get isEnding(): boolean {
    return this.#isEnding
  }

  /** Whether the next request for records will throw. */
  get hasFailure(): boolean {
    return this.#failure !== undefined
  }

  /** Whether the consumer is closing or has failed fatally. */
  get isOver(): boolean {
    return this.#isEnding || this.#failure?.isLasting === true
  }

  /**
   * Whether a buffered record may be delivered synchronously: nothing has failed, the consumer is not closing, and it
   * is not yet time to yield to the event loop.
   */
  canTakeAtOnce(nowMs: number): boolean {
    return nowMs - this.#turnedMs < TURN_MS && this.#failure === undefined && !this.#isEnding
  }

  /** Waits until `take` returns an item. Resolves with `undefined` when the consumer ends or the deadline passes. */
  async next<Item>(
    take: () => Item | undefined | Promise<Item | undefined>,
    deadlineMs?: number,
  ): Promise<Item | undefined> {
    for (;;) {
      this.throwIfFailed()
      if (this.#isEnding) return undefined
      const taken = take()
      if (isPromise(taken)) {
        const later = await taken
        if (later !== undefined) return later
        continue
      }
      if (taken !== undefined) return taken
      const leftMs = deadlineMs === undefined ? RENEWAL_MS : deadlineMs - this.#clock.monotonicMs()
      if (leftMs <= 0) return undefined
      await this.#waitForWake(leftMs)
    }
  }

  /** Checks a condition at every `wake`. Resolves with false after the timeout. */
  async waitUntil(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    let hasExpired = false
    const expire = () => {
      hasExpired = true
      this.wake()
    }
    const timer = this.#clock.setTimer(timeoutMs, expire, KEEPS_PROCESS)
    while (!hasExpired && !condition()) await new Promise<void>((resolve) => this.#waiting.add(resolve))
    timer.cancel()
    return condition()
  }

  /** Makes all pending `next` calls try again. */
  wake(): void {
    if (this.#waiting.size === 0) return
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const resolve of waiting) resolve()
  }

  /** Like `wake`, for an event that affects delivered records: a rebalance, a seek, a failure or the end. */
  interrupt(): void {
    this.onInterrupted?.()
    this.wake()
  }

  end(): void {
    this.#isEnding = true
    this.interrupt()
  }

  fail(error: unknown): void {
    this.#failure ??= { error, isLasting: recoveryOf(error) === 'fatal' && !isRejectedLogin(error) }
    this.interrupt()
  }

  /** Throws the pending failure. A fatal error is thrown on every call, and a rejected login or any other error only once. */
  throwIfFailed(): void {
    const failure = this.#failure
    if (failure === undefined) return
    if (!failure.isLasting) this.#failure = undefined
    throw failure.error
  }

  /** Yields to the event loop, because a stream of buffered records would otherwise starve timers and sockets. */
  async turn(): Promise<undefined> {
    await nextTurn(this.#clock)
    this.#turnedMs = this.#clock.monotonicMs()
    return undefined
  }

  /** The timer keeps the process alive. While all brokers are down, no socket is open, and Node.js would exit. */
  #waitForWake(timeoutMs: number): Promise<void> {
    this.#idleSinceMs = this.#clock.monotonicMs()
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(timeoutMs, () => this.wake(), KEEPS_PROCESS)
      this.#waiting.add(() => {
        timer.cancel()
        this.#idleMs = this.idleMs
        this.#idleSinceMs = undefined
        resolve()
      })
    })
  }
}
