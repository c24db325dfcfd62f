// @ts-nocheck

import { KafkaError } from '@ottla/protocol'
import { batches, endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { encodeProducerSnapshot, ReadResult } from '@ottla/storage'
import { RemoteStorageError } from '@ottla/tiered-storage'
import { expect, it, vi } from 'vitest'
import { FetchedRecords, failedFetch } from '../../replica/partition-reads.ts'
import { ORDERS, playTiering } from '../../testing/tiering-scene.ts'
import { tieringMetrics } from '../tiering-metrics.ts'
import { LateReads } from './late-reads.ts'
import { readRemote } from './remote-reads.ts'
import { RemoteRequests } from './remote-requests.ts'

const missing = new RemoteStorageError('not-found', 'gone')
function batchAt(baseOffset, ...timestamps) {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 1 })
  for (const timestampMs of timestamps) builder.append(timestampMs, null, new Uint8Array(32))
  return builder.buildSync()
}

/** The store has one batch of 100 bytes per offset, and each read takes `delayMs`. */
function setUp({ context, config, storage, remote, log, add, sleep }, delayMs = 10) {
  Object.assign(config, {
    remoteLogManagerFetchQuotaWindowNum: 2,
    remoteLogManagerFetchQuotaWindowSizeSeconds: 1,
    remoteLogManagerFetchMaxBytesPerSecond: 1e9,
    remoteLogReaderThreads: 4,
    remoteLogReaderMaxPendingTasks: 9,
    remoteFetchMaxWaitMs: 500,
    remoteListOffsetsRequestTimeoutMs: 3_000,
  })
  storage.readBatches = vi.fn(async ({ endOffset }, { offset, maxBytes, minOneBatch }) => {
    await sleep(delayMs)
    const nextOffset = Math.min(endOffset + 1, offset + Math.max(Math.floor(maxBytes / 100), Number(minOneBatch)))
    const bytes = Buffer.concat(
      Array.from({ length: nextOffset - offset }, (_, index) => batchAt(offset + index, offset + index)),
    )
    return { bytes, nextOffset, isAtEnd: nextOffset > endOffset }
  })
  storage.findTimestamp = vi.fn(({ startOffset }, timestampMs) =>
    sleep(delayMs).then(() => ({ offset: startOffset, timestampMs })),
  )
  log.offsetForTimestamp = vi.fn(async () => ({ offset: 33 }))
  log.offsetForMaxTimestamp = vi.fn(async () => undefined)
  for (const offset of [0, 10, 20]) add(offset)
  const memory = { grant: vi.fn((sizeBytes) => sizeBytes), releaseWhole: vi.fn() }
  const codecs = { decode: (view) => view.recordCursor() }
  const requests = new RemoteRequests(context, {
    memory,
    codecs,
    find: ({ fetchOffset }) => (fetchOffset < 0 ? undefined : remote),
  })
  const local = (offset, hasMore) =>
    new FetchedRecords(
      new ReadResult(log, { chunks: [batchAt(offset, 0)], sizeBytes: 100, hasMore }),
      5,
      'high-watermark',
    )
  /** Returns the error or the offsets of each partition. */
  const fetch = async (offsets, { maxBytes = 1_000, partitionBytes = 200, hasMore = false } = {}) => {
    const results = offsets.map((offset) =>
      offset >= 30 ? local(offset, hasMore) : failedFetch('OFFSET_MOVED_TO_TIERED_STORAGE'),
    )
    const partitions = offsets.map((fetchOffset) => ({ fetchOffset, maxBytes: partitionBytes }))
    if (!(await requests.completeFetch({ maxBytes, maxWaitMs: 0, partitions, reader: { kind: 'consumer' } }, results)))
      return 'throttled'
    return results.map(({ errorName, records }) =>
      errorName === 'NONE' ? Array.from(batches(Buffer.concat(records)), ({ baseOffset }) => baseOffset) : errorName,
    )
  }
  return { requests, fetch, memory }
}

