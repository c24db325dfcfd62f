// @ts-nocheck
import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { requestConnect } from './connect-api.ts'

it('repeats a request while the worker is starting', async () => {
  const responses = [
    [503, '{"message":"Worker is still starting up."}'],
    [200, '[]'],
    [503, '{"message":"busy"}'],
  ]
  const server = createServer((_, response) => {
    const [status, body] = responses.shift()
    response.writeHead(status, { 'content-type': 'application/json' }).end(body)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const access = { url: `http://127.0.0.1:${server.address().port}` }
  expect(await requestConnect(access, 'GET /connectors')).toBe('[]')
  await expect(requestConnect(access, 'GET /connectors')).rejects.toThrow('busy')
})
