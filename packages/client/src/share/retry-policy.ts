import type { Random } from '@ottla/platform'
import { backoffAfter } from '../backoff.ts'
import { ClientError } from '../errors.ts'

/**
 * How long a failed record waits before its next delivery. The defaults wait about 1, 4, 16 and 60 seconds, so the five attempts
 * of a group outlast an outage of a minute.
 *
 * @example
 * client.shareConsumer({ groupId: 'mailers', topics: [mails], retry: { backoffMs: 5_000, multiplier: 2 } })
 */
export interface ShareRetryOptions {
  /** The wait after the first delivery. Defaults to 1000; 0 retries at once. */
  readonly backoffMs?: number | undefined
  /** Each further wait is this many times longer. Defaults to 4; 1 keeps the wait constant. */
  readonly multiplier?: number | undefined
  /** The longest wait. Defaults to 60000, or to `backoffMs` if that is larger. */
  readonly backoffMaxMs?: number | undefined
}

/** Returns the wait after a failed delivery. */
export type RetryPolicy = (deliveryCount: number) => number

const DELAY_MS_MAX = 2 ** 31 - 1
/** The broker keeps no more of an error than this. */
const ERROR_LENGTH_MAX = 1_000
const CAUSES_MAX = 5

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
    if (!isInRange(value, min)) throw invalid(`.${name}=${value}: expected a number from ${min} to ${DELAY_MS_MAX}`)
  }
  return (deliveryCount) => {
    if (backoffMs === 0) return 0
    const baseMs = Math.min(backoffMs * multiplier ** (deliveryCount - 1), backoffMaxMs)
    return backoffAfter(1, { backoffMs: baseMs, backoffMaxMs, random })
  }
}

export function checkDelay(delayMs: number | undefined): void {
  if (delayMs === undefined || isInRange(delayMs, 0)) return
  throw new ClientError('invalid-argument', `delayMs=${delayMs}: expected a number from 0 to ${DELAY_MS_MAX}`)
}

function isInRange(value: unknown, min: number): boolean {
  return typeof value === 'number' && value >= min && value <= DELAY_MS_MAX
}

/** The text of an error in a dead letter. Causes are included, because `fetch failed` alone explains nothing. */
export function describeFailure(error: unknown): string | undefined {
  if (error === undefined) return undefined
  const parts = [describeOne(error)]
  for (let at = error; at instanceof Error && at.cause !== undefined && parts.length <= CAUSES_MAX; at = at.cause!) {
    parts.push(describeOne(at.cause))
  }
  return parts.join('; caused by ').slice(0, ERROR_LENGTH_MAX)
}

/** Anything can be thrown, including objects that `String` cannot convert. */
function describeOne(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error)
  const { name, message, code } = error as { name?: unknown; message?: unknown; code?: unknown }
  // The AggregateError of a refused connection has only a code.
  const parts = [name, message || code].filter((part) => typeof part === 'string' && part !== '')
  return parts.length > 0 ? parts.join(': ') : 'an object without a message'
}
