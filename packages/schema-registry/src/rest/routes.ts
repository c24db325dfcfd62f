import { type FastifyInstance, type FastifyRequest, HttpError, type WebGuard } from '@ottla/http-server'
import { type Call as HttpCall, HttpResponse, mountApi, setBodyFormat, unauthorized } from '@ottla/http-server/api'
import { InvalidTokenError } from '@ottla/security'
import { type Access, BrokerAclsError, type Rights } from '../access/access.ts'
import type { SharedKeys } from '../keys/shared-keys.ts'
import { RegistryError } from '../registry/registry-error.ts'
import type { SchemaRegistry } from '../schema-registry.ts'
import { associationRoutes } from './association-routes.ts'
import { type Call, parseRouteName, type Route, type Routes } from './call.ts'
import { inContexts } from './context-path.ts'
import type { Forwarding } from './forwarding.ts'
import { guarded } from './guarded.ts'
import { keyRoutes, withSubjectInBody } from './key-routes.ts'
import { openApi } from './open-api.ts'
import type { ResponseCache } from './response-cache.ts'
import { type Profile, Responses } from './responses.ts'
import { schemaRoutes } from './schema-routes.ts'
import { serverRoutes, versions } from './server-routes.ts'
import { settingsRoutes } from './settings-routes.ts'
import { subjectRoutes } from './subject-routes.ts'

const VENDOR_TYPE = 'application/vnd.schemaregistry.v1+json'
const answerTypes = [VENDOR_TYPE, 'application/vnd.schemaregistry+json', 'application/json']

export interface RoutesOptions {
  readonly registry: SchemaRegistry
  readonly forwarding: Forwarding
  readonly profile: Profile
  readonly sharedKeys: SharedKeys
  readonly ready: ResponseCache
  readonly guard: WebGuard
  /** Authenticates requests. If undefined, everyone may do everything. */
  readonly access: Pick<Access, 'rightsOf'> | undefined
}

/** Mounts the supported part of Confluent's Schema Registry REST API. */
export function addRoutes(server: FastifyInstance, options: RoutesOptions): void {
  const { registry, profile } = options
  options.guard.protect(server)
  // Clients send bodies with Confluent's media types or with none, and DELETE requests with a JSON content type but no
  // body.
  setBodyFormat(server, { json: [...answerTypes, 'application/octet-stream'] })
  const answers = new Responses(profile)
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
  mountApi(server, {
    routes: Object.entries(routes).map(([name, route]) => ({ ...parseRouteName(name), route })),
    acceptsHead: true,
    errors: { explain: (error) => explain(error, profile) },
    serve: (call, { route }) => serve(call, route, options),
  })
}

async function serve(
  { request, reply, params, query, body }: HttpCall,
  route: Route,
  { registry, forwarding, access, ready }: RoutesOptions,
): Promise<HttpResponse> {
  const { accept = '', 'x-request-id': requestId } = request.headers
  if (requestId !== undefined) void reply.header('x-request-id', requestId)
  const accepted = answerTypes.find((one) => accept.includes(one))
  if (accepted === undefined && accept !== '' && !/(\*|application)\/\*/.test(accept)) {
    throw new HttpError(406, `The registry responds with ${answerTypes.join(', ')}, not with ${accept}`)
  }
  const type = accepted ?? VENDOR_TYPE
  void reply.type(type)
  const rights = access && (await logIn(request, access))
  if (body !== undefined && (typeof body !== 'object' || body === null || Array.isArray(body))) {
    throw new HttpError(400, 'the body has to be a JSON object')
  }
  const call = { params, query, body: body ?? {}, ...(rights !== undefined && { rights }) } as Call
  const { revision } = registry.state
  const found = await forwarding.answer(() => registry.remoteSchemas.with(() => route(call)), request)
  if (found === undefined) return new HttpResponse(204)
  if (found instanceof HttpResponse) return found
  const text = typeof found === 'string' ? found : JSON.stringify(found)
  // Cache the response only if access control is off. With access control, responses depend on the user.
  if (rights === undefined) ready.keep(request.raw, { body: text, type, revision })
  return new HttpResponse(200, text)
}

async function logIn({ headers, ip }: FastifyRequest, access: Pick<Access, 'rightsOf'>): Promise<Rights> {
  const rights = await access.rightsOf(headers.authorization, ip).catch((cause: Error) => {
    if (cause instanceof HttpError) throw cause
    if (cause instanceof BrokerAclsError)
      throw new HttpError(503, `Permissions could not be checked: ${cause.message}`, { cause })
    if (cause instanceof InvalidTokenError)
      throw unauthorized(`The token is not valid here: ${cause.message}`, 'Bearer error="invalid_token"', cause)
    throw new HttpError(503, `The keys of the identity provider cannot be fetched: ${cause.message}`, { cause })
  })
  if (rights !== undefined) return rights
  const message = 'The registry requires a valid user name and password, or a valid token'
  throw unauthorized(message, 'Basic realm="Schema Registry"')
}

function explain(error: unknown, profile: Profile): HttpError | undefined {
  if (!(error instanceof RegistryError)) return undefined
  const { code, message } = error
  const status = Math.floor(code / 100)
  // In Confluent 7, the error code for an incompatible schema is just the HTTP status.
  const errorCode = profile === '7' && error.errorName === 'incompatible' ? status : code
  return new HttpError(status, message, { errorCode, cause: error })
}
