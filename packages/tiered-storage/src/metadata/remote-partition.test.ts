// @ts-nocheck

import { expect, it } from 'vitest'
import { planRestore } from '../recovery/restore-plan.ts'
import { findStoredSegments } from '../recovery/stored-topics.ts'
import { FIRST_TIMESTAMP_MS, openTestStorage, orders, testSegment } from '../testing/test-segments.ts'
import { changeState, decodeRemoteMetadata, encodeRemoteMetadata } from './events.ts'
import { cutEpochs, isInLineage } from './lineage.ts'
import { RemoteMetadata } from './remote-metadata.ts'
import { RemotePartition } from './remote-partition.ts'
import { SEGMENT_STATES } from './remote-segment.ts'

const epochsOf = (starts) =>
  Object.entries(starts).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }))
const segmentOf = (first, last, fields = {}) => ({ ...testSegment(first, last).segment, ...fields })
const by = { brokerId: 9, nowMs: 77 }

it('filters segments, and lists copies of one range in the order of their arrival, also after a reload', () => {
  const all = [
    segmentOf(30, 30),
    segmentOf(0, 29, { isTxnIndexEmpty: false }),
    segmentOf(0, 9, { state: 'copy-started' }),
    segmentOf(0, 9),
  ]
  const first = new RemotePartition(orders)
  for (const segment of all.slice(0, 3)) first.add(segment)
  const partition = new RemotePartition(orders, first.content)
  expect([all[3], all[1], segmentOf(5, 6, { state: 'delete-finished' })].map((one) => partition.add(one))).toEqual([
    true,
    false,
    false,
  ])
  const filters = [
    {},
    { isUnfinished: true },
    { hasAborts: true },
    { fromOffset: 29 },
    { fromTimestampMs: FIRST_TIMESTAMP_MS + 30 },
  ]
  expect(
    filters.map((filter) =>
      Array.from(partition.segments(filter), ({ id }) => all.findIndex((one) => one.id === id)).join(''),
    ),
  ).toEqual(['1230', '2', '1', '10', '0'])
  expect([0, 9, 29, 30, 31].map((offset) => partition.find(0, offset))).toEqual([
    all[3],
    all[3],
    all[1],
    all[0],
    undefined,
  ])
  expect([partition.highestOffset(0), partition.finishedCount]).toEqual([30, 3])
})

it.each([
  ['copy-started', [false, true, true, false]],
  ['copy-finished', [false, false, true, false]],
  ['delete-started', [false, false, true, true]],
])('allows only forward transitions from %s', (state, allowed) => {
  const segment = segmentOf(0, 9, { state, customMetadata: Uint8Array.of(1) })
  for (const [index, next] of SEGMENT_STATES.entries()) {
    const metadata = new RemoteMetadata()
    const update = changeState({ ...segment, customMetadata: null }, next, by)
    expect(
      [update, { type: 'segment', segment }, update].map((event, offset) =>
        metadata.apply(decodeRemoteMetadata(encodeRemoteMetadata(event)), offset),
      ),
    ).toEqual([false, true, allowed[index]])
    const changed =
      next === 'delete-finished' ? undefined : { ...segment, state: next, brokerId: 9, eventTimestampMs: 77 }
    expect([metadata.nextOffset, metadata.partition(orders).get(segment.id)]).toEqual([
      3,
      allowed[index] ? changed : segment,
    ])
  }
})

it('forgets a partition only when its deletion has finished', () => {
  const metadata = new RemoteMetadata(0, [new RemotePartition(orders)])
  for (const state of [0, 1, 2]) {
    const event = { type: 'partition-delete', partition: orders, brokerId: 1, eventTimestampMs: 5, state }
    expect(decodeRemoteMetadata(encodeRemoteMetadata(event))).toEqual(event)
    expect([metadata.apply(event, state), metadata.partition(orders) === undefined]).toEqual([state === 2, state === 2])
  }
})

