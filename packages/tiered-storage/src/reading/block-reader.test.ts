// @ts-nocheck

import { World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { encodeCustomMetadata } from '../layouts/aiven/custom-metadata.ts'
import { findStoredTopics } from '../recovery/stored-topics.ts'
import { FIRST_TIMESTAMP_MS, openTestStorage, readToEnd, testSegment } from '../testing/test-segments.ts'
import { BlockReader } from './block-reader.ts'
import { findOffsetBefore, findPosition, hasBatchWithin } from './index-search.ts'

const MIB = 2 ** 20
function setUp({ chunkBytes = 1, isFileSystem = false, capacity = 64 * MIB } = {}) {
  const reads = []
  const read = async ({ position, sizeBytes }) => {
    reads.push([position / MIB, sizeBytes / MIB])
    return new Uint8Array(sizeBytes).fill(7)
  }
  const reader = new BlockReader(
    new World(1).node('broker').platform.clock,
    { capacity, prefetchBytes: 3 * MIB, retentionMs: 1_000, timeoutMs: 1_000 },
    isFileSystem,
  )
  return { reads, reader, log: { key: 'k', chunkBytes, sizeBytes: 5 * MIB, read } }
}

it.each([
  [
    {},
    [
      [0, 2],
      [2, 2],
    ],
  ],
  [{ isFileSystem: true }, [[1, 3]]],
  [
    { capacity: 2 * MIB },
    [
      [0, 2],
      [2, 2],
    ],
  ],
  [
    { capacity: 1 },
    [
      [1, 1],
      [2, 2],
    ],
  ],
  [
    { chunkBytes: 3 * MIB, isFileSystem: true, capacity: 1 },
    [
      [0, 3],
      [3, 2],
    ],
  ],
  [
    { chunkBytes: 0.75 * MIB },
    [
      [0, 1.5],
      [1.5, 1.5],
      [3, 1.5],
    ],
  ],
])('with %j, reads the megabytes 1 to 4 as %j', async (options, expected) => {
  const { reader, log, reads } = setUp(options)
  expect(await reader.read(log, MIB, 4 * MIB)).toEqual(new Uint8Array(3 * MIB).fill(7))
  expect(reads).toEqual(expected)
})

it('prefetches only into free room, and returns how far it would read into the next segment', () => {
  const { reader, log, reads } = setUp({ capacity: 2 * MIB })
  expect([reader.prefetch(log, MIB), reader.prefetch(log, 3 * MIB), reads.splice(0)]).toEqual([0, 0, [[2, 2]]])
  reader.release(log, 3 * MIB, 4 * MIB - 1)
  expect(reader.prefetch(log, 3 * MIB)).toBe(0)
  reader.release(log, 3 * MIB, 4 * MIB)
  expect([reader.prefetch(log, 3 * MIB), reads]).toEqual([MIB, [[4, 1]]])
  reader.release(log, 4 * MIB, 5 * MIB)
  reader.prefetch(log, 0, 1)
  expect([setUp({ isFileSystem: true }).reader.prefetch(log, 4 * MIB), reads.slice(1)]).toEqual([0, [[0, 2]]])
})

it('reads a compressed segment of several blocks, from any offset and by time', async () => {
  const storage = await openTestStorage({
    'compression.enabled': 'true',
    'chunk.size': '700000',
    'custom.metadata.fields.include': 'REMOTE_SIZE',
  })
  const { segment, data, log } = testSegment(0, 59, { valueBytes: 40_000 })
  const custom = await storage.copySegment(segment, data)
  expect(custom).toEqual(
    encodeCustomMetadata(['REMOTE_SIZE'], { remoteBytes: (await findStoredTopics(storage))[0].storedBytes }),
  )
  const get = vi.spyOn(storage.objects, 'get')
  const batchBytes = log.length / 30
  for (const [offset, count] of [
    [45, 2],
    [5, 1],
    [57, 2],
  ]) {
    const { bytes, nextOffset, isAtEnd } = await storage.readBatches(segment, {
      offset,
      maxBytes: count * batchBytes,
      minOneBatch: false,
    })
    expect([nextOffset, isAtEnd]).toEqual([offset - 1 + 2 * count, offset === 57])
    expect(bytes).toEqual(log.subarray(((offset - 1) / 2) * batchBytes, (nextOffset / 2) * batchBytes))
  }
  expect(await storage.findTimestamp(segment, FIRST_TIMESTAMP_MS + 53, 0)).toEqual({
    offset: 53,
    timestampMs: FIRST_TIMESTAMP_MS + 53,
    leaderEpoch: 0,
  })
  expect(await readToEnd(storage, segment)).toEqual(Buffer.from(log))
  const reads = get.mock.calls.filter(([key]) => key.endsWith('.log'))
  expect(reads.reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, 0)).toBe(
    (await storage.objects.get(reads[0][0])).length,
  )
})

it('starts a search at the nearest index entry', () => {
  const { segment, data } = testSegment(10, 29)
  expect([16, 17, 24, 25].map((offset) => findPosition(data.offsetIndex, segment, offset))).toEqual([
    0, 525, 525, 1_225,
  ])
  expect([17, 18, 26].map((offset) => findOffsetBefore(data.timeIndex, segment, FIRST_TIMESTAMP_MS + offset))).toEqual([
    10, 17, 25,
  ])
  expect(
    [
      [0, 525],
      [524, 526],
      [525, 1_225],
    ].map((range) => hasBatchWithin(data.offsetIndex, ...range)),
  ).toEqual([false, true, false])
})

it('reuses the memory of a block that has left the cache', async () => {
  const { reader, log } = setUp()
  const read = vi.spyOn(log, 'read')
  const given = new Promise((resolve) => vi.spyOn(reader.pool, 'give').mockImplementation(resolve))
  reader.prefetch(log, 4 * MIB)
  const [[{ target }]] = read.mock.calls
  expect(target).toHaveLength(MIB)
  reader.forget('k')
  expect((await given).buffer).toBe(target.buffer)
})

it('frees the buffers of its pool once no reader has needed them for a while', async () => {
  const world = new World(1)
  const settings = { capacity: 64 * MIB, prefetchBytes: 0, retentionMs: 60_000, timeoutMs: 1_000 }
  const reader = new BlockReader(world.node('broker').platform.clock, settings, false)
  await world.run(async () => {
    reader.pool.give(await reader.read(setUp().log, 0, 3 * MIB))
    expect(reader.pool.freeBytes).toBe(3 * MIB)
    await world.sleep(120_000)
    expect([reader.cachedBytes, reader.pool.freeBytes]).toEqual([0, 0])
  })
})
