import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { connectorContext } from '@ottla/connect'
import { expect, onTestFinished, test } from 'vitest'
import type { StringMap } from '../format/metadata.ts'
import { RestCatalog } from './rest-catalog.ts'

type Response = [status: number, body: string]

const { platform } = connectorContext({})
const name = { namespace: ['a', 'b'], name: 'c/d' }
const CONFIG: Response = [200, '{"defaults":{},"overrides":{"prefix":"main"}}']
const TABLE: Response = [200, '{"metadata":{"location":"s3://lake/t","current-snapshot-id":9223372036854775807}}']
const token = (value: string): Response => [200, `{"access_token":"${value}","expires_in":3600}`]
const error = (message: string) => JSON.stringify({ error: { message } })

/** Serves the responses in order. Status 0 breaks the connection. */
async function serve(properties: StringMap, ...responses: Response[]) {
  const requests: string[] = []
  const server = createServer(async (request, response) => {
    const { url, headers } = request
    requests.push([url, headers.authorization, headers['x-realm'], await text(request)].filter(Boolean).join(' '))
    const [status, body] = responses.shift()!
    if (status === 0) response.destroy()
    else response.writeHead(status, { connection: 'close', location: '/elsewhere' }).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const uri = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/`
  return { requests, catalog: new RestCatalog({ uri, ...properties }, platform) }
}

test("uses the catalog's prefix, a token and headers, and keeps 63-bit IDs", async () => {
  const { catalog, requests } = await serve({ token: 't', warehouse: 's3://w', 'header.X-Realm': 'r' }, CONFIG, TABLE)
  const { metadata } = await catalog.commitTable(name, {
    requirements: [],
    updates: [{ action: 'remove-snapshots', 'snapshot-ids': [2n ** 62n + 1n] }],
  })
  expect(metadata['current-snapshot-id']).toBe(2n ** 63n - 1n)
  expect(requests).toEqual([
    '/api/v1/config?warehouse=s3%3A%2F%2Fw Bearer t r',
    expect.stringMatching(/^\/api\/v1\/main\/namespaces\/a%1Fb\/tables\/c%2Fd Bearer t r .*\[4611686018427387905\]/),
  ])
})

test('gets a token with OAuth2, and another one when the catalog rejects it', async () => {
  const { catalog, requests } = await serve(
    { credential: 'id:a:b', audience: 'x' },
    token('one'),
    CONFIG,
    [401, ''],
    token('two'),
    TABLE,
  )
  await catalog.loadTable(name)
  expect(requests[0]).toBe(
    '/api/v1/oauth/tokens grant_type=client_credentials&client_id=id&client_secret=a%3Ab&scope=catalog&audience=x',
  )
  expect(requests.at(-1)).toMatch(/Bearer two$/)
})

test('reports a rejected client without its secret', async () => {
  const { catalog } = await serve({ credential: 'id:hunter2' }, [401, '{"error":"invalid_client"}'])
  await expect(catalog.loadTable(name)).rejects.toMatchObject({
    name: 'PermanentError',
    message: expect.stringMatching(/^(?!.*hunter2).*invalid_client/),
  })
})

test.for<[...Response, string]>([
  [409, error('changed'), 'ConflictError'],
  [404, error('dropped'), 'ConflictError'],
  [400, error('Cannot add snapshot with sequence number 2'), 'ConflictError'],
  [400, error('invalid'), 'PermanentError'],
  [403, '', 'PermanentError'],
  [307, '', 'PermanentError'],
  [404, '<html>', 'PermanentError'],
  [429, '', 'TransientError'],
  [502, '<html>', 'TransientError'],
  [200, '<html>', 'TransientError'],
  [200, '{"meta', 'TransientError'],
  [0, '', 'TransientError'],
])('sends a commit once, and reports %i %s as a %s', async ([status, body, kind]) => {
  const { catalog, requests } = await serve({}, CONFIG, [status, body])
  await expect(catalog.commitTable(name, { requirements: [], updates: [] })).rejects.toMatchObject({ name: kind })
  expect(requests).toHaveLength(2)
})

test('asks for the configuration again after an outage', async () => {
  const { catalog } = await serve({}, [503, ''], CONFIG, [404, error('no table')])
  await expect(catalog.loadTable(name)).rejects.toThrow('status 503')
  expect(await catalog.loadTable(name)).toBeUndefined()
})

test('sends its headers with a token request', async () => {
  const { catalog, requests } = await serve({ credential: 'a:b', 'header.X-Realm': 'r' }, token('t'), CONFIG, TABLE)
  await catalog.loadTable(name)
  expect(requests[0]).toMatch(/^\/api\/v1\/oauth\/tokens r grant_type/)
})

test("renews a table's credentials before they expire, and uses them for no other table", async () => {
  const vended = (key: string, expiresAtMs: number): Response => {
    const config = { 's3.access-key-id': key, 's3.session-token-expires-at-ms': String(expiresAtMs) }
    const table = {
      metadata: { location: 's3://lake/t' },
      config: { 'client.region': 'eu-west-1', 's3.access-key-id': 'other' },
    }
    return [200, JSON.stringify({ ...table, 'storage-credentials': [{ prefix: 's3', config }] })]
  }
  const { catalog } = await serve({}, CONFIG, vended('old', 1), vended('new', 2 ** 50))
  await catalog.loadTable(name)
  const access = await catalog.findAccess('s3://lake/t/data/a')
  expect(access!.properties).toEqual({ 'client.region': 'eu-west-1', 's3.access-key-id': 'new' })
  expect(await catalog.findAccess('s3://lake/t/data/b')).toBe(access)
  expect(await catalog.findAccess('s3://lake/t2/data/a')).toBeUndefined()
})
