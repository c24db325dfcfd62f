/** What an error says beyond its class: that the record is bad, that the call took too long, or when to call again. */
import { type ErrorFields, findResponse, listCauses, withoutStatement } from './library-failures.ts'

/**
 * Says that a record can never be processed, so that it is set aside at once. It overrules its cause.
 *
 * @example
 * if (order.total < 0) throw new BadRecordError(`the order ${order.id} has a negative total`)
 */
export class BadRecordError extends Error {
  readonly isBadRecord = true
  readonly isTransient = false

  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'BadRecordError'
  }
}

/** Goes by the property, because a plug-in's bundle has its own copy of the class. */
export function isBadRecord(error: unknown): boolean {
  const verdict = listCauses(error).find((cause) => cause.isBadRecord === true || cause.isTransient === true)
  return verdict?.isBadRecord === true
}

/** Whether a call was cancelled because it took too long, so that a smaller one may succeed. */
export function isTimeout(error: unknown): boolean {
  return listCauses(error).some(isTimeoutItself)
}

const timeoutNames: ReadonlySet<unknown> = new Set([
  ...['TimeoutError', 'KnexTimeoutError', 'SequelizeTimeoutError', 'MongoOperationTimeoutError'],
  'MongoNetworkTimeoutError',
])

const timeoutCodes: ReadonlySet<unknown> = new Set([
  // Node.js, axios and undici
  ...['ETIMEDOUT', 'ECONNABORTED', 'UND_ERR_HEADERS_TIMEOUT', 'UND_ERR_BODY_TIMEOUT'],
  // PostgreSQL's statement_timeout and transaction_timeout, mysql2 and Prisma
  ...['57014', '25P04', 'PROTOCOL_SEQUENCE_TIMEOUT', 'P1008'],
  // The statement limits of MySQL and MariaDB, and the socket timeout of the driver `mariadb`
  ...[3024, 1969, 45026],
])

function isTimeoutItself(error: ErrorFields): boolean {
  const { name, code, errno, syscall } = error
  if (syscall === 'connect') return false
  if (timeoutNames.has(name) || timeoutCodes.has(code) || timeoutCodes.has(errno)) return true
  const message = withoutStatement(error.message)
  const status = findResponse(error)?.status
  return message === 'Query read timeout' || message === 'Command timed out' || status === 408 || status === 504
}

/** A service cannot stop an application for longer than this with one response. */
const RETRY_AFTER_MS_MAX = 3_600_000

/** Returns the wait that an error's `retryAfterMs` or the header `Retry-After` asks for, or 0. */
export function findRetryAfterMs(error: unknown, nowMs: number): number {
  for (const cause of listCauses(error)) {
    const { retryAfterMs } = cause
    const delayMs =
      typeof retryAfterMs === 'number' ? retryAfterMs : readRetryAfter(findResponse(cause)?.headers, nowMs)
    if (delayMs > 0) return Math.min(delayMs, RETRY_AFTER_MS_MAX)
  }
  return 0
}

/** The header has seconds or a date. Anything else results in NaN. */
function readRetryAfter(headers: unknown, nowMs: number): number {
  const fields = Object(headers) as ErrorFields
  const value = String(
    typeof fields.get === 'function' ? fields.get('retry-after') : (fields['retry-after'] ?? fields['Retry-After']),
  )
  return /^\s*\d+(\.\d+)?\s*$/.test(value) ? Number(value) * 1_000 : Date.parse(value) - nowMs
}
