import { createPrivateKey, sign } from 'node:crypto'
import type { Clock, Random } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import type { TokenProvider } from './oauth-bearer.ts'
import type { TokenCacheWorld } from './token-cache.ts'
import { endpointTokens, type Fetch } from './token-endpoint.ts'

/** The key and claims of a JWT that a service signs to obtain a token from an identity provider (RFC 7523). */
export interface Assertion {
  /** The signing key, in PEM. */
  readonly privateKey: string
  readonly passphrase?: string | undefined
  readonly algorithm?: 'RS256' | 'ES256' | undefined
  readonly issuer?: string | undefined
  readonly subject?: string | undefined
  readonly audience?: string | undefined
  /** How long the assertion is valid; 300 by default. */
  readonly expirySeconds?: number | undefined
  /** How far to backdate the assertion, to allow for clock skew; 60 by default. */
  readonly notBeforeSeconds?: number | undefined
  /** Adds a unique `jti` claim, with which a provider can prevent replay. */
  readonly hasId?: boolean | undefined
  /** Additional header fields and claims, which override the options above. */
  readonly header?: Readonly<Record<string, unknown>> | undefined
  readonly claims?: Readonly<Record<string, unknown>> | undefined
}

export type AssertionSource = Assertion | (() => string | Assertion | Promise<string | Assertion>)

export interface AssertionWorld extends TokenCacheWorld {
  readonly random: Random
  readonly fetch: Fetch
}

/** Options for the JWT bearer grant, with which a service gets tokens without a shared secret (KIP-1139). */
export interface JwtBearer {
  readonly tokenEndpointUrl: string
  /**
   * The source of the JWT assertion: a signing key with claims, or a function that returns either those or an already
   * signed assertion. The function is called for each new token.
   */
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
    advice: "check the assertion's issuer, audience and key, and the scope",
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

/** Signs an assertion. Throws a `SecurityConfigError` if the key is unusable. */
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
      throw new Error(`its type does not match ${algorithm}; check the option algorithm`)
    // JWS encodes an ECDSA signature as two concatenated numbers, not as DER.
    const signature = sign('sha256', Buffer.from(content), { key: privateKey, dsaEncoding: 'ieee-p1363' })
    return `${content}.${signature.toString('base64url')}`
  } catch (error) {
    throw new SecurityConfigError(`the private key cannot sign an assertion: ${(error as Error).message}`, {
      cause: error,
    })
  }
}
