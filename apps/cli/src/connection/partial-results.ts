import { exitCode } from '@ottla/app-kit/exit-code'
import { isOutage } from '@ottla/operations'
import { explain, InputError } from '../errors/report.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import type { ClusterAccess } from './cluster-access.ts'

const WAIT_MS = 5_000

/** Shortens the timeouts of a read-only command, because operators need a quick result during an outage. */
export function impatient<Access extends ClusterAccess>(access: Access): Access {
  const timeouts = { 'request.timeout.ms': WAIT_MS, 'socket.connection.setup.timeout.ms': WAIT_MS }
  return { ...access, clientDefaults: { ...timeouts, retryTimeoutMs: WAIT_MS } }
}

/** Says which part of a command's result is missing. */
export function printGap(what: string, error: Error): void {
  printNotice(printable(`ottla: ${what} could not be read: ${explain(error).text}`))
}

/** Like `printGap`, and sets the exit code, so that a script does not take the result for complete. */
export function reportGap(what: string, error: Error): void {
  printGap(what, error)
  process.exitCode = exitCode.failed
}

/** Names the cause if a request that a broker forwards to the controller times out. */
export function fromController<T>(what: string, asking: Promise<T>): Promise<T> {
  return asking.catch((cause: unknown) => {
    if (!isOutage(cause)) throw cause
    throw new InputError(`${what} is unknown, because no active controller responds: ${cause.message}`, { cause })
  })
}
