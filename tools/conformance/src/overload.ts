import { availableParallelism, loadavg } from 'node:os'

const ATTEMPTS_MAX = 3
/** The number of runnable processes per core at which the machine counts as overloaded. */
const OVERLOAD = 3
/** Matches the timeout messages of clients, drivers and scenarios. */
const TIMEOUT = /time[d_ ]*out|not within|not over after|did not \w+ .*within|NoBrokersAvailable/i
/** Like `TIMEOUT`, but does not match a setting such as `request.timeout.ms` in a tool's output. */
const TIMED_OUT = /timed[_ ]out|Timeout(Exception|Error)|\bwithin \d|not within/i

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

/**
 * Returns the reason of a failed replay if all its failures are timeouts. The names of the cases do not count, because many
 * are about timeout settings. A replay that reports no difference has ended with an error.
 */
export function findReplayTimeout(stdout: string, stderr: string): string | undefined {
  const differences = [...stdout.matchAll(/: DIFFERS: (.*)/g)].map(([, difference]) => difference!)
  const reasons = differences.length > 0 ? differences : [stderr.trim().split('\n')[0]!]
  return reasons.every((reason) => TIMED_OUT.test(reason)) ? reasons[0] : undefined
}
