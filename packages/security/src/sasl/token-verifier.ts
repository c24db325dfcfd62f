import { constants, createPublicKey, type KeyObject, verify } from 'node:crypto'
import type { Clock } from '@ottla/platform'

export interface TokenRules {
  /**
   * Returns the identity provider's public keys as a JSON Web Key Set. It is called again when a token names an unknown
   * key.
   */
  readonly keySet: () => Promise<string>
  /** The required `iss` claim. If undefined, the signature alone identifies the issuer. */
  readonly issuer: string | undefined
  /**
   * The `aud` claim must contain one of these, because the provider also issues tokens for other services. If empty,
   * tokens must have no `aud`. With `any`, the claim is not checked.
   */
  readonly audiences: readonly string[] | 'any'
  /** The claim that names the user; `sub` by default. */
  readonly userClaim?: string
  /** How far the provider's clock may differ; 30 seconds by default. */
  readonly skewMs?: number
  readonly clock: Clock
}

export interface VerifiedToken {
  readonly user: string
  /** The token's expiry, in milliseconds since the epoch. */
  readonly expiresAtMs: number
}

/** A token failed verification. The message explains why and does not contain the token. */
export class InvalidTokenError extends Error {}

/** The supported asymmetric signature algorithms, by JWS name. */
const algorithms: Readonly<Record<string, Algorithm>> = {
  ...Object.fromEntries([256, 384, 512].map((bits) => [`RS${bits}`, { hash: `sha${bits}`, keyType: 'rsa' }])),
  ...Object.fromEntries(
    [256, 384, 512].map((bits) => [`PS${bits}`, { hash: `sha${bits}`, keyType: 'rsa', isPss: true }]),
  ),
  ES256: { hash: 'sha256', keyType: 'ec', curve: 'prime256v1' },
  ES384: { hash: 'sha384', keyType: 'ec', curve: 'secp384r1' },
  ES512: { hash: 'sha512', keyType: 'ec', curve: 'secp521r1' },
  EdDSA: { hash: undefined, keyType: 'ed25519' },
}

interface Algorithm {
  readonly hash: string | undefined
  readonly keyType: string
  readonly isPss?: boolean
  readonly curve?: string
}

interface ProviderKey {
  readonly id: unknown
  /** The only algorithm that the key is for, if the provider names one. */
  readonly alg: unknown
  readonly key: KeyObject
}

/** The default allowance for clock skew. */
const SKEW_MS = 30_000
const KEYS_MAX = 100
const KEYS_LIVE_MS = 60 * 60 * 1000
/** The minimum interval between key set reloads, because unauthenticated clients can name keys that do not exist. */
const RELOAD_INTERVAL_MIN_MS = 10_000

/** Verifies an identity provider's JWTs: signature, issuer, audience and validity period. */
export class TokenVerifier {
  readonly #rules: TokenRules
  #keys: readonly ProviderKey[] = []
  /** When the key set was last requested. */
  #requestedMs = Number.NEGATIVE_INFINITY
  #reloading: Promise<unknown> = Promise.resolve()
  /** The error of the last key set request, if it failed. */
  #problem: unknown

  constructor(rules: TokenRules) {
    this.#rules = rules
  }

  /**
   * Verifies a token and returns its user. Rejects with an `InvalidTokenError`, or with another error if the keys
   * cannot be loaded.
   */
  async userOf(token: string): Promise<string> {
    return (await this.verify(token)).user
  }

