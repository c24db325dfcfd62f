import { ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { type FastifyInstance, type FastifyReply, type FastifyRequest, HttpError } from '@ottla/http-server'
import { KafkaError } from '@ottla/protocol'
import { ConfigError, ConnectError } from '../errors.ts'
import { exactJson } from '../json/exact-json.ts'
import { within } from '../runtime/waiting.ts'
import { NotLeaderError } from '../worker/leader.ts'
import { originOf, PEER_HEADERS, type Peers } from './peers.ts'
import { isTrue, type RestRequest, type Route, type Served } from './route.ts'
import { ALGORITHM_HEADER, SIGNATURE_HEADER } from './signature.ts'

export type Authenticate = (request: FastifyRequest, reply: FastifyReply) => Promise<void>

export interface MountOptions {
  readonly routes: readonly Route[]
  /** `undefined` while the worker starts. */
  readonly served: () => Served | undefined
  readonly peers?: Peers
  /** Rejects a request that lacks valid credentials. */
  readonly authenticate?: Authenticate | undefined
}

export const REQUEST_TIMEOUT_MS = 90_000
const BODY_BYTES_MAX = 1024 * 1024
/** A follower sends the configs of all tasks of a connector in one request. */
const TASKS_BYTES_MAX = 16 * BODY_BYTES_MAX
const CATCH_UP_MS = 1_000
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']
const JSON_TYPE = 'application/json'
const PASSED_HEADERS = ['authorization', SIGNATURE_HEADER, ALGORITHM_HEADER]

/** Serves routes as Kafka's web server does, and forwards what another worker has to handle. */
export function mountRoutes(server: FastifyInstance, options: MountOptions): void {
  void server.register(async (scope) => {
    // Bodies stay text: signatures cover their bytes, and offsets hold 64-bit integers.
    scope.removeAllContentTypeParsers()
    scope.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body))
    for (const path of new Set(options.routes.map((route) => route.path))) {
      const routes = options.routes.filter((route) => route.path === path)
      const routeOf = ({ method }: FastifyRequest) =>
        routes.find((route) => route.method === (method === 'HEAD' ? 'GET' : method))
      const onRequest = async (request: FastifyRequest, reply: FastifyReply) => {
        if (request.method !== 'OPTIONS' && !routeOf(request)?.isInternal) await options.authenticate?.(request, reply)
      }
      const handler = async (request: FastifyRequest, reply: FastifyReply) => {
        const route = routeOf(request)
        return route === undefined ? answerOtherMethod(routes, reply) : answer(route, reply, options)
      }
      const bodyLimit = routes.some(({ isInternal }) => isInternal) ? TASKS_BYTES_MAX : BODY_BYTES_MAX
      for (const url of path === '/' ? [path] : [path, `${path}/`])
        scope.route({ method: METHODS, url, bodyLimit, onRequest, handler })
    }
  })
}

function answerOtherMethod(routes: readonly Route[], reply: FastifyReply): string {
  const allowed = [...routes.flatMap(({ method }) => (method === 'GET' ? [method, 'HEAD'] : [method])), 'OPTIONS'].join(
    ', ',
  )
  reply.header('allow', allowed)
  if (reply.request.method !== 'OPTIONS') throw new HttpError(405, 'HTTP 405 Method Not Allowed')
  return allowed
}

async function answer(route: Route, reply: FastifyReply, options: MountOptions): Promise<unknown> {
  const served = options.served()
  if (served === undefined) {
    const message = 'Worker is still starting up.'
    return reply
      .code(503)
      .send(route.path === '/health' ? { status: 'starting', message } : { error_code: 503, message })
  }
  const request = requestOf(reply.request, served)
  try {
    const limit = { timeoutMs: REQUEST_TIMEOUT_MS, what: 'The request' }
    const { status, body, location } = await within(served.herder.parts.platform.clock, limit, handle(route, request))
    if (location !== undefined) setLocation(reply, location)
    return body === undefined ? reply.code(status).send() : reply.code(status).type(JSON_TYPE).send(exactJson(body))
  } catch (error) {
    const mayForward = isTrue(request.query.get('forward') ?? 'true')
    if (error instanceof NotLeaderError && error.url !== undefined && options.peers !== undefined && mayForward) {
      return forward(request, reply, { peers: options.peers, url: error.url })
    }
    throw httpErrorOf(error)
  }
}

async function handle(route: Route, request: RestRequest) {
  // Behind a load balancer, a client may ask for a connector that another worker has only just created.
  const isUnknown =
    route.path.startsWith('/connectors/') && !request.herder.parts.configs.state.connectors.has(request.name)
  if (isUnknown && !request.herder.isLeader) await catchUp(request)
  return route.handle(request)
}

function requestOf({ url, params, headers, body = '' }: FastifyRequest, served: Served): RestRequest {
  if (!/application\/(json|\*)|\*\/\*/i.test(headers.accept || JSON_TYPE))
    throw new HttpError(406, 'HTTP 406 Not Acceptable')
  if (body !== '' && !headers['content-type']?.toLowerCase().startsWith(JSON_TYPE))
    throw new HttpError(415, `The content type has to be ${JSON_TYPE}`)
  const { name = '', task = '' } = params as Readonly<Record<string, string>>
  return { ...served, name, task, query: new URLSearchParams(url.split('?')[1]), headers, body: body as string }
}

/** A request makes two hops at most: to the leader, and from there to the worker that runs a task. */
async function forward(
  request: RestRequest,
  reply: FastifyReply,
  to: { readonly peers: Peers; readonly url: string },
): Promise<unknown> {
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
  reply.code(response.status)
  return response.body.length === 0 ? reply.send() : reply.type(JSON_TYPE).send(response.body)
}

/** Lets a client read its own write. The answer does not depend on it. */
function catchUp({ herder: { parts } }: Served): Promise<void> {
  return parts.configs.refresh(CATCH_UP_MS).catch((error: unknown) => {
    parts.platform.logger.debug({ error }, 'answered before the config topic was read')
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
