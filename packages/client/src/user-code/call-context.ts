import type { Clock, Timer } from '@ottla/platform'
import { ClientError } from '../errors.ts'

/** The last argument of a handler. */
export interface CallContext {
  /**
   * Aborts when nobody waits for the call any more: `timeoutMs` has passed, the time of `close` is up, or the records have
   * gone to another instance. Pass it to `fetch` or to your database client.
   */
  readonly signal: AbortSignal
}

/** Has the name of the error of `AbortSignal.timeout`, so that it counts as an outage. */
export class CallTimeoutError extends Error {
  constructor(timeoutMs: number) {
    super(`the call took longer than its timeout of ${timeoutMs} ms`)
    this.name = 'TimeoutError'
  }
}

/** The context of one call. It creates its signal on first use, because that takes microseconds. */
export class RunningCall implements CallContext {
  /** When the call began, on the monotonic clock. */
  readonly startMs: number
  readonly #clock: Clock
  #controller: AbortController | undefined
  #isAbandoned = false

  constructor(clock: Clock, startMs: number) {
    this.startMs = startMs
    this.#clock = clock
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController()
    return this.#controller.signal
  }

  /** Whether the application has been told to give up, so that its error says nothing. */
  get isAbandoned(): boolean {
    return this.#isAbandoned
  }

  abandon(): void {
    this.#isAbandoned = true
    this.#abort(new DOMException('the records will be delivered again', 'AbortError'))
  }

  /** Applies a timeout to the result of the user's code. It must not cover a commit, which could still succeed. */
  limit(result: unknown, timeoutMs: number | undefined): unknown {
    return timeoutMs === undefined || !isThenable(result) ? result : this.#race(result, timeoutMs)
  }

  async #race(result: PromiseLike<unknown>, timeoutMs: number): Promise<unknown> {
    let timer: Timer | undefined
    const expired = new Promise((_resolve, reject) => {
      const expire = () => {
        const error = new CallTimeoutError(timeoutMs)
        reject(error)
        this.#abort(error)
      }
      timer = this.#clock.setTimer(timeoutMs, expire, { holdsProcess: true })
    })
    try {
      return await Promise.race([expired, result])
    } finally {
      timer?.cancel()
    }
  }

  #abort(reason: unknown): void {
    this.#controller ??= new AbortController()
    this.#controller.abort(reason)
  }
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | undefined)?.then === 'function'
}

/** The largest delay of a timer. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1

export function checkTimeout(timeoutMs: unknown): void {
  if (timeoutMs === undefined || (typeof timeoutMs === 'number' && timeoutMs > 0 && timeoutMs <= TIMEOUT_MS_MAX)) return
  const text = `timeoutMs=${JSON.stringify(timeoutMs)}: expected a number above 0, and at most ${TIMEOUT_MS_MAX}`
  throw new ClientError('invalid-argument', text)
}
