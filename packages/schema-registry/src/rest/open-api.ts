import { describeApis, describedAs, type OpenApiDocument } from '@ottla/http-server/open-api'
import { parseRouteName, type Routes } from './call.ts'
import { type JsonSchemaPart, partOf, schemas } from './open-api-schemas.ts'
import { routeTexts } from './route-texts.ts'

/** Parameters behind the `?` that are neither text nor a flag. */
const numbers = new Set(['offset', 'limit'])
const texts = new Set([
  ...['subjectPrefix', 'format', 'referenceFormat', 'subject', 'key', 'value', 'context', 'algorithm'],
  ...['resourceType', 'associationType', 'lifecycle'],
])
const TYPE = 'application/vnd.schemaregistry.v1+json'

/** The OpenAPI description of the routes, from which clients and tools can be made. */
export function openApi(routes: Routes, version: string): OpenApiDocument {
  const description = 'Each path also stands below /contexts/{context}, for the subjects of that context.'
  const apis = [{ mediaType: TYPE, routes: Object.keys(routes).map(describeRoute) }]
  return describeApis({ info: { title: 'Schema Registry', version, description }, apis, schemas })
}

function describeRoute(name: string) {
  const { method, path } = parseRouteName(name)
  const { text, query, body, answer } = routeTexts[name] ?? { text: '', answer: 'Object' }
  const properties = Object.fromEntries(query?.split(' ').map((parameter) => [parameter, typeOf(parameter)]) ?? [])
  return {
    method,
    path,
    summary: text,
    operationId: idOf(method, path),
    query: describedAs({ type: 'object', properties }),
    ...(body !== undefined && { body: describedAs(partOf(body)) }),
    ...(answer !== undefined && { result: describedAs(partOf(answer)), status: path.includes(':') ? 207 : 200 }),
  }
}

function typeOf(parameter: string): JsonSchemaPart {
  if (numbers.has(parameter)) return { type: 'integer' }
  return { type: texts.has(parameter) ? 'string' : 'boolean' }
}

/** `getSubjectsVersions` for `GET /subjects/:subject/versions`: a name for functions that are made of it. */
function idOf(method: string, url: string): string {
  const words = url.split(/[^\w]+/).filter((word) => word !== '')
  const place = words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('')
  return `${method.toLowerCase()}${place === '' ? 'Root' : place}`
}
