import { createServer, type RequestListener, type Server } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { afterEach, expect, it } from 'vitest'
import { RegistryClient } from './registry-client.ts'

const servers: Server[] = []

afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  servers.push(server)
  return `http://127.0.0.1:${await listenLocally(server)}`
}

it('authenticates, and tries the next node if one is unavailable', async () => {
  const asked: unknown[] = []
  const failing = await serve((_request, response) => response.writeHead(503).end('busy'))
  const working = await serve(({ url, headers }, response) => {
    asked.push([url, headers.authorization])
    response.end(JSON.stringify({ schema: '"int"' }))
  })
  const client = new RegistryClient({ urls: [failing, `${working}/registry/`], username: 'ann', password: 'a:b' })
  const both = await Promise.all([client.schemaOf(7, 'a b'), client.schemaOf(7, 'a b')])
  expect(both).toEqual([{ schema: '"int"' }, { schema: '"int"' }])
  await client.schemaOf(7, 'a b')
  const login = `Basic ${Buffer.from('ann:a:b').toString('base64')}`
  expect(asked).toEqual([['/registry/schemas/ids/7?subject=a%20b', login]])
  client.close()
})

it('sends arbitrary requests, and authenticates with a token', async () => {
  const asked: unknown[] = []
  const url = await serve(({ method, url, headers }, response) => {
    asked.push([method, url, headers.authorization])
    response.end('[1,2]')
  })
  const client = new RegistryClient({ urls: url, token: 'secret' })
  expect(await client.request('DELETE', '/subjects/a')).toEqual([1, 2])
  expect(asked).toEqual([['DELETE', '/subjects/a', 'Bearer secret']])
  client.close()
})

it('names the failed node after the last retry, and caches the failure briefly', async () => {
  let count = 0
  const url = await serve((_request, response) => {
    count += 1
    response.writeHead(500).end('{"error_code":50001,"message":"no store"}')
  })
  const client = new RegistryClient({ urls: url, retries: 0, failureTtlMs: 60_000 })
  await expect(client.schemaOf(7, 's')).rejects.toThrow(`GET ${url}/schemas/ids/7?subject=s: no store (50001)`)
  await expect(client.schemaOf(7, 's')).rejects.toMatchObject({ code: 50001 })
  expect(count).toBe(1)
  client.close()
})

it('rejects an invalid registry URL', () => {
  expect(() => new RegistryClient({ urls: 'ann:secret@registry' })).toThrow('"ann:[redacted]@registry" is not a valid')
  expect(() => new RegistryClient({ urls: 'http://ann:100%@registry' }).close()).not.toThrow()
  expect(() => new RegistryClient({ urls: 'localhost:8081' })).toThrow('"localhost:8081" is not a valid address')
  expect(() => new RegistryClient({ urls: [] })).toThrow('at least one registry URL')
})

it.each([
  [503, 'busy', true],
  [429, '{"error_code":42901,"message":"too many requests"}', true],
  [401, '{"error_code":401,"message":"Unauthorized"}', true],
  [200, '<html>Maintenance</html>', true],
  [404, 'default backend - 404', true],
  [404, '{"error_code":40403,"message":"Schema 7 not found"}', false],
  [422, '{"error_code":42201,"message":"Invalid schema"}', false],
])('classifies the response %i %s', async (status, body, isTransient) => {
  const urls = await serve((_request, response) => response.writeHead(status).end(body))
  const client = new RegistryClient({ urls, retries: 0 })
  await expect(client.schemaOf(7)).rejects.toMatchObject({ isTransient })
  client.close()
})

it('classifies a failure of the token provider as transient', async () => {
  const urls = await serve((_request, response) => response.end('{}'))
  const client = new RegistryClient({ urls, token: () => Promise.reject(new Error('the provider is down')) })
  await expect(client.schemaOf(7)).rejects.toMatchObject({
    isTransient: true,
    message: 'cannot get a token for the registry: the provider is down',
  })
})
