import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { routeTexts } from './rest/route-texts.ts'
import { SchemaRegistryServer } from './server.ts'

let kafka: DiskBroker
let client: Client
let registry: SchemaRegistryServer

const start = () =>
  SchemaRegistryServer.start({ ...kafka.platform, client, listeners: [{ host: '127.0.0.1', port: 0 }] })

beforeAll(async () => {
  // Disable the initial rebalance delay, or the new group would wait for more members.
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: kafka.bootstrap })
  registry = await start()
})

afterAll(async () => {
  await registry?.stop()
  await client?.close()
  await kafka?.stop()
})

async function ask(method: string, path: string, body?: unknown): Promise<{ status: number; answer: unknown }> {
  const response = await fetch(`http://127.0.0.1:${registry.listeners[0]!.port}${path}`, {
    method,
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  expect(response.headers.get('content-type')).toMatch(/json/)
  return { status: response.status, answer: await response.json() }
}

const order = (...fields: unknown[]) => ({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) })
const id = { name: 'id', type: 'long' }
const note = { name: 'note', type: 'string' }

it('registers schemas, rejects incompatible ones, deletes, and keeps its state across a restart', async () => {
  const first = await ask('POST', '/subjects/orders-value/versions', order(id))
  expect(first).toMatchObject({ status: 200, answer: { id: 1, version: 1, schemaType: 'AVRO' } })
  // The same schema has the same ID under every subject.
  const { ts: _written, ...content } = first.answer as { ts: number }
  expect(await ask('POST', '/subjects/copies-value/versions', order(id))).toMatchObject({ answer: content })
  const rejected = await ask('POST', '/subjects/orders-value/versions', order(id, note))
  expect(rejected).toMatchObject({ status: 409, answer: { error_code: 40901 } })
  expect(JSON.stringify(rejected.answer)).toContain("errorType:'READER_FIELD_MISSING_DEFAULT_VALUE'")
  for (const path of [
    '/compatibility/subjects/orders-value/versions',
    '/compatibility/subjects/orders-value/versions/1',
  ]) {
    expect(await ask('POST', path, { schema: '{' })).toMatchObject({ status: 422, answer: { error_code: 42201 } })
    expect((await ask('POST', `${path}?verbose=true`, { schema: '{' })).answer).toEqual({
      is_compatible: false,
      messages: [expect.stringContaining('Invalid schema')],
    })
  }
  expect(await ask('POST', '/compatibility/subjects/orders-value/versions/latest', order(id, note))).toEqual({
    status: 200,
    answer: { is_compatible: false },
  })
  const second = await ask('POST', '/subjects/orders-value/versions', order(id, { ...note, default: '' }))
  expect(second).toMatchObject({ status: 200, answer: { id: 2, version: 2 } })
  expect(await ask('DELETE', '/subjects/orders-value/versions/1')).toEqual({ status: 200, answer: 1 })

  await registry.stop()
  registry = await start()
  expect(await ask('GET', '/subjects')).toEqual({ status: 200, answer: ['copies-value', 'orders-value'] })
  expect(await ask('GET', '/subjects/orders-value/versions')).toEqual({ status: 200, answer: [2] })
  expect(await ask('GET', '/schemas/ids/2')).toMatchObject({ status: 200, answer: { schemaType: 'AVRO' } })
  expect(await ask('POST', '/subjects/new-value/versions', { schema: '"int"' })).toMatchObject({ answer: { id: 3 } })
})

it('assigns one ID per schema and one schema per version under concurrent registrations', async () => {
  await ask('PUT', '/config/busy', { compatibility: 'NONE' })
  const types = Array.from({ length: 20 }, (_, size) => ({ type: 'fixed', name: 'F', size: size % 10 }))
  const answers = await Promise.all(
    types.map((type) => ask('POST', '/subjects/busy/versions', { schema: JSON.stringify(type) })),
  )
  expect(new Set(answers.map(({ answer }) => JSON.stringify(answer))).size).toBe(10)
  expect((await ask('GET', '/subjects/busy/versions')).answer).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])
})

