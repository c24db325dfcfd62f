import { createHash } from 'node:crypto'
import type { Clock } from '@ottla/platform'
import type { HttpError } from '../http-error.ts'

export interface LoginCacheOptions {
  /**
   * How long an accepted login is trusted without a new check. If this is not set, a login stays cached until it is
   * evicted.
   */
  readonly expiry?: { readonly clock: Clock; readonly afterMs: number }
  /** How many logins are remembered; 1,000 by default. The oldest is evicted first. */
  readonly keptMax?: number
  /**
   * Limits the number of login checks in flight. Logins beyond the limit fail with the error that `error()` returns.
   */
  readonly limit?: { readonly checksMax: number; error(): HttpError }
}

const LOGINS_KEPT = 1_000

/**
 * Remembers accepted `Authorization` headers, because a password hash or a login at a broker is too slow for every request. It
 * stores only digests, never remembers a rejection, and lets concurrent requests with the same header share one check.
 */
export class LoginCache<User> {
  readonly #options: LoginCacheOptions
  readonly #accepted = new Map<string, { readonly user: User; readonly checkedMs: number }>()
  readonly #inFlight = new Map<string, Promise<User>>()
  /**
   * The logins that were invalidated while their check was in flight. The result of such a check may be out of date.
   */
  readonly #outdated = new Set<string>()

  constructor(options: LoginCacheOptions = {}) {
    this.#options = options
  }

  /** Returns the remembered user, or calls `check`, which rejects a login by throwing or by resolving to `undefined`. */
  verify(authorization: string, check: (digest: string) => Promise<User>): User | Promise<User> {
    const { limit } = this.#options
    const digest = toDigest(authorization)
    const user = this.#findValid(digest)
    if (user !== undefined) return user
    let checking = this.#inFlight.get(digest)
    if (checking === undefined) {
      if (limit !== undefined && this.#inFlight.size >= limit.checksMax) throw limit.error()
      checking = this.#check(digest, check).finally(() => {
        this.#inFlight.delete(digest)
        this.#outdated.delete(digest)
      })
      this.#inFlight.set(digest, checking)
    }
    return checking
  }

  /** Returns the remembered user, or undefined if the login has to be checked first. */
  find(authorization: string): User | undefined {
    return this.#findValid(toDigest(authorization))
  }

  /** Makes the next request with this login check it again. */
  forget(digest: string): void {
    this.#accepted.delete(digest)
    if (this.#inFlight.has(digest)) this.#outdated.add(digest)
  }

  /** Resolves when the checks in flight have ended. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#inFlight.values())
  }

  get #nowMs(): number {
    return this.#options.expiry?.clock.monotonicMs() ?? 0
  }

  #findValid(digest: string): User | undefined {
    const { expiry } = this.#options
    const accepted = this.#accepted.get(digest)
    if (accepted === undefined) return undefined
    return expiry === undefined || this.#nowMs - accepted.checkedMs < expiry.afterMs ? accepted.user : undefined
  }

  async #check(digest: string, check: (digest: string) => Promise<User>): Promise<User> {
    this.#accepted.delete(digest)
    const user = await check(digest)
    if (user === undefined || this.#outdated.has(digest)) return user
    if (this.#accepted.size >= (this.#options.keptMax ?? LOGINS_KEPT)) this.forget(this.#accepted.keys().next().value!)
    this.#accepted.set(digest, { user, checkedMs: this.#nowMs })
    return user
  }
}

function toDigest(authorization: string): string {
  return createHash('sha256').update(authorization).digest('base64')
}
