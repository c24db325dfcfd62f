import { availableParallelism, loadavg } from 'node:os'

const ATTEMPTS_MAX = 3
/** Runnable processes for each core. A run of the test suite alone stays below it. */
const OVERLOAD = 3
/** How clients, drivers and scenarios word a timeout. */
const TIMEOUT = /time[d_ ]*out|not within|not over after|did not \w+ .*within|NoBrokersAvailable/i

export function isOverloaded(loadPerCore = loadavg()[0]! / availableParallelism()): boolean {
  return loadPerCore >= OVERLOAD
}

/**
 * Group sessions and retry budgets cannot be made arbitrarily long, because some scenarios wait for their end. So a scenario that
 * times out on an overloaded machine runs again. A wrong result never does, and a hang fails every attempt.
 */
export function isRetriedUnderLoad(reason: string, attempts: number, loadPerCore?: number): boolean {
  const [ownReason = ''] = reason.split('\nits broker said:')
  return attempts < ATTEMPTS_MAX && isOverloaded(loadPerCore) && TIMEOUT.test(ownReason)
}
