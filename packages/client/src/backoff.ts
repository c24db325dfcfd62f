import type { Random } from '@ottla/platform'

export interface BackoffOptions {
  /** Before the second attempt; doubles with each failure up to `backoffMaxMs`. */
  readonly backoffMs?: number
  readonly backoffMaxMs?: number
  /** Spreads each pause by a fifth in both directions, so that clients that failed together do not come back together. */
  readonly random?: Random
}

/** Kafka's own jitter (KIP-580). */
const JITTER = 0.2

/** How long to wait after the given number of failures in a row, which is at least 1. */
export function backoffAfter(failureCount: number, options: BackoffOptions = {}): number {
  const { backoffMs = 50, backoffMaxMs = 1_000, random } = options
  const spread = random === undefined ? 1 : 1 - JITTER + 2 * JITTER * random.float()
  return Math.min(backoffMs * 2 ** (failureCount - 1) * spread, Math.max(backoffMaxMs, backoffMs))
}

/** For a record whose deserializer is waiting for an outage to end, such as that of a schema registry. */
export const OUTAGE_BACKOFF: BackoffOptions = { backoffMs: 100, backoffMaxMs: 5_000 }