it("resolves a subject's context by path or by name, and finds a subject by its alias", async () => {
  const put = (path: string, schema: string) => ask('POST', `${path}/versions`, { schema })
  expect((await put('/contexts/.filled/subjects/a', '"int"')).answer).toMatchObject({ id: 1, version: 1 })
  expect((await put('/subjects/:.filled:b', '"long"')).answer).toMatchObject({ id: 2 })
  expect((await ask('GET', '/contexts/filled/subjects')).answer).toEqual([':.filled:a', ':.filled:b'])
  expect((await ask('GET', '/contexts/.filled/schemas/ids/2')).answer).toMatchObject({ schema: '"long"' })
  expect((await ask('GET', '/contexts')).answer).toEqual(['.', '.filled'])

  await ask('PUT', '/contexts/.filled/config', { compatibility: 'NONE' })
  expect((await ask('GET', '/config/:.filled:a?defaultToGlobal=true')).answer).toEqual({ compatibilityLevel: 'NONE' })
  await ask('PUT', '/config/nickname', { alias: ':.filled:b' })
  expect((await ask('GET', '/subjects/nickname/versions/latest')).answer).toMatchObject({
    subject: ':.filled:b',
    id: 2,
  })

  await put('/contexts/.empty/subjects/a', '"int"')
  for (const query of ['', '?permanent=true']) await ask('DELETE', `/contexts/.empty/subjects/a${query}`)
  const { port } = registry.listeners[0]!
  expect((await fetch(`http://127.0.0.1:${port}/contexts/.empty`, { method: 'DELETE' })).status).toBe(204)
  expect((await ask('GET', '/contexts')).answer).toEqual(['.', '.filled'])
})

it('responds with the requested media type, and echoes the request ID', async () => {
  const url = `http://127.0.0.1:${registry.listeners[0]!.port}/schemas/types`
  const answer = (headers: Record<string, string>) => fetch(url, { headers })
  const found = await answer({ accept: 'text/html, application/json', 'x-request-id': 'mine' })
  expect(found.headers.get('content-type')).toMatch(/^application\/json\b/)
  expect(found.headers.get('x-request-id')).toBe('mine')
  expect((await answer({ accept: 'text/html, */*' })).status).toBe(200)
  expect((await answer({ accept: 'text/html' })).status).toBe(406)
})

it('reports deleted versions and the highest ID', async () => {
  for (const size of [1, 2]) {
    const type = { type: 'fixed', name: `Size${size}`, size }
    await ask('PUT', '/config/signed', { compatibility: 'NONE' })
    await ask('POST', '/subjects/signed/versions', { schema: JSON.stringify(type) })
  }
  const { answer } = await ask('GET', '/subjects/signed/versions/2')
  await ask('DELETE', '/subjects/signed/versions/1')
  expect((await ask('GET', '/subjects/signed/versions?deletedAsNegative=true')).answer).toEqual([-1, 2])
  const { id: last } = answer as { id: number }
  expect((await ask('GET', `/schemas/ids/${last}?fetchMaxId=true`)).answer).toMatchObject({ maxId: last })
})

it('serves the metadata that clients request at startup', async () => {
  expect((await ask('GET', '/v1/metadata/id')).answer).toMatchObject({
    scope: { clusters: { 'kafka-cluster': client.metadata.clusterId, 'schema-registry-cluster': 'schema-registry' } },
  })
  expect((await ask('GET', '/v1/metadata/version')).answer).toMatchObject({ version: '8.3.0' })
  expect(await ask('GET', '/associations/resources/-/orders?resourceType=topic')).toEqual({ status: 200, answer: [] })
})

it('uses the older response format with profile 7', async () => {
  const newest = registry
  registry = await SchemaRegistryServer.start({
    ...kafka.platform,
    client,
    groupId: 'older',
    profile: '7',
    listeners: [{ host: '127.0.0.1', port: 0 }],
  })
  const { answer } = await ask('POST', '/subjects/older/versions', order(id))
  expect(Object.keys(answer as object)).toEqual(['id'])
  expect(Object.keys((await ask('GET', '/subjects/older/versions/1')).answer as object)).toEqual([
    'subject',
    'version',
    'id',
    'schema',
  ])
  const rejected = await ask('POST', '/subjects/older/versions', order(id, note))
  expect(rejected).toMatchObject({ status: 409, answer: { error_code: 409 } })
  await registry.stop()
  registry = newest
})

it.each([
  ['GET', '/subjects/none/versions', undefined, 404, 40401],
  ['GET', '/subjects/copies-value/versions/9', undefined, 404, 40402],
  ['GET', '/subjects/copies-value/versions/first', undefined, 422, 42202],
  ['GET', '/schemas/ids/999', undefined, 404, 40403],
  ['GET', '/config/none', undefined, 404, 40408],
  ['PUT', '/config', { compatibility: 'SOME' }, 422, 42203],
  ['PUT', '/mode', { mode: 'SOME' }, 422, 42204],
  ['PUT', '/mode', { mode: 'IMPORT' }, 422, 42205],
  ['DELETE', '/contexts/.filled', undefined, 422, 42211],
  ['PUT', '/config', { defaultRuleSet: { domainRules: [{}] } }, 422, 42210],
  ['POST', '/subjects/a/versions', { schema: '{}', schemaType: 'PROTOBUF' }, 422, 42201],
  ['POST', '/subjects/a/versions', { schema: '{"type":"record"}' }, 422, 42201],
  ['POST', '/subjects/a%00/versions', { schema: '"int"' }, 422, 42208],
  ['POST', '/subjects/a/versions', [], 400, 400],
  ['GET', '/nothing', undefined, 404, 404],
])('rejects %s %s %j with %i and %i', async (method, path, body, status, code) => {
  expect(await ask(method, path, body)).toMatchObject({ status, answer: { error_code: code } })
})

