import { type Operation, type Schema, statusOf } from './api/route.ts'

export interface DescribedApi {
  /** The OpenAPI tag of the routes, which is also the prefix of their operation ids. */
  readonly name?: string
  /** The media type of errors, and of bodies and results unless a route names others. */
  readonly mediaType: string
  readonly routes: readonly (Operation & { readonly operationId?: string })[]
}

export interface OpenApiOptions {
  readonly info: { readonly title: string; readonly version: string; readonly description?: string }
  readonly apis: readonly DescribedApi[]
  /** JSON Schemas that routes refer to as `#/components/schemas/NAME`. `Error` replaces the default error body. */
  readonly schemas?: Readonly<Record<string, object>>
  /** Matches the names of path parameters that are integers. All others are strings. */
  readonly integerParameters?: RegExp
  /** Describes Basic and Bearer authentication as optional for all routes. */
  readonly hasLogins?: boolean
}

export interface OpenApiDocument {
  readonly paths: Record<string, Record<string, { readonly operationId: string }>>
  readonly [field: string]: unknown
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, object>>
  readonly required?: readonly string[]
}

const errorSchema = {
  type: 'object',
  properties: { error_code: { type: 'integer' }, message: { type: 'string' } },
  required: ['error_code', 'message'],
}

const securitySchemes = { password: { type: 'http', scheme: 'basic' }, token: { type: 'http', scheme: 'bearer' } }

/** Makes the OpenAPI 3.1 description of routes. */
export function describeApis({ info, apis, schemas, integerParameters, hasLogins }: OpenApiOptions): OpenApiDocument {
  const paths: OpenApiDocument['paths'] = {}
  for (const api of apis) {
    for (const route of api.routes) {
      const operation = { ...describeRoute(route, api), parameters: describeParameters(route, integerParameters) }
      paths[route.path] = { ...paths[route.path], [route.method.toLowerCase()]: operation }
    }
  }
  return {
    openapi: '3.1.0',
    info,
    paths,
    components: { schemas: { Error: errorSchema, ...schemas }, ...(hasLogins && { securitySchemes }) },
    ...(hasLogins && { security: [{}, { password: [] }, { token: [] }] }),
  }
}

/**
 * Returns a schema that is used only for the OpenAPI description and accepts every value except `undefined`. Use it for
 * routes that validate their input themselves.
 */
export function describedAs(jsonSchema: object): Schema {
  return {
    parse(value) {
      if (value === undefined) throw new TypeError('a value is required')
      return value
    },
    toJSONSchema: () => jsonSchema,
  }
}

function describeRoute(route: DescribedApi['routes'][number], { name, mediaType }: DescribedApi) {
  const { method, path, summary, body, bodyTypes = [mediaType], result, resultTypes = [mediaType] } = route
  const successes = [statusOf(route), ...(route.otherStatuses ?? [])].map((status) => {
    const content = result && status !== 204 && { content: contentOf(resultTypes, toJsonSchema(result, 'output')) }
    return [status, { description: 'Success', ...content }]
  })
  const error = { description: 'Error', content: contentOf([mediaType], { $ref: '#/components/schemas/Error' }) }
  const words = `${name ?? ''} ${summary ?? `${method} ${path}`}`.toLowerCase().match(/\w+/g) ?? []
  return {
    operationId: route.operationId ?? words.join(' ').replace(/ (\w)/g, (_, first: string) => first.toUpperCase()),
    ...(summary !== undefined && { summary }),
    ...(name !== undefined && { tags: [name] }),
    ...(body && {
      requestBody: { required: !isOptional(body), content: contentOf(bodyTypes, toJsonSchema(body, 'input')) },
    }),
    responses: { ...Object.fromEntries(successes), default: error },
  }
}

function describeParameters({ path, query }: Operation, integers: RegExp | undefined): object[] {
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => ({
    name,
    in: 'path',
    required: true,
    schema: { type: integers?.test(name!) ? 'integer' : 'string' },
  }))
  const { properties = {}, required = [] } = query === undefined ? {} : toJsonSchema(query, 'input')
  const inQuery = Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    ...(required.includes(name) && { required: true }),
    schema,
  }))
  return [...inPath, ...inQuery]
}

function contentOf(types: readonly string[], schema: object): object {
  return Object.fromEntries(types.map((type) => [type, { schema }]))
}

function toJsonSchema(schema: Schema, io: 'input' | 'output'): JsonSchema {
  const { $schema: _dialect, ...rest } = schema.toJSONSchema({ io, unrepresentable: 'any' }) as { $schema?: string }
  return rest
}

function isOptional(schema: Schema): boolean {
  try {
    schema.parse(undefined)
    return true
  } catch {
    return false
  }
}