it.each([
  [[0, 10, 20], { maxBytes: 300 }, [[0, 1], [10], []], 2],
  [[0, 10], { partitionBytes: 50 }, [[0], []], 2],
  [[0, 10], { maxBytes: 50 }, [[0], []], 1],
  [[30, 0], { maxBytes: 200 }, [[30], [0]], 1],
  [[30, 0], { maxBytes: 200, hasMore: true }, [[30], []], 0],
  [[30, 0], { partitionBytes: 50 }, [[30], []], 1],
  [[9, 30], { maxBytes: 250 }, [[9], []], 1],
  [[0, 30], { maxBytes: 300 }, [[0, 1], [30]], 1],
  [[-1], {}, ['NOT_LEADER_OR_FOLLOWER'], 0],
])('fetches %j within %j', (offsets, limits, expected, readCount) =>
  playTiering(async (scene) => {
    const { world, counts } = scene
    const { fetch, memory } = setUp(scene)
    expect(await fetch(offsets, limits)).toEqual(expected)
    const total = ({ mock }) => mock.calls.reduce((sum, [sizeBytes]) => sum + sizeBytes, 0)
    expect([counts.fetchRequests, total(memory.releaseWhole), Math.round(world.nowMs)]).toEqual([
      readCount,
      total(memory.grant),
      readCount > 0 ? 10 : 0,
    ])
  }),
)

it('shares a running read with the fetches whose limit it fits', () =>
  playTiering(async (scene) => {
    const { storage, counts } = scene
    const { fetch, memory } = setUp(scene)
    expect(
      await Promise.all([
        fetch([0]),
        fetch([0]),
        fetch([0], { partitionBytes: 100 }),
        fetch([9]),
        fetch([9], { partitionBytes: 1 }),
      ]),
    ).toEqual([[[0, 1]], [[0, 1]], [[0]], [[9]], [[9]]])
    expect(counts).toMatchObject({ fetchRequests: 3, fetchBytes: 400, fetchErrors: 0 })
    await fetch([20], { maxBytes: 2 ** 30, partitionBytes: 2 ** 30 })
    expect(memory.grant).toHaveBeenLastCalledWith(8 * 2 ** 20, false)
    expect(storage.readBatches.mock.calls.map(([, { following }]) => following()?.startOffset)).toEqual([
      10,
      10,
      10,
      undefined,
    ])
  }))

it.each([
  [59_000, [0, 1]],
  [61_000, []],
])('gives a late read to a fetch after %i ms: %j', (pauseMs, offsets) =>
  playTiering(async (scene) => {
    const { node, sleep } = scene
    const { fetch } = setUp(scene, 700)
    await sleep(60_000)
    expect([await fetch([0]), node.metric(tieringMetrics.expiredFetches.name)]).toEqual([[[]], 1])
    await sleep(pauseMs)
    expect([await fetch([0]), await fetch([0], { partitionBytes: 100 })]).toEqual([[offsets], [[]]])
  }),
)

it('keeps at most 32 MB of late reads, but always the latest', () =>
  playTiering(async ({ context }) => {
    const late = new LateReads(context.clock)
    const keep = (key, megabytes) =>
      late.keep(key, { buffer: {}, chunks: [{ buffer: { byteLength: megabytes * 2 ** 20 } }] })
    for (const key of ['a', 'b', 'c', 'c']) keep(key, 16)
    expect([late.take('a'), late.take('b')]).toMatchObject([undefined, { buffer: undefined }])
    keep('d', 40)
    expect([late.take('c'), late.take('d')]).toEqual([undefined, expect.anything()])
  }))