it('accepts subjects as long as a topic name plus a type name', async () => {
  const subject = `${'t'.repeat(249)}-${'shop.orders.'.repeat(20)}Order`
  expect(await ask('POST', `/subjects/${subject}/versions`, { schema: '"int"' })).toMatchObject({ status: 200 })
})

it('accepts a body without a content type, and returns the existing version for a repeated schema', async () => {
  const url = `http://127.0.0.1:${registry.listeners[0]!.port}/subjects/untyped/versions`
  const register = () => fetch(url, { method: 'POST', body: new TextEncoder().encode('{"schema":"\\"int\\""}') })
  const [first, second] = [await (await register()).json(), await (await register()).json()]
  expect(first).toMatchObject({ version: 1, schema: '"int"', ts: expect.any(Number) })
  expect(second).toEqual(first)
})

it('serves and accepts Protobuf schemas as text and as serialized descriptors', async () => {
  const text = 'syntax = "proto3";\n\nmessage Order {\n  int64 id = 1;\n}\n'
  const put = (schema: string) =>
    ask('POST', '/subjects/proto/versions?normalize=true', { schemaType: 'PROTOBUF', schema })
  const { answer } = await put(text.replaceAll('\n', ' '))
  expect(answer).toMatchObject({ version: 1, schemaType: 'PROTOBUF', schema: text })
  const { id } = answer as { id: number }
  const serialized = (await ask('GET', `/schemas/ids/${id}?format=serialized`)).answer as { schema: string }
  expect(serialized.schema).toMatch(/^[\w+/]+=*$/)
  expect(await put(serialized.schema)).toMatchObject({ answer: { id, version: 1, schema: text } })
  expect((await ask('GET', '/schemas/types')).answer).toEqual(['JSON', 'PROTOBUF', 'AVRO'])
})

it("returns a schema's tags, and the schema with its references resolved", async () => {
  const user = { schema: '{"type":"record","name":"shop.User","fields":[]}' }
  await ask('POST', '/contexts/.shop/subjects/user/versions', user)
  const schema = order({ name: 'by', type: 'shop.User' }).schema
  const references = [{ name: 'shop.User', subject: 'user', version: 1 }]
  await ask('POST', '/subjects/:.shop:orders/versions', { schema, references })
  const schemaEntity = { entityPath: 'Order.by', entityType: 'sr_field' }
  const tagsToAdd = [{ schemaEntity, tags: ['PII'] }]
  const tagged = await ask('POST', '/subjects/:.shop:orders/versions/1/tags', { tagsToAdd })
  expect(tagged).toMatchObject({ status: 200, answer: { version: 2 } })
  const query = 'findTags=true&referenceFormat=qualified&format=resolved'
  expect((await ask('GET', `/subjects/:.shop:orders/versions/latest?${query}`)).answer).toMatchObject({
    schemaTags: tagsToAdd,
    references: [{ subject: ':.shop:user' }],
    schema: expect.stringContaining('"type":{"type":"record","name":"User","namespace":"shop","fields":[]}'),
  })
  const { id } = tagged.answer as { id: number }
  expect((await ask('GET', `/contexts/.shop/schemas/ids/${id}?findTags=true`)).answer).toMatchObject({
    schemaTags: tagsToAdd,
  })
})

it('shows a change immediately to a client that read before it', async () => {
  const latest = async () =>
    ((await ask('GET', '/subjects/read/versions/latest')).answer as { version: number }).version
  for (const version of [1, 2]) {
    await ask('POST', '/subjects/read/versions', order({ ...note, default: '', doc: `version ${version}` }))
    expect([await latest(), await latest()]).toEqual([version, version])
  }
})

it('describes all of its routes', async () => {
  const { paths } = (await ask('GET', '/openapi.json')).answer as { paths: Record<string, Record<string, object>> }
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary }]: [string, { summary?: string }]) => [
      `${method} ${path}`,
      summary,
    ]),
  )
  expect(described).toHaveLength(Object.keys(routeTexts).length)
  expect(described.filter(([, summary]) => summary === '')).toEqual([])
})
