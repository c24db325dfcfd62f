// @ts-nocheck

import { endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { RemoteStorageError } from './errors.ts'
import { parseChunkIndex, variableChunkIndex } from './layouts/aiven/chunk-index.ts'
import { encodeCustomMetadata } from './layouts/aiven/custom-metadata.ts'
import { withContentSize } from './layouts/aiven/zstd-chunk.ts'
import { RemoteMetadata } from './metadata/remote-metadata.ts'
import { BORROWED_BROKER_ID } from './metadata/remote-segment.ts'
import { findIndexDamage } from './reading/index-search.ts'
import { ClusterSnapshot } from './recovery/cluster-snapshot.ts'
import { planRestore, readPartitionInfo } from './recovery/restore-plan.ts'
import { findStoredSegments, findStoredTopics } from './recovery/stored-topics.ts'
import { verifyRemoteStorage } from './recovery/verify.ts'
import { LOCAL_CLASS } from './settings/parse-settings.ts'
import {
  FIRST_TIMESTAMP_MS,
  openTestStorage,
  orders,
  readerOf,
  readToEnd,
  testPlatform,
  testSegment,
} from './testing/test-segments.ts'

const LOCAL = { 'remote.log.storage.manager.class.name': LOCAL_CLASS }
const corrupt = (text = '') => ({ kind: 'corrupt', message: expect.stringContaining(text) })
const info = {
  partition: orders,
  partitionCount: 4,
  configs: { b: '1', a: '2' },
  logStartOffset: 0,
  leaderEpochs: [{ epoch: 0, startOffset: 0 }],
}
async function setUp(settings) {
  const storage = await openTestStorage(settings)
  const copy = testSegment(10, 29, {
    epochs: [
      { epoch: 1, startOffset: 0 },
      { epoch: 2, startOffset: 20 },
    ],
  })
  await storage.copySegment(copy.segment, copy.data)
  const { objects } = storage
  const change = async (suffix, edit) => {
    const key = [...objects.objects.keys()].find((one) => one.endsWith(suffix))
    await objects.put(key, Buffer.from(edit(Buffer.from(await objects.get(key)))))
  }
  return { ...copy, storage, objects, change }
}
const setField = (path, value) => (bytes) => {
  const json = JSON.parse(bytes)
  const names = path.split('.')
  names.slice(0, -1).reduce((inner, name) => inner[name], json)[names.at(-1)] = value
  return JSON.stringify(json)
}
function verify(storage, segments, range = {}, options = { isDeep: true }) {
  const metadata = new RemoteMetadata()
  for (const segment of segments) metadata.apply({ type: 'segment', segment }, 0)
  return verifyRemoteStorage(
    storage,
    {
      readMetadata: async () => metadata,
      readRanges: async () => [{ ...orders, startOffset: 10, localStartOffset: 30, ...range }],
    },
    options,
  )
}

it.each([
  [{}, {}],
  [{ 'compression.enabled': 'true', 'chunk.size': '1000', 'key.prefix': 'p/' }, {}],
  [LOCAL, { brokerId: -1, eventTimestampMs: 0 }],
])('describes, lists and searches a segment from its objects alone, with %j', async (settings, unknown) => {
  const { storage, segment, objects, log } = await setUp(settings)
  await storage.savePartition({ ...info, partition: { ...orders, topic: `${orders.topic}-eu` } })
  const names = await findStoredSegments(storage, orders)
  expect(await Promise.all(names.map((name) => storage.layout.describe(name)))).toEqual([{ ...segment, ...unknown }])
  const own = storage.layout.keysOf(segment).flatMap((key) => objects.objects.get(key) ?? [])
  own[1].modifiedMs = 7
  expect(await findStoredTopics(storage, orders.topic)).toEqual([
    {
      topic: orders.topic,
      topicId: orders.topicId,
      partitions: new Map([[3, names]]),
      lastWriteMs: 7,
      storedBytes: own.reduce((sum, { bytes }) => sum + bytes.length, 0),
    },
  ])
  expect((await findStoredTopics(storage)).map(({ topic }) => topic)).toEqual([orders.topic, `${orders.topic}-eu`])
  expect(await verify(storage, [segment], {}, { topic: orders.topic, isDeep: true })).toEqual({
    segmentCount: 1,
    objectCount: own.length,
    findings: [],
  })
  expect((await verify(storage, [segment], {}, { topic: 'other' })).segmentCount).toBe(0)
  for (let offset = 10; offset <= 30; offset += 1)
    expect((await storage.findTimestamp(segment, FIRST_TIMESTAMP_MS + offset, 13))?.offset).toBe(
      offset < 30 ? Math.max(offset, 13) : undefined,
    )
  expect([await storage.read(segment, 990, 9_999), await storage.read(segment, 9_999, 1)]).toEqual([
    log.subarray(990),
    new Uint8Array(0),
  ])
  expect(storage.cachedBytes).toBeGreaterThan(log.length + 5 * 400)
  await storage.deleteSegment(segment)
  expect(storage.cachedBytes).toBe(0)
  await expect(storage.fetchIndex(segment, 'offset')).rejects.toMatchObject({ kind: 'not-found' })
  await expect(storage.layout.describe(segment)).rejects.toMatchObject({ kind: 'not-found' })
})

it.each([
  ['version', '2'],
  ['compression', 1],
  ['segmentIndexes.offset', null],
  ['segmentIndexes.offset.position', -1],
  ['segmentIndexes.offset.size', 2 ** 31],
  ['encryption', { aad: '' }],
  ['encryption', { dataKey: '' }],
  ['chunkIndex.originalChunkSize', 0],
  ['chunkIndex.originalChunkSize', 1.5],
  ['chunkIndex.originalFileSize', -1],
  ['chunkIndex.transformedChunkSize', '1'],
  ['chunkIndex.finalTransformedChunkSize', -1],
  ['remoteLogSegmentMetadata', undefined],
  ...Object.entries({ startOffset: 11, endOffset: 9, brokerId: 'a', maxTimestampMs: 0.5, segmentLeaderEpochs: {} }).map(
    ([name, value]) => [`remoteLogSegmentMetadata.${name}`, value],
  ),
])('rejects a manifest whose %s is %j', async (path, value) => {
  const { storage, segment, change } = await setUp()
  await change('manifest', setField(path, value))
  await expect(storage.layout.describe(segment)).rejects.toMatchObject(corrupt('.rsm-manifest'))
  expect(await planRestore(storage, orders, [segment])).toMatchObject({
    startOffset: 0,
    endOffset: 0,
    highestEpoch: -1,
    epochs: [],
    damage: [expect.any(String)],
  })
})

it('reads a segment again once its manifest is repaired', async () => {
  const { storage, segment, change, log } = await setUp()
  await change('manifest', setField('chunkIndex.originalFileSize', 5))
  await expect(readToEnd(storage, segment)).rejects.toMatchObject(corrupt('describes 5 bytes'))
  await change('manifest', setField('chunkIndex.originalFileSize', log.length))
  await change('manifest', setField('remoteLogSegmentMetadata.txnIdxEmpty', undefined))
  expect([(await readToEnd(storage, segment)).length, await storage.layout.describe(segment)]).toEqual([
    log.length,
    segment,
  ])
  expect(() => storage.layout.keysOf({ ...segment, customMetadata: Uint8Array.of(9) })).toThrow(
    expect.objectContaining({ ...corrupt('custom metadata'), cause: expect.any(Error) }),
  )
  expect(storage.layout.keysOf({ ...segment, customMetadata: new Uint8Array(0) })).toEqual(
    storage.layout.keysOf(segment),
  )
})

it.each([
  ['.log', (bytes) => bytes.subarray(1), 'bytes instead of'],
  ['.log', (bytes) => bytes.fill(9, 7, 8), 'has offset 9, but only 10 to 29'],
  ['.log', (bytes) => bytes.fill(29, 7, 8), 'has offset 29'],
  ['.log', (bytes) => bytes.fill(11, 182, 183), 'at byte 175 has offset 11'],
  ['.log', (bytes) => bytes.fill(0, 183, 187), 'at byte 175 has an invalid header'],
  ['.log', (bytes) => bytes.fill(1, bytes.length - 1), 'checksum'],
  ['.index', (bytes) => bytes.subarray(1), 'not a multiple of 8'],
  ['.index', (bytes) => bytes.fill(20, 11, 12), 'entry at byte 8'],
  ['.index', (bytes) => bytes.fill(0, 12, 16), 'entry at byte 8'],
  ['.index', (bytes) => bytes.fill(1, 4, 8), 'entry at byte 0'],
  ['.timeindex', (bytes) => bytes.fill(0, 12, 20), 'entry at byte 12'],
  ['.timeindex', (bytes) => bytes.fill(20, 23, 24), 'entry at byte 12'],
  ['.snapshot', (bytes) => bytes.fill(1, 3, 4), 'producer snapshot is invalid'],
  ['checkpoint', () => 'x', 'leader epochs are invalid'],
])('finds damage in %s (%#)', async (suffix, edit, text) => {
  const { storage, segment, change } = await setUp(LOCAL)
  await change(suffix, edit)
  expect((await verify(storage, [segment], {}, {})).findings).toHaveLength(Number(text === 'bytes instead of'))
  expect((await verify(storage, [segment])).findings).toMatchObject([
    { problem: 'corrupt', detail: expect.stringContaining(text) },
  ])
})

it.each([
  [-1, 'middle of a batch'],
  [200, 'ends before byte 1225'],
])('does not restore a log that is cut at %i', async (end, text) => {
  const { storage, segment, change } = await setUp(LOCAL)
  await change('.log', (bytes) => bytes.subarray(0, end))
  await expect(storage.layout.describe(segment)).rejects.toMatchObject(corrupt(text))
  await expect(readToEnd(storage, segment)).rejects.toMatchObject(corrupt('ends before byte 1750'))
})

it.each([
  [0, 10, true],
  [0, 29, true],
  [1, 10, false],
  [0, 9, false],
  [0, 30, false],
])('accepts an aborted transaction of version %i that ends at %i: %s', (version, lastOffset, isValid) => {
  const index = Buffer.alloc(34).fill(version, 1, 2).fill(7, 2, 10).fill(lastOffset, 25, 26)
  expect(findIndexDamage(index, 'transaction', { startOffset: 10, endOffset: 29 }) === undefined).toBe(isValid)
})

it.each([
  [5, 31, ['5 to 9', '30 to 30']],
  [5, 8, ['5 to 7']],
  [5, 5, []],
  [29, 30, []],
])('between %i and %i, finds the gaps %j', async (startOffset, localStartOffset, gaps) => {
  const { storage, segment } = await setUp()
  const unfinished = { ...testSegment(0, 9).segment, state: 'copy-started' }
  expect((await verify(storage, [segment, unfinished], { startOffset, localStartOffset })).findings).toMatchObject(
    gaps.map((gap) => ({ problem: 'gap', detail: `no segment has the offsets ${gap}` })),
  )
})

it('does not take an outage for damage or for a missing object', async () => {
  const { storage, segment, objects } = await setUp(LOCAL)
  const outage = new RemoteStorageError('unavailable', 'away')
  const get = objects.get.bind(objects)
  objects.get = (key, range) => (key.endsWith('.txnindex') ? Promise.reject(outage) : get(key, range))
  await expect(verify(storage, [segment])).rejects.toBe(outage)
  await expect(planRestore(storage, orders, [segment])).rejects.toBe(outage)
  const remove = vi.spyOn(objects, 'delete').mockResolvedValueOnce().mockRejectedValueOnce(outage)
  await expect(storage.deleteSegment(segment)).rejects.toBe(outage)
  expect(remove).toHaveBeenCalledTimes(7)
})

it.each([
  ['version', 2],
  ['logStartOffset', -1],
  ['partitionCount', 1.5],
  ['leaderEpochs', [{}]],
  ['configs', { a: 1 }],
])('rejects a description of a partition whose %s is %j', async (path, value) => {
  const { storage, change } = await setUp()
  await storage.savePartition(info)
  expect(await readPartitionInfo(storage, orders)).toEqual(info)
  await change('.json', setField(path, value))
  await expect(readPartitionInfo(storage, orders)).rejects.toMatchObject({
    ...corrupt(),
    cause: expect.any(RangeError),
  })
})

it('writes a description only if the stored one may differ', async () => {
  const { storage, objects } = await setUp()
  const put = vi.spyOn(objects, 'put')
  await storage.savePartition(info)
  await storage.savePartition({ ...info, configs: { a: '2', b: '1' } })
  put.mockRejectedValueOnce(new Error('no response'))
  await expect(storage.savePartition({ ...info, logStartOffset: 5 })).rejects.toThrow('no response')
  await storage.savePartition(info)
  await storage.deletePartition(orders)
  await storage.savePartition(info)
  expect(put).toHaveBeenCalledTimes(4)
})

it('fails its check on wrong bytes, and leaves no object after a check or probe', async () => {
  const storage = await openTestStorage()
  const get = vi.spyOn(storage.objects, 'get').mockResolvedValue(new Uint8Array(8))
  await expect(storage.check(7)).rejects.toMatchObject({
    ...corrupt('failed the read check: a range of ottla-check-7'),
    cause: expect.any(Error),
  })
  get.mockRejectedValue(new Error('odd'))
  await expect(storage.check()).rejects.toMatchObject({ kind: 'unavailable' })
  await storage.probe(7)
  expect(storage.objects.objects.size).toBe(0)
})

it('rejects a local segment that is shorter than its size', async () => {
  const { storage, segment, data, log } = await setUp({ 'upload.rate.limit.bytes.per.second': '1000000000' })
  await expect(storage.copySegment(segment, { ...data, log: readerOf(log.subarray(0, 9)) })).rejects.toThrow(
    'ends at byte 9 of 1750',
  )
})

it.each([
  [2, 22, 0, true],
  [2, 22, 1, false],
  [1, 17, 1, false],
  [1, 22, 1, true],
])('with magic %i and byte %i set to %i, the heuristic compresses: %s', async (magic, position, codec, compression) => {
  const { storage, segment, data, log, objects } = await setUp({
    'compression.enabled': 'true',
    'compression.heuristic.enabled': 'true',
  })
  Object.assign(log, { 16: magic, 17: 8, [position]: codec })
  await storage.copySegment(segment, data)
  expect(JSON.parse(Buffer.from(await objects.get(storage.layout.keysOf(segment)[0])))).toMatchObject({ compression })
})

it.each([[[]], [[7]], [[7, 3]], [[5, 261, 1]], [[70_000, 5, 5, 2 ** 30, 9]]])(
  'finds compressed chunks of %j bytes',
  async (sizes) => {
    const json = await variableChunkIndex(10, 10 * sizes.length, sizes)
    const { positionOf } = await parseChunkIndex(json)
    expect(sizes.map((_, chunk) => positionOf(chunk + 1) - positionOf(chunk))).toEqual(sizes)
    await expect(parseChunkIndex({ ...json, originalFileSize: 99 })).rejects.toThrow('does not have 10 chunks')
  },
)

it("adds the content size that Aiven's reader needs to a zstd frame", () => {
  const sized = withContentSize(Buffer.from('28b52ffd0458aabb', 'hex'), 258)
  expect(Buffer.from(sized).toString('hex')).toBe('28b52ffd845802010000aabb')
  expect(withContentSize(sized, 258)).toBe(sized)
})

it.each([
  ['"version":1', '"version":2', corrupt('version 2')],
  ['[]', '{}', corrupt('checksum')],
  ['{', '', corrupt()],
  ['{', '{"encryption":{},', { kind: 'settings' }],
])('rejects a part of a cluster snapshot with %s changed to %s', async (old, text, error) => {
  const { storage, change } = await setUp()
  const snapshot = new ClusterSnapshot(storage, orders.topicId)
  await snapshot.write({ ...testPlatform(), signal: new AbortController().signal }, 'offsets-0', [])
  expect([
    await snapshot.read('offsets-0'),
    await snapshot.read('metadata'),
    await ClusterSnapshot.list(storage),
  ]).toMatchObject([{ content: [] }, undefined, []])
  await change('offsets-0', (bytes) => String(bytes).replace(old, text))
  await expect(snapshot.read('offsets-0')).rejects.toMatchObject(error)
})

it.each(['.indexes', '.log'])('verifies the size of %s', async (suffix) => {
  const { storage, segment, change } = await setUp()
  await change(suffix, (bytes) => bytes.subarray(1))
  expect((await verify(storage, [segment], {}, {})).findings).toMatchObject([{ problem: 'corrupt' }])
})

it('follows the name in the custom metadata', async () => {
  const { storage, segment } = await setUp({ 'key.prefix': 'p/' })
  const customMetadata = encodeCustomMetadata(['OBJECT_KEY'], { name: 'other' })
  expect(storage.layout.keysOf({ ...segment, customMetadata })).toContain('p/other.log')
})

it('names a compressed chunk that is damaged', async () => {
  const { storage, segment, change } = await setUp({ 'compression.enabled': 'true' })
  await change('.log', (bytes) => bytes.fill(0, 0, 4))
  await expect(readToEnd(storage, segment)).rejects.toMatchObject(corrupt('chunk 0 cannot be decoded'))
})

it('reports neither the expired segments nor the unknown objects of a store that it only borrows', async () => {
  const { storage } = await setUp()
  const borrowed = { ...testSegment(0, 9).segment, brokerId: BORROWED_BROKER_ID }
  for (const range of [{ localStartOffset: 10 }, { partition: 0, localStartOffset: 10 }]) {
    expect(await verify(storage, [borrowed], range)).toMatchObject({ segmentCount: 0, findings: [] })
  }
})

it('accepts a segment with empty indexes, and reports only the description of a deleted topic', async () => {
  const storage = await openTestStorage(LOCAL)
  const { segment, data } = testSegment(10, 11)
  await storage.copySegment(segment, { ...data, producerSnapshot: new Uint8Array(0) })
  expect(await storage.layout.describe(segment)).toMatchObject({
    endOffset: 11,
    maxTimestampMs: segment.maxTimestampMs,
  })
  for (const topicId of [orders.topicId, segment.id])
    await storage.savePartition({ ...info, partition: { ...orders, topicId } })
  expect((await verify(storage, [segment], { localStartOffset: 12 })).findings).toMatchObject([
    { problem: 'orphan', detail: expect.stringContaining(`${segment.id}/3.json`) },
  ])
})

it('restores a segment only up to an epoch that the latest leader does not know', async () => {
  const { storage, segment } = await setUp()
  const latest = testSegment(20, 23, {
    epochs: [
      { epoch: 1, startOffset: 0 },
      { epoch: 3, startOffset: 20 },
    ],
  })
  await storage.copySegment(latest.segment, latest.data)
  expect(await planRestore(storage, orders, [segment, latest.segment])).toMatchObject({
    startOffset: 10,
    endOffset: 24,
    gaps: [],
  })
})

/** Copies a transaction that is longer than one read. The metadata claims a transaction index, but there is none. */
async function copyWithoutTransactionIndex(result, markerProducerId = 7) {
  const storage = await openTestStorage(LOCAL)
  const producer = { producerId: 7, producerEpoch: 0, partitionLeaderEpoch: 0 }
  const builder = new RecordBatchBuilder({ ...producer, baseOffset: 10, baseSequence: 0, isTransactional: true })
  builder.append(FIRST_TIMESTAMP_MS, null, new Uint8Array(1_500_000))
  const marker = { baseOffset: 11, result, coordinatorEpoch: 0, timestampMs: FIRST_TIMESTAMP_MS }
  const log = Buffer.concat([
    builder.buildSync(),
    endTransactionBatch({ ...producer, ...marker, producerId: markerProducerId }),
  ])
  const copy = testSegment(10, 11)
  const segment = { ...copy.segment, sizeBytes: log.length, isTxnIndexEmpty: false }
  await storage.copySegment(segment, { ...copy.data, log: readerOf(log) })
  return { storage, segment }
}

it.each([
  [undefined, [{ problem: 'corrupt', detail: expect.stringContaining('lacks the abort at offset 11') }]],
  [Buffer.alloc(34).fill(7, 9, 10).fill(10, 17, 18).fill(11, 25, 26).fill(12, 33), []],
])('reports a transaction index only if it lacks an abort (%#)', async (index, findings) => {
  const { storage, segment } = await copyWithoutTransactionIndex('ABORT')
  if (index !== undefined) await storage.objects.put(storage.layout.keysOf(segment).at(-1), index)
  expect(await verify(storage, [segment], { localStartOffset: 12 })).toMatchObject({ findings })
})

it.each([
  ['a commit', 'COMMIT', 7],
  ['an abort without records', 'ABORT', 8],
])('needs no transaction index for a segment of Kafka 3 with %s', async (_, result, producerId) => {
  const { storage, segment } = await copyWithoutTransactionIndex(result, producerId)
  expect((await verify(storage, [segment], { localStartOffset: 12 })).findings).toEqual([])
})

it.each([
  ['a gap in its first segment', 0, [{ from: 10, at: 0 }]],
  [
    'an empty first segment',
    0,
    [
      { at: 0, isEmpty: true },
      { from: 10, at: 10 },
    ],
  ],
  ['deleted records', 10, [{ from: 0, at: 0 }]],
])('restores a log with %s before its first leader epoch from offset %i', async (_, startOffset, copies) => {
  const storage = await openTestStorage({})
  const epochs = [{ epoch: 2, startOffset: 10 }]
  const names = []
  for (const { from = 0, at, isEmpty } of copies) {
    const { segment, data } = testSegment(from, isEmpty ? 9 : 15)
    names.push({ ...segment, startOffset: at, ...(isEmpty ? { sizeBytes: 0 } : { epochs }) })
    await storage.copySegment(names.at(-1), { ...data, leaderEpochs: Buffer.from('0\n1\n2 10\n') })
  }
  // The last leader is an older replica, which still knows the epoch of the gap.
  await storage.savePartition({ ...info, leaderEpochs: [...info.leaderEpochs, ...epochs] })
  const plan = await planRestore(storage, orders, names)
  expect(plan).toMatchObject({ startOffset, endOffset: 16, epochs, gaps: [], damage: [] })
  expect(plan.segments.map(({ id }) => id)).toEqual(names.map(({ id }) => id))
})

it.each([
  ['an empty first segment', 0, '0\n1\n2 0\n'],
  ['an empty segment before the first leader epoch', 0, '0\n1\n2 10\n'],
  ['a segment that ends in a gap', 5, '0\n1\n2 0\n'],
])("does not take %s for lost records in LocalTieredStorage's layout", async (_, recordCount, epochs) => {
  const storage = await openTestStorage(LOCAL)
  const [first, second] = [testSegment(0, Math.max(recordCount - 1, 0)), testSegment(10, 15)]
  const none = new Uint8Array(0)
  const gap = { ...first.segment, endOffset: 9, ...(recordCount === 0 && { sizeBytes: 0 }) }
  const leaderEpochs = Buffer.from(epochs)
  await storage.copySegment(gap, { ...first.data, offsetIndex: none, leaderEpochs, endsInGap: true })
  await storage.copySegment(second.segment, { ...second.data, leaderEpochs })
  const plan = await planRestore(storage, orders, [gap, second.segment])
  expect(plan).toMatchObject({ startOffset: 0, endOffset: 16, gaps: [], damage: [] })
  await storage.objects.put(storage.layout.keysOf(gap)[1], Buffer.from('nine'))
  expect((await planRestore(storage, orders, [gap, second.segment])).damage).toHaveLength(1)
  await storage.deleteSegment(gap)
  await expect(storage.objects.get(storage.layout.keysOf(gap)[1])).rejects.toMatchObject({ kind: 'not-found' })
})
