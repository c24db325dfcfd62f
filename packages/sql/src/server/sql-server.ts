import { type Client, type ClientOptions, type ClientPlatform, connect } from '@ottla/client'
import { type Caller, Callers, callerSettingsOf } from '@ottla/http-logins'
import { type FastifyInstance, HttpServer, WebGuard } from '@ottla/http-server'
import { type Call, mountApi, type Route } from '@ottla/http-server/api'
import { defineLogger, type Endpoint, isLoopback, type Logger, type Metrics, type TlsIdentity } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'
import type { HostInfo } from '@ottla/streams'
import { SqlError } from '../errors.ts'
import type { FunctionCatalog } from '../functions/catalog.ts'
import { createConnectClient } from './http/connect-client.ts'
import type { SqlCall } from './http/endpoint.ts'
import { errorFormat } from './http/error-body.ts'
import { insertRoute } from './http/insert-route.ts'
import { LookupShortcut } from './http/lookup-shortcut.ts'
import { PeerClient } from './http/peer-client.ts'
import { queryRoutes } from './http/query-routes.ts'
import { readJsonBody } from './http/request-body.ts'
import { serviceRoutes } from './http/service-routes.ts'
import { ServiceError } from './service-error.ts'
import type { SqlSettings } from './settings/sql-settings.ts'
import { SqlService } from './sql-service.ts'

/** Options of `SqlServer.start`. */
export interface SqlServerOptions {
  /** The server's settings, including `bootstrap.servers` and its Kafka login. */
  readonly settings: SqlSettings
  /** The addresses to listen on. The other servers use the first one. Port 0 means a free port. */
  readonly listeners: readonly Endpoint[]
  readonly platform: ClientPlatform & { readonly logger: Logger; readonly metrics?: Metrics }
  /** The schema registry. The server does not close it. */
  readonly registry?: RegistryClient | undefined
  readonly functions?: FunctionCatalog | undefined
  /** Serves HTTPS, and uses HTTPS to reach the other servers. */
  readonly tls?: TlsIdentity | undefined
  /** The name of this machine, which the server advertises if it listens on all addresses. */
  readonly hostName?: string | undefined
  /**
   * With a SASL `security.protocol`, each caller logs in as a Kafka user. If this is set, a request without credentials
   * acts with the server's own login.
   */
  readonly sharesLogin?: boolean | undefined
  /** The SASL mechanisms to try for a caller's password. The default is that of the server's own login. */
  readonly saslMechanisms?: readonly string[] | undefined
  /** The origins of the web pages that may call the server, or `*` for all. */
  readonly allowedOrigins?: readonly string[] | undefined
  /** The server's host names, besides `localhost`, IP addresses and the advertised name. */
  readonly allowedHosts?: readonly string[] | undefined
}

const CALLERS_MAX = 500
const CHALLENGE = { 'www-authenticate': 'Basic realm="SQL", charset="UTF-8"' }
const routes: readonly Route<SqlCall>[] = [...serviceRoutes, ...queryRoutes, insertRoute]

/**
 * A SQL server with ksqlDB's REST API.
 *
 * @example
 * ```ts
 * import { createLogger, NodeClock, NodeNetwork, NodeRandom } from '@ottla/platform/node'
 * import { SqlServer, SqlSettings } from '@ottla/sql/server'
 *
 * const server = await SqlServer.start({
 *   settings: SqlSettings.parse([['bootstrap.servers', 'localhost:9092']]),
 *   listeners: [{ host: '127.0.0.1', port: 8088 }],
 *   platform: { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom(), logger: createLogger({}) },
 * })
 * await server.stop()
 * ```
 */
export class SqlServer {
  readonly #options: SqlServerOptions
  readonly #client: Client
  readonly #callers: Callers
  #http: HttpServer | undefined
  #service: SqlService | undefined
  #shortcut: LookupShortcut | undefined
  #stopping: Promise<void> | undefined

  /** Resolves when the server has replayed the command topic and serves requests. */
  static async start(options: SqlServerOptions): Promise<SqlServer> {
    const { settings, platform } = options
    const access = { ...options, client: settings.kafka.client, producer: settings.kafka.producer }
    const names = {
      serverName: 'the SQL server',
      sharedLoginSetting: 'shared.login=true',
      clientId: 'ottla-sql-caller',
    }
    const callerSettings = callerSettingsOf(
      access,
      { bodyBytes: 2 * settings.get('ksql.server.request.max.bytes') },
      names,
    )
    const limits = {
      callers: CALLERS_MAX,
      loginValidMs: settings.get('ksql.authorization.cache.expiry.time.secs') * 1000,
    }
    const client = await connectService(settings, platform)
    const server = new SqlServer(options, client, new Callers({ ...callerSettings, limits, logger: platform.logger }))
    try {
      await server.#open()
      return server
    } catch (error) {
      await server.stop()
      throw error
    }
  }

  private constructor(options: SqlServerOptions, client: Client, callers: Callers) {
    this.#options = options
    this.#client = client
    this.#callers = callers
  }

  /** The listening addresses, with the bound ports. */
  get listeners(): readonly Endpoint[] {
    return this.#http!.listeners
  }

  get service(): SqlService {
    return this.#service!
  }

