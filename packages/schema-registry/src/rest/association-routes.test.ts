import { afterAll, beforeAll, expect, it } from 'vitest'
import { startTestRegistry, type TestRegistry } from '../testing/test-registry.ts'
import { associationRoutes } from './association-routes.ts'

let registry: TestRegistry

beforeAll(async () => {
  registry = await startTestRegistry()
})
afterAll(() => registry?.stop())

async function ask(method: string, path: string, body?: unknown): Promise<[number, unknown]> {
  const response = await fetch(registry.url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  return [response.status, text === '' ? undefined : JSON.parse(text)]
}

const orders = { resourceName: 'orders', resourceNamespace: 'cluster', resourceId: 'cluster:orders' }
const schema = { schema: '"int"' }
const found = { ...orders, resourceType: 'topic', subject: 'numbers', associationType: 'value' }

it('associates a topic with a subject, which serializers then find', async () => {
  const associations = [{ subject: 'numbers', schema }]
  const rejected = await ask('POST', '/associations', { ...orders, associations: [{ subject: 'numbers' }] })
  expect(rejected).toMatchObject([409, { error_code: 40907 }])
  expect(await ask('POST', '/associations?dryRun=true', { ...orders, associations })).toEqual([
    200,
    { ...orders, resourceType: 'topic' },
  ])
  expect(await ask('GET', '/subjects')).toEqual([200, []])
  expect(await ask('POST', '/associations', { ...orders, associations })).toMatchObject([
    200,
    { ...orders, associations: [{ subject: 'numbers', lifecycle: 'WEAK', schema: { id: 1, version: 1 } }] },
  ])
  const query = 'resourceType=topic&associationType=value'
  for (const path of [
    'resources/-/orders',
    'resources/cluster/orders',
    'resources/cluster:orders',
    'subjects/numbers',
  ]) {
    expect(await ask('GET', `/associations/${path}?${query}`)).toMatchObject([200, [found]])
  }
  expect(await ask('GET', `/associations/resources/other/orders?${query}`)).toEqual([200, []])
  expect(await ask('GET', '/associations/resources/-/orders?associationType=key')).toEqual([200, []])
  expect(await ask('DELETE', '/subjects/numbers')).toMatchObject([409, { error_code: 40904 }])
})

it('returns the result of each request in a batch', async () => {
  const wish = (opType: string, fields: object) => ({ opType, associationType: 'value', ...fields })
  const requests = [
    { ...orders, associations: [wish('CREATE', { subject: 'numbers', lifecycle: 'STRONG' })] },
    { ...orders, associations: [wish('UPSERT', { subject: 'numbers', lifecycle: 'STRONG' })] },
    { ...orders, resourceName: 'copies', resourceId: 'copies', associations: [wish('CREATE', { subject: 'numbers' })] },
  ]
  expect(await ask('POST', '/associations:batchMutate', { requests })).toMatchObject([
    207,
    {
      results: [
        { error: { error_code: 40903 } },
        { result: { associations: [{ lifecycle: 'STRONG' }] } },
        { error: { error_code: 40905 } },
      ],
    },
  ])
  const wanted = { requests: [{ resourceName: 'orders' }, { resourceId: 'none' }] }
  expect(await ask('POST', '/associations:batchGet?includeSchemas=true', wanted)).toMatchObject([
    207,
    { results: [{ result: { associations: [{ schema }] } }, { result: { associations: [] } }] },
  ])
})

it('deletes only an association, or its subject too', async () => {
  expect(await ask('DELETE', '/associations/resources/cluster:orders?dryRun=true')).toEqual([204, undefined])
  expect(await ask('DELETE', '/associations/resources/cluster:orders?cascadeLifecycle=true')).toEqual([204, undefined])
  expect(await ask('DELETE', '/associations/resources/cluster:orders')).toMatchObject([404, { error_code: 40410 }])
  expect(await ask('GET', '/subjects?deleted=true')).toEqual([200, []])
})

it.each(['POST /associations', 'PUT /associations'] as const)(
  "%s rejects one's own subject for another's topic",
  async (name) => {
    const route = associationRoutes({ change: async () => [] } as never, {} as never)[name]!
    const rights = (_operation: string, resource: string) => resource.startsWith('Subject:shop.')
    const associate = (resourceName: string) =>
      route({
        params: {},
        query: {},
        rights,
        body: { ...orders, resourceName, associations: [{ subject: 'shop.Order' }] },
      })
    await expect(associate('shop.orders')).resolves.toMatchObject({ resourceName: 'shop.orders' })
    await expect(associate('bank.orders')).rejects.toThrow('bank.orders')
  },
)
