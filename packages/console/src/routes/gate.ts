import type { IncomingHttpHeaders } from 'node:http'
import { HttpError, hostNameOf, isKnownHost, isSameOrigin } from '@ottla/http-server'
import { isLoopback } from '@ottla/platform'
import { Audit } from '../access/audit.ts'
import { isSecret } from '../access/session.ts'
import type { Sessions } from '../access/sessions.ts'
import { cookieOf } from '../access/site.ts'
import type { CallContext } from '../calls/call.ts'
import type { ConsoleOptions } from '../console-options.ts'
import { Masks } from '../messages/masks.ts'

const SCANS_MAX = 32
/** The maximum number of message filters that run at once. Each filter has its own JavaScript engine and memory. */
const FILTERS_MAX = 8

/** An entry of the menu that switches between clusters. */
export interface ClusterLink {
  readonly name: string
  /** The prefix of the cluster's URLs. It is empty for the first cluster. */
  readonly basePath: string
}

/** The checks that precede every route: authentication, origin and concurrency limits. */
export class Gate {
  readonly options: ConsoleOptions
  readonly sessions: Sessions
  readonly audit: Audit
  readonly isReadOnly: boolean
  readonly basePath: string
  readonly links: readonly ClusterLink[]
  /** The reason why the console has not connected to this cluster yet. */
  outage: string | undefined
  readonly #publicUrl: URL | undefined
  readonly #hosts: ReadonlySet<string>
  readonly #masks: Masks
  #scans = 0
  #filters = 0

  constructor(options: ConsoleOptions, sessions: Sessions, place: { basePath: string; links: readonly ClusterLink[] }) {
    this.basePath = place.basePath
    this.links = place.links
    this.options = options
    this.sessions = sessions
    this.audit = new Audit(options.platform, options.clusterName)
    this.#masks = new Masks(options.masks ?? [])
    this.#publicUrl = options.publicUrl === undefined ? undefined : new URL(options.publicUrl)
    this.#hosts = new Set([options.listener.host.toLowerCase(), this.#publicUrl?.hostname ?? 'localhost'])
    this.isReadOnly = options.isReadOnly ?? (!isLoopback(options.listener.host) || this.#publicUrl !== undefined)
  }

  /** Checks the host and origin. Any site may link to a page, but only the console's own pages may call the API. */
  checkSite(headers: IncomingHttpHeaders, isApi: boolean): void {
    const { host = '' } = headers
    if (!isKnownHost(host, this.#hosts)) {
      const advice = 'start it with --public-url to use a host name'
      throw new HttpError(421, `The console is not served as ${hostNameOf(host)}; ${advice}`)
    }
    if (isApi && !this.isSameOrigin(headers)) throw new HttpError(403, 'The request comes from another site')
  }

  isSameOrigin(headers: IncomingHttpHeaders): boolean {
    return isSameOrigin(headers, this.#publicUrl?.origin)
  }

  originOf({ host }: IncomingHttpHeaders): string {
    return this.#publicUrl?.origin ?? `${this.options.tls ? 'https' : 'http'}://${host}`
  }

  /**
   * Returns a cookie name that includes the port. Cookies ignore ports, so two consoles on one host would otherwise
   * overwrite each other's sessions. Each cluster of a console has a cookie of its own too.
   */
  cookieName(headers: IncomingHttpHeaders, purpose = 'session'): string {
    const port = /:(\d+)$/.exec(headers.host ?? '')?.[1] ?? ''
    return `ottla-${purpose}-${port}${this.basePath.replaceAll('/', '-')}`
  }

  sessionId(headers: IncomingHttpHeaders): string | undefined {
    return cookieOf(headers, this.cookieName(headers))
  }

  contextOf(headers: IncomingHttpHeaders): CallContext {
    const session = this.sessions.of(this.sessionId(headers))
    if (session === undefined && this.outage !== undefined && this.options.signIn === undefined) {
      throw new HttpError(503, `The console is not connected to this cluster: ${this.outage}`)
    }
    if (session === undefined) throw new HttpError(401, 'Sign in first')
    const { connectUrl, sqlUrl, tablesUrl, allowsSecretTopics } = this.options
    const shared = { masks: this.#masks, audit: this.audit, connectUrl, sqlUrl, tablesUrl, allowsSecretTopics }
    return { ...session, ...shared, recorder: this.sessions.own?.watch }
  }

  requireToken({ token }: CallContext, given: unknown): void {
    if (!isSecret(given, token)) throw new HttpError(403, 'The CSRF token is not valid; reload the page')
  }

  /** Runs a search, tail or export, or throws a 429 error if too many are running. */
  async scanning<T>(hasFilter: boolean, work: () => Promise<T>): Promise<T> {
    if (this.#scans >= SCANS_MAX || (hasFilter && this.#filters >= FILTERS_MAX)) {
      throw new HttpError(
        429,
        `The console runs ${SCANS_MAX} searches at once, ${FILTERS_MAX} with a filter; try again`,
      )
    }
    this.#scans += 1
    this.#filters += Number(hasFilter)
    try {
      return await work()
    } finally {
      this.#scans -= 1
      this.#filters -= Number(hasFilter)
    }
  }
}
