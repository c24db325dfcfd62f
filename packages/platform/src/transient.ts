/**
 * A failure that says nothing about the record: a service that a serde needs, such as a schema registry, is unavailable.
 * Consumers, Streams and Connect retry the record, and never skip it or send it to a dead letter topic.
 *
 * @example
 * const response = await fetch(keyUrl)
 * if (response.status >= 500) throw new TransientError(`the key service responded with ${response.status}`)
 */
export class TransientError extends Error {
  readonly isTransient = true

  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'TransientError'
  }
}

/** The error codes with which Node's sockets, its DNS resolver and `fetch` report an unreachable server. */
const networkCodes: ReadonlySet<unknown> = new Set([
  ...['ECONNREFUSED', 'ECONNRESET', 'ECONNABORTED', 'ETIMEDOUT', 'EPIPE', 'EHOSTUNREACH', 'ENETUNREACH', 'ENETDOWN'],
  ...['ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT', 'UND_ERR_HEADERS_TIMEOUT', 'UND_ERR_BODY_TIMEOUT'],
  'UND_ERR_SOCKET',
])

/** Bounds the walk through an error's causes, which can form a cycle. */
const CAUSES_MAX = 16

/**
 * Whether a serde failed because of an outage rather than because of the data. That is the case if the error or one of its causes
 * has `isTransient: true` or is a network error. The first `isTransient` in the chain decides.
 */
export function isTransientFailure(error: unknown): boolean {
  let current = error
  for (let depth = 0; depth < CAUSES_MAX && typeof current === 'object' && current !== null; depth += 1) {
    const { isTransient, code, name, cause } = current as Record<string, unknown>
    if (typeof isTransient === 'boolean') return isTransient
    // `AbortSignal.timeout` rejects with a TimeoutError.
    if (networkCodes.has(code) || name === 'TimeoutError') return true
    current = cause
  }
  return false
}
