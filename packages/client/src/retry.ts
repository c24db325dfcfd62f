import { type BackoffOptions, backoffAfter, type Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { isRetriableError } from './errors.ts'
import type { Router } from './routing.ts'

export { isRetriableError } from './errors.ts'

/** The backoff and time limit of `retrying`. */
export interface RetryOptions extends BackoffOptions {
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** The time limit from the first attempt. The last error is thrown if the next attempt would start after it. */
  readonly timeoutMs: number
  /** Decides which errors to retry. Defaults to `isRetriableError`. */
  readonly isRetriable?: (error: unknown) => boolean
  /** Aborts the backoff between attempts with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/** Runs `attempt` with exponential backoff until it succeeds, fails with a non-retriable error, or times out. */
export async function retrying<T>(options: RetryOptions, attempt: () => Promise<T>): Promise<T> {
  const { clock, signal, isRetriable = isRetriableError } = options
  const deadline = clock.monotonicMs() + options.timeoutMs
  for (let failureCount = 1; ; failureCount += 1) {
    signal?.throwIfAborted()
    try {
      return await attempt()
    } catch (error) {
      const delay = backoffAfter(failureCount, options)
      if (!isRetriable(error) || clock.monotonicMs() + delay > deadline) throw error
      await clock.sleep(delay, signal)
    }
  }
}

/**
 * Retries a request to a partition leader, and drops the topic's metadata after each failure, since the leader may have
 * moved.
 */
export function retryingAtLeader<T>(router: Router, topic: string, attempt: () => Promise<T>): Promise<T> {
  return router.retrying(async () => {
    try {
      return await attempt()
    } catch (error) {
      if (isRetriableError(error)) router.metadata.forget(topic)
      throw error
    }
  })
}

/** Whether an error is a broker error that Kafka marks as retriable. Connection errors are not included. */
export function isRetriableKafkaError(error: unknown): boolean {
  return error instanceof KafkaError && error.retriable
}
