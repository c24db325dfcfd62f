import { KafkaError } from '@ottla/protocol'
import { SecurityConfigError } from '../security-config-error.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'

export interface AccessToken {
  readonly value: string
  /** Further names and values for the broker (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>> | undefined
}

/** Asked for a token at each login, that is for each connection, and again when a session ends. */
export type TokenProvider = () => string | AccessToken | Promise<string | AccessToken>

/** OAUTHBEARER (RFC 7628, KIP-255): a token that an identity provider has signed says who the client is. */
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
    advice: 'check that the token is valid still, and made out for this cluster by an issuer that it knows',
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
      // A token that is not taken is no error yet: the broker says why, and refuses once it knows that we have heard it.
      await send(Uint8Array.of(1))
      throw new KafkaError('SASL_AUTHENTICATION_FAILED', `the broker does not take the token: ${Buffer.from(answer)}`)
    },
  }
}

/** `n,,` and then fields that end with \x01; one more ends the message. */
export function tokenMessage({ value, extensions = {} }: AccessToken): Uint8Array {
  const invalid = findInvalidExtension(extensions)
  if (invalid !== undefined) {
    throw new KafkaError('SASL_AUTHENTICATION_FAILED', `OAUTHBEARER cannot carry the extension ${invalid}`)
  }
  if (!/^[A-Za-z0-9._~+/-]+=*$/.test(value)) {
    throw new KafkaError('SASL_AUTHENTICATION_FAILED', 'the token is empty, or has characters that no token has')
  }
  const fields = [...Object.entries(extensions).map(([name, text]) => `${name}=${text}`), `auth=Bearer ${value}`]
  return Buffer.from(`n,,\x01${fields.map((field) => `${field}\x01`).join('')}\x01`)
}

/** With \x01 or another control character in it, a value would add fields of its own. */
function findInvalidExtension(extensions: Readonly<Record<string, string>>): string | undefined {
  const isValid = (name: string, value: string) =>
    /^[A-Za-z]+$/.test(name) && name !== 'auth' && value !== undefined && /^[\x20-\x7e\t\r\n]*$/.test(value)
  return Object.entries(extensions).find(([name, value]) => !isValid(name, value))?.[0]
}
