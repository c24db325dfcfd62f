// @ts-nocheck

import { changeState, RemoteStorageError } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../../testing/tiering-scene.ts'
import { SegmentDeleter } from './segment-deleter.ts'
import { SegmentExpiry } from './segment-expiry.ts'

function setUp({ context, config, storage, log }) {
  config.remoteLogManagerExpirationThreadPoolSize = 4
  Object.assign(storage, {
    deleteSegment: vi.fn(),
    deletePartition: vi.fn(),
    savePartition: vi.fn(async () => undefined),
  })
  log.checkpointLogStart = vi.fn()
  const deleter = new SegmentDeleter(context)
  return { deleter, expiry: new SegmentExpiry(context, deleter) }
}

it('saves the new start on disk and in the store before it deletes, and stays below the high watermark', () =>
  playTiering(async (scene) => {
    const { remote, log, storage, image, counts, logged, stop, add, recorded } = scene
    const { expiry } = setUp(scene)
    image.topicsById.set(ORDERS.topicId, { partitions: [{}, {}] })
    image.configs.set('2:orders', new Map([['retention.ms', '1']]))
    for (const offset of [0, 10, 20]) add(offset)
    log.config.retentionMs = 1
    log.highWatermark = 25
    await Promise.all([expiry.expire(remote), expiry.expire(remote)])
    expect(storage.savePartition.mock.calls).toEqual([
      [
        {
          partition: ORDERS,
          partitionCount: 2,
          configs: { 'retention.ms': '1' },
          logStartOffset: 25,
          leaderEpochs: log.epochs,
        },
        stop.signal,
      ],
    ])
    expect(log.checkpointLogStart).toHaveBeenCalledBefore(storage.deleteSegment)
    storage.savePartition.mockRejectedValue(new Error('away'))
    await expiry.expire(remote)
    expect([recorded(), counts.deleteRequests, counts.deleteErrors, log.checkpointLogStart.mock.calls.length]).toEqual([
      ['20 copy-finished'],
      2,
      0,
      1,
    ])
    expect(logged).toMatchObject([
      { level: 'info', topic: 'orders', partition: 0, logStartOffset: 25 },
      { level: 'warn', topic: 'orders' },
    ])
  }))

it.each([
  [false, 30, { logStartOffset: 30 }],
  [true, 0, { error: { errorName: 'OFFSET_NOT_AVAILABLE', message: expect.stringContaining('0 to 29') } }],
])('without remote segments and with incomplete metadata: %s, starts at %i', (mayLackRecords, startOffset, entry) =>
  playTiering(async (scene) => {
    const { remote, log, metadata, logged } = scene
    metadata.mayLackRecords = () => mayLackRecords
    await setUp(scene).expiry.expire(remote)
    expect([log.servedStartOffset, logged]).toMatchObject([startOffset, [{ level: 'warn', ...entry }]])
  }),
)

it.each([
  [false, 60_000],
  [true, 5_000],
])('leaves the copy of another broker (fenced: %s) alone for %i ms, and then deletes it twice', (isFenced, graceMs) =>
  playTiering(async (scene) => {
    const { context, remote, storage, image, add, recorded, sleep } = scene
    const { expiry, deleter } = setUp(scene)
    storage.objects.isFileSystem = true
    image.brokers.set(2, { isFenced })
    for (const offset of [0, 30]) add(offset, { state: 'copy-started', brokerId: 2 })
    const after = async (delayMs) => {
      await sleep(delayMs)
      await deleter.resume()
      await expiry.expire(remote)
      return storage.deleteSegment.mock.calls.length
    }
    expect([await after(100), await after(graceMs - 10)]).toEqual([0, 0])
    vi.spyOn(context.checks, 'isLeader').mockResolvedValueOnce(false)
    expect([await after(20), await after(0), await after(59_990), await after(20)]).toEqual([0, 1, 1, 2])
    // The second copy may still finish, and a follower may then rely on it.
    expect(recorded()).toEqual(['30 copy-started'])
  }),
)

