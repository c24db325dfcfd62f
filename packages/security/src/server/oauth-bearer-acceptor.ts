import { KafkaError } from '@ottla/protocol'
import type { AccessToken } from '../sasl/oauth-bearer.ts'
import { InvalidTokenError, type VerifiedToken } from '../sasl/token-verifier.ts'
import { invalidCredentials, NO_REPLY, type SaslAcceptor, type SaslStep } from './sasl-acceptor.ts'

/** Throws for a token that is not valid. */
export type BearerVerifier = (token: AccessToken) => VerifiedToken | Promise<VerifiedToken>

/** Thrown for an OAuth token that is otherwise valid but lacks a scope that the server requires. */
export class MissingScopeError extends InvalidTokenError {
  readonly required: readonly string[]

  constructor(required: readonly string[]) {
    super(`it lacks one of the scopes ${required.join(', ')}`)
    this.required = required
  }
}

const SEPARATOR = '\x01'

/**
 * The server side of OAUTHBEARER (RFC 7628). It responds to an invalid token with a status, and fails the login when
 * the client acknowledges that.
 */
export class OAuthBearerAcceptor implements SaslAcceptor {
  readonly #verify: BearerVerifier
  #rejection: KafkaError | undefined

  constructor(verify: BearerVerifier) {
    this.#verify = verify
  }

  async step(message: Uint8Array): Promise<SaslStep> {
    const text = Buffer.from(message).toString()
    if (this.#rejection !== undefined && text === SEPARATOR) throw this.#rejection
    const { authorizationId, token } = parseMessage(text)
    let identity: VerifiedToken
    try {
      identity = await this.#verify(token)
    } catch (error) {
      return this.#reject(error)
    }
    if (authorizationId !== undefined && authorizationId !== identity.user) {
      throw new KafkaError(
        'SASL_AUTHENTICATION_FAILED',
        `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${identity.user})`,
      )
    }
    return { reply: NO_REPLY, identity }
  }

  #reject(cause: unknown): SaslStep {
    const status =
      cause instanceof MissingScopeError
        ? { status: 'insufficient_scope', scope: `[${cause.required.join(', ')}]` }
        : { status: 'invalid_token' }
    const text = JSON.stringify(status)
    const rejection = new KafkaError('SASL_AUTHENTICATION_FAILED', text, { cause })
    // Fail on the second invalid token, or a client could try tokens forever without the failed-authentication delay.
    if (this.#rejection !== undefined) throw rejection
    this.#rejection = rejection
    return { reply: Buffer.from(text), rejection }
  }
}

/** `n,[a=USER],` and then `name=value` fields, each after a separator. Two separators end the message. */
function parseMessage(text: string): { authorizationId: string | undefined; token: AccessToken } {
  const malformed = () => invalidCredentials('OAUTHBEARER', new Error('the message is malformed'))
  if (!text.endsWith(SEPARATOR.repeat(2))) throw malformed()
  const [first = '', ...fields] = text.slice(0, -2).split(SEPARATOR)
  const header = /^n,(?:a=([^,]+))?,$/.exec(first)
  const entries = fields.map((field) => {
    const [, name, value = ''] = /^([A-Za-z]+)=([\x20-\x7e\t\r\n]*)$/.exec(field) ?? []
    if (name === undefined) throw malformed()
    return [name, value] as const
  })
  const { auth = '', ...extensions } = Object.fromEntries(entries)
  const value = /^bearer +([\w.~+/-]+=*)$/i.exec(auth)?.[1]
  if (header === null || value === undefined) throw malformed()
  return { authorizationId: header[1], token: { value, extensions } }
}