it('rejects reads beyond its queue, and reports the waiting ones', () =>
  playTiering(async (scene) => {
    const { node, config, sleep } = scene
    const { fetch } = setUp(scene, 100)
    Object.assign(config, { remoteLogReaderThreads: 1, remoteLogReaderMaxPendingTasks: 1 })
    const levels = () =>
      ['readersIdle', 'queuedReads', 'waitingRequests'].map((name) => node.metric(tieringMetrics[name].name))
    const fetching = fetch([0, 10, 20])
    await sleep(50)
    expect(levels()).toEqual([0, 1, 1])
    expect([await fetching, levels()]).toEqual([
      [[0, 1], [10, 11], 'REPLICA_NOT_AVAILABLE'],
      [1, 0, 0],
    ])
  }))

it('holds back remote reads above the quota, and delays only an empty response', () =>
  playTiering(async (scene) => {
    const { world, node, config } = scene
    const { fetch } = setUp(scene)
    config.remoteLogManagerFetchMaxBytesPerSecond = 1
    expect([await fetch([0]), await fetch([2]), await fetch([30, 2]), Math.round(world.nowMs)]).toEqual([
      [[0, 1]],
      'throttled',
      'throttled',
      110,
    ])
    expect(node.metric(tieringMetrics.fetchRate.name)).toBeGreaterThan(1)
  }))

it.each([
  ['a missing object', () => undefined, 'UNKNOWN_SERVER_ERROR'],
  [
    'a deposed leader',
    (one) => vi.spyOn(one.context.checks, 'isLeader').mockResolvedValue(false),
    'NOT_LEADER_OR_FOLLOWER',
  ],
  [
    'no controller',
    (one) => vi.spyOn(one.context.checks, 'isLeader').mockRejectedValue(new KafkaError('NOT_CONTROLLER')),
    'REPLICA_NOT_AVAILABLE',
  ],
  [
    'unreadable metadata',
    (one) => vi.spyOn(one.metadata, 'refresh').mockRejectedValue(new KafkaError('NOT_CONTROLLER')),
    'REPLICA_NOT_AVAILABLE',
  ],
  ['loading metadata', (one) => vi.spyOn(one.metadata, 'isLoaded').mockReturnValue(false), 'REPLICA_NOT_AVAILABLE'],
  ['lost epochs', (one) => Object.assign(one.log, { areRemoteEpochsLost: true }), 'REPLICA_NOT_AVAILABLE'],
  [
    'a failed disk',
    (one) => vi.spyOn(one.remote.partition, 'requestError').mockReturnValue('KAFKA_STORAGE_ERROR'),
    'KAFKA_STORAGE_ERROR',
  ],
  [
    'a follower with a missing object',
    (one) => Object.assign(one.remote.partition, { isLeader: false }),
    'UNKNOWN_SERVER_ERROR',
  ],
  [
    'a follower without the segment',
    (one) => Object.assign(one.remote.partition, { isLeader: !one.state.forget(ORDERS) }),
    'NOT_LEADER_OR_FOLLOWER',
  ],
  [
    'a segment that has expired elsewhere',
    (one) => vi.spyOn(one.metadata, 'refresh').mockImplementation(async () => one.state.forget(ORDERS)),
    'OFFSET_OUT_OF_RANGE',
  ],
])('responds to %s after a pause', (_, change, errorName) =>
  playTiering(async (scene) => {
    const { world, storage, counts, logged, sleep } = scene
    const { fetch } = setUp(scene)
    storage.readBatches.mockImplementation(() => sleep(10).then(() => Promise.reject(missing)))
    change(scene)
    expect([await fetch([0]), Math.round(world.nowMs), counts.fetchErrors]).toEqual([
      [errorName],
      100,
      Number(errorName !== 'OFFSET_OUT_OF_RANGE'),
    ])
    expect(logged).toMatchObject(
      errorName === 'UNKNOWN_SERVER_ERROR' ? [{ topic: 'orders', partition: 0, error: missing }] : [],
    )
  }),
)

