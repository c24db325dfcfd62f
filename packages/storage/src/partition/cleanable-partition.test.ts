import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { endTransactionBatch } from '@ottla/protocol/record'
import { describe, expect, test, vi } from 'vitest'
import { SegmentsGoneError } from '../cleaner/cleanable-log.ts'
import { CleanerCheckpoint } from '../cleaner/cleaner-checkpoint.ts'
import { UNKNOWN } from '../cleaner/last-records.ts'
import { LogCleaner } from '../cleaner/log-cleaner.ts'
import { DEFAULT_LOG_CLEANER_CONFIG } from '../cleaner-config.ts'
import type { LogConfig } from '../config.ts'
import { Segment } from '../segment/segment.ts'
import { recordsIn, tableOf } from '../testing/memory-log.ts'
import {
  fromClient,
  openTestLog,
  readAll,
  type TestEnvironment,
  testBatch,
  testEnvironment,
} from '../testing/test-logs.ts'
import { appendMarker } from '../testing/transactions.ts'
import type { CleanablePartition } from './cleanable-partition.ts'
import type { PartitionLog } from './partition-log.ts'

const config: Partial<LogConfig> = {
  isCompacted: true,
  minCleanableDirtyRatio: 0,
  segmentSizeBytes: 700,
  indexIntervalBytes: 200,
  fileDeleteDelayMs: 1_000,
}
const folder = '/logs/t-0'

async function open(
  node: SimulatedNode,
  options: { wasCleanShutdown?: boolean; recoveryPoint?: number; recentBytesMax?: number } = {},
): Promise<{ log: PartitionLog; environment: TestEnvironment; cleaner: LogCleaner; checkpoint: CleanerCheckpoint }> {
  const { recentBytesMax = 0, ...rest } = options
  const environment = testEnvironment(node.platform, { recentBytesMax })
  const log = await openTestLog(environment, { ...rest, config })
  log.advanceHighWatermark(log.logEndOffset)
  const { disk, clock, logger } = node.platform
  for (const each of ['/', '/logs']) await disk.syncDirectory(each)
  const checkpoint = await CleanerCheckpoint.read(disk, logger, '/logs')
  const cleaner = new LogCleaner({
    disk,
    clock,
    logger,
    config: { ...DEFAULT_LOG_CLEANER_CONFIG, ioBufferBytes: 1 },
    logs: () => [log.cleanable],
    checkpointOf: () => checkpoint,
    directories: ['/logs'],
    checkpointOffsets: () => Promise.resolve(),
    onFailure: (_directory, error) => environment.failures.push(error),
  })
  return { log, environment, cleaner, checkpoint }
}

/** Appends batches of five keys each. Every third batch repeats the same keys. */
async function fill(log: PartitionLog, count: number, from = 0): Promise<void> {
  for (let index = from; index < from + count; index += 1) {
    const key = index % 3 === 0 ? 'same ' : `${index} of `
    const producer = { producerId: index % 4, producerEpoch: 0, baseSequence: Math.floor(index / 4) * 5 }
    const batch = testBatch(5, {
      ...producer,
      key,
      valueBytes: 10 + (index % 7),
      timestampMs: Date.UTC(2026, 0, 1) + index * 10,
    })
    const { errorName } = await log.append(batch, fromClient)
    expect(errorName).toBe('NONE')
  }
  log.advanceHighWatermark(log.logEndOffset)
  await log.flush()
}

const tableIn = async (log: PartitionLog) => tableOf(recordsIn((await readAll(log, { maxBytes: 300 })).batches))
const sizeOf = (log: PartitionLog) => log.sizeBytes

function inWorld(seed: number, body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  const world = new World(seed)
  const node = world.node('a')
  return world.run(() => body(node, world))
}

