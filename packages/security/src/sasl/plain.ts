import { KafkaError } from '@ottla/protocol'
import type { SaslMechanism } from './sasl-mechanism.ts'

export interface PasswordLogin {
  readonly username: string
  readonly password: string
}

/** SASL/PLAIN (RFC 4616). It sends the password in clear text, so use it only with TLS. */
export function plainMechanism({ username, password }: PasswordLogin): SaslMechanism {
  return {
    mechanism: 'PLAIN',
    advice: `check the password, and that there is a user ${username}`,
    async authenticate({ send }) {
      await send(plainMessage({ username, password }))
    },
  }
}

/**
 * Encodes `authorization id NUL username NUL password`. The authorization id is empty, because a client never acts for
 * another user.
 */
export function plainMessage({ username, password }: PasswordLogin): Uint8Array {
  return Buffer.from(`\0${username}\0${password}`)
}

/** Parses a PLAIN message on the broker. Throws SASL_AUTHENTICATION_FAILED with Kafka's message for each case. */
export function readPlainMessage(message: Uint8Array): PasswordLogin {
  const fields = Buffer.from(message).toString().split('\0')
  const reject = (why: string) => new KafkaError('SASL_AUTHENTICATION_FAILED', why)
  const [authorizationId, username, password] = fields
  if (fields.length !== 3) throw reject(`Invalid SASL/PLAIN response: expected 3 tokens, got ${fields.length}`)
  if (!username) throw reject('Authentication failed: username not specified')
  if (!password) throw reject('Authentication failed: password not specified')
  if (authorizationId !== '' && authorizationId !== username) {
    throw reject('Authentication failed: Client requested an authorization id that is different from username')
  }
  return { username, password }
}
