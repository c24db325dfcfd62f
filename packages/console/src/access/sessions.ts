import { setMaxListeners } from 'node:events'
import { type Client, type ClientOptions, connect, type SaslOptions } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import type { Timer } from '@ottla/platform'
import { History } from '@ottla/platform/history'
import { KafkaError } from '@ottla/protocol'
import type { ConsoleOptions, Credentials } from '../console-options.ts'
import { ClusterWatch } from '../watch/cluster-watch.ts'
import type { Grant } from './oidc.ts'
import { keepRenewed } from './renewal.ts'
import { newSecret, type Session } from './session.ts'

type SessionOptions = Pick<ConsoleOptions, 'kafka' | 'signIn' | 'openRegistry' | 'sampleEveryMs' | 'platform'>

interface Entry {
  /** The session object, which is replaced when its access token is renewed. */
  session: Session
  readonly end: AbortController
  readonly expiry: Timer | undefined
}

export const SESSION_MS = 12 * 3600_000
const PASSWORD_CHECK_MS = 60_000
const SESSIONS_MAX = 100
const SESSIONS_OF_USER_MAX = 5
const SIGN_INS_AT_ONCE_MAX = 8
/**
 * The delay after a failed sign-in. Together with the limit on concurrent sign-ins, it bounds the rate of password
 * guessing.
 */
const FAILED_SIGN_IN_DELAY_MS = 500
const SESSION_POINTS_MAX = 100_000
const SAMPLE_EVERY_MS = 3_000
/** The retry timeout is short, so that the page quickly reports an unreachable broker. */
const clientDefaults: ClientOptions = { 'client.id': 'ottla-console', retryTimeoutMs: 10_000, openTelemetry: false }

/** The console shows failures in the page, so its clients do not write to stderr. */
function connectQuietly(options: ClientOptions): Promise<Client> {
  return connect({ ...clientDefaults, ...(options.platform === undefined && { logger: false }), ...options })
}

/** The users that are signed in, each with a client that has logged in as that user. */
export class Sessions {
  /**
   * The session that uses the console's own credentials. If sign-in is disabled, all visitors share it. Otherwise it is
   * used only to record chart history.
   */
  own: Session | undefined
  readonly #options: SessionOptions
  readonly #entries = new Map<string, Entry>()
  #ownEntry: Entry | undefined
  #signingIn = 0

  constructor(options: SessionOptions) {
    this.#options = options
  }

  async start(history: History): Promise<void> {
    const { kafka, signIn } = this.#options
    const login = signIn === undefined ? kafka : signIn.recorder
    if (login === undefined) return
    this.#ownEntry = this.#entryOf(await connectQuietly(login), { history })
    this.own = this.#ownEntry.session
  }

  /** The session of a visitor with this cookie. */
  of(id: string | undefined): Session | undefined {
    return this.#options.signIn === undefined ? this.own : this.#entries.get(id ?? '')?.session
  }