describe('a partition', () => {
  test('does not take a segment that retention deletes during a read of the cleaner for a disk failure', () =>
    inWorld(1, async (node) => {
      const { log: first } = await open(node)
      await fill(first, 12)
      await first.close()
      const { log } = await open(node, { recoveryPoint: 60 })
      const { disk } = node.platform
      const openFile = disk.open.bind(disk)
      vi.spyOn(disk, 'open').mockImplementationOnce(async (path, mode) => {
        log.incrementLogStartOffset(50)
        await log.deleteOldSegments()
        return openFile(path, mode)
      })
      await expect(log.cleanable.segments()[0]!.maxTimestampMs()).rejects.toThrow(SegmentsGoneError)
    }))

  test('releases all files if a swap runs out of file descriptors', () =>
    inWorld(12, async (node) => {
      const { log } = await open(node)
      await fill(log, 60)
      await log.close()
      const { log: again, cleaner, environment } = await open(node, { recoveryPoint: 300 })
      again.setConfig({ ...again.config, segmentSizeBytes: 2_000 })
      const before = await tableIn(again)
      environment.loadedIndexes.touch({ indexHeldBytes: 1e9, dropIndexes: () => {} })
      const stop = node.disk.faults.add({
        operations: ['read', 'open'],
        path: /[1-9]\.index$|[1-9]0\.index$/,
        kind: 'too-many-files',
      })
      await cleaner.cleanOnce()
      stop()
      expect(environment.files.openFiles().filter(({ isInUse }) => isInUse)).toEqual([])
      expect(await cleaner.cleanOnce()).toBe(true)
      expect(environment.files.openFiles().filter(({ isInUse }) => isInUse)).toEqual([])
      expect(await tableIn(again)).toEqual(before)
      await again.close()
    }))

  test('repeats a retention check whose segment the cleaner replaces meanwhile', () =>
    inWorld(14, async (node, world) => {
      const first = await open(node)
      await fill(first.log, 12)
      await first.log.close()
      const { log, cleaner } = await open(node, { recoveryPoint: 60 })
      log.setConfig({ ...log.config, isDeleted: true, retentionMs: 1_000 })
      await world.sleep(5_000)
      const slowRead = vi.spyOn(Segment.prototype, 'scan').mockImplementationOnce(async function (
        this: Segment,
        ...args
      ) {
        slowRead.mockRestore()
        expect(await cleaner.cleanOnce()).toBe(true)
        return this.scan(...args)
      })
      await log.deleteOldSegments()
      expect(log.logStartOffset).toBe(60)
    }))

  test('hides segments whose files are not created yet from the cleaner', () =>
    inWorld(13, async (node) => {
      const { log } = await open(node)
      await fill(log, 30)
      const before = log.segmentCount
      const appends = [30, 31, 32, 33, 34, 35].map((index) =>
        log.append(testBatch(5, { key: `${index} ` }), fromClient),
      )
      expect(log.segmentCount).toBeGreaterThan(before + 1)
      expect(log.cleanable.segments().length).toBe(before)
      for (const { errorName } of await Promise.all(appends)) expect(errorName).toBe('NONE')
      await log.close()
    }))

  test('is compacted while online, and has the same content after any restart', () =>
    inWorld(1, async (node) => {
      const { log, cleaner, environment } = await open(node)
      await fill(log, 60)
      log.setConfig({ ...log.config, segmentSizeBytes: 2_000 })
      const before = await tableIn(log)
      const sizeBefore = sizeOf(log)
      const segmentsBefore = log.segmentCount
      expect(await cleaner.cleanOnce()).toBe(true)
      expect(sizeOf(log)).toBeLessThan(sizeBefore * 0.9)
      expect(log.segmentCount).toBeLessThan(segmentsBefore)
      expect(await tableIn(log)).toEqual(before)
      expect(environment.failures).toEqual([])
      const max = await log.offsetForMaxTimestamp()
      expect(max).toBeDefined()
      await fill(log, 20, 60)
      expect(await cleaner.cleanOnce()).toBe(true)
      const after = await tableIn(log)
      await log.close()

      const again = (await open(node)).log
      expect(await tableIn(again)).toEqual(after)
      expect(await again.offsetForMaxTimestamp()).toMatchObject({ offset: 399 })
      await again.close()
      const recovered = (await open(node, { wasCleanShutdown: false })).log
      expect(await tableIn(recovered)).toEqual(after)
      expect(recovered.logEndOffset).toBe(400)
      // A retry of the producer's last batch is still detected as a duplicate.
      const retry = testBatch(5, { producerId: 3, producerEpoch: 0, baseSequence: 95, key: 'x' })
      expect(await recovered.append(retry, fromClient)).toMatchObject({ errorName: 'NONE', isDuplicate: true })
    }))

  test('renames replaced segments immediately and deletes them after a delay', () =>
    inWorld(2, async (node, world) => {
      const { log, cleaner } = await open(node)
      await fill(log, 30)
      log.setConfig({ ...log.config, segmentSizeBytes: 2_000 })
      await cleaner.cleanOnce()
      const names = async () => (await node.platform.disk.list(folder)).map(({ name }) => name)
      expect((await names()).filter((name) => name.endsWith('.log'))).toHaveLength(log.segmentCount)
      expect((await names()).filter((name) => name.endsWith('.deleted'))).not.toEqual([])
      expect((await names()).filter((name) => /swap|cleaned/.test(name))).toEqual([])
      await world.sleep(1_500)
      expect((await names()).filter((name) => name.endsWith('.deleted'))).toEqual([])
    }))

  test('can be read to the end by consumers that started before compaction', { tags: 'slow' }, () =>
    inWorld(3, async (node) => {
      const { log, cleaner, environment } = await open(node)
      await fill(log, 60)
      const before = await tableIn(log)
      let isDone = false
      let passes = 0
      const reader = async (maxBytes: number) => {
        while (!isDone) {
          const { batches } = await readAll(log, { maxBytes })
          expect(tableOf(recordsIn(batches))).toEqual(before)
          for (let index = 1; index < batches.length; index += 1) {
            expect(batches[index]!.baseOffset).toBeGreaterThan(batches[index - 1]!.lastOffset)
          }
          await log.offsetForTimestamp(Date.UTC(2026, 0, 1) + 300)
          passes += 1
        }
      }
      const readers = [reader(1), reader(300), reader(5_000)]
      for (let round = 0; round < 4; round += 1) expect(await cleaner.cleanOnce()).toBe(round === 0)
      isDone = true
      await Promise.all(readers)
      expect(passes).toBeGreaterThan(3)
      expect(environment.failures).toEqual([])
    }),
  )

  test("ignores a producer's unwritten batches when it reports the last batch", () =>
    inWorld(7, async (node) => {
      const { log } = await open(node)
      const batchAt = (index: number) =>
        testBatch(5, { producerId: 1, producerEpoch: 0, baseSequence: index * 5, key: `${index} ` })
      const lastOffset = () => [...(log.cleanable as CleanablePartition).lastRecords()].map((last) => last.lastOffset)
      await log.append(batchAt(0), fromClient)
      expect(lastOffset()).toEqual([4])
      const writes = [log.append(batchAt(1), fromClient)]
      expect(lastOffset()).toEqual([4])
      // The producer state keeps the last five batches, and none of those five is written yet.
      for (let index = 2; index < 6; index += 1) writes.push(log.append(batchAt(index), fromClient))
      expect(lastOffset()).toEqual([UNKNOWN])
      await Promise.all(writes)
      expect(lastOffset()).toEqual([29])
    }))

  test('evicts cleaned batches from the tail cache', () =>
    inWorld(4, async (node) => {
      const { log, cleaner } = await open(node, { recentBytesMax: 1_000_000 })
      await fill(log, 30)
      await cleaner.cleanOnce()
      const { batches } = await readAll(log)
      expect(batches.length).toBeLessThan(30)
    }))

  test('loses its aborted records, while the marker in the active segment remains', () =>
    inWorld(5, async (node) => {
      const { log, cleaner } = await open(node)
      const transaction = { producerId: 9, producerEpoch: 0, isTransactional: true }
      await log.append(testBatch(5, { key: 'k' }), fromClient)
      await log.append(testBatch(5, { ...transaction, baseSequence: 0, key: 'k', valueBytes: 77 }), fromClient)
      await fill(log, 30)
      const marker = endTransactionBatch({
        result: 'ABORT',
        producerId: 9,
        producerEpoch: 0,
        coordinatorEpoch: 0,
        baseOffset: 0,
        partitionLeaderEpoch: 0,
        timestampMs: Date.UTC(2026, 0, 1),
      } as Parameters<typeof endTransactionBatch>[0])
      // Nothing can be cleaned while the transaction is open.
      expect(await cleaner.cleanOnce()).toBe(false)
      await log.append(marker.slice(), { leaderEpoch: 0, origin: 'coordinator' })
      log.advanceHighWatermark(log.logEndOffset)
      await log.flush()
      // The marker is in the active segment, which is not cleaned.
      expect(await cleaner.cleanOnce()).toBe(true)
      const { batches } = await readAll(log)
      const left = batches.filter((batch) => batch.producerId === 9)
      expect(left.map((batch) => [batch.isControl, batch.recordCount])).toEqual([
        [false, 0],
        [true, 1],
      ])
      expect(recordsIn(batches).filter(({ key }) => key?.startsWith('k'))).toHaveLength(5)
    }))
})