it.each([
  [true, []],
  [false, ['0 delete-started']],
])('deletes its own failed copy at once, for good only in a file system: %s', (isFileSystem, left) =>
  playTiering(async (scene) => {
    const { context, remote, storage, add, recorded } = scene
    const { expiry } = setUp(scene)
    storage.objects.isFileSystem = isFileSystem
    context.checks.isLeader = vi.fn()
    add(0, { state: 'copy-started' })
    await expiry.expire(remote)
    expect([recorded(), context.checks.isLeader.mock.calls]).toEqual([left, []])
  }),
)

it.each([
  ['unavailable', 8, 20],
  ['denied', 20, 8],
])(
  'after eight deletions have failed as %s, has sent %i requests, and tries the others first next time',
  (kind, requestCount, leftCount) =>
    playTiering(async (scene) => {
      const { remote, metadata, state, storage, counts, add, recorded } = scene
      const { deleter } = setUp(scene)
      const segments = Array.from({ length: 20 }, (_, index) => add(10 * index))
      storage.deleteSegment.mockImplementation(async ({ startOffset }) => {
        if (startOffset < 80) throw new RemoteStorageError(kind, String(startOffset))
      })
      await expect(deleter.delete(segments)).rejects.toMatchObject({ message: '0' })
      expect([counts.deleteRequests, counts.deleteErrors, recorded().length]).toEqual([requestCount, 8, leftCount])
      const write = vi.spyOn(metadata, 'write')
      await expect(deleter.delete([...remote.segments.segments()])).rejects.toMatchObject({ kind })
      expect([recorded().length, write.mock.calls[0][1]]).toEqual([8, []])
      await deleter.resume()
      expect([0, 19].map((index) => deleter.condemned.has(segments[index].id))).toEqual([true, false])
      state.forget(ORDERS)
      await deleter.resume()
      expect(deleter.condemned.has(segments[0].id)).toBe(false)
    }),
)

it('resumes the removal of failed copies, with one attempt per round during an outage', () =>
  playTiering(async (scene) => {
    const { storage, logged, add, recorded, sleep } = scene
    const { deleter } = setUp(scene)
    storage.deleteSegment.mockRejectedValue(new Error('away'))
    const segments = [0, 10].map((offset) => add(offset, { state: 'copy-started' }))
    for (const segment of segments) await deleter.discard(segment)
    await Promise.all([deleter.resume(), deleter.resume()])
    expect(logged).toMatchObject(
      [0, 1, 0].map((index) => ({ topic: 'orders', partition: 0, segmentId: segments[index].id })),
    )
    storage.deleteSegment.mockResolvedValue()
    await sleep(60_010)
    await deleter.resume()
    expect(recorded()).toEqual([])
  }))

it('reads the latest metadata before it deletes an unfinished copy', () =>
  playTiering(async (scene) => {
    const { remote, metadata, state, add, recorded, sleep } = scene
    const { deleter } = setUp(scene)
    const segment = add(0, { state: 'copy-started' })
    metadata.refresh = async () => state.apply(changeState(segment, 'copy-finished', { brokerId: 2, nowMs: 0 }), 0)
    await sleep(70_000)
    await deleter.delete([segment])
    expect([recorded(), deleter.condemned.has(segment.id)]).toEqual([['0 copy-finished'], true])
    await deleter.delete([...remote.segments.segments()])
    expect(recorded()).toEqual([])
  }))

it('marks many segments in batches, before it deletes any', () =>
  playTiering(async (scene) => {
    const { metadata, add, recorded } = scene
    const { deleter } = setUp(scene)
    const write = vi.spyOn(metadata, 'write')
    await deleter.delete(Array.from({ length: 501 }, (_, index) => add(10 * index)))
    expect([write.mock.calls.slice(0, 3).map(([, events]) => events.length), recorded()]).toEqual([[500, 1, 8], []])
  }))

