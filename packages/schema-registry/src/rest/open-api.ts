import { describeApis, describedAs, type OpenApiDocument } from '@ottla/http-server/open-api'
import { parseRouteName, type Routes } from './call.ts'
import { type JsonSchemaPart, partOf, schemas } from './open-api-schemas.ts'
import { routeTexts } from './route-texts.ts'

/**
 * The names of the query parameters that are integers. `texts` lists those that are strings, and all others are
 * booleans.
 */
const numbers = new Set(['offset', 'limit'])
const texts = new Set([
  ...['subjectPrefix', 'format', 'referenceFormat', 'subject', 'key', 'value', 'context', 'algorithm'],
  ...['resourceType', 'associationType', 'lifecycle'],
])
const TYPE = 'application/vnd.schemaregistry.v1+json'

/** Builds the OpenAPI description of the routes. */
export function openApi(routes: Routes, version: string): OpenApiDocument {
  const description = 'Each path is also available under /contexts/{context}, for the subjects of that context.'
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

/** Derives an operation ID for generated clients from the method and the words of the path. */
function idOf(method: string, url: string): string {
  const words = url.split(/[^\w]+/).filter((word) => word !== '')
  const place = words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('')
  return `${method.toLowerCase()}${place === '' ? 'Root' : place}`
}
