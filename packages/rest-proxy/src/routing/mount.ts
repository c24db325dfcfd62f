import type { IncomingMessage, ServerResponse } from 'node:http'
import {
  type FastifyInstance,
  type FastifyRequest,
  HttpError,
  preflightHeaders,
  type WebGuard,
} from '@ottla/http-server'
import type { Services } from '../services.ts'
import { discardRest, sendError, sendText, watchUnsent } from './answers.ts'
import { checked, parseBody } from './input.ts'
import { openApiOf } from './open-api.ts'
import { RequestBody } from './request-body.ts'
import { Answer, type Api, type Route, statusOf } from './route.ts'

interface Mounted {
  readonly api: Api
  readonly route: Route
  readonly prefix: string
  readonly services: Services
}

const JSON_TYPE = 'application/json'
/** A connection on which nothing moves is closed, but not before the longest wait for Kafka has passed. */
const SILENCE_MIN_MS = 180_000
const NO_BYTES = Buffer.alloc(0)

/** Serves the routes. fastify only finds them: bodies may be endless or come with a GET, which its parsers do not allow. */
export function mount(server: FastifyInstance, apis: readonly Api[], guard: WebGuard, services: Services): void {
  const { stallMs, heartbeatMs, bodyWithinMs } = services.limits
  server.server.timeout = Math.min(Math.max(stallMs, 2 * heartbeatMs, 2 * bodyWithinMs, SILENCE_MIN_MS), 2 ** 31 - 1)
  server.removeAllContentTypeParsers()
  server.addContentTypeParser('*', (_request, _body, done) => done(null))
  server.addHook('onRequest', ({ raw, method, is404 }, reply, done) => {
    try {
      guard.admit(raw, reply.raw)
      if (method === 'OPTIONS') reply.hijack().raw.writeHead(204, preflightHeaders).end()
      else if (is404) throw new HttpError(404, `there is no route ${method} ${raw.url!.split('?', 1)[0]}`)
    } catch (error) {
      sendError(reply.hijack().raw, error, JSON_TYPE, services)
    }
    done()
  })
  server.addHook('onResponse', (_request, reply, done) => {
    discardRest(reply.raw, services)
    done()
  })
  let document: object | undefined
  server.get('/openapi.json', () => (document ??= openApiOf(apis)))
  for (const api of apis) {
    for (const route of api.routes) {
      for (const prefix of ['', ...(api.prefixes ?? [])]) add(server, { api, route, prefix, services })
    }
  }
}

function add(server: FastifyInstance, mounted: Mounted): void {
  const { route, prefix, api, services } = mounted
  const url = prefix + route.path.replaceAll(':', '::').replace(/\{(\w+)\}/g, ':$1')
  for (const form of url === '/' ? [url] : [url, `${url}/`]) {
    server.route({
      method: route.method,
      url: form,
      exposeHeadRoute: false,
      handler(request, reply) {
        const response = reply.hijack().raw
        serve(request, response, mounted).catch((error: unknown) => sendError(response, error, api.mediaType, services))
      },
    })
  }
}

async function serve(request: FastifyRequest, response: ServerResponse, mounted: Mounted): Promise<void> {
  const { api, route, prefix, services } = mounted
  const { raw } = request
  const caller = await services.callers.of(raw.headers.authorization ?? tokenInQuery(request, route))
  const letGo = caller.hold()
  const reading = new RequestBody(raw, services)
  try {
    const bytes = route.isStreaming ? NO_BYTES : await reading.read()
    const takesBody = route.body !== undefined && !route.isStreaming
    const result = await route.handle({
      caller,
      client: caller.client,
      params: request.params as Record<string, string>,
      query: route.query && checked(route.query, request.query, 'the query', 400),
      body: takesBody ? checked(route.body, parseBody(bytes), 'the body', api.invalidStatus) : undefined,
      bytes,
      baseUrl: (services.advertisedUrl ?? `${request.protocol}://${raw.headers.host ?? 'localhost'}`) + prefix,
      request: raw,
      response,
      services,
    })
    if (route.isStreaming) return
    const answer = result instanceof Answer ? result : new Answer(statusOf(route), JSON.stringify(result) ?? '')
    sendText(response, answer.status, answer.type ?? typeFor(raw, api), answer.text)
    watchUnsent(response, services)
  } finally {
    reading.release()
    letGo()
  }
}

/** Browsers cannot give an `EventSource` or a `WebSocket` a header. */
function tokenInQuery({ query }: FastifyRequest, { method, isStreaming }: Route): string | undefined {
  const { access_token: token } = query as { access_token?: unknown }
  return isStreaming && method === 'GET' && typeof token === 'string' ? `Bearer ${token}` : undefined
}

function typeFor({ headers: { accept = '' } }: IncomingMessage, { mediaType }: Api): string {
  return accept.includes(JSON_TYPE) && !accept.includes(mediaType) ? JSON_TYPE : mediaType
}
