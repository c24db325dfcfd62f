import { once } from 'node:events'
import { request } from 'node:http'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startTestRegistry, type TestRegistry } from './testing/test-registry.ts'

let registry: TestRegistry

beforeAll(async () => {
  registry = await startTestRegistry({ allowedOrigins: ['https://ui.example'] })
})
afterAll(() => registry?.stop())

async function send(method: string, path: string, headers: Record<string, string>) {
  const sent = request(registry.url, { method, path, headers, agent: false })
  const [response] = await once(sent.end(method === 'POST' ? JSON.stringify({ schema: '"string"' }) : ''), 'response')
  return response.resume()
}

const register = (headers: Record<string, string>) => send('POST', '/subjects/orders-value/versions', headers)

it.each([
  [403, 'a foreign page', { origin: 'http://other.example' }],
  [403, 'a sandboxed page', { origin: 'null' }],
  [403, 'a page on another port of this machine', { host: 'localhost:8081', origin: 'http://localhost:3000' }],
  [
    403,
    'a page whose name resolves to the registry',
    { host: 'other.example:8081', origin: 'http://other.example:8081' },
  ],
  [200, 'a client under any host name', { host: 'registry.internal:8081' }],
  [200, 'its own origin', { host: 'localhost:8081', origin: 'http://localhost:8081' }],
  [200, 'an allowed page', { host: 'registry.internal:8081', origin: 'https://ui.example' }],
])('responds with %i to %s', async (status, _who, headers) => {
  expect((await register(headers)).statusCode).toBe(status)
})

it('checks the origin of a read whose response is cached', async () => {
  expect((await send('GET', '/subjects', {})).statusCode).toBe(200)
  expect((await send('GET', '/subjects', { origin: 'http://other.example' })).statusCode).toBe(403)
  const { headers } = await send('GET', '/subjects', { origin: 'https://ui.example' })
  expect(headers['access-control-allow-origin']).toBe('https://ui.example')
})

it('responds to the preflight request of an allowed page', async () => {
  const { statusCode, headers } = await send('OPTIONS', '/config', { origin: 'https://ui.example' })
  expect([statusCode, headers['access-control-allow-methods']]).toEqual([204, expect.stringContaining('PUT')])
})
