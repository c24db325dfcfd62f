import { ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { ConfigError, ConnectError } from '@ottla/connect-data'
import { type FastifyInstance, type FastifyReply, type FastifyRequest, HttpError } from '@ottla/http-server'
import { type Call, HttpResponse, mountApi, statusOf } from '@ottla/http-server/api'
import { stringifyExactJson } from '@ottla/java-compat/json'
import { KafkaError } from '@ottla/protocol'
import { within } from '../runtime/waiting.ts'
import { NotLeaderError } from '../worker/leader.ts'
import { type PermissionsByName, serveByName } from './name-permissions.ts'
import { originOf, PEER_HEADERS, type Peers } from './peers.ts'
import { LIVE, PROBE_PATHS } from './results.ts'
import { isTrue, type RestRequest, RestResponse, type Route, type Served } from './route.ts'
import { ALGORITHM_HEADER, SIGNATURE_HEADER } from './signature.ts'

/** Throws to reject a request. It returns `PermissionsByName` if the user may use only some connectors. */
export type Authenticate = (request: FastifyRequest, reply: FastifyReply) => Promise<unknown>

export interface MountOptions {
  readonly routes: readonly Route[]
  /** Returns the running worker, or undefined while it is starting. */
  readonly served: () => Served | undefined
  readonly peers?: Peers
  /** Rejects a request that lacks valid credentials. */
  readonly authenticate?: Authenticate | undefined
}

export const REQUEST_TIMEOUT_MS = 90_000
const BODY_BYTES_MAX = 1024 * 1024
const CATCH_UP_MS = 1_000
const JSON_TYPE = 'application/json'
const PASSED_HEADERS = ['authorization', SIGNATURE_HEADER, ALGORITHM_HEADER]

/** Mounts routes with the behaviour of Kafka's REST server, and forwards requests that another worker must handle. */
export function mountRoutes(server: FastifyInstance, options: MountOptions): void {
  mountApi(server, {
    routes: options.routes.map((route) => ({ bodyBytesMax: BODY_BYTES_MAX, ...route })),
    // Keep bodies as strings: signatures cover the exact bytes, and offsets contain 64-bit integers.
    bodies: 'text',
    acceptsTrailingSlash: true,
    acceptsHead: true,
    listsMethods: true,
    authenticate: (request, reply) => options.authenticate?.(request, reply),
    serve: (call, route) => serve(call, route, options),
  })
}

async function serve(call: Call, route: Route, options: MountOptions): Promise<HttpResponse> {
  const { reply } = call
  const served = options.served()
  if (served === undefined) {
    const message = 'Worker is still starting up.'
    if (route.path === '/live') return jsonResponse(200, LIVE)
    if (PROBE_PATHS.has(route.path)) return jsonResponse(503, { status: 'starting', message })
    throw new HttpError(503, message)
  }
  const request = requestOf(call, served)
  try {
    const limit = { timeoutMs: REQUEST_TIMEOUT_MS, what: 'The request' }
    const byName = call.user as PermissionsByName | undefined
    const handling = byName ? serveByName(route, request, byName, () => handle(route, request)) : handle(route, request)
    const result = await within(served.herder.parts.platform.clock, limit, handling)
    const { status, body, location } =
      result instanceof RestResponse ? result : new RestResponse(statusOf(route), route.result && result)
    if (location !== undefined) setLocation(reply, location)
    return jsonResponse(status, body)
  } catch (error) {
    const mayForward = isTrue(request.query.get('forward') ?? 'true')
    if (error instanceof NotLeaderError && error.url !== undefined && options.peers !== undefined && mayForward) {
      return forward(request, reply, { peers: options.peers, url: error.url })
    }
    throw httpErrorOf(error)
  }
}

function jsonResponse(status: number, body: unknown): HttpResponse {
  return body === undefined ? new HttpResponse(status) : new HttpResponse(status, stringifyExactJson(body), JSON_TYPE)
}

async function handle(route: Route, request: RestRequest) {
  // If this follower does not know the connector, read the config topic first. Behind a load balancer, a client may ask
  // for a connector that another worker has only just created.
  const isUnknown =
    route.path.startsWith('/connectors/') && !request.herder.parts.configs.state.connectors.has(request.name)
  if (isUnknown && !request.herder.isLeader) await catchUp(request)
  return route.handle(request)
}

function requestOf({ request: { url, headers }, params, body = '' }: Call, served: Served): RestRequest {
  if (!/application\/(json|\*)|\*\/\*/i.test(headers.accept || JSON_TYPE))
    throw new HttpError(406, 'HTTP 406 Not Acceptable')
  if (body !== '' && !headers['content-type']?.toLowerCase().startsWith(JSON_TYPE))
    throw new HttpError(415, `The content type has to be ${JSON_TYPE}`)
  const { name = '', task = '', id = '' } = params
  return { ...served, name, task, id, query: new URLSearchParams(url.split('?')[1]), headers, body: body as string }
}

/**
 * Forwards a request to another worker. There are at most two hops: to the leader, and from there to the worker that
 * runs a task.
 */
async function forward(
  request: RestRequest,
  reply: FastifyReply,
  to: { readonly peers: Peers; readonly url: string },
): Promise<HttpResponse> {
  const { query, body } = request
  query.set('forward', String(!query.has('forward')))
  const passed = Object.entries(request.headers).filter(([name]) => PASSED_HEADERS.includes(name))
  const headers = { ...PEER_HEADERS, ...Object.fromEntries(passed) }
  const url = `${reply.request.url.split('?')[0]}?${query}`
  const response = await to.peers
    .forward(originOf(to.url), { method: reply.request.method, url, headers, body })
    .catch((cause: Error) => {
      throw new HttpError(500, `The request could not be forwarded: ${cause.message}`, { cause })
    })
  await catchUp(request)
  const { location } = response.headers
  if (location !== undefined) setLocation(reply, new URL(location, to.url).pathname)
  const { status, body: bytes } = response
  return bytes.length === 0 ? new HttpResponse(status) : new HttpResponse(status, bytes, JSON_TYPE)
}

/**
 * Catches up with the config topic, so that a REST client's next request sees its own write. A failure to catch up does
 * not affect the response.
 */
function catchUp({ herder: { parts } }: Served): Promise<void> {
  return parts.configs.refresh(CATCH_UP_MS).catch((error: unknown) => {
    parts.platform.logger.debug(
      { error },
      'responding before the config topic was read to its end; the response may be stale',
    )
  })
}

function setLocation(reply: FastifyReply, path: string): void {
  reply.header('location', `${reply.request.protocol}://${reply.request.host}${path}`)
}

function httpErrorOf(cause: unknown): unknown {
  if (cause instanceof ConfigError)
    return new HttpError(400, `Connector configuration is invalid: ${cause.message}`, { cause })
  const isOperational = [ConnectError, KafkaError, ClientError, ConnectionError].some((type) => cause instanceof type)
  return isOperational ? new HttpError(500, (cause as Error).message, { cause }) : cause
}
