import { availableParallelism, loadavg } from 'node:os'

const ATTEMPTS_MAX = 3
/** The number of runnable processes per core at which the machine counts as overloaded. */
const OVERLOAD = 3
/** Matches the timeout messages of clients, drivers and scenarios. */
const TIMEOUT = /time[d_ ]*out|not within|not over after|did not \w+ .*within|NoBrokersAvailable/i

export function isOverloaded(loadPerCore = loadavg()[0]! / availableParallelism()): boolean {
  return loadPerCore >= OVERLOAD
}

/**
 * Decides whether to retry a scenario: only after a timeout on an overloaded machine. Longer session and retry timeouts
 * are not an option, because some scenarios wait for them to expire. A wrong result is never retried, and a real hang
 * fails every attempt.
 */
export function isRetriedUnderLoad(reason: string, attempts: number, loadPerCore?: number): boolean {
  const [ownReason = ''] = reason.split('\nits broker said:')
  return attempts < ATTEMPTS_MAX && isOverloaded(loadPerCore) && TIMEOUT.test(ownReason)
}
