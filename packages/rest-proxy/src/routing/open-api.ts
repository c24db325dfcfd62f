import { z } from 'zod'
import { type Api, type Route, statusOf } from './route.ts'

const errorShape = z.object({ error_code: z.int(), message: z.string() })

/** The OpenAPI 3.1 document of these routes. */
export function openApiOf(apis: readonly Api[]): object {
  const paths: Record<string, Record<string, object>> = {}
  for (const api of apis) {
    for (const route of api.routes) {
      paths[route.path] = { ...paths[route.path], [route.method.toLowerCase()]: operationOf(route, api) }
    }
  }
  return {
    openapi: '3.1.0',
    info: { title: 'Kafka over HTTP', version: '3' },
    paths,
    components: {
      schemas: { Error: schemaOf(errorShape, 'output') },
      securitySchemes: { password: { type: 'http', scheme: 'basic' }, token: { type: 'http', scheme: 'bearer' } },
    },
    security: [{}, { password: [] }, { token: [] }],
  }
}

function operationOf(route: Route, { name, mediaType }: Api): object {
  const { summary, body, bodyTypes = [mediaType], result, resultTypes = [mediaType] } = route
  const error = { [mediaType]: { schema: { $ref: '#/components/schemas/Error' } } }
  return {
    tags: [name],
    operationId: `${name} ${summary}`.toLowerCase().replace(/\W+(\w)/g, (_, first: string) => first.toUpperCase()),
    summary,
    parameters: parametersOf(route),
    requestBody: body && {
      required: !body.safeParse(undefined).success,
      content: contentOf(bodyTypes, schemaOf(body, 'input')),
    },
    responses: {
      [statusOf(route)]: { description: 'Done', content: result && contentOf(resultTypes, schemaOf(result, 'output')) },
      default: { description: 'Refused', content: error },
    },
  }
}

function parametersOf({ path, query }: Route): object[] {
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => ({
    name,
    in: 'path',
    required: true,
    schema: { type: /^(partition|broker)_id$/.test(name!) ? 'integer' : 'string' },
  }))
  const { properties = {}, required = [] } = query === undefined ? {} : schemaOf(query, 'input')
  const inQuery = Object.entries(properties).map(([name, schema]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    schema,
  }))
  return [...inPath, ...inQuery]
}

function contentOf(types: readonly string[], schema: object): object {
  return Object.fromEntries(types.map((type) => [type, { schema }]))
}

function schemaOf(
  shape: z.ZodType,
  io: 'input' | 'output',
): Pick<z.core.JSONSchema.BaseSchema, 'properties' | 'required'> {
  const { $schema: _dialect, ...schema } = z.toJSONSchema(shape, { io })
  return schema
}
