import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import tls from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { TestAuthority } from '../../testing/index.ts'
import { listenLocally } from '../../testing/listen-locally.ts'
import { NodeNetwork } from './network.ts'
import { decryptIntoSharedBuffer } from './tls-reads.ts'

const authority = new TestAuthority()
const { certificate, key } = authority.issue({ name: 'server', hosts: ['127.0.0.1'] })
const connectTo = (port: number) => tls.connect({ host: '127.0.0.1', port, ca: authority.certificate })

it('works with the internals of this version of Node, and leaves other streams alone', async () => {
  const server = tls.createServer({ cert: certificate, key })
  onTestFinished(() => void server.close())
  const client = connectTo(await listenLocally(server)).resume()
  const [socket] = await once(server, 'secureConnection')
  let received = ''
  const onData = (chunk: Uint8Array) => {
    received += Buffer.from(chunk).toString()
  }
  expect(decryptIntoSharedBuffer(socket, onData)).toBe(true)
  client.end('hello')
  await once(socket.resume(), 'end')
  expect(received).toBe('hello')
  expect(decryptIntoSharedBuffer(new PassThrough(), onData)).toBe(false)
})

it('keeps the bytes of concurrent connections apart and in order while they pause and resume', async () => {
  const digests: string[] = []
  let readsWhilePaused = 0
  const options = { identity: { certificateChain: certificate, key }, clientAuth: 'none' } as const
  const scratch = new Uint8Array(64 * 1024)
  const listener = await new NodeNetwork().listen({
    host: '127.0.0.1',
    port: 0,
    tls: () => options,
    onConnection(socket) {
      const hash = createHash('sha256')
      let readCount = 0
      let isPaused = false
      socket.setHandlers({
        receiveInto: () => scratch,
        onData(chunk) {
          if (isPaused) readsWhilePaused += 1
          hash.update(chunk)
          if (++readCount % 3 !== 0) return
          isPaused = true
          socket.pause()
          setImmediate(() => {
            isPaused = false
            socket.resume()
          })
        },
        onEnd() {
          digests.push(hash.digest('hex'))
          socket.end()
        },
        onClose: () => undefined,
      })
    },
  })
  onTestFinished(() => listener.close())
  // Small TLS records arrive several in one read, so some are decrypted after a pause.
  const sent = [512, 3_000, 16_384].map(async (recordBytes) => {
    const bytes = randomBytes(1_000_000)
    const client = connectTo(listener.port).resume()
    client.setMaxSendFragment(recordBytes)
    await once(client.end(bytes), 'close')
    return createHash('sha256').update(bytes).digest('hex')
  })
  expect((await Promise.all(sent)).sort()).toEqual(digests.sort())
  expect(readsWhilePaused).toBe(0)
})
