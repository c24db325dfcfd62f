import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { MemoryLog } from '../testing/memory-log.ts'
import { testBatch } from '../testing/test-logs.ts'
import { cleanableRange, needsCleaning } from './cleanable-range.ts'

/**
 * The test log has five segments of ten offsets, with timestamps one second apart from `startMs`. The last segment is
 * active.
 */
const startMs = 1_000_000

function newLog(config: Partial<MemoryLog['config']> = {}): MemoryLog {
  const log = new MemoryLog(new World(1).node('a').platform.disk, config)
  for (let index = 0; index < 5; index += 1) {
    log.add([testBatch(10, { baseOffset: index * 10, timestampMs: startMs + index * 1_000 })])
  }
  return log
}

test('all inactive segments are cleanable', async () => {
  const log = newLog()
  const range = await cleanableRange(log, undefined, startMs)
  expect(range).toMatchObject({ firstDirtyOffset: 0, endOffset: 40, cleanBytes: 0, dirtyRatio: 1 })
  expect(range.dirtyBytes).toBe(log.segments()[0]!.sizeBytes * 4)
})

test('segments below the cleaner checkpoint count as clean', async () => {
  const range = await cleanableRange(newLog(), 30, startMs)
  expect(range).toMatchObject({ firstDirtyOffset: 30, endOffset: 40, dirtyRatio: 0.25 })
  expect(needsCleaning(range, 0.25)).toBe(false)
  expect(needsCleaning(range, 0.2)).toBe(true)
})

// KAFKA-13194: records above the high watermark can still be truncated, and those above the last stable offset can be
// aborted.
test.each([
  [25, 20],
  [30, 30],
  [9, 0],
])('cleaning stops before the segment that contains the last stable offset %i', async (offset, endOffset) => {
  const log = newLog()
  log.lastStableOffset = offset
  const range = await cleanableRange(log, undefined, startMs)
  expect(range.endOffset).toBe(endOffset)
  expect(needsCleaning(range, 0)).toBe(endOffset > 0)
})

test('cleaning stops at the recovery point', async () => {
  const log = newLog()
  log.recoveryPoint = 20
  expect((await cleanableRange(log, undefined, startMs)).endOffset).toBe(20)
})

test('records younger than min.compaction.lag.ms are not cleaned', async () => {
  const log = newLog({ minCompactionLagMs: 10_000 })
  expect((await cleanableRange(log, undefined, startMs + 12_500)).endOffset).toBe(30)
  expect((await cleanableRange(log, undefined, startMs)).endOffset).toBe(0)
})

test('records older than max.compaction.lag.ms trigger cleaning at any dirty ratio', async () => {
  const log = newLog({ maxCompactionLagMs: 10_000 })
  const early = await cleanableRange(log, 30, startMs + 13_000)
  expect(early.overdueMs).toBe(0)
  const late = await cleanableRange(log, 30, startMs + 13_509)
  expect(late.overdueMs).toBe(500)
  expect(needsCleaning(late, 0.9)).toBe(true)
  log.lastStableOffset = 0
  expect(needsCleaning(await cleanableRange(log, 30, startMs + 13_509), 0.9)).toBe(false)
})

test.each([5, 51])('a checkpoint at %i, outside the log, is ignored', async (checkpoint) => {
  const log = newLog()
  log.logStartOffset = 12
  const range = await cleanableRange(log, checkpoint, startMs)
  expect(range).toMatchObject({ firstDirtyOffset: 12, isCheckpointWrong: true })
})
