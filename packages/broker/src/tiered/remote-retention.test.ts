// @ts-nocheck

import { expect, it } from 'vitest'
import { playTiering } from '../testing/tiering-scene.ts'
import { findEarliestPending, findLatestTiered } from './reads/remote-lookups.ts'
import { RemoteLog } from './remote-log.ts'
import { measureLevels, observeRetention } from './remote-log-metrics.ts'
import { findFirstStoredOffset, findObsolete, findRetainedStart, measureUncopiedBytes } from './remote-retention.ts'
import { tieringMetrics } from './tiering-metrics.ts'

const startsOf = (segments) => segments.map(({ startOffset }) => startOffset)
/** After an unclean election, epoch 3 has replaced the records from offset 15. */
const diverged = [
  { epoch: 1, startOffset: 0 },
  { epoch: 3, startOffset: 15 },
]

it.each([
  [{ retentionBytes: 501 }, 0],
  [{ retentionBytes: 500 }, 10],
  [{ retentionBytes: 400 }, 20],
  [{ retentionBytes: 0 }, 40],
  [{ retentionMs: 100 }, 0],
  [{ retentionMs: 90 }, 10],
  [{ retentionMs: 89 }, 20],
  [{ retentionMs: 0, isDeleted: false }, 0],
])('with %j, retains the records from %i, and counts a segment in both tiers once', (limits, startOffset) =>
  playTiering(async ({ remote, log, add }) => {
    for (const offset of [0, 10, 20, 30]) add(offset)
    add(0, { epoch: 2 })
    Object.assign(log.config, limits)
    expect([measureUncopiedBytes(remote), findRetainedStart(remote, 100)]).toEqual([200, startOffset])
  }),
)

it('keeps an old segment that follows a young one', () =>
  playTiering(async ({ remote, log, add }) => {
    add(0, { maxTimestampMs: 100 })
    add(10)
    log.config.retentionMs = 5
    expect(findRetainedStart(remote, 100)).toBe(0)
  }))

it('uses a diverged segment only up to the divergence, and does not count its size', () =>
  playTiering(async ({ remote, log, add }) => {
    log.epochs = diverged
    const segments = [add(0), add(10), add(20), add(15, { epoch: 3, endOffset: 29, maxTimestampMs: 99 })]
    expect(segments.map((one) => remote.matchingEndOf(one))).toEqual([10, 15, -1, 30])
    expect([14, 15, 30].map((offset) => remote.find(offset)?.endOffset)).toEqual([15, 30, undefined])
    const retained = (limits) => {
      Object.assign(log.config, limits)
      return findRetainedStart(remote, 100)
    }
    expect(
      [
        { retentionBytes: 401 },
        { retentionBytes: 400 },
        { retentionBytes: 300 },
        { retentionBytes: 900, retentionMs: 50 },
      ].map(retained),
    ).toEqual([0, 10, 30, 15])
  }))

it('finds segments before the start, and those of a lost lineage once they have expired', () =>
  playTiering(async ({ remote, log, add }) => {
    log.epochs = [{ epoch: 1, startOffset: 0 }]
    add(0)
    add(10)
    add(11, { epoch: 2 })
    add(12, { epoch: 5 })
    add(13, { epoch: 0 })
    expect(findObsolete(remote, 100)).toEqual([])
    log.servedStartOffset = 10
    log.config.retentionMs = 89
    expect(startsOf(findObsolete(remote, 100))).toEqual([0, 13])
    expect(startsOf(findObsolete(remote, 200))).toEqual([0, 11, 13])
    log.config.isDeleted = false
    expect(startsOf(findObsolete(remote, 200))).toEqual([0, 13])
  }))

