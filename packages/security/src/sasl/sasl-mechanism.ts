/**
 * The client side of a SASL mechanism. It is a plain object, so an application can supply its own:
 *
 * ```ts
 * const mechanism = {
 *   mechanism: 'AWS_MSK_IAM',
 *   async authenticate({ host, send }) {
 *     const response = await send(signedRequest(host))
 *   },
 * }
 * ```
 */
export interface SaslMechanism {
  /** The mechanism's name in the SASL handshake. */
  readonly mechanism: string
  /**
   * Authenticates a new connection, or re-authenticates an expiring session. Rejects if the broker fails to prove its
   * own identity.
   */
  authenticate(exchange: SaslExchange): Promise<void>
  /** A troubleshooting hint for the error that reports a rejected login. */
  readonly advice?: string | undefined
}

/** The connection over which a SASL mechanism exchanges its messages with one broker. */
export interface SaslExchange {
  readonly host: string
  readonly port: number
  /**
   * Sends one SASL message and returns the broker's reply. Rejects with SASL_AUTHENTICATION_FAILED if the broker
   * rejects the login.
   */
  send(message: Uint8Array): Promise<Uint8Array>
}
