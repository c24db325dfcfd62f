import http from 'node:http'
import net from 'node:net'
import tls from 'node:tls'
import { NodeClock, NodeNetwork } from '@ottla/platform/node'
import { listenLocally, TestAuthority } from '@ottla/platform/testing'
import { describeClusterApi } from '@ottla/protocol/messages'
import { afterEach, expect, it } from 'vitest'
import { openConnection, ScriptedBroker } from '../testing/scripted-broker.ts'
import { closeFailure } from './connect-failure.ts'
import type { ConnectionOptions } from './connection.ts'

const platform = { clock: new NodeClock(), network: new NodeNetwork() }
const closables: { close(): unknown }[] = []

afterEach(async () => {
  for (const closable of closables.splice(0)) await closable.close()
})

const authority = new TestAuthority()
const trusting: Partial<ConnectionOptions> = { tls: async () => ({ authorities: authority.certificate }) }

async function listen(server: net.Server): Promise<{ host: string; port: number }> {
  const port = await listenLocally(server)
  closables.push(server)
  return { host: '127.0.0.1', port }
}

function tlsServer(options: tls.TlsOptions, hosts = ['127.0.0.1']): tls.Server {
  const { certificate, key } = authority.issue({ name: 'broker', hosts })
  return tls.createServer({ cert: certificate, key, ...options }, (socket) => socket.on('error', () => undefined))
}

it('reports that the broker uses TLS if the client does not', async () => {
  // Kafka sends a TLS alert and then closes the connection.
  const broker = net.createServer((socket) =>
    socket.once('data', () => socket.end(Buffer.from('15030300020250', 'hex'))),
  )
  const address = await listen(broker)
  await expect(openConnection(platform, address)).rejects.toMatchObject({
    kind: 'tls',
    message: `127.0.0.1:${address.port} speaks TLS: set security.protocol=SSL, or SASL_SSL with a login`,
  })
})

it.each([
  ['an HTTP server', () => http.createServer(), 'speaks HTTP, not the Kafka protocol'],
  ['a TLS server that sends no alert', () => net.createServer((socket) => socket.resume().end()), 'if it speaks TLS'],
])('explains what is wrong if the address is that of %s', async (_title, createServer, advice) => {
  await expect(openConnection(platform, await listen(createServer()))).rejects.toThrow(advice)
})

it('suggests that the broker may not use TLS if the handshake fails', async () => {
  const silent = await listen(net.createServer((socket) => socket.once('data', () => socket.end())))
  await expect(openConnection(platform, silent, trusting)).rejects.toMatchObject({
    kind: 'unreachable',
    message: expect.stringContaining('does it speak TLS? If not, set security.protocol=PLAINTEXT'),
  })
  const talking = await listen(net.createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')))
  await expect(openConnection(platform, talking, trusting)).rejects.toMatchObject({
    kind: 'tls',
    message: expect.stringContaining('does not speak TLS: set security.protocol=PLAINTEXT'),
  })
})

it.each([
  ['another authority', new TestAuthority('other'), ['127.0.0.1'], 'ssl.truststore.location'],
  ['another host', authority, ['broker.example'], 'connect by a host name in the certificate'],
])('explains how to fix a certificate of %s', async (_title, issuer, hosts, advice) => {
  const { certificate, key } = issuer.issue({ name: 'broker', hosts })
  const address = await listen(tlsServer({ cert: certificate, key }))
  await expect(openConnection(platform, address, trusting)).rejects.toMatchObject({
    kind: 'tls',
    message: expect.stringMatching(new RegExp(`^127.0.0.1:${address.port} is not trusted: .*; .*${advice}`)),
  })
})

it('reports that the broker requires a client certificate', async () => {
  const address = await listen(tlsServer({ requestCert: true, ca: authority.certificate }))
  await expect(openConnection(platform, address, trusting)).rejects.toMatchObject({
    kind: 'tls',
    message: expect.stringContaining('requires one: set ssl.keystore.location or ssl.keystore.key'),
  })
})

it('suggests SASL if the broker closes the connection at the first request', async () => {
  const broker = new ScriptedBroker({
    versions: [
      [18, 0, 4],
      [60, 0, 1],
    ],
  })
  closables.push(broker)
  const connection = await openConnection(platform, await broker.listen(platform.network))
  const answer = connection.send(describeClusterApi, {})
  const request = await broker.next()
  request.socket.destroy()
  await expect(answer).rejects.toMatchObject({
    kind: 'closed',
    message: expect.stringContaining('if it requires authentication, set security.protocol=SASL_PLAINTEXT'),
  })
})

it('mentions the client certificate if the broker closes right after the TLS handshake', () => {
  const address = { host: 'broker', port: 9093, isEncrypted: true, hasLogin: false, isAtFirstRequest: false }
  expect(closeFailure({ ...address, isAtApiVersions: true }, undefined).message).toContain('client certificate')
  expect(closeFailure({ ...address, isAtApiVersions: false }, undefined).message).toBe(
    'broker:9093 closed the connection',
  )
})
