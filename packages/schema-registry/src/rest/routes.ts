import {
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  HttpError,
  preflightHeaders,
  type WebGuard,
} from '@ottla/http-server'
import { InvalidTokenError } from '@ottla/security'
import { type Access, BrokerAclsError } from '../access/access.ts'
import type { SharedKeys } from '../keys/shared-keys.ts'
import { RegistryError } from '../registry/registry-error.ts'
import type { SchemaRegistry } from '../schema-registry.ts'
import { Answers, type Profile } from './answers.ts'
import { associationRoutes } from './association-routes.ts'
import { type Call, type Route, type Routes, StatusAnswer } from './call.ts'
import { inContexts } from './context-path.ts'
import type { Forwarding } from './forwarding.ts'
import { guarded } from './guarded.ts'
import { keyRoutes, withSubjectInBody } from './key-routes.ts'
import { openApi } from './open-api.ts'
import type { ReadyAnswers } from './ready-answers.ts'
import { schemaRoutes } from './schema-routes.ts'
import { serverRoutes, versions } from './server-routes.ts'
import { settingsRoutes } from './settings-routes.ts'
import { subjectRoutes } from './subject-routes.ts'

const VENDOR_TYPE = 'application/vnd.schemaregistry.v1+json'
/** What a body without a type counts as. */
const UNTYPED = 'application/octet-stream'
const answerTypes = [VENDOR_TYPE, 'application/vnd.schemaregistry+json', 'application/json']

export interface RoutesOptions {
  readonly registry: SchemaRegistry
  readonly forwarding: Forwarding
  readonly profile: Profile
  readonly sharedKeys: SharedKeys
  readonly ready: ReadyAnswers
  readonly guard: WebGuard
  /** Everyone may do everything where it is left out. */
  readonly access: Pick<Access, 'rightsOf'> | undefined
}

/** The REST API of Confluent's Schema Registry, as far as this one goes. */
export function addRoutes(server: FastifyInstance, options: RoutesOptions): void {
  const { registry, profile } = options
  server.addHook('onRequest', ({ raw, method, headers }, reply, done) => {
    options.guard.admit(raw, reply.raw)
    if (method === 'OPTIONS' && headers.origin !== undefined) void reply.code(204).headers(preflightHeaders).send()
    else done()
  })
  takeJson(server)
  const answers = new Answers(profile)
  const all: Routes = {
    'GET /openapi.json': () => openApi(withSubjectInBody(all), versions[profile]),
    ...subjectRoutes(registry, answers),
    ...schemaRoutes(registry, answers),
    ...settingsRoutes(registry),
    ...serverRoutes(registry, profile),
    ...associationRoutes(registry, answers),
    ...keyRoutes(registry, options.sharedKeys),
  }
  const routes = withSubjectInBody(inContexts(registry.state, guarded(all)))
  for (const [name, known] of Object.entries(routes)) {
    const [method = '', url = ''] = name.split(' ')
    const route: Route = (call) => registry.remoteSchemas.with(() => known(call))
    server.route({ method, url, handler: (request, reply) => answer(route, request, reply, options) })
  }
}

async function answer(
  route: Route,
  request: FastifyRequest,
  reply: FastifyReply,
  { registry, forwarding, profile, access, ready }: RoutesOptions,
): Promise<FastifyReply> {
  const { accept = '', 'x-request-id': requestId } = request.headers
  if (requestId !== undefined) void reply.header('x-request-id', requestId)
  const type = answerTypes.find((one) => accept.includes(one))
  if (type === undefined && accept !== '' && !/(\*|application)\/\*/.test(accept)) {
    throw new HttpError(406, `The registry answers with ${answerTypes.join(', ')}, and not with ${accept}`)
  }
  void reply.type(type ?? VENDOR_TYPE)
  const rights = await access?.rightsOf(request.headers.authorization, request.ip).catch((cause: Error) => {
    if (cause instanceof HttpError) throw cause
    if (cause instanceof BrokerAclsError) throw new HttpError(503, `Rights are unknown: ${cause.message}`, { cause })
    if (cause instanceof InvalidTokenError) {
      void reply.header('www-authenticate', 'Bearer error="invalid_token"')
      throw new HttpError(401, `The token is not valid here: ${cause.message}`, { cause })
    }
    throw new HttpError(503, `The keys of the identity provider cannot be had: ${cause.message}`, { cause })
  })
  if (access !== undefined && rights === undefined) {
    void reply.header('www-authenticate', 'Basic realm="Schema Registry"')
    throw new HttpError(401, 'The registry wants a user name and the right password, or a token that it knows')
  }
  const { params, query, body } = request as unknown as Call & { readonly body: unknown }
  if (body !== undefined && (typeof body !== 'object' || body === null || Array.isArray(body))) {
    throw new HttpError(400, 'the body has to be a JSON object')
  }
  try {
    const call = { params, query, body: body ?? {}, ...(rights !== undefined && { rights }) }
    const { revision } = registry.state
    const found = await forwarding.answer(() => route(call), request, reply)
    if (found === undefined) return reply.code(204).send()
    if (found instanceof StatusAnswer) return reply.code(found.status).send(JSON.stringify(found.body))
    if (found instanceof Uint8Array) return reply.send(found)
    const text = typeof found === 'string' ? found : JSON.stringify(found)
    // Others may not see what this user sees.
    if (rights === undefined)
      ready.keep(request.raw, { body: text, type: String(reply.getHeader('content-type')), revision })
    return reply.send(text)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const { code, message } = error
    const status = Math.floor(code / 100)
    // Older tools know this refusal by its status alone.
    const errorCode = profile === '7' && error.errorName === 'incompatible' ? status : code
    throw new HttpError(status, message, { errorCode, cause: error })
  }
}

/** Clients send bodies under names of Confluent's own, and DELETE requests that promise JSON and have none. */
function takeJson(server: FastifyInstance): void {
  server.addHook('onRequest', (request, _reply, done) => {
    request.raw.headers['content-type'] ??= UNTYPED
    done()
  })
  const parse = server.getDefaultJsonParser('ignore', 'ignore')
  server.removeContentTypeParser(['application/json', 'text/plain'])
  server.addContentTypeParser<string>([...answerTypes, UNTYPED], { parseAs: 'string' }, (request, body, done) => {
    if (body === '') done(null, undefined)
    else void parse(request, body, done)
  })
}
