import type { IncomingMessage } from 'node:http'
import { pipeline } from 'node:stream'
import { inspect } from 'node:util'
import type { Health } from '@ottla/client'
import { type FastifyInstance, HttpError, HttpServer, isKnownHost, WebGuard } from '@ottla/http-server'
import { type Call, HttpResponse, mountApi, openEventStream, type Route } from '@ottla/http-server/api'
import { type Endpoint, isLoopback, type Logger } from '@ottla/platform'
import { NodeClock, printLine } from '@ottla/platform/node'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import { QueryError } from '../query/query-error.ts'
import { instanceView, type Queryable } from '../query/queryable.ts'
import { metadataForStore } from '../query/streams-metadata.ts'
import type { InstanceView } from '../runtime/instance-view.ts'
import { ChangeStream, type ChangeStreamParts } from './change-stream.ts'
import type { QueryServerOptions, ServedStore } from './options.ts'
import { pageToJson } from './page.ts'
import { Router } from './router.ts'
import { type PublishedStore, parseRequest } from './store-request.ts'

/**
 * Requests that stream store changes may use at most half of the server's connections, so that they cannot lock out
 * queries.
 */
const CHANGE_STREAMS_MAX = 500

const OPTION_NAMES = [
  'stores',
  'monitoring',
  'listener',
  'tls',
  'authorize',
  'allowedOrigins',
  'allowedHosts',
  'logger',
]

const errorLogger: Pick<Logger, 'error'> = {
  error: (fields, message) => printLine('error', `${message}: ${inspect(fields)}`),
}

/** The part of `KafkaStreams` that the monitoring routes need. */
interface Monitored {
  readonly state: InstanceView['state']
  readonly isCatchingUp: boolean
  report(): unknown
  health(): Health
  prometheusMetrics(): string
}

/**
 * Serves state stores over HTTP. Any instance can answer for the whole application, by forwarding requests to the
 * others.
 *
 * @example
 * ```ts
 * import type { KafkaStreams } from '@ottla/streams'
 * import { QueryServer } from '@ottla/streams/rest'
 *
 * declare const app: KafkaStreams
 * await using server = await QueryServer.start(app, { stores: ['counts'] })
 * console.log(server.listener)
 * ```
 */
export class QueryServer {
  readonly #options: QueryServerOptions
  readonly #parts: ChangeStreamParts
  readonly #stores: ReadonlyMap<string, PublishedStore>
  readonly #streams = new Set<ChangeStream>()
  #http!: HttpServer