it('returns nothing above the high watermark, or that was deleted during the read', () =>
  playTiering(async (scene) => {
    const { log, storage, sleep } = scene
    const { fetch } = setUp(scene)
    log.highWatermark = 1
    expect([await fetch([0, 1]), storage.readBatches.mock.calls.length]).toEqual([[[0], []], 2])
    const fetching = fetch([0])
    await sleep(5)
    log.servedStartOffset = 1
    expect(await fetching).toEqual(['OFFSET_OUT_OF_RANGE'])
  }))

it('continues in the local log after a gap, also if that segment leaves the disk meanwhile', () =>
  playTiering(async (scene) => {
    const { remote, log, storage, add } = scene
    const { fetch } = setUp(scene)
    const gap = { bytes: new Uint8Array(0), isAtEnd: true }
    const found = {
      errorName: 'NONE',
      chunks: [batchAt(31, 0)],
      sizeBytes: 100,
      release: vi.fn(() => found.chunks[0].fill(0)),
    }
    storage.readBatches.mockResolvedValueOnce(gap).mockResolvedValueOnce(gap).mockResolvedValueOnce(gap)
    remote.partition.isRemote = (offset) => offset < log.logStartOffset
    log.read = vi
      .fn(async () => {
        add(30)
        log.logStartOffset = 40
        return { errorName: 'OFFSET_OUT_OF_RANGE' }
      })
      .mockResolvedValueOnce(found)
      .mockResolvedValueOnce({ errorName: 'KAFKA_STORAGE_ERROR' })
    expect([await fetch([25]), await fetch([25]), await fetch([25])]).toEqual([
      [[31]],
      ['KAFKA_STORAGE_ERROR'],
      [[30, 31]],
    ])
    expect(found.release).toHaveBeenCalledOnce()
  }))

it.each([
  [undefined, 3_000],
  [1, 1],
])('gives up a lookup with the timeout %s, and serves local ones despite a full queue', (timeoutMs, elapsedMs) =>
  playTiering(async (scene) => {
    const { world, node, context, remote, log, config, add } = scene
    const { requests } = setUp(scene, 9_000)
    const waiting = () => context.metrics.samplesOf(tieringMetrics.waitingRequests.name)[1]
    const finding = requests.findOffset(remote, { timestampMs: 0, timeoutMs })
    expect(waiting()).toMatchObject({ value: 1, labels: { delayed_operation: 'RemoteListOffsets' } })
    await expect(finding).rejects.toMatchObject({ errorName: 'REQUEST_TIMED_OUT' })
    expect([Math.round(world.nowMs), waiting().value, node.metric(tieringMetrics.expiredLookups.name)]).toEqual([
      elapsedMs,
      0,
      1,
    ])
    config.remoteLogReaderMaxPendingTasks = 0
    for (const timestampMs of [0, -3])
      await expect(requests.findOffset(remote, { timestampMs })).rejects.toMatchObject({
        errorName: 'REPLICA_NOT_AVAILABLE',
      })
    expect(await requests.findOffset(remote, { timestampMs: 21 })).toEqual({ offset: 33 })
    log.servedStartOffset = 30
    add(30)
    expect(await requests.findOffset(remote, { timestampMs: 0 })).toEqual({ offset: 33 })
  }),
)

it('searches the store for a time whose segment leaves the disk during the lookup', () =>
  playTiering(async (scene) => {
    const { remote, log, storage, add } = scene
    const { requests } = setUp(scene)
    log.offsetForTimestamp.mockImplementationOnce(async () => {
      add(30)
      log.logStartOffset = 40
    })
    storage.findTimestamp.mockRejectedValueOnce(missing)
    expect(await requests.findOffset(remote, { timestampMs: 25 })).toMatchObject({ offset: 30 })
  }))

