import net from 'node:net'
import tls from 'node:tls'
import { afterEach, describe, expect, it } from 'vitest'
import type { NetworkListener, Socket } from '../../network.ts'
import {
  describeNetwork,
  encryptedKey,
  encryptedNetwork,
  failureOf,
  TestAuthority,
  type TestCertificate,
} from '../../testing/index.ts'
import { listenLocally } from '../../testing/listen-locally.ts'
import type { TlsClientOptions } from '../../tls.ts'
import { NodeNetwork } from './network.ts'

const authority = new TestAuthority()
const trusting: TlsClientOptions = { authorities: authority.certificate }
const listeners: NetworkListener[] = []

afterEach(async () => {
  for (const listener of listeners.splice(0)) await listener.close()
})

describeNetwork({ describe, it, expect }, 'node network, encrypted', async () => {
  const network = new NodeNetwork()
  return {
    server: encryptedNetwork(authority.issue({ name: 'server', hosts: ['127.0.0.1'] })),
    serverHost: '127.0.0.1',
    client: {
      listen: (options) => network.listen(options),
      connect: (options) => network.connect({ ...options, tls: trusting }),
      lookup: (host) => network.lookup(host),
    },
    run: (body) => body(),
  }
})

/** Connects to a TLS server that presents `certificate`. */
async function connectTo(
  certificate: TestCertificate,
  options: TlsClientOptions,
  { server = {}, host = '127.0.0.1' }: { server?: tls.TlsOptions; host?: string } = {},
): Promise<{ socket: Socket; port: number }> {
  const onConnection = (socket: Socket) => socket.setHandlers({ onData: () => undefined, onClose: () => undefined })
  const listener = await encryptedNetwork(certificate, server).listen({ host: '127.0.0.1', port: 0, onConnection })
  listeners.push(listener)
  const { port } = listener
  return { socket: await new NodeNetwork().connect({ host, port, timeoutMs: 10_000, tls: options }), port }
}

const good = authority.issue({ name: 'server', hosts: ['127.0.0.1', 'localhost'] })

describe('server verification', () => {
  it.each([
    ['by name', 'localhost'],
    ['by address', '127.0.0.1'],
  ])('accepts a certificate that matches the host %s', async (_title, host) => {
    const { socket } = await connectTo(good, trusting, { host })
    socket.destroy()
  })

  it.each([
    ['from another authority', new TestAuthority('other').issue({ name: 'x', hosts: ['127.0.0.1'] }), 'UNABLE_TO'],
    ['for another host', authority.issue({ name: '127.0.0.1', hosts: ['elsewhere.example'] }), 'ALTNAME'],
    ['that has expired', authority.issue({ name: 'x', hosts: ['127.0.0.1'], notAfter: new Date(0) }), 'EXPIRED'],
  ])('rejects a certificate %s', async (_title, certificate, code) => {
    const error = await failureOf(connectTo(certificate, trusting))
    expect(error).toMatchObject({ kind: 'untrusted', cause: { code: expect.stringContaining(code) } })
  })

  it('accepts a certificate for another host if host name verification is off', async () => {
    const elsewhere = authority.issue({ name: 'elsewhere' })
    const { socket } = await connectTo(elsewhere, { ...trusting, isHostChecked: false })
    socket.destroy()
  })
})

describe('client certificates', () => {
  const wanted: tls.TlsOptions = { requestCert: true, ca: authority.certificate }
  const client = authority.issue({ name: 'ann' })

  it('presents a certificate whose key is password-protected', async () => {
    const subject = new Promise<unknown>((resolve) => {
      const server = tls.createServer({ cert: good.certificate, key: good.key, ...wanted }, (socket) => {
        resolve(socket.getPeerCertificate().subject.CN)
        socket.destroy()
      })
      listeners.push({ host: '', port: 0, close: async () => void server.close() })
      server.listen(0, '127.0.0.1', () => {
        const identity = {
          certificateChain: client.certificate,
          key: encryptedKey(client.key, 'pw'),
          keyPassword: 'pw',
        }
        const { port } = server.address() as net.AddressInfo
        const connecting = new NodeNetwork().connect({
          host: '127.0.0.1',
          port,
          timeoutMs: 10_000,
          tls: { ...trusting, identity },
        })
        connecting.then((socket) => socket.setHandlers({ onData: () => undefined, onClose: () => undefined }), resolve)
      })
    })
    expect(await subject).toBe('ann')
  })

  it('reports that the server requires a client certificate', async () => {
    const { socket } = await connectTo(good, trusting, { server: wanted })
    // The client finishes the handshake before the server checks it, so the rejection arrives on the first read.
    const closed = new Promise((resolve) => socket.setHandlers({ onData: () => undefined, onClose: resolve }))
    expect(await closed).toMatchObject({ kind: 'certificate-refused' })
  })
})

it('sends the host name through SNI', async () => {
  const elsewhere = authority.issue({ name: 'elsewhere', hosts: ['elsewhere.example'] })
  const context = tls.createSecureContext({ cert: good.certificate, key: good.key })
  const SNICallback: tls.TlsOptions['SNICallback'] = (name, give) =>
    give(null, name === 'localhost' ? context : undefined)
  const { socket } = await connectTo(elsewhere, trusting, { host: 'localhost', server: { SNICallback } })
  socket.destroy()
})

it('reports a TLS version mismatch, and a peer that does not speak TLS', async () => {
  const old = connectTo(good, { ...trusting, versionMin: 'TLSv1.3' }, { server: { maxVersion: 'TLSv1.2' } })
  expect(await failureOf(old)).toMatchObject({ kind: 'no-common-tls' })
  const server = net.createServer((socket) => socket.end('what?'))
  const port = await listenLocally(server)
  listeners.push({ host: '', port: 0, close: async () => void server.close() })
  const connecting = new NodeNetwork().connect({ host: '127.0.0.1', port, timeoutMs: 10_000, tls: trusting })
  expect(await failureOf(connecting)).toMatchObject({ kind: 'not-tls' })
})
