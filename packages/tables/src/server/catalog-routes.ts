/** The reading half of Iceberg's REST catalog API. A table that the user may not read does not exist for them. */
import { HttpError } from '@ottla/http-server'
import { type Call, HttpResponse, type Route } from '@ottla/http-server/api'
import { stringifyExactJson } from '@ottla/java-compat/json'
import type { BuiltInCatalog } from '../catalog/built-in-catalog.ts'
import type { TableName } from '../catalog/catalog.ts'
import type { StringMap, TableMetadata } from '../format/metadata.ts'
import { listTopics, type Viewer } from './viewer.ts'

/** Clients choose their exception by the type in an error's body. */
const ERROR_TYPES: Readonly<Record<number, string>> = {
  400: 'BadRequestException',
  401: 'NotAuthorizedException',
  403: 'ForbiddenException',
  40401: 'NoSuchNamespaceException',
  40402: 'NoSuchTableException',
  503: 'ServiceUnavailableException',
}
const SEPARATOR = '\x1f'

export function toIcebergError({ message, errorCode, statusCode }: HttpError) {
  return {
    error: { message, type: ERROR_TYPES[errorCode] ?? ERROR_TYPES[statusCode] ?? 'RESTException', code: statusCode },
  }
}

/** `defaults` tells readers where the store is. It must have no credentials. */
export function catalogRoutes(catalog: BuiltInCatalog, defaults: StringMap): Route<Call<Viewer>>[] {
  const load = async (user: Viewer, name: TableName) => {
    const table = await catalog.loadTable(name)
    return table !== undefined && (await user.mayRead(listTopics(table.metadata))) ? table : undefined
  }
  const listWithin = async (user: Viewer, encoded: unknown) => {
    const parent = encoded ? String(encoded).split(SEPARATOR) : []
    const names: TableName[] = []
    for (const name of await catalog.listNames()) {
      if (parent.every((level, index) => name.namespace[index] === level) && (await load(user, name))) names.push(name)
    }
    if (names.length > 0 || parent.length === 0) return { parent, names }
    throw new HttpError(404, `there is no namespace ${parent.join('.')}`, { errorCode: 40401 })
  }
  const reads: Record<string, (call: Call<Viewer>) => unknown> = {
    async '/namespaces'({ user, query }) {
      const { parent, names } = await listWithin(user, Object(query).parent)
      const children = new Set(names.flatMap(({ namespace }) => namespace[parent.length] ?? []))
      return { namespaces: [...children].map((child) => [...parent, child]) }
    },
    async '/namespaces/{namespace}'({ user, params, request }) {
      const { parent } = await listWithin(user, params.namespace)
      return request.method === 'HEAD' ? undefined : { namespace: parent, properties: {} }
    },
    async '/namespaces/{namespace}/tables'({ user, params }) {
      const { parent, names } = await listWithin(user, params.namespace)
      return { identifiers: names.filter(({ namespace }) => namespace.length === parent.length) }
    },
    async '/namespaces/{namespace}/tables/{table}'({ user, params, query, request }) {
      const table = await load(user, { namespace: params.namespace!.split(SEPARATOR), name: params.table! })
      if (table === undefined)
        throw new HttpError(404, `there is no table ${params.table}, or you may not read its topics`, {
          errorCode: 40402,
        })
      if (request.method === 'HEAD') return undefined
      const metadata = Object(query).snapshots === 'refs' ? withReferencedSnapshots(table.metadata) : table.metadata
      const body = { 'metadata-location': await catalog.publish(table), metadata, config: {} }
      return new HttpResponse(200, stringifyExactJson(body), 'application/json')
    },
  }
  const endpoints = Object.keys(reads).flatMap((path) =>
    (path.endsWith('}') ? ['GET', 'HEAD'] : ['GET']).map((method) => `${method} /v1/{prefix}${path}`),
  )
  const reject = () => {
    throw new HttpError(403, 'this catalog is read-only; its tables are written from topics')
  }
  return [
    { method: 'GET', path: '/v1/config', handle: () => ({ defaults, overrides: {}, endpoints }) },
    ...Object.entries(reads).map(([path, handle]) => ({ method: 'GET' as const, path: `/v1${path}`, handle })),
    // Older clients report every scan, whatever the list of endpoints says.
    { method: 'POST', path: '/v1/namespaces/{namespace}/tables/{table}/metrics', handle: () => undefined },
    { method: 'POST', path: '/v1/*', handle: reject },
    { method: 'DELETE', path: '/v1/*', handle: reject },
  ]
}

function withReferencedSnapshots(metadata: TableMetadata): TableMetadata {
  const ids = new Set(Object.values(metadata.refs ?? {}).map((ref) => ref['snapshot-id']))
  return { ...metadata, snapshots: (metadata.snapshots ?? []).filter((snapshot) => ids.has(snapshot['snapshot-id'])) }
}
