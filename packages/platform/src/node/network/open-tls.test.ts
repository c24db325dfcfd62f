import tls from 'node:tls'
import { expect, it } from 'vitest'
import { failureOf, TestAuthority } from '../../testing/index.ts'
import { listenLocally } from '../../testing/listen-locally.ts'
import { NodeNetwork } from './network.ts'
import { openTls } from './open-tls.ts'

it("encrypts with Node's TLS options, and rejects an untrusted server", async () => {
  const authority = new TestAuthority()
  const { certificate: cert, key } = authority.issue({ name: 'server', hosts: ['127.0.0.1'] })
  const server = tls.createServer({ cert, key }, (socket) => socket.pipe(socket))
  server.on('tlsClientError', () => undefined)
  const address = { host: '127.0.0.1', port: await listenLocally(server), timeoutMs: 10_000 }
  const socket = await new NodeNetwork({ openStream: openTls({ ca: authority.certificate }) }).connect(address)
  const answer = new Promise((resolve) => {
    const onData = (chunk: Uint8Array) => resolve(Buffer.from(chunk).toString())
    socket.setHandlers({ onData, onClose: () => undefined })
  })
  socket.write([Buffer.from('hello')])
  expect(await answer).toBe('hello')
  socket.destroy()
  const stranger = new NodeNetwork({ openStream: openTls({}) }).connect(address)
  expect(await failureOf(stranger)).toMatchObject({ kind: 'untrusted' })
  server.close()
})
