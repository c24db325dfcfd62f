import type { ServerResponse } from 'node:http'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { type ErrorFormat, useErrorFormat } from '../error-response.ts'
import { HttpError } from '../http-error.ts'
import { type Call, HttpResponse, type Operation, type Route, type Schema, toRouterPath } from './route.ts'

interface ApiRules<User> {
  /** Runs before the body is read, and throws an `HttpError` to reject the request. Handlers get the result as `user`. */
  authenticate?(request: FastifyRequest, reply: FastifyReply): User | Promise<User>
  /** Replaces the server's error format for these routes. */
  readonly errors?: ErrorFormat
  /**
   * How bodies are read. The default is JSON under `application/json`.
   *
   * - `{ json }`: JSON under these media types. An empty body is `undefined`, and one without a type is `application/octet-stream`.
   * - `'text'`: a string under any media type, for JSON with 64-bit integers and for signed bodies.
   * - `'stream'`: not at all. The handler reads `request.raw`, and must limit the size itself.
   */
  readonly bodies?: { readonly json: readonly string[] } | 'text' | 'stream'
  /** Whether `/topics/` is served like `/topics`. */
  readonly acceptsTrailingSlash?: boolean
  /** Whether each GET route also serves HEAD. Leave it off if a GET has an effect or is endless. */
  readonly acceptsHead?: boolean
  /**
   * If true, a request to a known path with an unsupported method gets status 405 instead of 404, and an OPTIONS
   * request gets the list of supported methods.
   */
  readonly listsMethods?: boolean
  /**
   * Called after a handler's result has been written to the connection. The bytes may still be in the connection's
   * buffer.
   */
  onSent?(response: ServerResponse): void
}

/** Routes that share their authentication, body format and error format. */
export type Api<User, R extends Operation> = ApiRules<User> &
  (
    | { readonly routes: readonly Route<Call<User>>[]; readonly serve?: undefined }
    | {
        readonly routes: readonly R[]
        /**
         * Serves a request in place of the default behaviour, which parses the query and the body with the route's
         * schemas and calls the route's handler.
         */
        readonly serve: (call: Call<User>, route: R) => unknown
      }
  )

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']
const UNTYPED = 'application/octet-stream'
const users = new WeakMap<FastifyRequest, unknown>()

/** Adds the routes of an API to a server. Its rules apply to no other routes of that server. */
export function mountApi<User = undefined, R extends Operation = Operation>(
  server: FastifyInstance,
  api: Api<User, R>,
): void {
  const routes: readonly Operation[] = api.routes
  const urlsOf = (path: string) =>
    (api.acceptsTrailingSlash && path !== '/' && !path.endsWith('*') ? [path, `${path}/`] : [path]).map(toRouterPath)
  void server.register(async (scope) => {
    setBodyFormat(scope, api.bodies)
    for (const route of routes) {
      const options = {
        method: route.method,
        exposeHeadRoute: api.acceptsHead === true,
        ...(route.bodyBytesMax !== undefined && { bodyLimit: route.bodyBytesMax }),
        onRequest: (request: FastifyRequest, reply: FastifyReply) => admit(api, request, reply, route.isPublic),
        handler: (request: FastifyRequest, reply: FastifyReply) => respond(api, route, request, reply),
      }
      for (const url of urlsOf(route.path)) scope.route({ ...options, url })
    }
    if (!api.listsMethods) return
    for (const path of new Set(routes.map((route) => route.path))) {
      const options = otherMethods(
        api,
        routes.filter((route) => route.path === path),
      )
      for (const url of urlsOf(path)) scope.route({ ...options, url })
    }
  })
}

/**
 * Sets how request bodies are parsed in a Fastify scope; see `ApiRules.bodies` for the formats. If `scope` is the root
 * server, the format applies to all APIs and to unknown paths.
 */
export function setBodyFormat(scope: FastifyInstance, bodies: ApiRules<unknown>['bodies']): void {
  if (bodies === undefined) return
  scope.removeAllContentTypeParsers()
  if (bodies === 'stream') scope.addContentTypeParser('*', (_request, _body, done) => done(null))
  else if (bodies === 'text')
    scope.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body))
  else {
    scope.addHook('onRequest', ({ raw }, _reply, done) => {
      raw.headers['content-type'] ??= UNTYPED
      done()
    })
    const parse = scope.getDefaultJsonParser('ignore', 'ignore')
    scope.addContentTypeParser<string>([...bodies.json], { parseAs: 'string' }, (request, body, done) => {
      if (body === '') done(null, undefined)
      else void parse(request, body, done)
    })
  }
}

async function admit<User>(api: ApiRules<User>, request: FastifyRequest, reply: FastifyReply, isPublic = false) {
  if (api.errors !== undefined) useErrorFormat(request, api.errors)
  if (api.authenticate !== undefined && !isPublic) users.set(request, await api.authenticate(request, reply))
}

function otherMethods<User>(api: ApiRules<User>, routes: readonly Operation[]) {
  const served: string[] = routes.flatMap(({ method }) =>
    method === 'GET' && api.acceptsHead ? [method, 'HEAD'] : method,
  )
  const allow = [...served, 'OPTIONS'].join(', ')
  return {
    method: METHODS.filter((method) => !served.includes(method)),
    exposeHeadRoute: false,
    // CORS preflight requests skip authentication, because browsers send them without credentials.
    onRequest: (request: FastifyRequest, reply: FastifyReply) =>
      admit(api, request, reply, request.method === 'OPTIONS'),
    handler({ method }: FastifyRequest, reply: FastifyReply): void {
      if (method !== 'OPTIONS') throw new HttpError(405, 'HTTP 405 Method Not Allowed', { headers: { allow } })
      void reply.header('allow', allow).send(allow)
    },
  }
}

async function respond<User, R extends Operation>(
  api: Api<User, R>,
  route: Operation,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<unknown> {
  const { query, body } = request
  const call = {
    user: users.get(request) as User,
    params: request.params as Call['params'],
    query,
    body,
    request,
    reply,
  }
  try {
    const result = await (api.serve === undefined ? handle(call, route as Route) : api.serve(call, route as R))
    if (route.isStreaming) return reply.hijack()
    const { status, body, type } = result instanceof HttpResponse ? result : toJsonResponse(result, route)
    if (type !== undefined) void reply.type(type)
    void reply.code(status).send(body)
    api.onSent?.(reply.raw)
    return reply
  } catch (error) {
    // Calls the error handler directly, because Fastify would drop an error that is thrown after the response has
    // ended.
    if (reply.sent) return request.server.errorHandler(error, request, reply)
    throw error
  }
}

function handle(call: Call, route: Route): unknown {
  return route.handle({ ...call, query: parse(route.query, call.query), body: parse(route.body, call.body) })
}

function parse(schema: Schema | undefined, value: unknown): unknown {
  try {
    return schema === undefined ? value : schema.parse(value)
  } catch (cause) {
    throw explainSchemaError(cause) ?? cause
  }
}

/** Converts the error of a zod schema to status 400, with the path of each problem. Returns `undefined` for any other error. */
export function explainSchemaError(cause: unknown): HttpError | undefined {
  if (!(cause instanceof Error) || cause.name !== 'ZodError') return undefined
  const { issues } = cause as Error & { issues: readonly { path: readonly PropertyKey[]; message: string }[] }
  return new HttpError(400, issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '), { cause })
}

function toJsonResponse(result: unknown, { status }: Operation): HttpResponse {
  if (result === undefined) return new HttpResponse(status ?? 204)
  return new HttpResponse(status ?? 200, JSON.stringify(result), 'application/json')
}
