import { backoffAfter, type Random } from '@ottla/platform'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'

/**
 * How long a failed record waits before its next delivery. The defaults wait about 1, 4, 16 and 60 seconds, so a
 * group's five attempts outlast an outage of a minute.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 *
 * declare const client: Client
 * client.shareConsumer({ groupId: 'mailers', topics: ['mails'], retry: { backoffMs: 5_000, multiplier: 2 } })
 * ```
 */
export interface ShareRetryOptions {
  /** The backoff after the first delivery. Defaults to 1000; 0 retries immediately. */
  readonly backoffMs?: number | undefined
  /** The factor by which each further backoff grows. Defaults to 4; 1 keeps it constant. */
  readonly multiplier?: number | undefined
  /** The maximum backoff. Defaults to 60000, or to `backoffMs` if that is larger. */
  readonly backoffMaxMs?: number | undefined
}

/** Returns the backoff after a failed delivery. */
export type RetryPolicy = (deliveryCount: number) => number

const DELAY_MS_MAX = 2 ** 31 - 1

/** Throws a `ClientError` for invalid options. */
export function createRetryPolicy(options: ShareRetryOptions = {}, random: Random): RetryPolicy {
  const invalid = (problem: string) => new ClientError('invalid-config', `retry${problem}`)
  if (typeof options !== 'object' || options === null) throw invalid(': expected an object such as { backoffMs: 1000 }')
  const { backoffMs = 1_000, multiplier = 4, backoffMaxMs = Math.max(60_000, backoffMs), ...others } = options
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) {
    const advice = unknown === 'attempts' ? '; set share.delivery.count.limit on the group' : ''
    throw invalid(`.${unknown} is not an option: expected backoffMs, multiplier or backoffMaxMs${advice}`)
  }
  for (const [name, value, min] of [
    ['backoffMs', backoffMs, 0],
    ['multiplier', multiplier, 1],
    ['backoffMaxMs', backoffMaxMs, 0],
  ] as const) {
    if (!isInRange(value, min))
      throw invalid(`.${name}=${show(value)}: expected a number from ${min} to ${DELAY_MS_MAX}`)
  }
  return (deliveryCount) => {
    if (backoffMs === 0) return 0
    // Jitter is added to the limited delay, so that records that have reached the maximum are still spread out.
    const baseMs = backoffAfter(deliveryCount, { backoffMs, backoffMaxMs, multiplier })
    return backoffAfter(1, { backoffMs: baseMs, backoffMaxMs, random })
  }
}

/** Checks the arguments of `retry` and `retryAll`. The options may be the only argument. */
export function parseRetryArguments(error: unknown, options: unknown): { error: unknown; delayMs: number | undefined } {
  if (options === undefined && isOnlyDelay(error)) return parseRetryArguments(undefined, error)
  const given = options ?? {}
  if (typeof given !== 'object') {
    throw new ClientError('invalid-argument', `retry takes options such as { delayMs: 5000 }, not ${show(given)}`)
  }
  rejectUnknownOptions('retry', given, ['delayMs'])
  const { delayMs } = given as { readonly delayMs?: number }
  if (delayMs === undefined || isInRange(delayMs, 0)) return { error, delayMs }
  throw new ClientError('invalid-argument', `delayMs=${show(delayMs)}: expected a number from 0 to ${DELAY_MS_MAX}`)
}

function isOnlyDelay(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Error) return false
  return Object.keys(value).join() === 'delayMs'
}

function show(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value)
}

function isInRange(value: unknown, min: number): boolean {
  return typeof value === 'number' && value >= min && value <= DELAY_MS_MAX
}
