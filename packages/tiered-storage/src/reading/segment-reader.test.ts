// @ts-nocheck

import { World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { MemoryObjectStore } from '../objects/memory-store.ts'
import { LOCAL_CLASS } from '../settings/parse-settings.ts'
import { FIRST_TIMESTAMP_MS, openTestStorage, testSegment } from '../testing/test-segments.ts'

/** A file system is read without a cache, so the store sees every read. */
async function setUp(valueBytes = 50, settings = {}) {
  const world = new World(1)
  const objects = Object.assign(new MemoryObjectStore(), { isFileSystem: true })
  const storage = await openTestStorage(
    { 'remote.log.storage.manager.class.name': LOCAL_CLASS, ...settings },
    objects,
    world.node('broker').platform,
  )
  const { segment, data, log } = testSegment(0, 299, { valueBytes })
  await world.run(() => storage.copySegment(segment, data))
  const get = vi.spyOn(objects, 'get')
  const [stored, , index] = storage.layout.keysOf(segment).map((key) => objects.objects.get(key)?.bytes)
  return {
    world,
    storage,
    segment,
    data,
    stored,
    index,
    batchBytes: log.length / 150,
    read: (offset, maxBytes, minOneBatch = true) => storage.readBatches(segment, { offset, maxBytes, minOneBatch }),
    reads: () => get.mock.calls.splice(0).map(([, range]) => (range ? [range.position, range.sizeBytes] : 'index')),
  }
}

it('needs one read per fetch, and the index only after a seek', async () => {
  const { read, reads } = await setUp()
  for (const [offset, maxBytes] of [
    [0, 400],
    [4, 175],
    [10, 175],
    [298, 900],
    [300, 900],
  ])
    await read(offset, maxBytes)
  expect(reads()).toEqual([[0, 400], [350, 175], 'index', [525, 175 + 16_384], [25_725, 525]])
  expect([await read(0, 1, false), await read(0, 1), reads()]).toMatchObject([
    { bytes: { length: 0 }, nextOffset: 0, isAtEnd: false },
    { nextOffset: 2 },
    [
      [0, 61],
      [0, 61],
      [0, 175],
    ],
  ])
})

it('passes large batches that the index does not list, and still fills the limit', async () => {
  const { read, reads, batchBytes } = await setUp(5_000)
  expect((await read(4, 3 * batchBytes)).nextOffset).toBe(10)
  expect(reads()).toEqual(['index', [0, 3 * batchBytes + 16_384], [2 * batchBytes, 3 * batchBytes]])
  expect(await read(13, 1, false)).toMatchObject({ nextOffset: 13, isAtEnd: false })
  expect(reads()).toEqual([
    [3 * batchBytes, 16_385],
    [4 * batchBytes, batchBytes + 1],
    [5 * batchBytes, 16_385],
  ])
})

it('searches a time from its index entry, or from the first offset that is wanted', async () => {
  const { storage, segment, reads, batchBytes } = await setUp(5_000)
  await storage.findTimestamp(segment, FIRST_TIMESTAMP_MS + 17, 0)
  expect(reads()).toEqual(['index', 'index', [7 * batchBytes, 81_920]])
  await storage.findTimestamp(segment, 0, 23)
  expect(reads()).toEqual([[11 * batchBytes, 81_920]])
})

it('returns the batches before damage, tries it twice, and then only after a pause', async () => {
  const { world, read, reads, stored } = await setUp()
  stored[300] ^= 1
  expect((await read(0, 999)).nextOffset).toBe(2)
  for (const delayMs of [0, 0, 4_900]) {
    await world.advance(delayMs)
    await expect(read(2, 999)).rejects.toThrow('at byte 175 does not match')
  }
  expect(reads()).toHaveLength(3)
  stored[300] ^= 1
  await world.advance(200)
  expect((await read(2, 175)).nextOffset).toBe(4)
})

it('names an index entry that points beyond its offset', async () => {
  const { read, index } = await setUp()
  index[3] = 5
  await expect(read(5, 999)).rejects.toThrow(
    /-3\/0{20}-.{22} \(offset index\) is corrupt: its entry for offset 5 points to offset 6/,
  )
  expect((await read(6, 175)).nextOffset).toBe(8)
})

it('uploads within its rate limit, and stops waiting when it is aborted or closed', async () => {
  const { world, storage, segment, data } = await setUp(5_000, { 'upload.rate.limit.bytes.per.second': '1048576' })
  await world.run(async () => {
    await storage.copySegment(segment, data)
    expect(world.nowMs).toBeGreaterThan(1_500)
    const stop = new AbortController()
    const copies = Promise.allSettled([
      storage.copySegment(segment, data),
      storage.copySegment(segment, data, stop.signal),
    ])
    await world.sleep(10)
    storage.close()
    stop.abort('stop')
    expect(await copies).toMatchObject([{ reason: { kind: 'unavailable' } }, { reason: 'stop' }])
  })
})
