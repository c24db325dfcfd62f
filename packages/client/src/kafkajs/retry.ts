import { backoffAfter, type Clock, type Random } from '@ottla/platform'
import {
  KafkaJSAggregateError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from './errors.ts'
import { kafkaJSErrorOf } from './translate-error.ts'
import type { RetryOptions } from './types/config.ts'

export type RetrySettings = Required<Omit<RetryOptions, 'restartOnFailure'>>

const defaults: RetrySettings = {
  maxRetryTime: 30_000,
  initialRetryTime: 300,
  factor: 0.2,
  multiplier: 2,
  retries: 5,
}
/** The longest delay that a timer supports. */
export const TIMER_MS_MAX = 2 ** 31 - 1
/** Programming errors, which a retry would only repeat. */
const programErrors = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError'])

/** Merges retry options over KafkaJS's defaults. Later arguments win. */
export function retrySettings(...options: readonly (RetryOptions | undefined)[]): RetrySettings {
  const settings = { ...defaults }
  for (const given of options) {
    for (const name of Object.keys(defaults) as (keyof RetrySettings)[])
      settings[name] = Number(given?.[name] ?? settings[name])
  }
  return settings
}

export function mayRetry(error: unknown): boolean {
  const { retriable, name } = error as { readonly retriable?: boolean; readonly name?: string }
  return retriable !== false && !programErrors.has(name ?? '')
}

/** Generates the backoff delays between the attempts of one call. */
export class Backoff {
  readonly #settings: RetrySettings
  readonly #random: Random
  #nextMs: number
  /** The number of delays so far. */
  count = 0

  constructor(settings: RetrySettings, random: Random) {
    this.#settings = settings
    this.#random = random
    this.#nextMs = this.#spread(settings.initialRetryTime)
  }

  /** Returns the next delay, which grows exponentially with jitter. */
  next(): number {
    const { multiplier, maxRetryTime } = this.#settings
    const pauseMs = this.#nextMs
    this.#nextMs = Math.min(this.#spread(pauseMs) * multiplier, maxRetryTime)
    this.count += 1
    return pauseMs
  }

  get isOver(): boolean {
    return this.count >= this.#settings.retries
  }

  /** Builds the error for exhausted retries. */
  exceeded(error: Error): KafkaJSNumberOfRetriesExceeded {
    return new KafkaJSNumberOfRetriesExceeded(error, { retryCount: this.count, retryTime: Math.ceil(this.#nextMs) })
  }

  #spread(pauseMs: number): number {
    const { factor } = this.#settings
    return Math.ceil(pauseMs * (1 - factor + 2 * factor * this.#random.float()))
  }
}

export interface RetryingWorld {
  readonly clock: Clock
  readonly random: Random
  /** Decides which errors to retry. */
  readonly isTransient?: ((error: Error) => boolean) | undefined
}

/** Runs `attempt` until it succeeds, fails with a non-retriable error, or exhausts the retries. */
export async function retryLikeKafkaJS<T>(
  settings: RetrySettings,
  { clock, random, isTransient = mayRetry }: RetryingWorld,
  attempt: () => Promise<T>,
): Promise<T> {
  const backoff = new Backoff(settings, random)
  for (;;) {
    try {
      return await attempt()
    } catch (cause) {
      const error = kafkaJSErrorOf(cause)
      if (!isTransient(error)) throw asFinal(error)
      if (backoff.isOver) throw backoff.exceeded(error)
      await clock.sleep(backoff.next())
    }
  }
}

/** Wraps an error as non-retriable, unless it is already a KafkaJS error. */
export function asFinal(error: Error): Error {
  const isOwn = error instanceof KafkaJSError || error instanceof KafkaJSAggregateError
  return isOwn ? error : new KafkaJSNonRetriableError(error, { cause: error })
}

/** Copies a broker error's `type` and `code` to the error that wraps it, where released programs look for them. */
export function withCodeOfCause<Wrapper>(wrapper: Wrapper): Wrapper {
  const { cause } = wrapper as Error
  if (!(cause instanceof KafkaJSProtocolError)) return wrapper
  return Object.defineProperties(wrapper, { type: { value: cause.type }, code: { value: cause.code } })
}

/** Builds the error for retries that the core client has exhausted. */
export function exceeded(error: Error, { initialRetryTime, multiplier, maxRetryTime, retries }: RetrySettings): Error {
  const retryTime = backoffAfter(retries + 1, { backoffMs: initialRetryTime, backoffMaxMs: maxRetryTime, multiplier })
  return new KafkaJSNumberOfRetriesExceeded(error, { retryCount: retries, retryTime })
}

/** Returns the sum of all backoff delays, which serves as the time limit for the core client's own retries. */
export function totalBackoffMs({ initialRetryTime, multiplier, maxRetryTime, retries }: RetrySettings): number {
  let sum = 0
  let pauseMs = initialRetryTime
  for (let count = 0; count < retries; count += 1) {
    const nextMs = Math.min(pauseMs * multiplier, maxRetryTime)
    // The delay has reached its maximum, so all remaining delays are equal.
    if (nextMs <= pauseMs) return Math.min(sum + (retries - count) * pauseMs, TIMER_MS_MAX)
    sum += pauseMs
    pauseMs = nextMs
  }
  return Math.min(sum, TIMER_MS_MAX)
}
