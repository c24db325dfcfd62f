import { createServer as createHttpServer } from 'node:http'
import { createServer, type Server } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import { listenLocally } from '../../testing/listen-locally.ts'
import { HttpForwarder } from './http-forwarder.ts'

const forwarder = new HttpForwarder({ timeoutMs: 10_000 })
const ends: (() => unknown)[] = []

afterEach(async () => {
  forwarder.close()
  await Promise.all(ends.splice(0).map((end) => end()))
})

const request = { method: 'POST', url: '/echo?a=1', headers: { 'content-type': 'application/json' }, body: '{"b":"ü"}' }

async function listening(server: Server): Promise<string> {
  return `http://127.0.0.1:${await listenLocally(server)}`
}

it('forwards the request and returns the response unchanged', async () => {
  const server = createHttpServer(async (asked, answer) => {
    const body = Buffer.concat(await asked.toArray()).toString()
    answer.writeHead(201, { 'content-type': 'text/plain' }).end(`${asked.method} ${asked.url} ${body}`)
  })
  ends.push(() => server.close())
  const { status, headers, body } = await forwarder.forward(await listening(server), request)
  expect([status, headers['content-type'], body.toString()]).toEqual([201, 'text/plain', 'POST /echo?a=1 {"b":"ü"}'])
})

it('reports whether the server may have processed a failed request', async () => {
  const hangsUp = createServer((socket) => socket.once('data', () => socket.destroy()))
  const origin = await listening(hangsUp)
  await expect(forwarder.forward(origin, request)).rejects.toMatchObject({ isUncertain: true })
  await new Promise((resolve) => hangsUp.close(resolve))
  await expect(forwarder.forward(origin, request)).rejects.toMatchObject({ isUncertain: false })
})
