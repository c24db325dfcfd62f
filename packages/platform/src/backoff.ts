import type { Random } from './random.ts'

export interface BackoffOptions {
  /** The delay after the first failure; 50 by default. */
  readonly backoffMs?: number
  /** No delay is longer, not even the first. The default is 1,000 or `backoffMs`, whichever is larger. */
  readonly backoffMaxMs?: number
  /** The factor by which each further failure lengthens the delay; 2 by default. */
  readonly multiplier?: number
  /** Adds 20% of jitter in both directions, so that clients that failed together do not retry together. */
  readonly random?: Random
}

/** The jitter fraction, which is the same as in Kafka's clients (KIP-580). */
const JITTER = 0.2

/**
 * Exponential backoff: the delay in milliseconds after `failureCount` consecutive failures, which is at least 1.
 *
 * @example
 * await clock.sleep(backoffAfter(failureCount, { backoffMs: 100, backoffMaxMs: 5_000 }))
 */
export function backoffAfter(failureCount: number, options: BackoffOptions = {}): number {
  const { backoffMs = 50, backoffMaxMs = Math.max(1_000, backoffMs), multiplier = 2, random } = options
  const spread = random === undefined ? 1 : 1 - JITTER + 2 * JITTER * random.float()
  // A backoff of 0 is a special case: after about a thousand failures the exponential factor is Infinity, and 0 *
  // Infinity is NaN.
  return backoffMs === 0 ? 0 : Math.min(backoffMs * multiplier ** (failureCount - 1) * spread, backoffMaxMs)
}

/** The backoff for retrying a record whose serde is waiting for an outage to end, such as that of a schema registry. */
export const OUTAGE_BACKOFF: BackoffOptions = { backoffMs: 100, backoffMaxMs: 5_000 }
