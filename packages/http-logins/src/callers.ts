import {
  Client,
  ClientError,
  type ClientOptions,
  type ClientPlatform,
  type ConsumerOptions,
  connect,
  type ProducerOptions,
} from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { LoginCache } from '@ottla/http-server/api'
import type { Logger, Timer } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import { Caller } from './caller.ts'
import { loginError, loginsOf, type PasswordMechanism } from './credentials.ts'

export interface CallersOptions {
  readonly connection: ClientOptions & { readonly platform: ClientPlatform }
  readonly producer: ProducerOptions
  /** Whether the brokers require a SASL login. Otherwise all requests share one client. */
  readonly hasLogins: boolean
  /** Requests without credentials act as the login in `connection`. */
  readonly sharesLogin: boolean
  readonly mechanisms: readonly PasswordMechanism[]
  /** The server's name in error messages, such as "the proxy". */
  readonly serverName: string
  readonly limits: {
    /** The maximum number of logins that have a Kafka client at the same time. */
    readonly callers: number
    /** How long a verified login is cached before it is checked with a broker again. */
    readonly loginValidMs: number
  }
  readonly logger: Logger
}

const IDLE_MS = 300_000
const LOGINS_AT_ONCE = 100

/**
 * The Kafka clients of the HTTP callers. The server has no users of its own: a login is valid if a broker accepts it.
 */
export class Callers {
  readonly #options: CallersOptions
  readonly #shared: Caller | undefined
  readonly #known = new Map<string, Caller>()
  readonly #logins: LoginCache<Caller>
  #sweep: Timer

  constructor(options: CallersOptions) {
    this.#options = options
    const isShared = !options.hasLogins || options.sharesLogin
    this.#shared = isShared ? new Caller(new Client(options.connection), options.producer) : undefined
    this.#logins = new LoginCache({
      expiry: { clock: options.connection.platform.clock, afterMs: options.limits.loginValidMs },
      keptMax: options.limits.callers,
      limit: {
        checksMax: LOGINS_AT_ONCE,
        error: () =>
          new HttpError(429, `${options.serverName} has reached its limit of ${LOGINS_AT_ONCE} logins at once`),
      },
    })
    this.#sweep = this.#sweepLater()
  }

  /** Whether callers log in individually, and so may have different permissions. */
  get hasLogins(): boolean {
    return this.#options.hasLogins
  }

  /** Rejects if a setting is not valid, or the shared client cannot reach the cluster. */
  async start(consumer: ConsumerOptions | undefined): Promise<void> {
    const trial = new Client({ ...this.#options.connection, authenticate: async () => {} })
    try {
      trial.producer(this.#options.producer)
      trial.consumer({ ...consumer, 'group.id': 'trial' })
    } finally {
      await trial.close()
    }
    const client = this.#shared?.client
    await client?.metadata.refresh(await client.anyConnection(), [])
  }

  /**
   * Authenticates a request and returns its caller. Call `hold` on it before the next event loop iteration, or it may
   * be evicted.
   */
  of(authorization: string | undefined): Caller | Promise<Caller> {
    if (!this.hasLogins || authorization === undefined) {
      if (this.#shared !== undefined) return this.#shared
      throw loginError('log in as a Kafka user, with Basic or Bearer in the Authorization header')
    }
    return this.#logins.verify(authorization, (key) => this.#verify(key, authorization))
  }

  /** Returns the caller of a request if that needs no check with the brokers, and otherwise undefined. */
  find(authorization: string | undefined): Caller | undefined {
    return !this.hasLogins || authorization === undefined ? this.#shared : this.#logins.find(authorization)
  }

  async close(): Promise<void> {
    this.#sweep.cancel()
    await this.#logins.settled()
    await Promise.all([this.#shared, ...this.#known.values()].map((caller) => caller?.client.close()))
  }

  get #nowMs(): number {
    return this.#options.connection.platform.clock.monotonicMs()
  }

  /** Kafka keeps the connections of a deleted user open, so only a new connection shows whether a login is still valid. */
  async #verify(key: string, authorization: string): Promise<Caller> {
    const client = await this.#logIn(authorization)
    let caller = this.#known.get(key)
    if (caller === undefined) {
      if (!this.#makeRoom()) {
        const { serverName, limits } = this.#options
        this.#discard(client)
        throw new HttpError(429, `${serverName} has reached its limit of ${limits.callers} logins in use`)
      }
      caller = new Caller(client, this.#options.producer, authorization)
      this.#known.set(key, caller)
    } else this.#discard(client)
    caller.lastUsedMs = this.#nowMs
    return caller
  }

  async #logIn(authorization: string): Promise<Client> {
    const { connection, mechanisms } = this.#options
    let reason = 'the brokers do not support this kind of login'
    for (const sasl of loginsOf(authorization, mechanisms)) {
      try {
        return await connect({ ...connection, sasl })
      } catch (error) {
        if (isKafkaError(error, 'SASL_AUTHENTICATION_FAILED')) reason = 'the brokers rejected this login'
        else if (!isKafkaError(error, 'UNSUPPORTED_SASL_MECHANISM')) throw error
      }
    }
    throw loginError(reason)
  }

  #makeRoom(): boolean {
    if (this.#known.size < this.#options.limits.callers) return true
    const [oldest] = this.#unused().sort(([, a], [, b]) => a.lastUsedMs - b.lastUsedMs)
    if (oldest !== undefined) this.#forget(...oldest)
    return oldest !== undefined
  }

  #unused(): [string, Caller][] {
    return [...this.#known].filter(([, caller]) => caller.useCount === 0)
  }

  #sweepLater(): Timer {
    return this.#options.connection.platform.clock.setTimer(IDLE_MS / 5, () => {
      for (const [key, caller] of this.#unused())
        if (this.#nowMs - caller.lastUsedMs > IDLE_MS) this.#forget(key, caller)
      this.#sweep = this.#sweepLater()
    })
  }

  #forget(key: string, caller: Caller): void {
    this.#known.delete(key)
    this.#logins.forget(key)
    this.#discard(caller.client)
  }

  #discard(client: Client): void {
    client.close().catch((error: unknown) => this.#options.logger.warn({ error }, 'could not close a Kafka client'))
  }
}

function isKafkaError(error: unknown, name: ErrorName): boolean {
  if (error instanceof ClientError) return isKafkaError(error.cause, name)
  return error instanceof KafkaError && error.errorName === name
}
