import type { Clock } from '@ottla/platform'
import { objectIn } from './json-web-token.ts'
import type { parseKeySet, SignatureResult } from './token-signature.ts'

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
const ALGORITHM = /^([RPE]S(256|384|512)|EdDSA)$/

/** The default allowance for clock skew. */
const SKEW_MS = 30_000
const KEYS_LIVE_MS = 60 * 60 * 1000
/** The minimum interval between key set reloads, because unauthenticated clients can name keys that do not exist. */
const RELOAD_INTERVAL_MIN_MS = 10_000

/** Verifies an identity provider's JWTs: signature, issuer, audience and validity period. */
export class TokenVerifier {
  readonly #rules: TokenRules
  #checkSignature: ReturnType<typeof parseKeySet> = async () => 'unknown-key'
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
    const [head = '', body = '', , ...more] = token.split('.')
    const header = objectIn(head)
    const claims = objectIn(body)
    if (header === undefined || claims === undefined || more.length > 0) throw new InvalidTokenError('it is not a JWT')
    if (typeof header.alg !== 'string' || !ALGORITHM.test(header.alg) || header.crit !== undefined) {
      throw new InvalidTokenError(`tokens signed with ${JSON.stringify(header.alg)} are not accepted`)
    }
    const signature = await this.#verifySignature(token)
    if (signature === 'short-key') throw new InvalidTokenError('its RSA key has fewer than 2048 bits')
    if (signature !== 'valid') throw new InvalidTokenError('no key of the identity provider has signed it')
    return this.#checked(claims)
  }

  /** Checks Kafka's rules. jose's cannot require that `aud` is absent, and round the time to seconds. */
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

  /** Checks the signature, reloading the key set if necessary. */
  async #verifySignature(token: string): Promise<SignatureResult> {
    const result = await this.#checkSignature(token)
    const isKnown = result !== 'unknown-key'
    const ageMs = this.#rules.clock.monotonicMs() - this.#requestedMs
    if (ageMs >= (isKnown ? KEYS_LIVE_MS : RELOAD_INTERVAL_MIN_MS)) this.#startReload()
    // Known keys are used without waiting for a reload, so logins survive an outage of the provider.
    if (isKnown) return result
    await this.#reloading
    const second = await this.#checkSignature(token)
    if (second === 'unknown-key' && this.#problem !== undefined) throw this.#problem
    return second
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
    const json = await this.#rules.keySet()
    this.#checkSignature = (await import('./token-signature.ts')).parseKeySet(json)
  }
}
