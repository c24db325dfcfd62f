import type { IncomingMessage } from 'node:http'
import { type FastifyInstance, type FastifyRequest, HttpError, type WebGuard } from '@ottla/http-server'
import { type Call, HttpResponse, mountApi, statusOf } from '@ottla/http-server/api'
import { describeApis } from '@ottla/http-server/open-api'
import type { Services } from '../services.ts'
import { checked, parseBody } from './input.ts'
import { RequestBody } from './request-body.ts'
import { errorFormat, JSON_TYPE, protectiveHeaders, watchUnsent } from './responses.ts'
import type { Api, Route } from './route.ts'

interface Mounted {
  readonly api: Api
  readonly prefix: string
  readonly services: Services
}

/** The minimum idle timeout of a connection, which exceeds the longest wait for Kafka. */
const SILENCE_MIN_MS = 180_000
const NO_BYTES = Buffer.alloc(0)

export function mount(server: FastifyInstance, apis: readonly Api[], guard: WebGuard, services: Services): void {
  const { stallMs, heartbeatMs, bodyWithinMs } = services.limits
  server.server.timeout = Math.min(Math.max(stallMs, 2 * heartbeatMs, 2 * bodyWithinMs, SILENCE_MIN_MS), 2 ** 31 - 1)
  guard.protect(server)
  server.addHook('onRequest', ({ method, url, is404 }, _reply, done) =>
    done(is404 ? new HttpError(404, `there is no route ${method} ${url.split('?', 1)[0]}`) : undefined),
  )
  let document: object | undefined
  const info = { title: 'Kafka over HTTP', version: '3' }
  const integerParameters = /^(partition|broker)_id$/
  server.get('/openapi.json', () => (document ??= describeApis({ info, apis, integerParameters, hasLogins: true })))
  for (const api of apis) {
    for (const prefix of ['', ...(api.prefixes ?? [])]) {
      mountApi(server, {
        routes: api.routes.map((route) => ({ ...route, path: prefix + route.path })),
        // The proxy reads bodies itself: they may be unbounded or come with a GET, and they count against a quota.
        bodies: 'stream',
        acceptsTrailingSlash: true,
        errors: errorFormat(api.mediaType, services),
        serve: (call: Call, route: Route) => serve(call, route, { api, prefix, services }),
        onSent: (response) => watchUnsent(response, services),
      })
    }
  }
}

async function serve({ request, reply, params, query }: Call, route: Route, { api, prefix, services }: Mounted) {
  const { raw } = request
  const caller = await services.callers.of(raw.headers.authorization ?? tokenInQuery(request, route))
  const release = caller.hold()
  const reading = new RequestBody(raw, services)
  try {
    const bytes = route.isStreaming ? NO_BYTES : await reading.read()
    const takesBody = route.body !== undefined && !route.isStreaming
    const result = await route.handle({
      caller,
      client: caller.client,
      params,
      query: route.query && checked(route.query, query, 'the query', 400),
      body: takesBody
        ? (route.readUsualBody?.(bytes, raw) ?? checked(route.body, parseBody(bytes), 'the body', api.invalidStatus))
        : undefined,
      bytes,
      baseUrl: (services.advertisedUrl ?? `${request.protocol}://${raw.headers.host ?? 'localhost'}`) + prefix,
      request: raw,
      response: reply.raw,
      services,
    })
    const { status, body, type } =
      result instanceof HttpResponse ? result : new HttpResponse(statusOf(route), JSON.stringify(result))
    if (body === undefined) return new HttpResponse(status)
    void reply.headers(protectiveHeaders)
    // Send a Buffer, so that no charset is appended: Confluent's media types have none.
    return new HttpResponse(status, Buffer.from(body), type ?? typeFor(raw, api))
  } finally {
    reading.release()
    release()
  }
}

/**
 * Returns the `access_token` query parameter as a bearer token, because browsers cannot set headers on an `EventSource`
 * or a `WebSocket`.
 */
function tokenInQuery({ query }: FastifyRequest, { method, isStreaming }: Route): string | undefined {
  const { access_token: token } = query as { access_token?: unknown }
  return isStreaming && method === 'GET' && typeof token === 'string' ? `Bearer ${token}` : undefined
}

function typeFor({ headers: { accept = '' } }: IncomingMessage, { mediaType }: Api): string {
  return accept.includes(JSON_TYPE) && !accept.includes(mediaType) ? JSON_TYPE : mediaType
}
