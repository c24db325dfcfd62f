import { type Client, type ClientOptions, connect, settingsByOwner } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { LoginCache } from '@ottla/http-server/api'
import type { Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { loginsOf, passwordMechanisms } from '@ottla/rest-proxy'
import type { BrokerAccess } from './companion.ts'

/** How long a verified login is cached, and so how long a changed password or a deleted user may go unnoticed. */
const VALID_MS = 10_000
const LOGINS_AT_ONCE = 100
const LOGIN_WITHIN_MS = 10_000

/** Verifies the `Authorization` header of an HTTP request by authenticating to the broker with its credentials. */
export class BrokerLogins<User> {
  readonly #connection: ClientOptions
  readonly #access: BrokerAccess
  readonly #describe: (client: Client, authorization: string) => User | Promise<User>
  readonly #cache: LoginCache<User | undefined>

  /** `describe` receives a client that is authenticated as the user. Its result is cached with the login. */
  constructor(
    access: BrokerAccess,
    clock: Clock,
    describe: (client: Client, authorization: string) => User | Promise<User>,
  ) {
    const withoutLogin = Object.entries(access.settings).filter(([name]) => !name.startsWith('sasl.'))
    this.#connection = {
      ...settingsByOwner(withoutLogin).client,
      retryTimeoutMs: LOGIN_WITHIN_MS,
      openTelemetry: false,
    }
    this.#access = access
    const error = () => new HttpError(429, `${LOGINS_AT_ONCE} logins are being checked already; try again`)
    this.#cache = new LoginCache({ expiry: { clock, afterMs: VALID_MS }, limit: { checksMax: LOGINS_AT_ONCE, error } })
    this.#describe = describe
  }

  /**
   * Resolves to `undefined` if the broker rejects the credentials. Rejects with an `HttpError` if they cannot be
   * verified.
   */
  async verify(authorization: string | undefined): Promise<User | undefined> {
    if (authorization === undefined) return undefined
    return this.#cache.verify(authorization, () => this.#logIn(authorization))
  }

  async #logIn(authorization: string): Promise<User | undefined> {
    const mechanisms = passwordMechanisms.filter((name) => this.#access.saslMechanisms.includes(name))
    for (const sasl of loginsOf(authorization, mechanisms)) {
      let client: Client | undefined
      try {
        client = await connect({ ...this.#connection, sasl })
        return await this.#describe(client, authorization)
      } catch (cause) {
        if (cause instanceof KafkaError && /SASL/.test(cause.errorName)) continue
        throw new HttpError(503, `The broker could not check the login: ${(cause as Error).message}`, { cause })
      } finally {
        await client?.close()
      }
    }
    return undefined
  }
}
