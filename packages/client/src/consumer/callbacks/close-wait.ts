import { type Clock, endsWithin } from '@ottla/platform'
import { OwnCaller } from './own-caller.ts'

/** How long `close` waits by default for a handler or a loop body. */
export const STEP_CLOSE_MS = 30_000
/**
 * The shorter of the two default timeouts of the consumer's `close`. It applies to records that `poll` returned,
 * because the application may not be processing them at all. It also applies if the body of a `for await` loop seems to
 * be awaiting `close`. That case is not certain, because the same function may be running the loop of another consumer.
 */
export const SHORT_CLOSE_MS = 1_000

/** The options of a consumer's `close`. */
export interface ConsumerCloseOptions {
  /** How long to wait for the records that are being processed. */
  readonly timeoutMs?: number
  /** @internal The part of the timeout of `client.close` that handlers may use. */
  readonly waitMsMax?: number
}

/** Returns how long `close` waits. Only a handler or a loop body gets more than its default from `client.close`. */
export function chooseCloseMs(options: ConsumerCloseOptions, defaultMs: number): number {
  const { timeoutMs, waitMsMax } = options
  if (waitMsMax === undefined) return timeoutMs ?? defaultMs
  return Math.min(timeoutMs ?? (defaultMs === STEP_CLOSE_MS ? waitMsMax : defaultMs), waitMsMax)
}

/** Lets `close` wait for the records that are being handled, except for those whose handler is itself awaiting `close`. */
export class CloseWait {
  readonly ownCaller = new OwnCaller()
  readonly #clock: Clock
  #activeCount: (() => number) | undefined
  #blockedCount = 0
  #stopWaiting: () => void = () => undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** `activeCount` returns how many handlers are running. */
  watchHandlers(activeCount: () => number): void {
    this.#activeCount = activeCount
  }

  /** Must be called whenever a handler finishes. */
  onHandlerEnded(): void {
    if (this.#blockedCount > 0 && this.#activeCount!() <= this.#blockedCount) this.#stopWaiting()
  }

  /** Waits until the `idle` promise resolves, for at most `timeoutMs`. Returns false after a timeout. */
  wait(idle: Promise<void>, timeoutMs: number): Promise<boolean> {
    const stopped = new Promise<void>((resolve) => {
      this.#stopWaiting = resolve
    })
    return endsWithin(this.#clock, timeoutMs, Promise.race([idle, stopped]))
  }

  /**
   * Waits for the `closing` promise on behalf of one `close` call. Each call gets a separate promise, so that its async
   * stack trace shows whether a handler or a loop made the call.
   */
  async join(closing: Promise<void>): Promise<void> {
    // `closing` may reject while the caller of `close` is still being identified. The `await` at the end of this method
    // reports that rejection.
    const settled = Promise.allSettled([closing])
    const caller = await this.ownCaller.find(this.#clock)
    const timer = caller === 'loop' ? this.#clock.setTimer(SHORT_CLOSE_MS, () => this.#stopWaiting()) : undefined
    if (caller === 'handler') {
      this.#blockedCount += 1
      this.onHandlerEnded()
    }
    await settled
    timer?.cancel()
    await closing
  }
}