it('finds the largest timestamp among the records that are neither deleted nor replaced', () =>
  playTiering(async (scene) => {
    const { remote, log, storage } = scene
    const { requests } = setUp(scene)
    const findMax = () => requests.findOffset(remote, { timestampMs: -3 })
    log.offsetForMaxTimestamp
      .mockResolvedValueOnce({ offset: 35, timestampMs: 20 })
      .mockResolvedValueOnce({ offset: 35, timestampMs: 19 })
    expect([await findMax(), await findMax(), await findMax(), storage.findTimestamp.mock.calls.length]).toMatchObject([
      { offset: 35 },
      { offset: 20 },
      { offset: 20 },
      2,
    ])
    log.servedStartOffset = 21
    log.epochs.push({ epoch: 3, startOffset: 25 })
    storage.findTimestamp.mockResolvedValue({ offset: 25, timestampMs: 20 })
    storage.readBatches
      .mockResolvedValueOnce({ bytes: batchAt(20, 19, 5), nextOffset: 22 })
      .mockResolvedValueOnce({ bytes: Buffer.concat([batchAt(22, 8, 8, 2), batchAt(25, 20)]), nextOffset: 26 })
    expect(await findMax()).toEqual({ offset: 22, timestampMs: 8, leaderEpoch: 1 })
    expect(storage.readBatches.mock.calls.map(([, options]) => options)).toMatchObject([
      { offset: 21, minOneBatch: true },
      { offset: 22 },
    ])
    expect(await requests.findOffset(remote, { timestampMs: 20 })).toEqual({ offset: 33 })
  }))

it.each([
  [0, 3, 4],
  [1, 0, 4],
  [3, 6, 7],
  [6, 9, 10],
  [8, 9, 10],
  [0, 4, undefined],
  [0, -1, undefined],
])(
  'from offset %i, with a transaction that is open since %i, searches later aborts up to %s',
  (offset, currentTxnFirstOffset, toOffset) =>
    playTiering(async (scene) => {
      const { remote, log, storage } = scene
      setUp(scene)
      const producerSnapshot = encodeProducerSnapshot(
        [
          {
            producerId: 7,
            producerEpoch: 0,
            lastTimestamp: 0,
            coordinatorEpoch: 0,
            batches: [],
            currentTxnFirstOffset,
          },
        ],
        1,
      )
      const indexes = {
        producerSnapshot,
        offset: Buffer.from('000000010000006400000004000001900000000700000200', 'hex'),
      }
      storage.fetchIndex = vi.fn(async (_, kind) => indexes[kind])
      log.abortedIn = async (...range) => [range]
      const read = await readRemote({ storage }, remote, {
        offset,
        maxBytes: 200,
        minOneBatch: true,
        upTo: 'last-stable',
      })
      expect(read.abortedTransactions).toEqual(toOffset === undefined ? [] : [[30, toOffset]])
      expect(storage.fetchIndex).toHaveBeenCalledTimes(offset === 8 ? 1 : 2)
    }),
)

it('loads the metadata before it reads, and reports that it is unavailable if that takes too long', () =>
  playTiering(async (scene) => {
    const { fetch } = setUp(scene)
    const { metadata, storage, world, sleep } = scene
    Object.assign(metadata, { isLoaded: () => world.nowMs > 600, refresh: () => sleep(700) })
    expect([await fetch([0]), storage.readBatches.mock.calls.length]).toEqual([['REPLICA_NOT_AVAILABLE'], 0])
    expect(await fetch([0])).toEqual([[0, 1]])
  }))

it('does not retry an outage, and shares its error', () =>
  playTiering(async (scene) => {
    const { fetch } = setUp(scene)
    scene.storage.readBatches.mockRejectedValueOnce(new RemoteStorageError('unavailable', 'away'))
    scene.context.checks.isLeader = async () => false
    expect(await Promise.all([fetch([0]), fetch([0])])).toEqual(Array(2).fill(['UNKNOWN_SERVER_ERROR']))
  }))

