import net from 'node:net'
import { Duplex, PassThrough } from 'node:stream'
import { afterEach, expect, it } from 'vitest'
import type { NetworkListener, Socket } from '../../network.ts'
import { failureOf } from '../../testing/index.ts'
import { NodeNetwork } from './network.ts'

const listeners: NetworkListener[] = []

afterEach(async () => {
  for (const listener of listeners.splice(0)) await listener.close()
})

/** Starts an echo server and returns its port. */
async function echoPort(): Promise<number> {
  const onConnection = (socket: Socket) =>
    socket.setHandlers({ onData: (chunk) => socket.write([Uint8Array.from(chunk)]), onClose: () => undefined })
  const listener = await new NodeNetwork().listen({ host: '127.0.0.1', port: 0, onConnection })
  listeners.push(listener)
  return listener.port
}

function echoOf(socket: Socket, text: string): Promise<string> {
  return new Promise((resolve) => {
    const onData = (chunk: Uint8Array) => resolve(Buffer.from(chunk).toString())
    socket.setHandlers({ onData, onClose: () => undefined })
    socket.write([Buffer.from(text)])
  })
}

it('uses a custom stream factory, whether or not its stream is already connected', async () => {
  const port = await echoPort()
  const straight = new NodeNetwork({ openStream: () => net.connect(port, '127.0.0.1') })
  const inside = new NodeNetwork({
    openStream: async () => {
      const there = new PassThrough()
      const back = new PassThrough()
      there.on('data', (chunk: Uint8Array) => back.write(chunk))
      return Duplex.from({ writable: there, readable: back } as never)
    },
  })
  for (const network of [straight, inside]) {
    const socket = await network.connect({ host: 'known.to.the.proxy.alone', port: 1, timeoutMs: 10_000 })
    expect(await echoOf(socket, 'hello')).toBe('hello')
    socket.destroy()
  }
})

it('times out a slow stream factory, and reports a failing one', async () => {
  const never = new NodeNetwork({ openStream: () => new Promise(() => undefined) })
  const address = { host: 'far', port: 1, timeoutMs: 1 }
  expect(await failureOf(never.connect(address))).toMatchObject({ kind: 'timeout', host: 'far' })
  const cause = new Error('the proxy wants a password')
  const rejecting = new NodeNetwork({ openStream: () => Promise.reject(cause) })
  expect(await failureOf(rejecting.connect({ ...address, timeoutMs: 10_000 }))).toMatchObject({ kind: 'other', cause })
})
