import { existsSync, readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { describe, expect, it } from 'vitest'
import type { Socket } from '../../network.ts'
import { describeNetwork, failureKindOf } from '../../testing/index.ts'
import { NodeNetwork } from './network.ts'

describeNetwork({ describe, it, expect }, 'node network', async () => ({
  server: new NodeNetwork(),
  serverHost: '127.0.0.1',
  client: new NodeNetwork(),
  run: (body) => body(),
}))

describe('node network: names', () => {
  it('reports an unresolvable host and a non-local listen address', async () => {
    const network = new NodeNetwork()
    const onConnection = () => undefined
    expect(await failureKindOf(network.connect({ host: 'no.such.invalid', port: 1, timeoutMs: 10_000 }))).toBe(
      'unresolved',
    )
    expect(await failureKindOf(network.listen({ host: '192.0.2.1', port: 0, onConnection }))).toBe(
      'address-not-available',
    )
  })

  it('looks hosts up', async () => {
    const network = new NodeNetwork()
    expect(['127.0.0.1', '::1']).toContain((await network.lookup('localhost'))[0])
    expect(await failureKindOf(network.lookup('no.such.invalid'))).toBe('unresolved')
  })

  it('listens on all addresses if the host is empty', async () => {
    const network = new NodeNetwork()
    const listener = await network.listen({ host: '', port: 0, onConnection: (socket) => socket.destroy() })
    const socket = await network.connect({ host: 'localhost', port: listener.port, timeoutMs: 10_000 })
    await new Promise<void>((resolve) => socket.setHandlers({ onData: () => undefined, onClose: () => resolve() }))
    await listener.close()
  })
})

it('accepts both IPv4 and IPv6 on 0.0.0.0, as Kafka does', async () => {
  const hasIpv6 = Object.values(networkInterfaces()).some((ones) => ones?.some(({ address }) => address === '::1'))
  const network = new NodeNetwork()
  const listener = await network.listen({ host: '0.0.0.0', port: 0, onConnection: (socket) => socket.destroy() })
  for (const host of hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1']) {
    const socket = await network.connect({ host, port: listener.port, timeoutMs: 60_000 })
    expect(socket.remote.host).toBe(host)
    socket.destroy()
  }
  await listener.close()
})

/** Linux's table of IPv4 TCP connections. */
const CONNECTIONS = '/proc/net/tcp'

describe('node network: keep-alive', () => {
  it.skipIf(!existsSync(CONNECTIONS))('enables TCP keep-alive on both ends', async () => {
    const network = new NodeNetwork()
    const handlers = { receiveInto: () => new Uint8Array(10), onData: () => undefined, onClose: () => undefined }
    const accepted: Socket[] = []
    const onConnection = (socket: Socket) => {
      socket.setHandlers(handlers)
      accepted.push(socket)
    }
    const listener = await network.listen({ host: '127.0.0.1', port: 0, onConnection })
    const socket = await network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 10_000 })
    socket.setHandlers(handlers)
    await expect.poll(() => accepted.length, { timeout: 60_000 }).toBe(1)
    const [own, other] = [socket.local, socket.remote].map(({ port }) => {
      return `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`
    })
    // The sixth column starts with the type of the active timer: 2 means keep-alive.
    const timers = readFileSync(CONNECTIONS, 'latin1')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter((fields) => fields.includes(own!) && fields.includes(other!))
      .map((fields) => fields[5]!.slice(0, 2))
    for (const each of [socket, ...accepted]) each.destroy()
    await listener.close()
    expect(timers).toEqual(['02', '02'])
  })
})
