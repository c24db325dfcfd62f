// @ts-nocheck
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { buffer } from 'node:stream/consumers'
import tls from 'node:tls'
import { fileURLToPath } from 'node:url'
import { FrameReceiver } from '@ottla/client/connection'
import { MemoryPool, MetricRegistry } from '@ottla/platform'
import { ThreadedNetwork } from '@ottla/platform/node'
import { SeededRandom } from '@ottla/platform/simulated'
import { TestAuthority } from '@ottla/platform/testing'
import { build } from 'esbuild'
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { limitNetworkThreads, observeNetworkThreads } from './network-threads.ts'

it.each([
  ['auto', {}, 7],
  ['auto', { countCores: () => 2 }, 'two cores'],
  ['auto', { isSupervised: true }, 'ottla node start'],
  ['on', { isSupervised: true, countCores: () => 2 }, 2],
  ['on', { platform: 'darwin' }, 'Linux'],
  ['off', {}, 'off'],
])('limits the threads in the mode %s on %o', (mode, machine, expected) => {
  const limit = limitNetworkThreads(mode, {
    platform: 'linux',
    isSupervised: false,
    countCores: () => 8,
    ...machine,
  })
  expect(limit).toEqual(typeof expected === 'string' ? expect.stringContaining(expected) : expected)
})

const host = '127.0.0.1'
const FATAL_BYTES = 13
const until = (check) => vi.waitFor(check, { timeout: 120_000, interval: 5 })

function framed(bytes) {
  const frame = Buffer.concat([Buffer.alloc(4), bytes])
  frame.writeInt32BE(bytes.length)
  return frame
}

async function bundle(contents) {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    platform: 'node',
    conditions: ['source'],
    external: ['@mongodb-js/zstd', 'lz4-napi', 'snappy'],
    write: false,
    logLevel: 'error',
  })
  return outputFiles[0].text
}

