import { once } from 'node:events'
import net from 'node:net'
import { afterEach, expect, it } from 'vitest'
import { listenLocally } from '../../testing/listen-locally.ts'
import { NodeSocket } from './socket.ts'

const closables: { close(): unknown }[] = []

afterEach(() => {
  for (const closable of closables.splice(0)) closable.close()
})

/** Returns both ends of a TCP connection. */
async function connectedPair(): Promise<{ client: net.Socket; accepted: net.Socket }> {
  const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true })
  closables.push(server)
  const client = net.connect(await listenLocally(server), '127.0.0.1')
  closables.push({ close: () => client.destroy() })
  const [accepted] = (await once(server, 'connection')) as [net.Socket]
  closables.push({ close: () => accepted.destroy() })
  return { client, accepted }
}

/** Receives through a four-byte buffer until the peer ends the connection. */
function receiveByFour(socket: NodeSocket): Promise<{ text: string; largest: number }> {
  const memory = new Uint8Array(4)
  let text = ''
  let largest = 0
  return new Promise((resolve) => {
    socket.setHandlers({
      receiveInto: () => memory,
      onData: (chunk) => {
        expect(chunk.buffer).toBe(memory.buffer)
        largest = Math.max(largest, chunk.length)
        text += Buffer.from(chunk).toString()
      },
      onEnd: () => {
        socket.end()
        resolve({ text, largest })
      },
      onClose: () => undefined,
    })
  })
}

it("reads directly into the receiver's buffer", async () => {
  const { client, accepted } = await connectedPair()
  const received = receiveByFour(new NodeSocket(accepted))
  client.end('twelve bytes')
  expect(await received).toEqual({ text: 'twelve bytes', largest: 4 })
  // No data passed through Node's original socket.
  expect(accepted.bytesRead).toBe(0)
})

it("copies into the receiver's buffer if Node has already started reading", async () => {
  const { client, accepted } = await connectedPair()
  accepted.resume()
  client.write('first ')
  const [first] = await once(accepted, 'data')
  accepted.pause()
  expect(String(first)).toBe('first ')
  const received = receiveByFour(new NodeSocket(accepted))
  client.end('and the rest')
  expect(await received).toEqual({ text: 'and the rest', largest: 4 })
  expect(accepted.bytesRead).toBe(18)
})

it('stays paused if it was paused before its handlers were set', async () => {
  const { client, accepted } = await connectedPair()
  const socket = new NodeSocket(accepted)
  socket.pause()
  let isResumed = false
  const received = receiveByFour(socket).then((result) => ({ ...result, isResumed }))
  // Wait until the kernel has the bytes, so that only the pause keeps them from being read.
  await new Promise<void>((resolve) => client.write('waits', () => resolve()))
  client.end()
  await new Promise((resolve) => setImmediate(resolve))
  isResumed = true
  socket.resume()
  expect(await received).toMatchObject({ text: 'waits', isResumed: true })
})

it('loses no byte of direct writes when the peer reads late', async () => {
  const { client, accepted } = await connectedPair()
  const socket = new NodeSocket(accepted)
  socket.setHandlers({ onData: () => undefined, onClose: () => undefined })
  const chunks = [Buffer.alloc(4_999), Buffer.alloc(25_003)]
  const expected: Buffer[] = []
  for (let isSent = true; isSent;) {
    for (const chunk of chunks) chunk.fill(expected.length % 251)
    expected.push(Buffer.concat(chunks))
    isSent = socket.writeNow(chunks)
  }
  expect(expected.length).toBeGreaterThan(1)
  socket.write([expected.at(-1)!])
  socket.end()
  expect(socket.writeNow(chunks)).toBe(false)
  expect(Buffer.concat(await client.toArray()).equals(Buffer.concat(expected))).toBe(true)
})