  /** Verifies a password by logging in to a broker, and returns the new session's cookie value. */
  signIn(login: { readonly username: string; readonly password: string }): Promise<string> {
    const logins = (this.#options.signIn?.mechanisms ?? []).map((mechanism) => ({ mechanism, ...login }) as SaslOptions)
    return this.#open(login.username, login, logins)
  }

  /** Signs in with an access token. The session ends when the token can no longer be renewed. */
  async signInWith(grant: Grant): Promise<string> {
    const { platform, openRegistry } = this.#options
    let { token } = grant
    const id = await this.#open(grant.user, { token }, [{ mechanism: 'OAUTHBEARER', token: () => token }])
    const entry = this.#entries.get(id)!
    entry.session = { ...entry.session, signOutUrl: grant.signOutUrl }
    const onToken = (renewed: string) => {
      token = renewed
      // The previous schema registry client is not closed, because that would fail its in-flight requests. The registry
      // server closes that client's connections once they are idle.
      entry.session = { ...entry.session, credentials: { token }, registry: openRegistry?.({ token }) }
    }
    void keepRenewed(grant, { ...platform, signal: entry.end.signal, onToken }).then(() => this.signOut(id))
    return id
  }

  async signOut(id: string): Promise<void> {
    const entry = this.#entries.get(id)
    this.#entries.delete(id)
    await close(entry)
  }

  async stop(): Promise<void> {
    await Promise.all([close(this.#ownEntry), ...[...this.#entries.keys()].map((id) => this.signOut(id))])
  }

  async #open(user: string, credentials: Credentials, logins: readonly SaslOptions[]): Promise<string> {
    if (this.#signingIn >= SIGN_INS_AT_ONCE_MAX) throw new HttpError(429, 'Too many sign-ins at once; try again')
    this.#signingIn += 1
    const { client, sasl } = await this.#logIn(credentials, logins).finally(() => {
      this.#signingIn -= 1
    })
    const ofUser = [...this.#entries].filter(([, { session }]) => session.user === user)
    if (ofUser.length >= SESSIONS_OF_USER_MAX) void this.signOut(ofUser[0]![0])
    if (this.#entries.size >= SESSIONS_MAX) {
      await client.close()
      throw new HttpError(503, `The console has ${SESSIONS_MAX} sessions, which is its limit`)
    }
    const { clock, random } = this.#options.platform
    const id = newSecret(random)
    const expiry = clock.setTimer(SESSION_MS, () => void this.signOut(id))
    this.#entries.set(id, this.#entryOf(client, { user, credentials, expiry }))
    if (!('token' in credentials)) void this.#signOutWhenRejected(id, sasl)
    return id
  }

  /** Brokers keep the connections of a deleted user open, so only a new login shows whether a password is still valid. */
  async #signOutWhenRejected(id: string, sasl: SaslOptions): Promise<void> {
    const { kafka, platform } = this.#options
    const { user, ended } = this.#entries.get(id)!.session
    while (!ended.aborted) {
      try {
        await platform.clock.sleep(PASSWORD_CHECK_MS, ended)
        await (await connectQuietly({ ...kafka, sasl })).close()
      } catch (error) {
        if (isRejectedLogin(error)) await this.signOut(id)
        else if (!ended.aborted) platform.logger.warn({ user, error }, "could not check a console user's password")
      }
    }
  }

  async #logIn(credentials: Credentials, logins: readonly SaslOptions[]) {
    const { kafka } = this.#options
    for (const sasl of logins) {
      try {
        return { client: await connectQuietly({ ...kafka, sasl }), sasl }
      } catch (error) {
        if (!isRejectedLogin(error)) throw error
      }
    }
    await this.#options.platform.clock.sleep(FAILED_SIGN_IN_DELAY_MS)
    throw new HttpError(403, `The cluster rejected ${'token' in credentials ? 'the token' : 'this name and password'}`)
  }

  #entryOf(client: Client, given: { history?: History; user?: string; credentials?: Credentials; expiry?: Timer }) {
    const { platform, openRegistry, sampleEveryMs: everyMs = SAMPLE_EVERY_MS } = this.#options
    const { user, credentials, expiry, history = new History(platform.clock, SESSION_POINTS_MAX) } = given
    const end = new AbortController()
    // Removes Node's listener limit, because every open browser page adds a listener to this signal.
    setMaxListeners(0, end.signal)
    const watch = new ClusterWatch({ client, history, everyMs, isAlwaysOn: user === undefined })
    const [token, registry] = [newSecret(platform.random), openRegistry?.(credentials)]
    return { session: { user, credentials, token, client, watch, registry, ended: end.signal }, end, expiry }
  }
}

function isRejectedLogin(error: unknown): boolean {
  return error instanceof KafkaError && /SASL/.test(error.errorName)
}

async function close(entry: Entry | undefined): Promise<void> {
  if (entry === undefined) return
  entry.expiry?.cancel()
  entry.end.abort()
  entry.session.watch.stop()
  entry.session.registry?.close()
  await entry.session.client.close()
}