it.each([
  [true, 1],
  [false, 2],
])(
  'deletes a removed topic only as the confirmed leader (file system: %s), and its description %i times',
  (isFileSystem, deleteCount) =>
    playTiering(async (scene) => {
      const { context, remote, state, storage, logged, add, recorded, sleep } = scene
      const { expiry } = setUp(scene)
      storage.objects.isFileSystem = isFileSystem
      add(0)
      await expiry.deleteRemovedTopics(state, false)
      vi.spyOn(context.checks, 'isDeleted').mockResolvedValueOnce(false).mockRejectedValueOnce(new Error('away'))
      for (const _ of [1, 2]) await expiry.deleteRemovedTopics(state, true)
      expect([recorded(), logged]).toMatchObject([['0 copy-finished'], [{ topic: 'orders', partition: 0 }]])
      for (const _ of [1, 2]) await expiry.deleteRemovedTopics(state, true)
      expect([
        recorded(),
        storage.deletePartition.mock.calls.length,
        context.checks.isDeleted.mock.calls.length,
      ]).toEqual([[], 1, 3])
      await sleep(60_010)
      await expiry.deleteRemovedTopics(state, false)
      expect([remote.segments, storage.deletePartition.mock.calls.length]).toEqual([undefined, deleteCount])
    }),
)

it('keeps the segments of a topic that is restored during its removal', () =>
  playTiering(async (scene) => {
    const { state, storage, image, add, recorded, sleep } = scene
    const { expiry } = setUp(scene)
    add(0)
    storage.deletePartition.mockImplementation(() => image.topicsById.set(ORDERS.topicId, {}))
    await expiry.deleteRemovedTopics(state, true)
    await sleep(60_010)
    await expiry.deleteRemovedTopics(state, true)
    expect([recorded(), storage.deletePartition.mock.calls.length]).toEqual([['0 copy-finished'], 1])
  }))

it.each([({ stop }) => stop.abort(), ({ remote }) => Object.assign(remote.partition, { isLeader: false })])(
  'deletes nothing after a stop or a leader change (%#)',
  (change) =>
    playTiering(async (scene) => {
      const { remote, log, add, recorded } = scene
      add(0)
      log.config.retentionMs = 1
      const { expiry } = setUp(scene)
      scene.config.remoteLogManagerExpirationThreadPoolSize = 0
      const expiring = expiry.expire(remote)
      change(scene)
      // The pool admits the waiting expiry when another task arrives.
      scene.config.remoteLogManagerExpirationThreadPoolSize = 2
      const { id, segments, partition } = remote
      await expiry.expire({ id: { ...id, partition: 9 }, log: { config: {} }, segments, partition, isLeader: false })
      await expiring
      expect(recorded()).toEqual(['0 copy-finished'])
    }),
)

it('deletes the segments of a disabled topic only if that is still wanted and its leadership is confirmed', () =>
  playTiering(async (scene) => {
    const { expiry } = setUp(scene)
    const { config, context, log, remote, storage, add, recorded, sleep } = scene
    add(10)
    log.config.tiering = undefined
    const expireWith = (remoteLogDeleteOnDisable, remoteStorageEnable) => {
      config.topicDefaults = { remoteLogDeleteOnDisable, remoteStorageEnable }
      return expiry.expire(remote)
    }
    await expireWith(false, false)
    await expireWith(true, true)
    vi.spyOn(context.checks, 'isLeader').mockResolvedValueOnce(false)
    await expireWith(true, false)
    log.checkpointLogStart.mockImplementationOnce(() => Object.assign(log.config, { tiering: {} }))
    await expireWith(true, false)
    expect([recorded(), log.servedStartOffset]).toEqual([['10 copy-finished'], 0])
    log.config.tiering = undefined
    for (const [delayMs, leaderEpoch, count] of [
      [0, 5, 1],
      [59_000, 5, 1],
      [2_000, 5, 2],
      [99_000, 5, 2],
      [0, 6, 3],
    ]) {
      remote.partition.leaderEpoch = leaderEpoch
      await sleep(delayMs)
      await expireWith(true, false)
      expect([recorded(), storage.deletePartition.mock.calls.length]).toEqual([[], count])
    }
  }))
