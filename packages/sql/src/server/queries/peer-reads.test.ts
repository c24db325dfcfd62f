// @ts-nocheck
import { getEventListeners } from 'node:events'
import { QueryError } from '@ottla/streams'
import { expect, test, vi } from 'vitest'
import { createStubContext } from '../../testing/stub-context.ts'
import { PeerReads } from './peer-reads.ts'

const host = { host: '::1', port: 1 }

test('an abort reaches the other server, leaves nothing behind, and is no failure of that server', async () => {
  const readTable = vi.fn(async function* (_host, _read, _caller, signal) {
    yield [['a']]
    signal.throwIfAborted()
  })
  const context = createStubContext()
  const reads = new PeerReads({ ...context, peers: { readTable } })
  for (const abort of [new AbortController(), new AbortController()]) {
    const read = () => reads.read(host, {}, { signal: abort.signal, canFailOver: true })
    const batches = read()
    await batches.next()
    abort.abort('left')
    await expect(batches.next()).rejects.toBe('left')
    await expect(read().next()).rejects.toBe('left')
    expect([context.clock.timers.size, getEventListeners(abort.signal, 'abort')]).toEqual([0, []])
  }
})

test('a failed server is skipped for five seconds', async () => {
  const context = createStubContext()
  const readTable = () => {
    throw new QueryError('migrated', 'asked')
  }
  const reads = new PeerReads({ ...context, peers: { readTable } })
  for (const [delayMs, message] of [
    [0, 'asked'],
    [4999, 'The server [::1]:1 has failed a moment ago'],
    [1, 'asked'],
  ]) {
    context.clock.advance(delayMs)
    await expect(
      reads.read(host, {}, { signal: new AbortController().signal, canFailOver: true }).next(),
    ).rejects.toEqual(new QueryError('migrated', message))
  }
})

test('a server without peers cannot read remote rows', async () => {
  await expect(new PeerReads(createStubContext()).read(host, {}, {}).next()).rejects.toMatchObject({
    kind: 'unavailable',
  })
})