it('knows the first stored offset, and the offset up to which copies have no gap', () =>
  playTiering(async ({ context, remote, log, metadata, add }) => {
    expect([findFirstStoredOffset(remote), findEarliestPending(remote).offset]).toEqual([30, -1])
    add(40)
    expect([findFirstStoredOffset(remote), remote.copiedEndOffset, remote.find(35)]).toEqual([30, 30, undefined])
    const pending = add(30, { state: 'copy-started' })
    expect([pending, add(20), add(30, { epoch: 2 })].map((one) => remote.wouldDependOn(one))).toEqual([
      true,
      false,
      false,
    ])
    expect(findFirstStoredOffset(remote)).toBe(20)
    const { id } = add(30)
    expect([log.copiedEndOffset(), findLatestTiered(remote)]).toEqual([
      50,
      { offset: 49, timestampMs: -1, leaderEpoch: 1 },
    ])
    remote.partition.isLeader = false
    expect(log.copiedEndOffset()).toBe(50)
    remote.isTrusted = false
    expect(log.copiedEndOffset()).toBe(0)
    expect(new RemoteLog(remote.partition, context, new Set([id])).copiedEndOffset).toBe(30)
    metadata.segmentsOf = () => undefined
    expect(findEarliestPending(remote).offset).toBe(50)
    log.servedStartOffset = 55
    expect([findFirstStoredOffset(remote), findEarliestPending(remote).offset]).toEqual([55, 55])
    log.config.tiering = undefined
    expect(remote.findLastCopiedOffset()).toBe(-1)
  }))

it('measures lags, sizes and the used part of the retention', () =>
  playTiering(async ({ context, remote, log, add, sleep }) => {
    await sleep(50)
    expect(measureLevels(remote, context.clock)).toMatchObject({ sizeBytes: 0, segmentCount: 0, copyLagBytes: 200 })
    add(0, { state: 'delete-started', sizeBytes: 7 })
    add(20)
    add(30)
    add(40, { state: 'copy-started' })
    expect(measureLevels(remote, context.clock)).toEqual({
      uncopiedAgeMs: 0,
      overdueAgeMs: 0,
      copyLagBytes: 100,
      copyLagSegments: 1,
      copyDueSegments: 1,
      deleteLagBytes: 7,
      deleteLagSegments: 1,
      sizeBytes: 200,
      segmentCount: 4,
      computationMs: 0,
    })
    observeRetention(context.metrics, () => [remote])
    const percents = () =>
      [tieringMetrics.retentionSize, tieringMetrics.localRetentionSize].flatMap(({ name }) =>
        context.metrics.samplesOf(name),
      )
    expect(percents()).toMatchObject([{ value: 0, labels: { topic: 'orders', partition: '0' } }, { value: 0 }])
    Object.assign(log.config, { retentionBytes: 600, tiering: { isCopying: false, localRetentionBytes: 200 } })
    expect(percents()).toMatchObject([{ value: 66 }, { value: 150 }])
    expect(measureLevels(remote, context.clock).copyLagBytes).toBe(0)
  }))

it('keeps a segment of another lineage while the log has an older epoch', () =>
  playTiering(async ({ remote, log, add }) => {
    log.servedStartOffset = 10
    add(5, { epoch: 4 })
    add(11, { epoch: 2 })
    expect(findObsolete(remote, 100)).toEqual([])
  }))

it('does not count failed copies towards the retained size (KAFKA-17062)', () =>
  playTiering(async ({ remote, log, add }) => {
    for (const offset of [0, 10, 20, 30]) {
      add(offset, { state: 'copy-started' })
      add(offset)
    }
    log.config.retentionBytes = 501
    expect(findRetainedStart(remote, 100)).toBe(0)
  }))

it.each([
  [501, 0],
  [500, 10],
])('counts the overlapping copies of several leaders once (retention.bytes=%i)', (retentionBytes, startOffset) =>
  playTiering(async ({ remote, log, add }) => {
    for (const offset of [0, 5, 10, 20, 20, 30]) add(offset)
    log.config.retentionBytes = retentionBytes
    expect(findRetainedStart(remote, 100)).toBe(startOffset)
  }),
)

it("matches another replica's empty segment that ends at the start of its own epoch, or of the first one", () =>
  playTiering(async ({ remote, log, add }) => {
    const endOf = (epoch, sizeBytes = 0) => remote.matchingEndOf({ ...add(0, { epoch }), sizeBytes })
    log.epochs = [{ epoch: 2, startOffset: 10 }]
    expect([endOf(0), endOf(2), endOf(0, 100)]).toEqual([10, 10, -1])
    log.epochs.unshift({ epoch: 0, startOffset: 0 })
    expect([endOf(2), endOf(1), endOf(2, 100)]).toEqual([10, -1, -1])
  }))

it('expires old records after a recent empty segment', () =>
  playTiering(async ({ remote, log, add }) => {
    add(0, { sizeBytes: 0, maxTimestampMs: 100 })
    add(10, { maxTimestampMs: 10 })
    add(20, { maxTimestampMs: 90 })
    log.config.retentionMs = 50
    expect(findRetainedStart(remote, 100)).toBe(20)
  }))
