import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import type { FastifyInstance } from 'fastify'
import { HttpError } from './http-error.ts'

export interface WebGuardOptions {
  /** The server's name in error messages, such as "the proxy". */
  readonly serverName: string
  /** The name of the flag or setting from which `origins` comes. Error messages refer the user to it. */
  readonly originsSetting: string
  /** The name of the flag or setting from which `hosts` comes. The default is `--allow-host`. */
  readonly hostsSetting?: string
  /** Origins of the web pages that may call, such as `https://app.example`, or `*` for all. */
  readonly origins: readonly string[]
  /** Host names of the server, besides `localhost` and IP addresses. */
  readonly hosts: readonly string[]
  /**
   * If true, a request without an `Origin` header is accepted even if its `Host` header names a host that is not in
   * `hosts`.
   */
  readonly takesAnyHost: boolean
  /**
   * Whether to reject requests caused by links and images on other sites, which carry no `Origin` header. Set it for
   * servers on which a GET has side effects.
   */
  readonly rejectsLinks?: boolean
  /**
   * Which OPTIONS requests `protect` handles as CORS preflights. If this is not set, all OPTIONS requests are passed to
   * the routes.
   */
  readonly preflights?: 'all' | 'with-origin'
}

/**
 * Rejects requests from web pages that the operator has not allowed. A browser sends such requests to any address, along with its
 * stored credentials. A page whose own name resolves to this machine (DNS rebinding) is recognized by its unknown host name.
 */
export class WebGuard {
  readonly #options: WebGuardOptions
  readonly #origins: ReadonlySet<string>
  readonly #hosts: ReadonlySet<string>
  #lastKnownHost = 'localhost'

  constructor(options: WebGuardOptions) {
    this.#options = options
    this.#origins = new Set(options.origins.map((origin) => origin.toLowerCase().replace(/\/$/, '')))
    this.#hosts = new Set(options.hosts.map(hostNameOf))
  }

  /** Checks every request to the server before its body is read, including requests for unknown paths and for WebSockets. */
  protect(server: FastifyInstance): void {
    const { preflights } = this.#options
    server.addHook('onRequest', ({ raw }, reply, done) => {
      this.admit(raw, reply.raw)
      const isPreflight =
        raw.method === 'OPTIONS' &&
        (preflights === 'all' || (preflights === 'with-origin' && raw.headers.origin !== undefined))
      if (isPreflight) void reply.code(204).headers(preflightHeaders).send()
      else done()
    })
  }

  /** Returns true if the request is not from a web page and is allowed, so that `admit` would do nothing. */
  admitsPlainly({ headers }: IncomingMessage): boolean {
    const { takesAnyHost, rejectsLinks } = this.#options
    if (headers.origin !== undefined || rejectsLinks) return false
    const { host = 'localhost' } = headers
    if (!takesAnyHost && host !== this.#lastKnownHost && !isKnownHost(host, this.#hosts)) return false
    this.#lastKnownHost = host
    return true
  }

  /** Throws an `HttpError` with status 403 if the request is not allowed, and sets the CORS headers for an allowed origin. */
  admit({ headers }: IncomingMessage, response: ServerResponse): void {
    const { serverName, originsSetting, hostsSetting = '--allow-host', takesAnyHost, rejectsLinks } = this.#options
    const { host = 'localhost', origin } = headers
    if (origin === undefined && takesAnyHost && !rejectsLinks) return
    const isKnown = isKnownHost(host, this.#hosts)
    if (!isKnown && !takesAnyHost) {
      throw new HttpError(
        403,
        `${serverName} does not serve the host name ${hostNameOf(host)}; ${hostsSetting} adds one`,
      )
    }
    if (origin === undefined) {
      const site = headers['sec-fetch-site']
      if (!rejectsLinks || (site !== 'cross-site' && site !== 'same-site')) return
      throw new HttpError(403, `other web pages may not embed ${serverName} or link to it`)
    }
    if (isKnown && isOriginOf(host, origin)) return
    const isNamed = this.#origins.has(origin.toLowerCase())
    if (!isNamed && !this.#origins.has('*')) {
      throw new HttpError(403, `web pages of ${origin} may not call ${serverName}; ${originsSetting} adds one`)
    }
    response.setHeader('access-control-allow-origin', isNamed ? origin : '*')
    response.setHeader('vary', 'origin')
    if (isNamed) response.setHeader('access-control-allow-credentials', 'true')
  }
}

export const preflightHeaders = {
  'access-control-allow-methods': 'GET, POST, PUT, PATCH, DELETE',
  'access-control-allow-headers': 'accept, authorization, content-type, last-event-id',
  'access-control-max-age': '600',
}

/**
 * Whether a `Host` header is `localhost`, an IP address or one of the lower-case `names`. Any other name may belong to a foreign
 * site that has pointed it at this machine.
 */
export function isKnownHost(host: string, names: ReadonlySet<string>): boolean {
  const name = hostNameOf(host)
  return names.has(name) || /^(localhost|\d{1,3}(\.\d{1,3}){3}|[\da-f]*:[\da-f:.]+)$/.test(name)
}

/**
 * Returns false if a web page from another origin made the browser send the request. Call `isKnownHost` before relying
 * on the result.
 */
export function isSameOrigin(headers: IncomingHttpHeaders, publicOrigin?: string): boolean {
  const { origin, host = '', 'sec-fetch-site': site = 'none' } = headers
  const isOwn = origin === undefined || origin === publicOrigin || isOriginOf(host, origin)
  return isOwn && (site === 'same-origin' || site === 'none')
}

function isOriginOf(host: string, origin: string): boolean {
  return origin === `http://${host}` || origin === `https://${host}`
}

/** A `Host` header in lower case, without its port and the brackets of an IPv6 address. */
export function hostNameOf(host: string): string {
  return host
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase()
}
