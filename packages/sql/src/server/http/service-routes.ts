import { HttpResponse, type Route } from '@ottla/http-server/api'
import { ServiceError } from '../service-error.ts'
import type { SqlCall } from './endpoint.ts'
import { QUERY_STATUS_PATH } from './peer-client.ts'
import { toSqlRequest } from './request-body.ts'
import { chooseType, KSQL_JSON } from './result-formats.ts'

/** The release of ksqlDB whose API the server has. Clients choose features by this number. */
const API_VERSION = '8.3.1'

function get(path: string, handle: (call: SqlCall) => unknown): Route<SqlCall> {
  return { method: 'GET', path, handle: respondWithJson(handle) }
}

function post(path: string, handle: (call: SqlCall) => unknown): Route<SqlCall> {
  return { method: 'POST', path, handle: respondWithJson(handle) }
}

function respondWithJson(handle: (call: SqlCall) => unknown): Route<SqlCall>['handle'] {
  return async (call) => {
    const type = chooseType(['application/json', KSQL_JSON], call.request.headers.accept)
    return new HttpResponse(200, JSON.stringify(await handle(call)), type)
  }
}

export const serviceRoutes: readonly Route<SqlCall>[] = [
  post('/ksql', async ({ service, caller, readBody, reply }) => {
    const request = toSqlRequest(await readBody(), 'ksql')
    const abort = new AbortController()
    reply.raw.once('close', () => abort.abort(new ServiceError('badRequest', 'The client has closed the connection.')))
    return service.runStatements(request, caller, abort.signal)
  }),
  post('/ksql/terminate', async ({ service, caller, readBody }) => {
    const patterns = (await readBody()).deleteTopicList ?? []
    if (!Array.isArray(patterns) || !patterns.every((pattern) => typeof pattern === 'string')) {
      throw new ServiceError('badRequest', 'The field "deleteTopicList" must be an array of strings.')
    }
    return [await service.terminate(patterns, caller)]
  }),
  {
    method: 'GET',
    path: '/',
    isPublic: true,
    handle({ reply }) {
      void reply.header('location', '/info')
      return new HttpResponse(307)
    },
  },
  get('/info', ({ service }) => ({
    KsqlServerInfo: {
      version: API_VERSION,
      kafkaClusterId: service.kafkaClusterId,
      ksqlServiceId: service.serviceId,
      serverStatus: service.status,
    },
  })),
  { ...get('/healthcheck', ({ service }) => service.checkHealth()), isPublic: true },
  get('/v1/metadata', (call) => ({ version: API_VERSION, clusterId: toClusterId(call) })),
  get('/v1/metadata/id', toClusterId),
  get('/status', async ({ service, caller }) => ({
    commandStatuses: Object.fromEntries(
      [...(await service.listCommandStatuses(caller))].map(([id, { status }]) => [id, status]),
    ),
  })),
  get('/status/*', async ({ service, caller, params }) => {
    const status = (await service.listCommandStatuses(caller)).get(params['*']!)
    if (status === undefined) throw new ServiceError('notFound', `There is no command ${params['*']}.`)
    return status
  }),
  get('/queries/health', async ({ service, caller }) => ({ queries: await service.listQueryHealth(caller) })),
  get('/gaps', async ({ service, caller }) => ({ gaps: await service.listGaps(caller) })),
  {
    method: 'POST',
    path: '/queries/{query}/gaps/{id}/acknowledge',
    async handle({ service, caller, params }) {
      await service.acknowledgeGap(params.query!, params.id!, caller)
      return new HttpResponse(204)
    },
  },
  get('/clusterStatus', async ({ service, caller }) => ({ clusterStatus: await service.describeServers(caller) })),
  get(
    '/is_valid_property/{name}',
    ({ service, params }) => service.settings.checkOverridable(params.name!) !== undefined,
  ),
  get(QUERY_STATUS_PATH, ({ service, caller }) => service.reportQueries(caller)),
]

function toClusterId({ service }: SqlCall): object {
  return {
    scope: { path: [], clusters: { 'kafka-cluster': service.kafkaClusterId, 'ksql-cluster': service.serviceId } },
    id: '',
  }
}