describe.runIf(process.platform === 'linux')('network threads, which need Linux,', { tags: 'slow' }, () => {
  const authority = new TestAuthority()
  const tlsOf = (name) => {
    const { certificate, key } = authority.issue({ name, hosts: [host] })
    return {
      identity: { certificateChain: certificate, key },
      authorities: authority.certificate,
      clientAuth: 'required',
    }
  }
  let script: object

  beforeAll(async () => {
    const contents = `
      import { threadProtocol } from '@ottla/broker/thread-protocol'
      import { serveSockets } from '@ottla/platform/serve-sockets'
      const inSlices = (notes, count) => (count === 0 ? notes : () => inSlices(notes, count - 1))
      const inspect = ({ length }) => (length === ${FATAL_BYTES} ? process.exit(1) : inSlices(length, length % 3))
      serveSockets({ ...threadProtocol, inspect })`
    script = { filename: fileURLToPath(import.meta.url), source: await bundle(contents) }
  })

  /** Starts a server that echoes frames. `connect` returns a client whose connection has moved to a thread. */
  async function start(isEncrypted, threadScript = script) {
    const logger = { warn: vi.fn(), error: vi.fn() }
    const network = new ThreadedNetwork({ logger, script: threadScript, threadsMax: 2 })
    const framing = { frameBytesMax: 4_000_000, pool: new MemoryPool(8_000_000, 12_000) }
    const server = { network, framing, logger, tls: tlsOf('first'), peers: [] }
    const onConnection = (socket) => {
      const peer = { socket, notes: [], onClose: vi.fn() }
      const frames = new FrameReceiver({ ...framing, scratch: new Uint8Array(65_536) })
      const onData = (received) => {
        peer.invalidLength ??= received.invalidLength
        if (peer.invalidLength !== undefined) return
        frames.push(received)
        for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
          peer.notes.push(frames.notes)
          if (peer.isFull) socket.pause()
          socket.write([framed(frame)])
          framing.pool.give(frame.fill(0))
        }
        peer.onRead?.(received)
        if (peer.isSmall) socket.endBulk()
        else if (!frames.isInsideFrame) socket.expectBulk?.()
      }
      const onSecured = (der) => Object.assign(peer, { subject: der && new X509Certificate(der).subject })
      socket.setHandlers({
        receiveInto: () => frames.memory,
        onData,
        onFrames: onData,
        onSecured,
        onClose: peer.onClose,
      })
      server.peers.push(peer)
    }
    server.listener = await network.listen({
      host,
      port: 0,
      onConnection,
      framing,
      threadCount: () => 2,
      tls: isEncrypted ? () => server.tls : undefined,
    })
    onTestFinished(() => Promise.all([server.listener.close(), network.close()]))
    server.connect = async (issuer = authority, session = undefined) => {
      const { certificate: cert, key } = issuer.issue({ name: 'shop' })
      const client = (isEncrypted ? tls : net).connect({
        host,
        port: server.listener.port,
        ca: authority.certificate,
        cert,
        key,
        session,
      })
      onTestFinished(() => client.destroy())
      await echo(client)
      await echo(client)
      return client
    }
    return server
  }

  async function echo(client) {
    client.write(framed(Buffer.of(1)))
    await once(client, 'readable')
    expect(client.read()).toEqual(framed(Buffer.of(1)))
  }

  describe.each([false, true])('with TLS=%s', (isEncrypted) => {
    it('keep the bytes and order of frames, and respond after a half close', async () => {
      const { connect, peers } = await start(isEncrypted)
      const clients = [await connect(), await connect(), await connect()]
      const random = new SeededRandom(1)
      const exchange = async (client, index) => {
        const sizes = Array.from({ length: 80 }, () => 2 * random.integer(2 ** (1 + random.integer(20))))
        const sent = Buffer.concat(sizes.map((size) => framed(Buffer.alloc(size, random.bytes(251)))))
        expect((await buffer(client.end(sent))).equals(sent)).toBe(true)
        // The end of a connection overtakes the inspection of its last frames.
        const notes = peers[index].notes.slice(2).filter((note) => note !== undefined)
        expect(notes).toEqual(sizes.slice(0, Math.max(notes.length, 40)))
        await until(() => expect(peers[index].onClose.mock.calls).toEqual([[undefined]]))
      }
      await Promise.all(clients.map(exchange))
    })

    it('read a bounded amount after a pause, and report an invalid length', async () => {
      const { connect, peers } = await start(isEncrypted)
      const [client, other] = [await connect(), await connect()]
      const [peer] = peers
      peer.isFull = true
      client.resume().write(Buffer.concat(new Array(100).fill(framed(Buffer.alloc(100_000)))))
      await until(() => expect(peer.notes.length).toBeGreaterThan(2))
      for (let count = 0; count < 100; count++) await echo(other)
      expect(peer.notes.length).toBeLessThan(16)
      peer.isFull = false
      peer.socket.resume()
      await until(() => expect(peer.notes).toHaveLength(102))
      client.write(Buffer.of(255, 255, 255, 254))
      await until(() => expect(peer.invalidLength).toBe(-2))
      client.destroy()
    })

    it('close only the connections of a thread that dies, and serve without any thread', async () => {
      const { connect, peers, logger, network } = await start(isEncrypted)
      const kill = (client) => {
        client.write(framed(Buffer.alloc(FATAL_BYTES)))
        return once(client.resume(), 'close')
      }
      const [first, second] = [await connect(), await connect()]
      await kill(first)
      await until(() => expect(peers[0].onClose.mock.calls).toMatchObject([[{ kind: 'reset' }]]))
      await echo(second)
      await kill(second)
      await until(() => expect(logger.error).toHaveBeenCalledTimes(2))
      expect([network.deathCount, network.threads]).toEqual([2, []])
      await connect()
    })

    it('open outgoing connections, and say why one fails', async () => {
      const { network, listener, framing } = await start(isEncrypted)
      const options = {
        host,
        port: listener.port,
        timeoutMs: 120_000,
        framing,
        tls: isEncrypted ? tlsOf('follower') : undefined,
      }
      const socket = await network.connect(options)
      const received = []
      socket.setHandlers({
        onFrames: ({ frames }) => received.push(...frames.map(({ length }) => length)),
        onClose() {},
      })
      await new Promise((resolve) => socket.write([framed(Buffer.alloc(3_000_000))], resolve))
      await until(() => expect(received).toEqual([3_000_000]))
      if (isEncrypted)
        await expect(network.connect({ ...options, tls: {} })).rejects.toMatchObject({ kind: 'untrusted' })
    })
  })

  it('hand a connection without TLS back and forth between frames, also while it is paused', async () => {
    const { connect, peers, network } = await start(false)
    const client = await connect()
    const [peer] = peers
    const random = new SeededRandom(3)
    let moveCount = 0
    peer.onRead = (received) => {
      const isOnThread = !ArrayBuffer.isView(received)
      if (isOnThread !== peer.isSmall) moveCount += 1
      peer.isSmall = isOnThread
      if (!isOnThread || !random.chance(0.3)) return
      peer.socket.pause()
      setImmediate(() => peer.socket.resume())
    }
    const received = []
    const sent = []
    client
      .setNoDelay()
      .on('data', (bytes) => received.push(bytes))
      .resume()
    while (moveCount < 60) {
      const frame = framed(Buffer.alloc(2 * random.integer(2 ** random.integer(18)), random.bytes(251)))
      const cut = random.integer(frame.length)
      sent.push(frame)
      for (const part of [frame.subarray(0, cut), frame.subarray(cut)]) {
        await new Promise((resolve) => client.write(part, () => setImmediate(resolve)))
      }
    }
    await once(client.end(), 'close')
    expect(Buffer.concat(received).equals(Buffer.concat(sent))).toBe(true)
    await until(() => expect(peer.onClose.mock.calls).toEqual([[undefined]]))
    await until(() => expect(network.threads.filter(({ socketCount }) => socketCount > 0)).toEqual([]))
  })

  it('keep a connection that has returned when its thread dies, and close one that was returning', async () => {
    const { connect, peers, network } = await start(false)
    const [returned, returning] = [await connect(), await connect()]
    for (const peer of peers) peer.isSmall = true
    while (network.threads[0].socketCount > 0) await echo(returned)
    await echo(returning)
    returning.write(framed(Buffer.alloc(FATAL_BYTES)))
    await once(returning.resume(), 'close')
    await network.close()
    await echo(returned)
    await until(() => expect(peers.map(({ onClose }) => onClose.mock.calls)).toMatchObject([[], [[{ kind: 'reset' }]]]))
    returned.destroy()
  })

  it('send lent and copied chunks in order, and read none after its flush or the close', async () => {
    const { connect, peers } = await start(true)
    const random = new SeededRandom(2)
    for (const [index, ending] of ['end', 'destroy', 'destroy', 'destroy'].entries()) {
      const client = await connect()
      const { socket, onClose } = peers[index]
      const chunk = () => Buffer.alloc(random.integer(2 ** random.integer(22)) + 3, random.bytes(251)).subarray(3)
      const writes = Array.from({ length: 80 }, () => Array.from({ length: random.integer(5) }, chunk))
      const sent = Buffer.concat(writes.flat())
      const reuse = (chunks) => chunks.map((bytes) => bytes.fill(0))
      const flushed = []
      const received = []
      onClose.mockImplementation(() => reuse(writes.flat().reverse()))
      client.on('data', (bytes) => received.push(bytes)).resume()
      for (const [at, chunks] of writes.entries()) socket.write(chunks, () => flushed.push(at) && reuse(chunks))
      if (ending === 'destroy') await once(client, 'data')
      socket[ending]()
      await once(client, 'close')
      await until(() => expect(onClose.mock.calls).toEqual([[undefined]]))
      const bytes = Buffer.concat(received)
      expect(bytes.equals(ending === 'end' ? sent : sent.subarray(0, bytes.length))).toBe(true)
      if (ending === 'end') expect(flushed).toEqual([...writes.keys()])
    }
  })

  it('send large responses although they started after the program was removed', async () => {
    // Otherwise the thread finds the libraries through pnpm's search path.
    vi.stubEnv('NODE_PATH', '')
    onTestFinished(() => void vi.unstubAllEnvs())
    const source = await bundle(readFileSync(new URL('./network-thread-main.ts', import.meta.url), 'utf8'))
    const { connect, logger } = await start(true, { filename: '/removed/network-thread.cjs', source })
    const sent = framed(Buffer.alloc(400_000, 7))
    expect((await buffer((await connect()).end(sent))).equals(sent)).toBe(true)
    expect(logger.error).not.toHaveBeenCalled()
  })

  it("resume each other's TLS sessions, and report their load", async () => {
    const server = await start(true)
    server.tls = { ...server.tls, clientAuth: 'none' }
    const first = await server.connect()
    expect((await server.connect(authority, first.getSession())).isSessionReused()).toBe(true)
    const registry = new MetricRegistry()
    observeNetworkThreads(server.network, registry)
    const valuesOf = (name) => registry.samplesOf(`kafka_network_thread_${name}`).map(({ value }) => value)
    expect([valuesOf('connections'), valuesOf('deaths_total')]).toEqual([[1, 1], [0]])
    expect(Math.min(...valuesOf('busy_seconds_total'))).toBeGreaterThan(0)
  })

  it('verify client certificates, and use a replaced certificate for new connections', async () => {
    const server = await start(true)
    const before = [await server.connect(), await server.connect()]
    server.tls = tlsOf('second')
    expect((await server.connect()).getPeerCertificate().subject.CN).toBe('second')
    await echo(before[0])
    await expect(server.connect(new TestAuthority('other'))).rejects.toThrow()
    expect(server.peers.map(({ subject, notes }) => [subject, notes.length > 0]).slice(2)).toEqual([
      ['CN=shop', true],
      [undefined, false],
    ])
  })
})
