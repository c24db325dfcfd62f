import { ClientError, isTransientFailure } from '@ottla/client'
import { Callers, callerSettingsOf, type KafkaAccess } from '@ottla/http-logins'
import { HttpError, HttpServer, WebGuard } from '@ottla/http-server'
import { type Call, mountApi, type Route } from '@ottla/http-server/api'
import { type Endpoint, isLoopback, messageOf, type Platform, type TlsIdentity } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { RemoteStorageError } from '@ottla/tiered-storage'
import { BuiltInCatalog } from '../catalog/built-in-catalog.ts'
import { openWarehouse } from '../catalog/open-warehouse.ts'
import { readCatalogProperties } from '../catalog/settings.ts'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { adminRoutes } from './admin-routes.ts'
import { catalogRoutes, toIcebergError } from './catalog-routes.ts'
import { LoginTokens, TOKEN_VALID_MS } from './login-tokens.ts'
import { checkDefaults } from './new-table.ts'
import { TableAdmin } from './table-admin.ts'
import { TableConnectors } from './table-connectors.ts'
import { Viewer } from './viewer.ts'

/** The options of `startTableServer`. */
export interface TableServerOptions extends KafkaAccess {
  readonly listener: Endpoint
  /** The settings that every table's connector gets. Those under `iceberg.catalog.` also name this server's catalog. */
  readonly settings: StringMap
  readonly connectUrl: string
  readonly tls?: TlsIdentity | undefined
  readonly allowedHosts?: readonly string[] | undefined
  readonly allowedOrigins?: readonly string[] | undefined
  readonly platform: Pick<Platform, 'clock' | 'disk' | 'network' | 'random' | 'logger'>
}

/** A running table server. */
export interface TableServer {
  readonly listener: Endpoint
  stop(): Promise<void>
}

const NAMES = { serverName: 'the table server', sharedLoginSetting: '--shared-login', clientId: 'ottla-tables' }
const LIMITS = { bodyBytes: 1024 * 1024, callers: 1000, loginValidMs: 10_000 }
const STORE_ADDRESS = /^(s3\.(endpoint|region|path-style-access)|client\.region)$/

/** Serves the built-in catalog to query engines under `/v1`, and the management of tables under `/tables`. */
export async function startTableServer(options: TableServerOptions): Promise<TableServer> {
  const { platform, settings, listener, tls } = options
  const { clock, logger } = platform
  checkDefaults(settings)
  const { catalog, close } = await openWarehouse(settings, options)
  const admin = new TableAdmin(catalog, new TableConnectors(options.connectUrl, clock), settings)
  const callers = new Callers({ ...callerSettingsOf(options, LIMITS, NAMES), limits: LIMITS, logger })
  const tokens = new LoginTokens(platform)
  const authenticate = async ({ headers }: Call['request'], { raw }: Call['reply']) => {
    const authorization = tokens.resolve(headers.authorization)
    const caller = await callers.of(authorization)
    if (!raw.destroyed) raw.once('close', caller.hold())
    return new Viewer(caller.client, authorization)
  }
  const properties = readCatalogProperties(settings)
  const { uri, warehouse, credential, token } = properties
  const findAccess = (origin: string) =>
    uri === undefined
      ? { uri: origin, warehouse: undefined, hasLogins: callers.hasLogins && !options.sharesLogin }
      : { uri, warehouse, hasLogins: (credential ?? token) !== undefined }
  const release = async () => {
    await callers.close()
    await close()
  }
  try {
    await callers.start(undefined)
    const server = await HttpServer.start({
      listeners: [listener],
      clock,
      logger,
      ...(tls && { tls }),
      errors: { explain, body: toIcebergError },
      routes(fastify) {
        createGuard(options).protect(fastify)
        mountApi(fastify, {
          routes: adminRoutes(admin, findAccess),
          authenticate,
          errors: { explain },
          // A DELETE usually has no content type. Web pages cannot exploit that, because the guard checks their origin.
          bodies: { json: ['application/json', 'application/octet-stream'] },
        })
        if (!(catalog instanceof BuiltInCatalog)) return
        const defaults = Object.fromEntries(Object.entries(properties).filter(([name]) => STORE_ADDRESS.test(name)))
        mountApi(fastify, { routes: catalogRoutes(catalog, defaults), authenticate, bodies: 'text', acceptsHead: true })
        mountApi(fastify, {
          routes: [tokenRoute(callers, tokens)],
          bodies: 'text',
          errors: { explain, body: toOAuthError },
        })
      },
    })
    return { listener: server.listeners[0]!, stop: () => server.stop().finally(release) }
  } catch (error) {
    await release()
    throw error
  }
}

function createGuard({ listener, allowedHosts = [], allowedOrigins = [] }: TableServerOptions): WebGuard {
  return new WebGuard({
    serverName: NAMES.serverName,
    originsSetting: '--allow-origin',
    origins: allowedOrigins,
    hosts: allowedHosts,
    takesAnyHost: allowedHosts.length === 0 && !isLoopback(listener.host),
    preflights: 'with-origin',
  })
}

/** OAuth2's client credentials grant, with a Kafka user as the client. A token cannot be exchanged for a newer one. */
function tokenRoute(callers: Callers, tokens: LoginTokens): Route<Call<undefined>> {
  return {
    method: 'POST',
    path: '/v1/oauth/tokens',
    async handle({ body, request, reply }) {
      const form = new URLSearchParams(String(body))
      const login = Buffer.from(`${form.get('client_id') ?? ''}:${form.get('client_secret')}`).toString('base64')
      const authorization = form.has('client_secret') ? `Basic ${login}` : (request.headers.authorization ?? '')
      if (!/^basic /i.test(authorization))
        throw new HttpError(401, "send a Kafka user's name and password as the client's ID and secret")
      await callers.of(authorization)
      void reply.header('cache-control', 'no-store')
      return {
        access_token: tokens.issue(authorization),
        token_type: 'bearer',
        issued_token_type: 'urn:ietf:params:oauth:token-type:access_token',
        expires_in: TOKEN_VALID_MS / 1000,
      }
    },
  }
}

function toOAuthError({ statusCode, message }: HttpError) {
  return { error: statusCode === 401 ? 'invalid_client' : 'invalid_request', error_description: message }
}

function explain(cause: unknown): HttpError | undefined {
  if (cause instanceof PermanentError) return new HttpError(400, cause.message, { cause })
  const isOutage = [ClientError, KafkaError, RemoteStorageError].some((type) => cause instanceof type)
  return isOutage || isTransientFailure(cause) ? new HttpError(503, messageOf(cause), { cause }) : undefined
}