it('collects the aborts of later segments, but not those after a divergence, and rejects a damaged index', () =>
  playTiering(async (scene) => {
    const { storage, remote, log, add } = scene
    setUp(scene)
    add(10, { isTxnIndexEmpty: false })
    add(15, { epoch: 3, endOffset: 29 })
    log.epochs.push({ epoch: 3, startOffset: 15 })
    log.abortedIn = async () => [{ producerId: 9 }]
    const abortAt = (offset) => Buffer.alloc(34).fill(offset, 9, 10).fill(offset, 25, 26)
    const indexes = { transaction: Buffer.concat([abortAt(12), abortAt(17)]), producerSnapshot: new Uint8Array(3) }
    storage.fetchIndex = async (_, kind) => indexes[kind]
    const read = () =>
      readRemote({ storage }, remote, { offset: 9, maxBytes: 100, minOneBatch: true, upTo: 'last-stable' })
    expect((await read()).abortedTransactions).toMatchObject([{ producerId: 12 }, { producerId: 9 }])
    indexes.transaction = Buffer.alloc(34, 1)
    await expect(read()).rejects.toMatchObject({ kind: 'corrupt' })
  }))

it('does not serve aborted records as committed if their transaction index is lost', () =>
  playTiering(async (scene) => {
    const { storage, remote } = scene
    setUp(scene)
    const producer = { producerId: 7, producerEpoch: 0, partitionLeaderEpoch: 1 }
    const builder = new RecordBatchBuilder({ ...producer, baseOffset: 8, baseSequence: 0, isTransactional: true })
    builder.append(1, null, new Uint8Array(32))
    const marker = endTransactionBatch({
      ...producer,
      baseOffset: 9,
      result: 'ABORT',
      coordinatorEpoch: 0,
      timestampMs: 1,
    })
    const stored = [builder.buildSync(), marker]
    storage.readBatches = async (_, { offset, maxBytes }) => ({
      bytes: Buffer.concat(stored.slice(offset - 8, maxBytes > 1 ? 2 : 1)),
    })
    storage.fetchIndex = async () => encodeProducerSnapshot([], 0)
    for (const maxBytes of [1, 999]) {
      const read = await readRemote({ storage }, remote, {
        offset: 8,
        maxBytes,
        minOneBatch: true,
        upTo: 'last-stable',
      })
      expect(read.abortedTransactions).toMatchObject([{ producerId: 7, firstOffset: 8 }])
    }
    expect(scene.logged[0]).toMatchObject({ level: 'warn', topic: 'orders', markerOffset: 9 })
  }))

it('does not use a late read that exceeds the limit of its partition, or a shared one that is empty', () =>
  playTiering(async (scene) => {
    const { fetch } = setUp(scene, 700)
    const refresh = vi.spyOn(scene.metadata, 'refresh')
    await fetch([10])
    await scene.sleep(1_000)
    expect(await fetch([0, 1, 10], { maxBytes: 200, partitionBytes: 100 })).toEqual([[], [], []])
    scene.config.remoteFetchMaxWaitMs = 2_000
    expect(await Promise.all([fetch([30, 20], { partitionBytes: 50 }), fetch([20])])).toEqual([[[30], []], [[20, 21]]])
    expect(refresh).not.toHaveBeenCalled()
  }))

it.each([
  ['gone', 30],
  ['missing from truncated metadata', 0],
  ['unmatched, because the leader epochs were lost during the read', 0],
])('starts a log whose segments are %s at %i', (reason, startOffset) =>
  playTiering(async (scene) => {
    const { storage, metadata, log } = scene
    const { fetch } = setUp(scene)
    storage.readBatches = async () => {
      if (reason.startsWith('unmatched'))
        Object.assign(log, { areRemoteEpochsLost: true, epochs: [{ epoch: 5, startOffset: 30 }] })
      else Object.assign(metadata, { segmentsOf: () => undefined, mayLackRecords: () => reason !== 'gone' })
      throw missing
    }
    expect(await fetch([0])).toEqual([startOffset > 0 ? 'OFFSET_OUT_OF_RANGE' : 'UNKNOWN_SERVER_ERROR'])
    expect(log.servedStartOffset).toBe(startOffset)
  }),
)