it('accepts the smallest segment, sorts its epochs, and rejects invalid records', () => {
  const encode = (fields) => encodeRemoteMetadata({ type: 'segment', segment: segmentOf(0, 0, fields) })
  expect(
    decodeRemoteMetadata(encode({ sizeBytes: 0, epochs: epochsOf({ 1: 0, 2: 0 }).reverse() })).segment.epochs,
  ).toEqual(epochsOf({ 1: 0, 2: 0 }))
  for (const bytes of [
    ...[{ startOffset: -1 }, { startOffset: 1 }, { sizeBytes: -1 }, { epochs: [] }, { state: 'other' }].map(encode),
    encode().fill(2, 0, 1),
    encode().fill(3, 1, 2),
  ])
    expect(() => decodeRemoteMetadata(bytes)).toThrow(
      expect.objectContaining({ kind: 'corrupt', cause: expect.any(RangeError) }),
    )
})

it.each([
  [{ 1: 0, 3: 15 }, 20, true],
  [{ 1: 0, 3: 15, 4: 25 }, 19, false],
  [{ 1: 12, 2: 15, 3: 15, 4: 20 }, 30, true],
  [{ 1: 0, 3: 15, 4: 19 }, 30, false],
  [{ 0: 0, 1: 10, 3: 15 }, 30, true],
  [{ 0: 0, 1: 11, 3: 15 }, 30, false],
  [{ 1: 0, 3: 14 }, 30, false],
  [{ 1: 0, 2: 15 }, 30, false],
  [{ 3: 17 }, 30, true],
  [{ 4: 25 }, 30, false],
  [{}, 30, false],
])('compares a segment with the epochs %j of a log that ends at %i', (starts, logEndOffset, expected) => {
  expect(
    isInLineage(segmentOf(10, 19, { epochs: epochsOf({ 1: 10, 3: 15 }) }), { epochs: epochsOf(starts), logEndOffset }),
  ).toBe(expected)
})

it('plans a restore with the epochs of a gap, and a single record at either end', async () => {
  const storage = await openTestStorage()
  const epochs = epochsOf({ 1: 0, 2: 19, 3: 20, 4: 30 })
  const copies = [
    [30, 30],
    [20, 29],
    [20, 25],
    [2, 9],
    [0, 1],
  ].map((range) => testSegment(...range, { epochs }))
  for (const { segment, data } of copies) await storage.copySegment(segment, data)
  const plan = async () => planRestore(storage, orders, await findStoredSegments(storage, orders))
  expect(await plan()).toMatchObject({ startOffset: 0, highestEpoch: 4 })
  await storage.savePartition({
    partition: orders,
    partitionCount: 4,
    configs: {},
    logStartOffset: 9,
    leaderEpochs: epochsOf({ 1: 0, 6: 40 }),
  })
  expect(await plan()).toMatchObject({
    startOffset: 9,
    endOffset: 31,
    highestEpoch: 6,
    epochs: epochsOf({ 1: 9, 2: 19, 3: 20, 4: 30 }),
    gaps: [{ first: 10, last: 19 }],
    segments: [
      { endOffset: 19, epochs: epochsOf({ 1: 2, 2: 19 }), brokerId: -1 },
      { endOffset: 25 },
      { endOffset: 29 },
      { endOffset: 30 },
    ],
  })
})

it('cuts epochs to a range, without those that end at its start', () => {
  expect(cutEpochs(epochsOf({ 1: 0, 2: 10, 3: 19, 4: 20 }), 10, 19)).toEqual(epochsOf({ 2: 10, 3: 19 }))
})

it('grows and shrinks its memory in few steps, and keeps it in proportion to the segments', () => {
  const partition = new RemotePartition(orders)
  const all = Array.from({ length: 200 }, (_, offset) =>
    segmentOf(offset, offset, { state: 'delete-started', customMetadata: Uint8Array.of(offset) }),
  )
  const buffers = new Set()
  const check = () => {
    for (const { buffer } of [partition.content.rows, partition.content.extras]) {
      buffers.add(buffer)
      expect(buffer.byteLength).toBeLessThanOrEqual(300 * partition.segmentCount + 74)
    }
  }
  for (const segment of all) {
    partition.add(segment)
    check()
  }
  for (const segment of all) {
    expect(partition.get(segment.id)).toEqual(segment)
    partition.update(changeState(segment, 'delete-finished', by))
    check()
  }
  expect(buffers.size).toBeLessThan(60)
})