  /**
   * Starts serving an application's stores. Rejects if there is no address to listen on, or a store is not queryable.
   */
  static async start(app: Queryable, options: QueryServerOptions): Promise<QueryServer> {
    rejectMisspelt('QueryServer', options, OPTION_NAMES)
    const view = app[instanceView]()
    const { listener = view.host, tls } = options
    if (listener === undefined) {
      throw new StreamsError('config', 'the query server needs a listener, or an application with an applicationServer')
    }
    const monitored = options.monitoring ? requireMonitored(app) : undefined
    const server = new QueryServer(view, options)
    const { clock, logger } = server.#parts
    const guard = new WebGuard({
      serverName: 'the query server',
      originsSetting: 'allowedOrigins',
      hostsSetting: 'allowedHosts',
      origins: options.allowedOrigins ?? [],
      hosts: [listener.host, view.host?.host ?? listener.host, ...(options.allowedHosts ?? [])],
      takesAnyHost: options.allowedHosts === undefined && !isLoopback(listener.host),
      preflights: 'with-origin',
    })
    const routes = (http: FastifyInstance) => {
      if (options.allowedOrigins !== undefined || options.allowedHosts !== undefined) guard.protect(http)
      else if (isLoopback(listener.host)) {
        http.addHook('onRequest', ({ raw }, reply, done) => {
          if (!isProxied(raw)) guard.admit(raw, reply.raw)
          done()
        })
      }
      server.#addRoutes(http, monitored)
    }
    server.#http = await HttpServer.start({
      listeners: [listener],
      routes,
      clock,
      logger,
      ...(tls !== undefined && { tls }),
    })
    return server
  }

  private constructor(view: InstanceView, options: QueryServerOptions) {
    const { stores, tls, logger = errorLogger } = options
    const served: [string, ServedStore][] = Array.isArray(stores)
      ? stores.map((name) => [name, {}])
      : Object.entries(stores)
    this.#options = options
    this.#stores = new Map(served.map(([name, store]) => [name, publish(view, name, store)]))
    this.#parts = { router: new Router(view, tls === undefined ? 'http' : 'https'), clock: new NodeClock(), logger }
  }

  /** The address that the server listens on, with the actual port. */
  get listener(): Endpoint {
    return this.#http.listeners[0]!
  }

  /** Ends all change streams and stops the server. */
  close(): Promise<void> {
    for (const stream of this.#streams) stream.end('the server is closing')
    return this.#http.stop()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #addRoutes(http: FastifyInstance, monitored: Monitored | undefined): void {
    const { router } = this.#parts
    const { authorize } = this.#options
    const page = async (call: Call) => router.read(await parseRequest(this.#storeOf(call), call, 'entries'))
    const entries = async (call: Call) => {
      // The application may catch up while an older page is in flight.
      const { isCatchingUp } = router.view
      return new HttpResponse(200, pageToJson(await page(call), isCatchingUp), 'application/json')
    }
    mountApi(http, {
      routes: [
        get('/stores', () => [...this.#stores.values()].map(({ name, kind }) => ({ name, kind }))),
        get('/stores/{store}/hosts', (call) =>
          metadataForStore(router.view, this.#storeOf(call).name).map(({ hostInfo }) => hostInfo),
        ),
        get('/stores/{store}/entries', entries),
        get('/stores/{store}/entries/{key}', entries),
        { ...get('/stores/{store}/changes', (call) => this.#streamChanges(call)), isStreaming: true },
        get('/stores/{store}/page', page),
        ...(monitored === undefined ? [] : monitoringRoutes(monitored)),
      ],
      async authenticate({ params, headers }) {
        const { store } = params as { store?: string }
        if (authorize !== undefined && !(await authorize({ store, headers })))
          throw new HttpError(403, 'the request is not authorized')
      },
      errors: {
        explain: (cause) => (cause instanceof QueryError ? new HttpError(503, cause.message, { cause }) : undefined),
      },
    })
  }

  async #streamChanges(call: Call): Promise<void> {
    const parsed = await parseRequest(this.#storeOf(call), call, 'changes')
    if (this.#streams.size >= CHANGE_STREAMS_MAX)
      throw new HttpError(503, `${CHANGE_STREAMS_MAX} change streams are already open`)
    const stream = new ChangeStream(this.#parts, parsed)
    this.#streams.add(stream)
    stream.body.on('close', () => this.#streams.delete(stream))
    await stream.open()
    openEventStream(call.reply.raw)
    // Errors need no handling: if one side closes early, the pipeline destroys the other.
    pipeline(stream.body, call.reply.raw, () => undefined)
  }

  #storeOf({ params: { store: name = '' } }: Call): PublishedStore {
    const store = this.#stores.get(name)
    if (store === undefined) throw new HttpError(404, `the store ${name} is not served`)
    return store
  }
}

/**
 * Returns whether a request came through a reverse proxy, which passes on host names and origins that the application
 * does not know. A browser that connects directly always names the server's port in `Host`. It can add forwarding headers
 * only for a page of that same host, so those count only if the host is an address or `localhost`.
 */
function isProxied({ headers, socket }: IncomingMessage): boolean {
  const { host = 'localhost' } = headers
  const port = Number(/:(\d+)$/.exec(host)?.[1] ?? ('encrypted' in socket ? 443 : 80))
  const isForwarded = Object.keys(headers).some((name) => /^(forwarded|x-forwarded-.*|x-real-ip|via)$/.test(name))
  return port !== socket.localPort || (isForwarded && isKnownHost(host, new Set()))
}

function requireMonitored(app: Queryable): Monitored {
  if ('report' in app && 'health' in app) return app as unknown as Monitored
  throw new StreamsError('config', 'monitoring: only a KafkaStreams has a report and metrics')
}

function monitoringRoutes(app: Monitored): Route[] {
  const probe = (problem: string | undefined, text: string) =>
    new HttpResponse(problem === undefined ? 200 : 503, `${problem ?? text}\n`, 'text/plain')
  const findUnreadiness = () => {
    if (app.state !== 'running') return `not ready: ${app.health().message}`
    return app.isCatchingUp ? 'not ready: the application has not caught up yet' : undefined
  }
  return [
    get('/health', () => {
      const health = app.health()
      return new HttpResponse(health.state === 'working' ? 200 : 503, `${JSON.stringify(health)}\n`, 'application/json')
    }),
    get('/live', () => probe(app.health().needsRestart ? 'stuck' : undefined, 'live')),
    get('/ready', () => probe(findUnreadiness(), 'ready')),
    get('/report', () => app.report()),
    get('/metrics', () => new HttpResponse(200, app.prometheusMetrics(), 'text/plain; version=0.0.4')),
  ]
}

function get(path: string, handle: Route['handle']): Route {
  return { method: 'GET', path, handle }
}

function publish({ topology, applicationId }: InstanceView, name: string, served: ServedStore): PublishedStore {
  rejectMisspelt(`the served store ${name}`, served, ['parseKey', 'partitioner'])
  const entry = topology.stores.get(name)
  if (entry?.builder.queryable === undefined)
    throw new StreamsError('config', `the topology has no queryable store ${name}`)
  return {
    ...served,
    ...entry.builder.queryable,
    name,
    topic: entry.sourceTopic ?? `${applicationId}-${name}-changelog`,
  }
}
