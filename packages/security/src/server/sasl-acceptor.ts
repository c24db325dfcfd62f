import { KafkaError } from '@ottla/protocol'

/** The server's side of one SASL login. */
export interface SaslAcceptor {
  /** The user name that the client has sent, if any yet. It is not verified, so use it only for logging. */
  readonly claimedUser?: string | undefined
  /** Takes the client's next message. Rejects with a `KafkaError` whose message the client may see; its cause is for the log. */
  step(message: Uint8Array): Promise<SaslStep>
  /** Releases native resources, whether the login has ended or not. */
  close?(): void
}

export interface SaslStep {
  readonly reply: Uint8Array
  /** Present when the login is complete. */
  readonly identity?: SaslIdentity
  /**
   * Set if the server's reply rejects the credential. If the client disconnects after that reply, the login has failed
   * with this error.
   */
  readonly rejection?: KafkaError
}

export interface SaslIdentity {
  readonly user: string
  /** When the credential expires, in milliseconds since the epoch. The session ends then at the latest. */
  readonly expiresAtMs?: number | undefined
  readonly isDelegationToken?: boolean
}

export const NO_REPLY: Uint8Array = new Uint8Array(0)

/** Kafka's message for a failure whose reason the client must not learn. */
export function invalidCredentials(mechanism: string, cause?: unknown): KafkaError {
  const message = `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`
  return new KafkaError('SASL_AUTHENTICATION_FAILED', message, { cause })
}
