import { type BackoffOptions, backoffAfter, type Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { isRetriableError } from './errors.ts'
import type { Router } from './routing.ts'

export { isRetriableError } from './errors.ts'

export interface RetryOptions extends BackoffOptions {
  readonly clock: Clock
  /** From the first attempt; the last error is thrown once the next attempt would begin later. */
  readonly timeoutMs: number
  /** Whether another attempt may help; by default after what Kafka calls retriable, and after a lost connection. */
  readonly isRetriable?: (error: unknown) => boolean
  /** Ends the waiting between attempts with the reason of the signal. */
  readonly signal?: AbortSignal | undefined
}

/** Runs `attempt` until it succeeds, fails for good, or the time is up. */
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

/** The same for what only the leader of a partition answers. It may be on another broker by the next attempt. */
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

export function isRetriableKafkaError(error: unknown): boolean {
  return error instanceof KafkaError && error.retriable
}
