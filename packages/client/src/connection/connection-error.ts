/**
 * The kinds of transport failure between client and broker. Errors in a broker's response are a `KafkaError` instead.
 *
 * After `closed` or `timeout` it is unknown whether the broker processed the request, so the caller decides whether a
 * retry is safe.
 */
export type ConnectionErrorKind =
  | 'unreachable'
  | 'closed'
  | 'timeout'
  | 'unsupported-version'
  | 'malformed-response'
  | 'response-too-large'
  /** Only one side uses TLS, or one side rejects the other's certificate. */
  | 'tls'
  /**
   * Credentials, such as an OAuth token, could not be obtained. Credentials that the broker rejects cause a
   * `KafkaError`.
   */
  | 'login'

/** A transport failure between client and broker. `kind` says which one. */
export class ConnectionError extends Error {
  /** How the connection has failed. */
  readonly kind: ConnectionErrorKind
  /** The broker's address, if an open connection has failed. */
  declare address?: {
    /** The host name or IP address of the broker. */
    readonly host: string
    /** The port of the broker. */
    readonly port: number
  }

  constructor(kind: ConnectionErrorKind, message: string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'ConnectionError'
    this.kind = kind
  }
}
