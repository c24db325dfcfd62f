import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { Segment } from '../segment/segment.ts'
import { fromClient, openTestLog, type TestEnvironment, testBatch, testEnvironment } from '../testing/test-logs.ts'

/** Returns the first segment of a closed log, with its indexes not loaded. */
async function reopenFirstSegment(environment: TestEnvironment, folder: string, indexIntervalBytes: number) {
  const { disk, files, loadedIndexes } = environment
  const { sizeBytes } = (await disk.stat(`${folder}/00000000000000000000.log`))!
  return new Segment({
    disk,
    files,
    loadedIndexes,
    folder,
    baseOffset: 0,
    createdMs: 0,
    jitterMs: 0,
    sizeBytes,
    indexIntervalBytes,
  })
}

it('reloads indexes that were evicted before a waiting reader resumed', async () => {
  await new World(1).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const config = { segmentSizeBytes: 1000, indexIntervalBytes: 100 }
    const log = await openTestLog(environment, { config })
    for (let index = 0; index < 30; index += 1) await log.append(testBatch(10), fromClient)
    await log.close()
    const segment = await reopenFirstSegment(environment, log.path, 100)
    let dropped = 0
    const dropFirst = segment.loadIndexes()!.then(() => {
      dropped += 1
      segment.dropIndexes()
    })
    expect(await segment.withIndexes(() => segment.positionFor(0))).toBe(0)
    await dropFirst
    expect(dropped).toBe(1)
    await segment.close()
  })
})

it('does not use indexes while they are being rebuilt', async () => {
  await new World(2).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform, { loadedIndexBytesMax: 10_000_000 })
    const log = await openTestLog(environment, { config: { segmentSizeBytes: 3_000_000 } })
    for (let index = 0; index < 40; index += 1) await log.append(testBatch(10, { valueBytes: 10_000 }), fromClient)
    await log.close()
    const segment = await reopenFirstSegment(environment, log.path, 4096)
    const lastOffset = log.segmentAt(0).endOffset - 1
    const position = await segment.withIndexes(() => segment.positionFor(lastOffset))
    let isRemade = false
    const remaking = segment.rebuildIndexes().finally(() => {
      isRemade = true
    })
    const waiting: Promise<void>[] = []
    while (!isRemade) {
      const loading = segment.loadIndexes()
      // A partly rebuilt index may not cover this offset yet, so readers must wait for it.
      if (loading === undefined) expect(segment.positionFor(lastOffset)).toBe(position)
      else waiting.push(loading)
      await node.platform.clock.sleep(0.05)
    }
    expect(await remaking).toBe(true)
    await Promise.all(waiting)
    expect(waiting.length).toBeGreaterThan(0)
    expect(segment.positionFor(lastOffset)).toBe(position)
    await segment.close()
  })
})

it('are not evicted while missing ones are rebuilt, even if the segment is already in the cache', async () => {
  await new World(3).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform, { loadedIndexBytesMax: 10_000_000 })
    const log = await openTestLog(environment, { config: { segmentSizeBytes: 3_000_000 } })
    for (let index = 0; index < 40; index += 1) await log.append(testBatch(10, { valueBytes: 10_000 }), fromClient)
    await log.close()
    const { disk, loadedIndexes } = environment
    await disk.remove(`${log.path}/00000000000000000000.index`)
    const segment = await reopenFirstSegment(environment, log.path, 4096)
    // Add the segment to the cache of loaded indexes, as loading its transaction index would.
    loadedIndexes.touch(segment)
    const scan = segment.scan.bind(segment)
    segment.scan = (options, visit) => {
      loadedIndexes.touch({ indexHeldBytes: 20_000_000, dropIndexes() {} })
      return scan(options, visit)
    }
    const lastOffset = log.segmentAt(0).endOffset - 1
    expect(await segment.withIndexes(() => segment.positionFor(lastOffset))).toBeGreaterThan(2_000_000)
    await segment.close()
  })
})
