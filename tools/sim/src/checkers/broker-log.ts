import type { World } from '@ottla/platform/simulated'
import { Violation } from './violation.ts'

/** Errors that a broker must never log, even with disk faults. */
const ALWAYS_WRONG: ReadonlySet<string> = new Set([
  'request failed unexpectedly',
  'response cannot be encoded',
  'a controller operation failed unexpectedly',
  'a metadata listener failed',
])

/** Checks that the coordinator logged no error other than a failed load. */
export function checkCoordinatorLog(log: World['log']): void {
  for (const { message, fields } of log.errors()) {
    if (message === 'coordinator failed to load; retrying') continue
    throw new Violation(`the coordinator logged: ${message}`, { cause: fields.error })
  }
}

/** Checks that brokers logged no errors, except those that injected disk faults can explain. */
export function checkLog(log: World['log'], options: { hasDiskFaults: boolean }): void {
  for (const line of log.errors()) {
    if (options.hasDiskFaults && !ALWAYS_WRONG.has(line.message)) continue
    const { error, ...fields } = line.fields
    const text = `${line.node} logged at ${line.timeMs.toFixed(3)} ms: ${line.message} ${JSON.stringify(fields)}`
    throw new Violation(text, { cause: error })
  }
}

/** Finds the failed assertions of tasks, queries and links, which a restart would otherwise hide. */
export function checkAssertions(log: World['log']): void {
  for (const { message, fields } of log.errors()) {
    const cause = fields.error ?? fields.trace
    if (String(cause).startsWith('AssertionError')) throw new Violation(`${message}: ${cause}`, { cause })
  }
}
