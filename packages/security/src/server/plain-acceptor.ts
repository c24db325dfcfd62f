import { createHash, timingSafeEqual } from 'node:crypto'
import { KafkaError } from '@ottla/protocol'
import { type PasswordLogin, readPlainMessage } from '../sasl/plain.ts'
import { NO_REPLY, type SaslAcceptor, type SaslStep } from './sasl-acceptor.ts'

export type PasswordVerifier = (login: PasswordLogin) => boolean | Promise<boolean>

/** The error is created once, because capturing a stack trace costs more than checking a password. */
const WRONG_PASSWORD = new KafkaError(
  'SASL_AUTHENTICATION_FAILED',
  'Authentication failed: Invalid username or password',
)

export class PlainAcceptor implements SaslAcceptor {
  claimedUser: string | undefined
  readonly #verify: PasswordVerifier

  constructor(verify: PasswordVerifier) {
    this.#verify = verify
  }

  async step(message: Uint8Array): Promise<SaslStep> {
    const login = readPlainMessage(message)
    this.claimedUser = login.username
    if ((await this.#verify(login)) !== true) throw WRONG_PASSWORD
    return { reply: NO_REPLY, identity: { user: login.username } }
  }
}

/** Compares digests of equal length in constant time. An unknown user costs the same work as a wrong password. */
export function passwordVerifierOf(passwords: ReadonlyMap<string, string>): PasswordVerifier {
  const digests = new Map([...passwords].map(([user, password]) => [user, digestOf(password)]))
  const placeholder = digestOf('')
  return ({ username, password }) => {
    const expected = digests.get(username)
    return timingSafeEqual(digestOf(password), expected ?? placeholder) && expected !== undefined
  }
}

function digestOf(password: string): Uint8Array {
  return createHash('sha256').update(password).digest()
}
