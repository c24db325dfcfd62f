import { isTransientFailure, messageOf, TransientError } from '@ottla/platform'
import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import type { TaskHost } from './task-host.ts'

/**
 * Retries a serde call while its schema registry is unavailable. Unlike a rollback, waiting in place repeats no other
 * work. Throws a `TransientError` if the host cannot wait any longer; exception handlers never see that error.
 */
export function retryDuringOutage<T>(host: TaskHost, act: () => MaybePromise<T>): MaybePromise<T> {
  let result: MaybePromise<T>
  try {
    result = act()
  } catch (error) {
    if (!isTransientFailure(error)) throw error
    return retryAfter(host, error, act)
  }
  return isPromise(result) ? result.catch((error: unknown) => retryAfter(host, error, act)) : result
}

/** Like `retryDuringOutage`, after a first call has failed. */
export async function retryAfter<T>(host: TaskHost, firstError: unknown, act: () => MaybePromise<T>): Promise<T> {
  let waitedMs = 0
  try {
    for (let error = firstError, failureCount = 1; ; failureCount++) {
      if (!isTransientFailure(error)) throw error
      noteOutage(host, act, error)
      const backoffMs = await host.waitForRetry?.(waitedMs, error, failureCount)
      if (backoffMs === undefined) {
        throw new TransientError(`a serde is unavailable: ${(error as Error).message}`, { cause: error })
      }
      waitedMs += backoffMs
      try {
        return await act()
      } catch (next) {
        error = next
      }
    }
  } finally {
    host.outages?.delete(act)
  }
}

/** Shows an outage in the task's report, until `waiter` deletes it from `host.outages`. */
export function noteOutage(host: TaskHost, waiter: unknown, error: unknown): void {
  host.outages?.set(waiter, { reason: messageOf(error), sinceMs: host.outages.get(waiter)?.sinceMs ?? host.now() })
}
