import { setMaxListeners } from 'node:events'
import type { ClientPlatform, SettingsByOwner } from '@ottla/client'
import { Callers, callerSettingsOf } from '@ottla/http-logins'
import { HttpServer, WebGuard } from '@ottla/http-server'
import type { Endpoint, Logger, TlsIdentity } from '@ottla/platform'
import { isLoopback } from '@ottla/platform'
import type { RegistryClient } from '@ottla/serdes'
import { apis } from './apis.ts'
import { defaultLimits, type RestLimits } from './limits.ts'
import { Quota } from './quota.ts'
import { Schemas } from './records/schemas.ts'
import { mount } from './routing/mount.ts'
import { errorFormat, JSON_TYPE } from './routing/responses.ts'
import type { Services } from './services.ts'
import { ConsumerInstances } from './v2/consumer-instances.ts'

export interface RestServerOptions {
  readonly listener: Endpoint
  /**
   * The Kafka client settings, under Kafka's names. With a SASL `security.protocol`, each caller logs in with its own
   * credentials.
   */
  readonly client: SettingsByOwner['client']
  readonly producer?: SettingsByOwner['producer']
  readonly consumer?: SettingsByOwner['consumer']
  /** Requests without credentials act as the login or certificate in `client`. */
  readonly sharesLogin?: boolean | undefined
  /** The SASL mechanisms that the brokers offer, if known. Otherwise each mechanism is tried in turn. */
  readonly saslMechanisms?: readonly string[] | undefined
  readonly registry?: RegistryClient | undefined
  /** For a registry that knows Kafka's users: schemas are then registered and looked up with the caller's `Authorization` header. */
  readonly openRegistryAs?: ((authorization: string) => RegistryClient) | undefined
  /** If set, the proxy serves only HTTPS. */
  readonly tls?: TlsIdentity | undefined
  /**
   * The base URL in links and in the `base_uri` of consumer instances. Defaults to the address that the request was
   * sent to.
   */
  readonly advertisedUrl?: string | undefined
  /** The origins that are allowed by CORS, such as `https://app.example`, or `*`. */
  readonly allowedOrigins?: readonly string[] | undefined
  /** The accepted `Host` header values. A non-loopback listener accepts any host if none are given. */
  readonly allowedHosts?: readonly string[] | undefined
  readonly limits?: Partial<RestLimits> | undefined
  readonly platform: ClientPlatform & { readonly logger: Logger }
}

/** Kafka over HTTP: Confluent's REST API in versions 2 and 3, and streams of records. */
export class RestServer {
  /** The listener's address, with the bound port. */
  readonly listener: Endpoint
  readonly #http: HttpServer
  readonly #services: Services
  readonly #stopping: AbortController

  /**
   * Starts the proxy. Rejects with a `NetworkError` if it cannot listen, and with the client's error if the Kafka
   * settings are invalid.
   */
  static async start(options: RestServerOptions): Promise<RestServer> {
    const { listener, tls, platform } = options
    const stopping = new AbortController()
    setMaxListeners(0, stopping.signal)
    const services = servicesOf(options, stopping.signal)
    const guard = guardOf(options)
    try {
      await services.callers.start(options.consumer)
      const http = await HttpServer.start({
        listeners: [listener],
        routes: (server) => mount(server, apis, guard, services),
        errors: errorFormat(JSON_TYPE, services),
        ...(tls !== undefined && { tls }),
        clock: platform.clock,
        logger: platform.logger,
        requestWithinMs: 0,
        connectionsMax: services.limits.connections,
        routesWebSockets: true,
      })
      warnOfOpenAccess(options, services.callers)
      return new RestServer(http, services, stopping)
    } catch (error) {
      await services.callers.close()
      throw error
    }
  }

  private constructor(http: HttpServer, services: Services, stopping: AbortController) {
    this.listener = http.listeners[0]!
    this.#http = http
    this.#services = services
    this.#stopping = stopping
  }

  /**
   * Ends the streams, completes in-flight requests, and closes the consumer instances, which commit and leave their
   * groups.
   */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#http.stop()
    await this.#services.instances.close()
    await this.#services.callers.close()
  }
}

function servicesOf(options: RestServerOptions, stopping: AbortSignal): Services {
  const { clock, logger } = options.platform
  const limits = { ...defaultLimits, ...options.limits }
  const settings = callerSettingsOf(options, limits, {
    serverName: 'the proxy',
    sharedLoginSetting: 'ottla rest --shared-login',
    clientId: 'ottla-rest',
  })
  const callers = new Callers({ ...settings, limits, logger })
  return {
    callers,
    instances: new ConsumerInstances({ defaults: options.consumer ?? {}, limits, clock, logger }),
    schemas: new Schemas({
      registry: options.registry,
      openRegistryAs: options.openRegistryAs,
      hasLogins: callers.hasLogins,
      clock,
    }),
    limits,
    quotas: {
      bodyBytes: new Quota(limits.heldBodyBytes, 'bytes of in-flight requests and responses'),
      streams: new Quota(limits.streams, 'streams'),
      filters: new Quota(limits.filters, 'streams with a filter'),
      snapshotKeys: new Quota(limits.snapshotKeys, 'keys in snapshots'),
    },
    recordBytesMax: Math.min(Number(settings.producer['max.request.size']), Number(settings.producer['buffer.memory'])),
    advertisedUrl: options.advertisedUrl?.replace(/\/$/, ''),
    stopping,
    clock,
    logger,
  }
}

function guardOf({ listener, allowedOrigins = [], allowedHosts = [], advertisedUrl }: RestServerOptions): WebGuard {
  const advertised = advertisedUrl === undefined ? [] : [new URL(advertisedUrl).host]
  return new WebGuard({
    serverName: 'the proxy',
    originsSetting: '--allow-origin or access.control.allow.origin',
    // Rejects requests from links on other sites, because a GET can consume records.
    rejectsLinks: true,
    preflights: 'all',
    origins: allowedOrigins,
    hosts: [...allowedHosts, ...advertised],
    takesAnyHost: allowedHosts.length === 0 && !isLoopback(listener.host),
  })
}

function warnOfOpenAccess({ listener, tls, sharesLogin, platform }: RestServerOptions, { hasLogins }: Callers): void {
  if (isLoopback(listener.host)) return
  if (!hasLogins || sharesLogin)
    platform.logger.warn({ ...listener }, 'the REST proxy serves other machines without a login')
  else if (tls === undefined)
    platform.logger.warn({ ...listener }, 'the REST proxy accepts passwords from other machines without TLS')
}
