import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment } from '../testing/test-logs.ts'
import type { PartitionLog } from './partition-log.ts'

const config = { segmentSizeBytes: 1000 }

it('removes segments entirely below the log start offset, but never the last one', async () => {
  await new World(1).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const log = await openTestLog(environment, { config })
    for (let index = 0; index < 10; index += 1) await log.append(testBatch(10), fromClient)
    await log.flush()
    log.advanceHighWatermark(100)
    const before = log.segmentCount
    expect(before).toBeGreaterThan(3)
    log.incrementLogStartOffset(45)
    await log.removeHead()
    expect(log.segmentCount).toBeLessThan(before)
    expect(log.firstSegmentOffset).toBeGreaterThan(0)
    expect(log.firstSegmentOffset).toBeLessThanOrEqual(45)
    expect((await readAll(log, { offset: 45 })).batches.at(-1)!.lastOffset).toBe(99)
    log.incrementLogStartOffset(100)
    await log.removeHead()
    expect(log.segmentCount).toBe(1)
    await log.append(testBatch(10), fromClient)
    const names = (await node.platform.disk.list('/logs/t-0')).map(({ name }) => name)
    expect(names.filter((name) => name.endsWith('.log')).length).toBe(log.segmentCount)
    await log.close()
  })
})

it.each(Array.from({ length: 20 }, (_, index) => index))(
  'leaves no gap after a machine crash during removal (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const environment = testEnvironment(node.platform)
    const log = await world.run(async () => {
      const opened = await openTestLog(environment, { config })
      await node.platform.disk.syncDirectory('/')
      await node.platform.disk.syncDirectory('/logs')
      for (let index = 0; index < 20; index += 1) await opened.append(testBatch(10), fromClient)
      await opened.flush()
      opened.advanceHighWatermark(200)
      opened.incrementLogStartOffset(150)
      return opened
    })
    log.removeHead().catch(() => undefined)
    await world.advance(world.random.between([0, 20]))
    node.crash()
    const restarted = testEnvironment(node.restart())
    await world.run(async () => {
      const found = await openTestLog(restarted, { config, wasCleanShutdown: false })
      expect(found.logStartOffset).toBeLessThanOrEqual(150)
      const { batches } = await readAll(found)
      let next = found.logStartOffset
      for (const batch of batches) {
        expect(batch.baseOffset).toBe(next)
        next = batch.lastOffset + 1
      }
      expect(next).toBe(200)
    })
  },
)

it.each(['removeHead', 'deleteOldSegments'] as const)(
  'takes the log offline if %s cannot rename a segment',
  (remove) => {
    return new World(2).runOn('a', async (node) => {
      const environment = testEnvironment(node.platform)
      const log = await openTestLog(environment, { config })
      for (let index = 0; index < 10; index += 1) await log.append(testBatch(10), fromClient)
      await log.flush()
      log.advanceHighWatermark(100)
      log.incrementLogStartOffset(45)
      node.disk.faults.add({ operations: ['rename'], path: /\.log$/, kind: 'io', times: 1 })
      await expect(log[remove]()).rejects.toMatchObject({ kind: 'io' })
      // The log must go offline. Otherwise a clean shutdown would record a log start offset after a segment that still
      // exists.
      expect([log.failure?.kind, environment.failures.length]).toEqual(['io', 1])
    })
  },
)

/** Runs `body` with a log whose segments have ten records each, and whose records below `startOffset` are deleted. */
function withDeletedRecords(startOffset: number, body: (log: PartitionLog, node: SimulatedNode) => Promise<void>) {
  return new World(3).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform), { config: { segmentSizeBytes: 300 } })
    for (let index = 0; index < 5; index += 1) await log.append(testBatch(10), fromClient)
    await log.flush()
    log.advanceHighWatermark(50)
    log.incrementLogStartOffset(startOffset)
    await body(log, node)
  })
}

it.each(['io', 'full'] as const)('loses no records if a removal fails with "%s" and another one follows', (kind) =>
  withDeletedRecords(30, async (log, node) => {
    node.disk.faults.add({ operations: ['rename'], path: /\.log$/, kind, times: 1 })
    const [first] = await Promise.allSettled([log.removeHead(), log.removeHead()])
    expect(first).toMatchObject({ reason: { kind } })
    node.kill()
    const found = await openTestLog(testEnvironment(node.restart()), { wasCleanShutdown: false, logStartOffset: 30 })
    expect((await readAll(found)).batches.map(({ baseOffset }) => baseOffset)).toEqual([30, 40])
  }),
)

it.each([
  ['retention check', (log: PartitionLog) => log.deleteOldSegments()],
  ['truncation', (log: PartitionLog) => log.truncateFullyAndStartAt(70)],
])('checkpoints the start while a removed segment is on disk, and removes it with the next %s', (_, next) =>
  withDeletedRecords(10, async (log, node) => {
    node.disk.faults.add({ operations: ['rename'], path: /\.log$/, kind: 'full', times: 1 })
    await expect(log.removeHead()).rejects.toMatchObject({ kind: 'full' })
    expect(log.lastingLogStart).toBe(10)
    await next(log)
    expect(node.disk.volume.find('/logs/t-0/00000000000000000000.log')).toBeUndefined()
    expect(log.lastingLogStart).toBeUndefined()
  }),
)

it('finishes the removal of a segment before a deleted log gives up its directory', () =>
  withDeletedRecords(10, async (log, node) => {
    const { disk, clock } = node.platform
    const rename = disk.rename.bind(disk)
    let deleting: Promise<void> | undefined
    await log.flush()
    vi.spyOn(disk, 'rename').mockImplementationOnce(async (from, to) => {
      deleting = log.discard().then(() => rename(log.path, '/logs/t-0-delete'))
      await clock.sleep(1_000)
      return rename(from, to)
    })
    expect(await log.deleteOldSegments()).toBe(1)
    await deleting
    expect(node.disk.volume.find('/logs/t-0-delete/00000000000000000000.log.deleted')).toBeDefined()
  }))
