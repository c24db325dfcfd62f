// @module-tag conformance
import { once } from 'node:events'
import { connect } from 'node:tls'
import { type DiskBroker, listenerSettings, tlsSettings } from '@ottla/broker/testing'
import { TestAuthority } from '@ottla/platform/testing'
import { metadataApi, saslHandshakeApi } from '@ottla/protocol/messages'
import { RawConnection } from '@ottla/rig'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { addressOf, Caller, frameOf, startSecured } from './secured-broker.ts'

const authority = new TestAuthority()
const PATIENCE = { timeout: 25_000, interval: 50 }
const METADATA = frameOf(metadataApi, { topics: [] }, 1)
let disk: DiskBroker

beforeAll(async () => {
  disk = await startSecured({
    ...listenerSettings({ MAIN: 'SASL_SSL', HASTY: 'SASL_SSL', FEW: 'SASL_SSL' }),
    ...tlsSettings(authority),
    'listener.name.hasty.connection.authentication.timeout.ms': '1000',
    'listener.name.few.max.unauthenticated.connections.per.ip': '3',
    'socket.request.max.bytes': '1000000',
    'queued.max.request.bytes': '4000000',
  })
})

afterAll(() => disk.stop())

async function openTcp(listener: string): Promise<RawConnection> {
  const raw = await RawConnection.open(addressOf(disk, listener))
  onTestFinished(() => raw.close())
  return raw
}

async function openTls(listener: string, user?: string): Promise<Caller> {
  const { host, port } = addressOf(disk, listener)
  const caller = new Caller(new RawConnection(connect({ host, port, ca: authority.certificate })))
  onTestFinished(() => caller.raw.close())
  if (user !== undefined) expect(await caller.logIn(user)).toBe(true)
  return caller
}

async function expectOthersServed(): Promise<void> {
  expect((await (await openTls('MAIN', 'ann')).must(metadataApi, { topics: [] })).brokers).toHaveLength(1)
}

it('closes connections that stall or trickle bytes before authenticating', async () => {
  const [silent, halfHello] = [await openTcp('HASTY'), await openTcp('HASTY')]
  halfHello.send(Buffer.from('1603010200010001fc0303', 'hex'))
  const [afterHandshake, trickling] = [await openTls('HASTY'), await openTls('HASTY')]
  afterHandshake.raw.send(frameOf(saslHandshakeApi, { mechanism: 'PLAIN' }, 1))
  trickling.raw.send(Buffer.from('00070000', 'hex'))
  const drip = setInterval(() => trickling.raw.send(Buffer.of(0)), 20)
  onTestFinished(() => clearInterval(drip))
  await expectOthersServed()
  await Promise.all([silent, halfHello, afterHandshake.raw, trickling.raw].map(({ closed }) => closed))
})

it('limits unauthenticated connections per address, and frees the slot of a half-closed connection', async () => {
  const loggedIn = await openTls('FEW', 'ann')
  const waiting = [await openTls('FEW'), await openTls('FEW'), await openTls('FEW')]
  for (const caller of waiting) await caller.must(saslHandshakeApi, { mechanism: 'PLAIN' })
  await (await openTcp('FEW')).closed
  await loggedIn.must(metadataApi, { topics: [] })
  waiting[0]!.raw.socket.end()
  await vi.waitFor(() => openTls('FEW', 'bob'), PATIENCE)
})

it('drops the oldest of many large incomplete frames from unauthenticated connections', async () => {
  const frame = Buffer.alloc(500_000)
  frame.writeInt32BE(frame.length)
  const peers = await Promise.all(Array.from({ length: 30 }, () => openTls('MAIN')))
  for (const { raw } of peers) raw.send(frame)
  // Together, the frames exceed the broker's request memory.
  await vi.waitFor(
    () => expect(peers.filter(({ raw }) => !raw.socket.destroyed).length).toBeLessThanOrEqual(1),
    PATIENCE,
  )
  await expectOthersServed()
})

it('closes an authenticated connection that declares an oversized request, and responds on a half-closed one', async () => {
  const [oversized, halfOpen] = [await openTls('MAIN', 'ann'), await openTls('MAIN', 'ann')]
  oversized.raw.send(Buffer.from('00100000', 'hex'))
  await oversized.raw.closed
  halfOpen.raw.socket.end(METADATA)
  expect((await halfOpen.raw.nextFrame()).length).toBeGreaterThan(0)
  await halfOpen.raw.closed
})

it('stops reading from a client that never reads, and serves the others', async () => {
  const { raw } = await openTls('MAIN', 'ann')
  const topics = Array.from({ length: 400 }, (_, index) => ({ name: `${index}`.padEnd(240, 'x') }))
  const request = frameOf(metadataApi, { topics, allowAutoTopicCreation: false }, 4)
  raw.socket.pause()
  // The socket buffers on both ends hold several megabytes.
  const bytesMax = 100_000_000
  let sentBytes = 0
  for (let isFlowing = true; isFlowing && sentBytes < bytesMax; sentBytes += request.length) {
    if (raw.socket.write(request)) continue
    isFlowing = await once(raw.socket, 'drain', { signal: AbortSignal.timeout(1_000) }).then(
      () => true,
      () => false,
    )
  }
  expect(sentBytes).toBeLessThan(bytesMax)
  await expectOthersServed()
})
