import { createPrivateKey, sign } from 'node:crypto'
import type { Clock, Random } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import type { TokenProvider } from './oauth-bearer.ts'
import type { TokenCacheWorld } from './token-cache.ts'
import { endpointTokens, type Fetch } from './token-endpoint.ts'

/** What a service says of itself and signs, so that an identity provider gives it a token (RFC 7523). */
export interface Assertion {
  /** In PEM. */
  readonly privateKey: string
  readonly passphrase?: string | undefined
  readonly algorithm?: 'RS256' | 'ES256' | undefined
  readonly issuer?: string | undefined
  readonly subject?: string | undefined
  readonly audience?: string | undefined
  /** How long the assertion is valid; 300 where it is left out. */
  readonly expirySeconds?: number | undefined
  /** How long before now it is valid already, for clocks that differ; 60 where it is left out. */
  readonly notBeforeSeconds?: number | undefined
  /** Gives each assertion an id of its own, which a provider takes once. */
  readonly hasId?: boolean | undefined
  /** Further fields; they win over those above. */
  readonly header?: Readonly<Record<string, unknown>> | undefined
  readonly claims?: Readonly<Record<string, unknown>> | undefined
}

export type AssertionSource = Assertion | (() => string | Assertion | Promise<string | Assertion>)

export interface AssertionWorld extends TokenCacheWorld {
  readonly random: Random
  readonly fetch: Fetch
}

/** How a service gets tokens by an assertion and without a secret that it shares with the provider (KIP-1139). */
export interface JwtBearer {
  readonly tokenEndpointUrl: string
  /** What is signed here; or a function that gives an assertion that is signed already. Asked for each new token. */
  readonly assertion: AssertionSource
  readonly scope?: string | undefined
  readonly timeoutMs?: number | undefined
}

const GRANT = 'urn:ietf:params:oauth:grant-type:jwt-bearer'

export function jwtBearerTokens(
  { tokenEndpointUrl, assertion, scope, timeoutMs }: JwtBearer,
  world: AssertionWorld,
): TokenProvider {
  const endpoint = {
    tokenEndpointUrl,
    timeoutMs,
    asker: 'the signer of the assertion',
    advice: 'check who it is issued by and for, its key and the scope',
    request: async () => {
      const signed = await resolveAssertion(assertion, world)
      return { form: { grant_type: GRANT, assertion: signed, ...(scope !== undefined && { scope }) } }
    },
  }
  return endpointTokens(endpoint, world)
}

/** Returns a signed assertion for one token request. */
export async function resolveAssertion(source: AssertionSource, world: AssertionWorld): Promise<string> {
  const given = typeof source === 'function' ? await source() : source
  return typeof given === 'string' ? given.trim() : signedAssertion(given, world)
}

/** Throws a `SecurityConfigError` where the key cannot sign. */
export function signedAssertion(
  assertion: Assertion,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): string {
  const { algorithm = 'RS256', issuer, subject, audience, expirySeconds = 300, notBeforeSeconds = 60 } = assertion
  const now = Math.floor(clock.now() / 1_000)
  const claims = {
    iss: issuer,
    sub: subject,
    aud: audience,
    iat: now,
    nbf: now - notBeforeSeconds,
    exp: now + expirySeconds,
    ...(assertion.hasId === true && { jti: Buffer.from(random.bytes(16)).toString('base64url') }),
    ...assertion.claims,
  }
  const parts = [{ alg: algorithm, typ: 'JWT', ...assertion.header }, claims]
  const content = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  try {
    const { privateKey: key, passphrase } = assertion
    const privateKey = createPrivateKey({ key, ...(passphrase !== undefined && { passphrase }) })
    const wanted = algorithm === 'ES256' ? 'ec' : 'rsa'
    if (privateKey.asymmetricKeyType !== wanted)
      throw new Error(`it is not of the kind that ${algorithm} takes; check the option algorithm`)
    // Tokens have the two numbers of an elliptic signature side by side, and not in DER.
    const signature = sign('sha256', Buffer.from(content), { key: privateKey, dsaEncoding: 'ieee-p1363' })
    return `${content}.${signature.toString('base64url')}`
  } catch (error) {
    throw new SecurityConfigError(`the private key cannot sign an assertion: ${(error as Error).message}`, {
      cause: error,
    })
  }
}
