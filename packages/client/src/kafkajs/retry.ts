import { backoffAfter, type Clock, type Random } from '@ottla/platform'
import {
  KafkaJSAggregateError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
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
/** What a timer can wait for. */
export const TIMER_MS_MAX = 2 ** 31 - 1
/** Mistakes in the program: the next attempt would fail like the last one. */
const programErrors = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError'])

/** Later options win; what none of them says is as KafkaJS has it. */
export function retrySettings(...options: readonly (RetryOptions | undefined)[]): RetrySettings {
  const settings = { ...defaults }
  for (const given of options) {
    for (const name of Object.keys(defaults) as (keyof RetrySettings)[])
      settings[name] = given?.[name] ?? settings[name]
  }
  return settings
}

export function mayRetry(error: unknown): boolean {
  const { retriable, name } = error as { readonly retriable?: boolean; readonly name?: string }
  return retriable !== false && !programErrors.has(name ?? '')
}

/** The pauses between the attempts of one call, one after the other. */
export class Pauses {
  readonly #settings: RetrySettings
  readonly #random: Random
  #nextMs: number
  /** How many pauses there were. */
  count = 0

  constructor(settings: RetrySettings, random: Random) {
    this.#settings = settings
    this.#random = random
    this.#nextMs = this.#spread(settings.initialRetryTime)
  }

  /** The next pause, which grows with each. */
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

  /** What a caller gets when no attempt is left. */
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
  /** Whether another attempt may help. */
  readonly isPassing?: ((error: Error) => boolean) | undefined
}

/** Runs `attempt` until it succeeds, fails for good, or was tried as often as the settings allow. */
export async function retrying<T>(
  settings: RetrySettings,
  { clock, random, isPassing = mayRetry }: RetryingWorld,
  attempt: () => Promise<T>,
): Promise<T> {
  const pauses = new Pauses(settings, random)
  for (;;) {
    try {
      return await attempt()
    } catch (cause) {
      const error = kafkaJSErrorOf(cause)
      if (!isPassing(error)) throw asFinal(error)
      if (pauses.isOver) throw pauses.exceeded(error)
      await clock.sleep(pauses.next())
    }
  }
}

/** As it is where it is one of this API's own. */
export function asFinal(error: Error): Error {
  const isOwn = error instanceof KafkaJSError || error instanceof KafkaJSAggregateError
  return isOwn ? error : new KafkaJSNonRetriableError(error, { cause: error })
}

/** What a caller gets where the client's core has tried for as long as the settings allow. */
export function exceeded(error: Error, { initialRetryTime, multiplier, maxRetryTime, retries }: RetrySettings): Error {
  const retryTime = backoffAfter(retries + 1, { backoffMs: initialRetryTime, backoffMaxMs: maxRetryTime, multiplier })
  return new KafkaJSNumberOfRetriesExceeded(error, { retryCount: retries, retryTime })
}

/** How long all pauses of one call take together, as a limit for what the client's core tries by itself. */
export function patienceMs({ initialRetryTime, multiplier, maxRetryTime, retries }: RetrySettings): number {
  let sum = 0
  let pauseMs = initialRetryTime
  for (let count = 0; count < retries; count += 1) {
    const nextMs = Math.min(pauseMs * multiplier, maxRetryTime)
    // From here on they are all the same.
    if (nextMs <= pauseMs) return Math.min(sum + (retries - count) * pauseMs, TIMER_MS_MAX)
    sum += pauseMs
    pauseMs = nextMs
  }
  return Math.min(sum, TIMER_MS_MAX)
}
