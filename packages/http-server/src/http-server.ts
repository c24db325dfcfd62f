import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Clock, Endpoint, Logger, TlsClientOptions, TlsIdentity } from '@ottla/platform'
import { networkError } from '@ottla/platform/node'
import fastify, { type FastifyInstance } from 'fastify'
import { createErrorHandler, discardBody, type ErrorFormat } from './error-response.ts'
import { HttpError } from './http-error.ts'
import { routeWebSockets, WebSocketAwareMessage } from './websockets.ts'

export interface HttpServerOptions {
  /** An empty host stands for all addresses of the machine, port 0 for a free port. */
  readonly listeners: readonly Endpoint[]
  /** Adds the routes; called once for each listener. */
  readonly routes: (server: FastifyInstance) => void
  /** With a certificate it speaks HTTPS alone. */
  readonly tls?: TlsIdentity
  readonly tlsRules?: TlsRules
  /** Answers what it has an answer for already; the routes get all other requests. A route costs several times as much. */
  readonly answerAtOnce?: (request: IncomingMessage) => ReadyAnswer | undefined
  /** How errors are sent, unless the API of the route has a format of its own. */
  readonly errors?: ErrorFormat
  readonly clock: Clock
  readonly logger: Pick<Logger, 'error'>
  /** A larger body is refused with 413. */
  readonly bodyBytesMax?: number
  /** How long `stop` waits for requests that are under way. */
  readonly stopWithinMs?: number
  /** How long a request may take to arrive, with its body; 0 leaves the deadline for bodies to the routes. */
  readonly requestWithinMs?: number
  readonly connectionsMax?: number
  /** Requests for a WebSocket go to the routes, which tell them by `wantsWebSocket`. */
  readonly routesWebSockets?: boolean
}

export interface TlsRules extends Pick<TlsClientOptions, 'versionMin' | 'versionMax' | 'ciphers'> {
  /** In PEM. With them, each client must show a certificate that one of these authorities has signed. */
  readonly clientAuthorities?: string | undefined
}

/** An answer with status 200 that was given before. */
export interface ReadyAnswer {
  readonly body: string
  readonly headers: Readonly<Record<string, string | number>>
}

const BODY_BYTES_MAX = 1024 * 1024
const STOP_WITHIN_MS = 5_000
/** A request has to be there, body and all, by then. */
const REQUEST_WITHIN_MS = 30_000
const CONNECTIONS_MAX = 1_000
const PARAMETER_LENGTH_MAX = 4_096

/**
 * fastify on one or more addresses, with what every HTTP server of ours has in common: limits on what a client may send,
 * errors as JSON in the form of Kafka Connect and the Schema Registry, and an end that waits for requests under way.
 */
export class HttpServer {
  /** Where it listens, with the ports that it got. */
  readonly listeners: readonly Endpoint[]
  readonly #servers: readonly FastifyInstance[]
  readonly #options: HttpServerOptions

  /** Rejects with a `NetworkError` where an address cannot be had; then none of them is listened on. */
  static async start(options: HttpServerOptions): Promise<HttpServer> {
    const servers: FastifyInstance[] = []
    try {
      const listeners: Endpoint[] = []
      for (const endpoint of options.listeners) {
        const server = createServer(options)
        servers.push(server)
        listeners.push({ host: endpoint.host, port: await listen(server, endpoint) })
      }
      return new HttpServer(options, servers, listeners)
    } catch (error) {
      await Promise.all(servers.map((server) => server.close()))
      throw error
    }
  }

  private constructor(options: HttpServerOptions, servers: readonly FastifyInstance[], listeners: readonly Endpoint[]) {
    this.#options = options
    this.#servers = servers
    this.listeners = listeners
  }

  /** Takes no more requests, and resolves when those under way are answered or have been waited for long enough. */
  async stop(): Promise<void> {
    const { clock, stopWithinMs = STOP_WITHIN_MS } = this.#options
    const timer = clock.setTimer(stopWithinMs, () => {
      for (const { server } of this.#servers) server.closeAllConnections()
    })
    await Promise.all(this.#servers.map((server) => server.close()))
    timer.cancel()
  }
}

function createServer(options: HttpServerOptions): FastifyInstance {
  const { routes, clock, tls, bodyBytesMax = BODY_BYTES_MAX, answerAtOnce } = options
  const sendError = createErrorHandler(options)
  const messages = options.routesWebSockets === true ? { IncomingMessage: WebSocketAwareMessage } : {}
  const server = fastify({
    ...(tls === undefined ? { http: messages } : { https: { ...httpsOptions(tls, options.tlsRules), ...messages } }),
    bodyLimit: bodyBytesMax,
    // fastify's own limit of 100 characters is less than the name of a topic may have.
    routerOptions: { maxParamLength: PARAMETER_LENGTH_MAX },
    requestTimeout: options.requestWithinMs ?? REQUEST_WITHIN_MS,
    // What is wrong with a path is told before there is a route, and so a handler of errors, for it.
    frameworkErrors: sendError,
  })
  server.server.maxConnections = options.connectionsMax ?? CONNECTIONS_MAX
  server.setErrorHandler(sendError)
  server.setNotFoundHandler(({ method, url }) => {
    throw new HttpError(404, `there is no ${method} ${url} here`)
  })
  // Node has no deadline then for a body that continues after the response.
  if (options.requestWithinMs === 0) {
    server.addHook('onResponse', (request, _reply, done) => {
      discardBody(request.raw, clock)
      done()
    })
  }
  routes(server)
  if (options.routesWebSockets === true) routeWebSockets(server)
  if (answerAtOnce !== undefined) goBefore(server, answerAtOnce)
  return server
}

function httpsOptions(identity: TlsIdentity, rules: TlsRules = {}) {
  return {
    cert: identity.certificateChain,
    key: identity.key,
    passphrase: identity.keyPassword,
    minVersion: rules.versionMin,
    maxVersion: rules.versionMax,
    ciphers: rules.ciphers,
    ca: rules.clientAuthorities,
    requestCert: rules.clientAuthorities !== undefined,
  }
}

/** Has `answerAtOnce` look at each request first. */
function goBefore({ server }: FastifyInstance, answerAtOnce: NonNullable<HttpServerOptions['answerAtOnce']>): void {
  const [route] = server.listeners('request')
  server.removeAllListeners('request')
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    const ready = answerAtOnce(request)
    if (ready === undefined) route!.call(server, request, response)
    else response.writeHead(200, ready.headers).end(ready.body)
  })
}

async function listen(server: FastifyInstance, { host, port }: Endpoint): Promise<number> {
  try {
    // Both kinds of addresses, as Node listens without a host; fastify would take that for localhost.
    await server.listen({ port, host: host === '' ? '::' : host })
  } catch (error) {
    throw networkError('listen', { host, port }, error)
  }
  return (server.server.address() as AddressInfo).port
}
