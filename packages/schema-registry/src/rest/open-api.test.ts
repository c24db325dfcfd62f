import { expect, it } from 'vitest'
import { openApi } from './open-api.ts'
import { schemas } from './open-api-schemas.ts'
import { routeTexts } from './route-texts.ts'

const routes = Object.fromEntries(Object.keys(routeTexts).map((name) => [name, () => undefined]))
const { paths } = openApi(routes, '1') as { paths: Record<string, Record<string, { operationId: string }>> }

it('describes a route from its path and its description', () => {
  expect(paths['/subjects/{subject}/versions/{version}']!.get).toMatchObject({
    operationId: 'getSubjectsSubjectVersionsVersion',
    summary: 'Get a version',
    parameters: expect.arrayContaining([
      { name: 'version', in: 'path', required: true, schema: { type: 'string' } },
      { name: 'deleted', in: 'query', schema: { type: 'boolean' } },
    ]),
    responses: {
      200: {
        content: { 'application/vnd.schemaregistry.v1+json': { schema: { $ref: '#/components/schemas/Schema' } } },
      },
    },
  })
  expect(paths['/associations:batchGet']!.post).toMatchObject({ responses: { 207: {} } })
  expect(paths['/contexts/{context}']!.delete).toMatchObject({ responses: { 204: {} } })
})

it('gives each operation a unique ID, and has no dangling references', () => {
  const ids = Object.values(paths).flatMap((methods) => Object.values(methods).map(({ operationId }) => operationId))
  expect(new Set(ids).size).toBe(ids.length)
  const text = JSON.stringify([paths, schemas])
  for (const [, name] of text.matchAll(/#\/components\/schemas\/(\w+)/g)) expect(Object.keys(schemas)).toContain(name)
})