describe('a failure at any step of compaction', () => {
  test.each(['kill', 'crash'] as const)(
    'a %s leaves every key with its newest value',
    { tags: 'slow' },
    async (ending) => {
      let isOverAtEnd = false
      for (let step = 0; !isOverAtEnd; step += ending === 'kill' ? 3 : 1) {
        const world = new World(`${ending} ${step}`)
        const node = world.node('a')
        const { log, cleaner } = await world.run(() => open(node))
        await world.run(() => fill(log, 24))
        log.setConfig({ ...log.config, segmentSizeBytes: 2_000 })
        const before = await world.run(() => tableIn(log))
        const { recoveryPoint, logEndOffset } = log
        let isOver = false
        void cleaner.cleanOnce().then(() => {
          isOver = true
        })
        const startMs = world.nowMs
        await world.until(() => isOver || world.nowMs - startMs >= step)
        isOverAtEnd = isOver
        node[ending]()
        node.restart()
        await world.run(async () => {
          const after = await open(node, { wasCleanShutdown: false, recoveryPoint })
          expect(after.log.logEndOffset).toBe(logEndOffset)
          expect(await tableIn(after.log)).toEqual(before)
          // The next cleaning round succeeds too.
          await after.cleaner.cleanOnce()
          expect(await tableIn(after.log)).toEqual(before)
          expect(after.environment.failures).toEqual([])
          expect(after.cleaner.isUncleanable(after.log.cleanable)).toBe(false)
        })
      }
    },
  )
})

