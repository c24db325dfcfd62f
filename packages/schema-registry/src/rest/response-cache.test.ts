import type { IncomingMessage } from 'node:http'
import { expect, it } from 'vitest'
import { ResponseCache } from './response-cache.ts'

const request = (url: string, headers: IncomingMessage['headers'] = {}, method = 'GET') =>
  ({ method, url, headers }) as IncomingMessage
const answer = { body: '"ü"', type: 'application/json', revision: 1 }

it('caches a response until the state changes', () => {
  const ready = new ResponseCache()
  const read = request('/schemas/ids/1')
  expect(ready.find(read, 1)).toBeUndefined()
  ready.keep(read, answer)
  expect(ready.find(read, 1)).toEqual({
    body: '"ü"',
    headers: { 'content-type': 'application/json', 'content-length': 4 },
  })
  expect(ready.find(read, 2)).toBeUndefined()
})

it('returns a cached response only for an identical request', () => {
  const ready = new ResponseCache()
  ready.keep(request('/schemas/ids/1'), answer)
  for (const other of [
    request('/schemas/ids/1?format=resolved'),
    request('/schemas/ids/1', { accept: 'text/html' }),
    request('/schemas/ids/1', { 'x-request-id': 'mine' }),
    request('/schemas/ids/1', {}, 'DELETE'),
  ]) {
    expect(ready.find(other, 1)).toBeUndefined()
  }
  // Key responses are not cached, because keys are not part of the schema state.
  const key = request('/dek-registry/v1/keks/a')
  ready.keep(key, answer)
  expect(ready.find(key, 1)).toBeUndefined()
})