  /** Loads the keys now, so that withdrawn ones stop working. If that fails, it rejects and the known keys stay. */
  async refresh(): Promise<void> {
    this.#startReload()
    await this.#reloading
    if (this.#problem !== undefined) throw this.#problem
  }

  /** Like `userOf`, with the token's expiry. */
  async verify(token: string): Promise<VerifiedToken> {
    const [head = '', body = '', signature = '', ...more] = token.split('.')
    const header = objectIn(head)
    const claims = objectIn(body)
    if (header === undefined || claims === undefined || more.length > 0) throw new InvalidTokenError('it is not a JWT')
    const algorithm = typeof header.alg === 'string' ? algorithms[header.alg] : undefined
    if (algorithm === undefined || header.crit !== undefined) {
      throw new InvalidTokenError(`tokens signed with ${JSON.stringify(header.alg)} are not accepted`)
    }
    const signed = { data: Buffer.from(`${head}.${body}`), signature: Buffer.from(signature, 'base64url') }
    const isSigned = (await this.#keysFor(header, algorithm)).some((key) => isSignature(signed, key, algorithm))
    if (!isSigned) throw new InvalidTokenError('no key of the identity provider has signed it')
    return this.#checked(claims)
  }

  #checked(claims: Readonly<Record<string, unknown>>): VerifiedToken {
    const { issuer, audiences, userClaim = 'sub', skewMs = SKEW_MS, clock } = this.#rules
    const { iss, aud, exp, nbf } = claims
    const now = clock.now()
    if (issuer !== undefined && iss !== issuer) throw new InvalidTokenError('it is from another issuer')
    const hasAudience = aud !== undefined || audiences.length > 0
    if (
      audiences !== 'any' &&
      hasAudience &&
      ![aud].flat().some((one) => audiences.some((audience) => audience === one))
    ) {
      throw new InvalidTokenError('it is meant for another audience')
    }
    if (typeof exp !== 'number' || exp * 1000 + skewMs <= now) throw new InvalidTokenError('it has expired')
    if (nbf !== undefined && !(typeof nbf === 'number' && nbf * 1000 - skewMs <= now)) {
      throw new InvalidTokenError('it is not valid yet')
    }
    const user = claims[userClaim]
    if (typeof user !== 'string' || user === '') throw new InvalidTokenError(`its claim ${userClaim} names no user`)
    return { user, expiresAtMs: exp * 1000 }
  }

  /** Returns the keys that may have signed the token, reloading the key set if necessary. */
  async #keysFor({ kid, alg }: Readonly<Record<string, unknown>>, algorithm: Algorithm): Promise<readonly KeyObject[]> {
    const isNamed = (one: ProviderKey) => (kid === undefined || one.id === kid) && (one.alg ?? alg) === alg
    const known = () => this.#keys.filter((one) => isNamed(one) && isFor(one.key, algorithm)).map(({ key }) => key)
    const { clock } = this.#rules
    const ageMs = clock.monotonicMs() - this.#requestedMs
    const isKnown = known().length > 0
    if (ageMs >= (isKnown ? KEYS_LIVE_MS : RELOAD_INTERVAL_MIN_MS)) this.#startReload()
    // Known keys are used without waiting for a reload, so logins survive an outage of the provider.
    if (isKnown) return known()
    await this.#reloading
    if (known().length === 0 && this.#problem !== undefined) throw this.#problem
    return known()
  }

  #startReload(): void {
    this.#requestedMs = this.#rules.clock.monotonicMs()
    this.#reloading = this.#load().then(
      () => {
        this.#problem = undefined
      },
      (error: unknown) => {
        this.#problem = error
      },
    )
  }

  async #load(): Promise<void> {
    const { keys } = (JSON.parse(await this.#rules.keySet()) ?? {}) as { readonly keys?: unknown }
    if (!Array.isArray(keys)) throw new Error('the response is not a JSON Web Key Set')
    this.#keys = keys.slice(0, KEYS_MAX).flatMap((one: Readonly<Record<string, unknown>> | null) => {
      if (one === null || (one.use ?? 'sig') !== 'sig' || one.kty === 'oct') return []
      try {
        return [{ id: one.kid, alg: one.alg, key: createPublicKey({ key: one, format: 'jwk' }) }]
      } catch {
        // Skip a key type that this Node version does not support.
        return []
      }
    })
  }
}

function isFor({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject, { keyType, curve }: Algorithm): boolean {
  return asymmetricKeyType === keyType && (curve === undefined || asymmetricKeyDetails?.namedCurve === curve)
}

function isSignature(
  { data, signature }: { readonly data: Buffer; readonly signature: Buffer },
  key: KeyObject,
  { hash, isPss, keyType }: Algorithm,
): boolean {
  const padding = isPss === true && {
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
  }
  const encoding = keyType === 'ec' && { dsaEncoding: 'ieee-p1363' as const }
  return verify(hash, data, { key, ...padding, ...encoding }, signature)
}

/** The JSON object in one part of a JWT. */
export function objectIn(part: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString())
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}
