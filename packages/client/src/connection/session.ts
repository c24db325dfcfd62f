import type { Clock } from '@ottla/platform'
import { saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'

/** The result of authenticating a connection. */
export interface LoginSession {
  /** The time until reauthentication; `undefined` if the session never expires. */
  readonly renewAfterMs: number | undefined
}

interface Held {
  send(): void
  reject(error: unknown): void
}

/**
 * The SASL session of a connection (KIP-368). The next request triggers renewal, not a timer, because brokers tolerate
 * idle connections with expired sessions. New requests wait during reauthentication, since the broker rejects anything
 * else in between. Requests already in flight complete first.
 */
export class Session {
  readonly #clock: Clock
  readonly #logIn: () => Promise<LoginSession> | Promise<void>
  readonly #onLost: (error: Error) => void
  #renewAtMs = Number.POSITIVE_INFINITY
  #held: Held[] | undefined

  constructor(clock: Clock, logIn: () => Promise<LoginSession> | Promise<void>, onLost: (error: Error) => void) {
    this.#clock = clock
    this.#logIn = logIn
    this.#onLost = onLost
  }

  get heldCount(): number {
    return this.#held?.length ?? 0
  }

  async begin(): Promise<void> {
    const session = await this.#logIn()
    const { renewAfterMs = Number.POSITIVE_INFINITY } = session ?? {}
    this.#renewAtMs = this.#clock.monotonicMs() + renewAfterMs
  }

  /**
   * Whether a request of this API must wait for reauthentication, in which case the caller passes it to `hold`. Starts
   * reauthentication if it is due.
   */
  isHolding(apiKey: number): boolean {
    const isRenewing = this.#held !== undefined
    if (!isRenewing && this.#renewAtMs === Number.POSITIVE_INFINITY) return false
    if (apiKey === saslHandshakeApi.key || apiKey === saslAuthenticateApi.key) return false
    if (isRenewing) return true
    if (this.#clock.monotonicMs() < this.#renewAtMs) return false
    this.#held = []
    this.holdUntil(this.begin())
    return true
  }

  /** Makes requests wait for `check`. If it rejects, the connection is lost. */
  holdUntil(check: Promise<unknown>): void {
    this.#held ??= []
    check.then(() => this.#release(), this.#onLost)
  }

  hold(request: Held): void {
    this.#held?.push(request)
  }

  /** Rejects the requests that are waiting for reauthentication. Called after the connection has failed. */
  end(error: unknown): void {
    for (const { reject } of this.#held?.splice(0) ?? []) reject(error)
  }

  #release(): void {
    const held = this.#held ?? []
    this.#held = undefined
    for (const { send, reject } of held) {
      try {
        send()
      } catch (error) {
        reject(error)
      }
    }
  }
}