  /** Ends the push queries, commits and stops the persistent queries, and closes the listeners. */
  stop(): Promise<void> {
    this.#stopping ??= (async () => {
      await Promise.all([this.#service?.stop(), this.#http?.stop()])
      await Promise.all([this.#callers.close(), this.#client.close()])
    })()
    return this.#stopping
  }

  async #open(): Promise<void> {
    const { settings, listeners, platform, tls, registry, functions, sharesLogin } = this.#options
    const { clock, logger, metrics } = platform
    const { hasLogins } = this.#callers
    const guard = this.#createGuard()
    await this.#callers.start(undefined)
    // The server listens before it replays the commands, because its queries advertise the bound port.
    this.#http = await HttpServer.start({
      listeners,
      clock,
      logger,
      ...(tls !== undefined && { tls }),
      servesHttp2: true,
      routesWebSockets: true,
      // The body of /inserts-stream is endless. The other routes limit the time for their bodies themselves.
      requestWithinMs: 0,
      errors: errorFormat,
      routes: (fastify) => this.#addRoutes(fastify, guard),
      intercept: (request, response, route) =>
        this.#shortcut === undefined ? route() : this.#shortcut.intercept(request, response, route),
    })
    for (const listener of this.listeners.filter(({ host }) => !isLoopback(host))) {
      if (!hasLogins || sharesLogin)
        logger.warn({ ...listener }, 'the SQL server serves other machines without a login')
      else if (tls === undefined)
        logger.warn({ ...listener }, 'the SQL server has no TLS, so passwords reach it unencrypted')
    }
    this.#service = await SqlService.start({
      client: this.#client,
      host: this.#advertise(this.listeners[0]!),
      peers: new PeerClient(tls === undefined ? 'http' : 'https'),
      connect: createConnectClient(settings),
      settings,
      logger,
      metrics,
      registry,
      functions,
      hasLogins,
    })
    this.#shortcut = new LookupShortcut({ service: this.#service, callers: this.#callers, guard, clock, logger })
  }

  #advertise({ host, port }: Endpoint): HostInfo {
    const { settings, tls, hostName = 'localhost' } = this.#options
    const given = settings.get('ksql.advertised.listener')
    if (given === undefined) return { host: ['', '0.0.0.0', '::'].includes(host) ? hostName : host, port }
    const scheme = tls === undefined ? 'http' : 'https'
    const url = URL.canParse(given) ? new URL(given) : undefined
    if (url?.protocol === `${scheme}:`)
      return { host: url.hostname, port: Number(url.port || (tls === undefined ? 80 : 443)) }
    throw new SqlError(
      'invalid-property',
      `ksql.advertised.listener must be a URL such as ${scheme}://sql-1.example:8088.`,
    )
  }

  #createGuard(): WebGuard {
    const { listeners, allowedOrigins = [], allowedHosts = [] } = this.#options
    return new WebGuard({
      serverName: 'the SQL server',
      originsSetting: 'access.control.allow.origin',
      hostsSetting: 'allow.host',
      origins: allowedOrigins,
      hosts: [this.#advertise(listeners[0]!).host, ...allowedHosts],
      takesAnyHost: allowedHosts.length === 0 && !listeners.every(({ host }) => isLoopback(host)),
      preflights: 'with-origin',
    })
  }

  #addRoutes(fastify: FastifyInstance, guard: WebGuard): void {
    guard.protect(fastify)
    fastify.addHook('onRequest', ({ raw }, _reply, done) => {
      // Bodies are JSON under any content type, but Fastify rejects a type that it cannot parse.
      if (raw.method === 'POST') raw.headers['content-type'] = 'application/json'
      done()
    })
    mountApi<Caller | undefined, Route<SqlCall>>(fastify, {
      routes,
      bodies: 'stream',
      listsMethods: true,
      acceptsTrailingSlash: true,
      errors: { ...errorFormat, headers: ({ statusCode }) => (statusCode === 401 ? CHALLENGE : {}) },
      authenticate: ({ headers }) => this.#callers.of(headers.authorization),
      serve: (call, route) => this.#serve(call, route),
    })
  }

  async #serve(
    { user, params, query, request, reply }: Call<Caller | undefined>,
    route: Route<SqlCall>,
  ): Promise<unknown> {
    const service = this.#service
    if (service === undefined)
      throw new ServiceError('notReady', 'The server is replaying its commands. Try again soon.')
    const { settings, platform } = this.#options
    const { clock, logger } = platform
    const bodyBytesMax = settings.get('ksql.server.request.max.bytes')
    const stallTimeoutMs = settings.get('ksql.server.client.stall.timeout.ms')
    const readBody = () => readJsonBody(request.raw, bodyBytesMax, clock)
    const release = user?.hold()
    try {
      // Only public routes have no caller, and they do not use one.
      return await route.handle({
        service,
        caller: user!,
        params,
        query,
        request,
        reply,
        clock,
        logger,
        bodyBytesMax,
        stallTimeoutMs,
        readBody,
      })
    } finally {
      release?.()
    }
  }
}

/** Connects with the server's own login. */
export function connectService(settings: SqlSettings, platform: SqlServerOptions['platform']): Promise<Client> {
  const options: ClientOptions = { 'client.id': 'ottla-sql', 'enable.metrics.push': false, ...settings.kafka.client }
  return connect({
    ...options,
    openTelemetry: false,
    platform: { ...platform, logger: withoutSkippedRecords(platform.logger) },
  })
}

/** Streams warns about every record that it skips. The processing log reports the same records, at a limited rate. */
function withoutSkippedRecords(logger: Logger): Logger {
  return defineLogger({
    write: (level, fields, message) =>
      logger[level === 'warn' && /skipp(ed|ing) the record/.test(message) ? 'debug' : level](fields, message),
    isEnabled: (level) => logger.isEnabled(level),
    child: (fields) => withoutSkippedRecords(logger.child(fields)),
  })
}
