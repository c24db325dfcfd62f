import { KafkaError } from '@ottla/protocol'
import { SecurityConfigError } from '../security-config-error.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'

/** An OAuth bearer token, as a token provider returns it. */
export interface AccessToken {
  readonly value: string
  /** SASL extensions to send to the broker (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>> | undefined
}

/** Returns a token. It is called for each new connection and each re-authentication. */
export type TokenProvider = () => string | AccessToken | Promise<string | AccessToken>

/** SASL/OAUTHBEARER (RFC 7628, KIP-255): the client authenticates with a token from an identity provider. */
export function oauthBearerMechanism(token: TokenProvider, extensions: AccessToken['extensions'] = {}): SaslMechanism {
  if (typeof extensions !== 'object' || extensions === null || Symbol.iterator in extensions) {
    throw new SecurityConfigError("sasl.extensions must be a plain object, such as { logicalCluster: 'lkc-abc123' }")
  }
  const invalid = findInvalidExtension(extensions)
  if (invalid !== undefined) {
    throw new SecurityConfigError(
      `OAUTHBEARER cannot carry the extension ${invalid}: the name must have only letters and not be "auth", ` +
        'and the value must be an ASCII string',
    )
  }
  return {
    mechanism: 'OAUTHBEARER',
    advice: 'check that the token has not expired, and that a trusted issuer issued it for this cluster',
    async authenticate({ send }) {
      const given = await token()
      const access: AccessToken = typeof given === 'string' ? { value: given } : given
      if (typeof access?.value !== 'string') {
        throw new SecurityConfigError('the token function must return a string, or { value } with a string')
      }
      // A token that was read from a file ends with a line break.
      const value = access.value.trim()
      const answer = await send(tokenMessage({ value, extensions: { ...extensions, ...access.extensions } }))
      if (answer.length === 0) return
      // The broker sends its reason for a rejection as a challenge, and fails the login only after the client
      // acknowledges it.
      await send(Uint8Array.of(1))
      throw new KafkaError('SASL_AUTHENTICATION_FAILED', `the broker rejected the token: ${Buffer.from(answer)}`)
    },
  }
}

/** Encodes the client's message: `n,,`, fields that each end with \x01, and a final \x01. */
export function tokenMessage({ value, extensions = {} }: AccessToken): Uint8Array {
  const invalid = findInvalidExtension(extensions)
  if (invalid !== undefined) {
    throw new KafkaError('SASL_AUTHENTICATION_FAILED', `OAUTHBEARER cannot carry the extension ${invalid}`)
  }
  if (!/^[A-Za-z0-9._~+/-]+=*$/.test(value)) {
    throw new KafkaError('SASL_AUTHENTICATION_FAILED', 'the token is empty, or has invalid characters')
  }
  const fields = [...Object.entries(extensions).map(([name, text]) => `${name}=${text}`), `auth=Bearer ${value}`]
  return Buffer.from(`n,,\x01${fields.map((field) => `${field}\x01`).join('')}\x01`)
}

/**
 * Returns the name of the first invalid SASL extension, if any. Extensions are validated because a control character
 * such as \x01 could inject other fields into the message.
 */
function findInvalidExtension(extensions: Readonly<Record<string, string>>): string | undefined {
  const isValid = (name: string, value: string) =>
    /^[A-Za-z]+$/.test(name) && name !== 'auth' && value !== undefined && /^[\x20-\x7e\t\r\n]*$/.test(value)
  return Object.entries(extensions).find(([name, value]) => !isValid(name, value))?.[0]
}
