import { once } from 'node:events'
import { connect, type OutgoingHttpHeaders } from 'node:http2'
import { connect as connectSocket } from 'node:net'
import { text } from 'node:stream/consumers'
import { NodeClock } from '@ottla/platform/node'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { acceptWebSocket } from './accept-websocket.ts'
import { mountApi } from './api/index.ts'
import { HttpServer, type HttpServerOptions } from './http-server.ts'
import { WebGuard } from './web-guard.ts'

async function start(options: Partial<HttpServerOptions> = {}): Promise<{ server: HttpServer; address: string }> {
  const guard = new WebGuard({
    serverName: 'it',
    originsSetting: 'origins',
    origins: [],
    hosts: [],
    takesAnyHost: false,
  })
  const server = await HttpServer.start({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    clock: new NodeClock(),
    logger: { error: () => undefined },
    servesHttp2: true,
    routesWebSockets: true,
    routes(fastify) {
      guard.protect(fastify)
      mountApi(fastify, {
        routes: [
          { method: 'POST', path: '/echo', handle: ({ body, request }) => [request.raw.httpVersion, body] },
          {
            method: 'GET',
            path: '/socket',
            isStreaming: true,
            handle: ({ reply }) =>
              acceptWebSocket(reply.raw, { messageBytesMax: 10 }, (socket) => socket.send('hello')),
          },
        ],
      })
    },
    ...options,
  })
  onTestFinished(() => server.stop())
  return { server, address: `127.0.0.1:${server.listeners[0]!.port}` }
}

function openRequest(address: string, headers: OutgoingHttpHeaders = {}) {
  const session = connect(`http://${address}`)
  onTestFinished(() => session.destroy())
  return session.request({ ':method': 'POST', ':path': '/echo', 'content-type': 'application/json', ...headers })
}

it('serves HTTP/1.1, HTTP/2 and WebSocket on one port', async () => {
  const { address } = await start()
  const init = { method: 'POST', body: '1', headers: { 'content-type': 'application/json' } }
  expect(await (await fetch(`http://${address}/echo`, init)).json()).toEqual(['1.1', 1])
  expect(await text(openRequest(address).end('2'))).toBe('["2.0",2]')
  const socket = new WebSocket(`ws://${address}/socket`)
  expect(String(await once(socket, 'message').then(([data]) => data))).toBe('hello')
  socket.terminate()
})

it('applies the host guard and the limits to HTTP/2', async () => {
  const { address } = await start({ bodyBytesMax: 10, requestWithinMs: 50 })
  expect(await text(openRequest(address, { ':authority': 'other.example' }).end('1'))).toContain('"error_code":403')
  expect(await text(openRequest(address).end('"more than ten bytes"'))).toContain('"error_code":413')
  const unfinished = openRequest(address).resume()
  await once(unfinished, 'close')
  expect(unfinished.rstCode).toBe(8)
})

it('stops although connections are idle or have not identified their protocol', async () => {
  const { server, address } = await start({ stopWithinMs: 3_600_000 })
  const silent = connectSocket(server.listeners[0]!.port, '127.0.0.1').resume()
  silent.on('error', () => silent.destroy()).write('PR')
  expect(await text(openRequest(address).end('2'))).toBe('["2.0",2]')
  await server.stop()
})