describe('the producer state of a compacted log', () => {
  const inTransaction = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const fillSegment = (log: PartitionLog) =>
    log.append(testBatch(1, { key: `${log.logEndOffset}`, valueBytes: 600 }), fromClient)

  /** Aborts a transaction two segments after its record, and compacts until both its record and its marker are gone. */
  async function compactTransaction(node: SimulatedNode, { continues = true, isStartDeleted = false }) {
    const { log, cleaner } = await open(node)
    log.setConfig({ ...log.config, deleteRetentionMs: 0 })
    await log.append(testBatch(1, inTransaction), fromClient)
    await fillSegment(log)
    await appendMarker(log, 'ABORT', 7, { producerEpoch: 1 })
    await log.append(testBatch(1, { key: 'kept', valueBytes: 300 }), fromClient)
    if (continues) await log.append(testBatch(1, { producerId: 7, producerEpoch: 1, baseSequence: 0 }), fromClient)
    for (let round = 0; round < 4; round++) {
      await fillSegment(log)
      log.advanceHighWatermark(log.logEndOffset)
      await log.flush()
      if (isStartDeleted) log.incrementLogStartOffset(2)
      await log.removeHead()
      await cleaner.cleanOnce()
    }
    const markers = (await readAll(log)).batches.filter(({ isControl }) => isControl)
    expect(markers.map(({ recordCount }) => recordCount)).toEqual(continues ? [] : [0])
    return log
  }

  describe.each([
    ['was removed', {}],
    ['was emptied', { continues: false }],
    ['was removed after its records were deleted', { isStartDeleted: true }],
    ['was emptied after its records were deleted', { continues: false, isStartDeleted: true }],
  ])('if a marker %s', (_, shape) => {
    test.each(['recovery', 'truncation'])('has the latest epoch and no open transaction after a %s', (event) =>
      inWorld(21, async (node) => {
        let log = await compactTransaction(node, shape)
        if (event === 'truncation') await log.truncateTo(3)
        else {
          await log.close()
          log = (await open(node, { wasCleanShutdown: false, recoveryPoint: 2 })).log
          expect(log.producers()).toMatchObject([{ producerEpoch: 1 }])
        }
        expect(log.producers()).toMatchObject([{ currentTxnFirstOffset: -1 }])
        expect(log.lastStableOffset).toBe(log.logEndOffset)
      }),
    )
  })

  test('is safe from the cleaner in the segment that a recovery would replay', () =>
    inWorld(22, async (node) => {
      const { log } = await open(node)
      await fillSegment(log)
      await log.flush()
      await fillSegment(log)
      // The roll is not flushed yet, so the checkpoint still points into the first segment.
      expect(log.recoveryPoint).toBe(1)
      expect(log.cleanable.recoveryPoint).toBe(0)
    }))
})
