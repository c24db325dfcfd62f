import { once } from 'node:events'
import net from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { listenLocally } from '../../testing/listen-locally.ts'
import { fromLibc } from '../libc.ts'
import { NodeSocket } from './socket.ts'

const algorithms = fromLibc((libc) => ({
  set: (socket: number, name: string) =>
    libc.func('int setsockopt(int, int, int, const char *, uint32_t)')(socket, 6, 13, name, name.length) === 0,
  of(socket: number) {
    const name = Buffer.alloc(16)
    libc.func('int getsockopt(int, int, int, uint8_t *, uint32_t *)')(socket, 6, 13, name, Uint32Array.of(16))
    return name.toString().replaceAll('\0', '')
  },
}))()

async function connected(): Promise<{ socket: NodeSocket; peer: net.Socket }> {
  const server = net.createServer()
  const peer = net.connect(await listenLocally(server), '127.0.0.1')
  const socket = new NodeSocket((await once(server, 'connection'))[0])
  onTestFinished(() => {
    peer.destroy()
    socket.destroy()
    server.close()
  })
  return { socket, peer }
}

it('delivers what was sent ahead before what is written next', async ({ skip }) => {
  skip(algorithms === undefined, 'needs Linux and koffi')
  const { socket, peer } = await connected()
  expect(socket.sendAhead(Buffer.from('head '))).toBe(5)
  socket.write([Buffer.from('body')])
  socket.end()
  expect(Buffer.concat(await peer.toArray()).toString()).toBe('head body')
})

it.for([
  ['bbr', 'reno'],
  ['cubic', 'cubic'],
] as const)('on loopback, a socket with %s sends files with %s', async ([before, after], { skip }) => {
  const { socket } = await connected()
  skip(algorithms?.set(socket.descriptor!, before) !== true, `this system does not let a socket choose ${before}`)
  socket.sendAhead(Buffer.from('head'))
  expect(algorithms!.of(socket.descriptor!)).toBe(after)
})
