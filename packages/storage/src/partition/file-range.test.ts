import { SeededRandom, World } from '@ottla/platform/simulated'
import { batches } from '@ottla/protocol/record'
import { expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import { linkedBatch } from '../testing/linked-batch.ts'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment } from '../testing/test-logs.ts'
import { appendMarker } from '../testing/transactions.ts'
import type { PartitionLog } from './partition-log.ts'
import type { ReadOptions } from './read.ts'

interface Stage {
  readonly log: PartitionLog
  readonly cache: { isWarm: boolean }
  readonly world: World
  readonly disk: ReturnType<World['node']>['disk']
  reopen(): Promise<PartitionLog>
}

/** The simulated disk has no page cache, so this fixture makes its files report that they are cached. */
async function withLog(
  config: Partial<LogConfig>,
  body: (stage: Stage) => Promise<void>,
  recentBytesMax = 0,
): Promise<void> {
  const world = new World(3)
  const { platform, disk } = world.node('a')
  const cache = { isWarm: true }
  const openFile = platform.disk.open.bind(platform.disk)
  platform.disk.open = async (path, mode) => Object.assign(await openFile(path, mode), { isCached: () => cache.isWarm })
  await world.run(async () => {
    const open = () => openTestLog(testEnvironment(platform, { recentBytesMax }), { config })
    const log = await open()
    await body({ log, disk, cache, world, reopen: () => log.close().then(open) })
  })
}

const all: ReadOptions = { offset: 0, maxBytes: 1_000_000, minOneBatch: true, upTo: 'high-watermark', takesRange: true }

async function fill(log: PartitionLog, batchCount: number): Promise<void> {
  for (let count = 0; count < batchCount; count += 1) await log.append(testBatch(10, { valueBytes: 2000 }), fromClient)
  log.advanceHighWatermark(log.logEndOffset)
}

test.each([1, 2, 3, 4])('a range has the same bytes as a read, seed %i', { tags: 'slow' }, (seed) => {
  const random = new SeededRandom(seed)
  const config = { indexIntervalBytes: [1, 4096, 4096, 30_000][seed - 1]!, segmentSizeBytes: 700_000 }
  return withLog(config, async ({ log }) => {
    for (let count = 0; count < 300; count += 1) {
      const valueBytes = random.chance(0.1) ? random.integer(12_000) : random.integer(500)
      await log.append(testBatch(1 + random.integer(9), { valueBytes }), fromClient)
    }
    let rangeCount = 0
    for (let offset = 0; offset < log.logEndOffset; offset += 1 + random.integer(20)) {
      log.advanceHighWatermark(Math.min(log.logEndOffset, offset + random.integer(400)))
      const options = { ...all, offset, maxBytes: 20_000 + random.integer(200_000) }
      const { range, sizeBytes, hasMore } = await log.read(options)
      if (range === undefined) continue
      rangeCount += 1
      const sent = Buffer.from(await range.read(0, range.length))
      const read = await readAll(log, { offset, upTo: 'high-watermark' })
      expect(sent.equals(read.bytes.subarray(0, sizeBytes))).toBe(true)
      const whole = [...batches(sent)]
      if (whole.length > 1) expect(sizeBytes).toBeLessThanOrEqual(options.maxBytes)
      expect(whole.reduce((sum, batch) => sum + batch.sizeBytes, 0)).toBe(sizeBytes)
      expect(hasMore).toBe(whole.at(-1)!.lastOffset + 1 < log.highWatermark)
    }
    expect(rangeCount).toBeGreaterThan(50)
  })
})

test('a range of fresh batches has the bytes of the tail cache, across rolls and truncations', async () => {
  const random = new SeededRandom(1)
  const run = async ({ log, cache, world }: Stage) => {
    let rangeCount = 0
    const compare = () => {
      const offset = Math.max(0, log.logEndOffset - random.integer(150))
      const options = { ...all, offset, maxBytes: 20_000 + random.integer(200_000), upTo: 'log-end' as const }
      const cached = log.readFromMemory({ ...options, takesRange: false })
      const { range, hasMore } = log.readFromMemory(options) ?? {}
      if (cached === undefined || range === undefined) return
      rangeCount += 1
      const bytes = Buffer.concat(cached.chunks)
      expect([bytes.equals(range.readNow(0, range.length)!), hasMore]).toEqual([true, cached.hasMore])
      expect([...batches(bytes)].at(-1)!.lastOffset).toBeLessThan(log.highWatermark)
    }
    const append = () =>
      log.append(
        testBatch(1 + random.integer(9), { valueBytes: random.integer(random.pick([100, 5_000])) }),
        fromClient,
      )
    for (let round = 1; round < 200; round += 1) {
      const changes = round % 60 === 0 ? [log.truncateTo(log.logEndOffset - 20)] : [append(), append()]
      compare()
      await Promise.all<unknown>(changes)
      if (random.chance(0.7)) log.advanceHighWatermark(log.logEndOffset)
      compare()
    }
    expect(rangeCount).toBeGreaterThan(50)
    await log.roll()
    const last = { ...all, offset: log.logEndOffset }
    await fill(log, 3)
    cache.isWarm = false
    expect(log.readFromMemory(last)).toMatchObject({ range: undefined })
    cache.isWarm = true
    expect(log.readFromMemory(last)?.range).toBeDefined()
    await world.node('a').platform.clock.sleep(2_001)
    expect(log.readFromMemory(last)).toMatchObject({ range: undefined })
  }
  await withLog({ segmentSizeBytes: 700_000 }, run, 1_000_000)
})

test('a range ends at the high watermark even for a follower, because later records may be truncated', () =>
  withLog({}, async ({ log }) => {
    await fill(log, 5)
    const committedBytes = log.sizeBytes
    for (let count = 0; count < 5; count += 1) await log.append(testBatch(10, { valueBytes: 2000 }), fromClient)
    const { range, hasMore } = await log.read({ ...all, upTo: 'log-end' })
    expect([range?.length, hasMore]).toEqual([committedBytes, true])
  }))

test.each([true, false])('skips a batch that exceeds the limit without a disk read; takesRange is %s', (takesRange) =>
  withLog({}, async ({ log }) => {
    await fill(log, 5)
    const batchBytes = log.sizeBytes / 5
    const tooSmall = { ...all, takesRange, offset: 15, maxBytes: batchBytes - 1, minOneBatch: false }
    // The second read uses the size that the first one found.
    for (let count = 0; count < 2; count += 1)
      expect(log.readFromMemory(tooSmall)).toMatchObject({ errorName: 'NONE', sizeBytes: 0, hasMore: true })
    expect((await log.read({ ...tooSmall, maxBytes: batchBytes })).sizeBytes).toBe(batchBytes)
    expect((await log.read({ ...tooSmall, minOneBatch: true })).sizeBytes).toBe(batchBytes)
    await log.truncateTo(10)
    await log.append(testBatch(10, { valueBytes: 20 }), fromClient)
    log.advanceHighWatermark(log.logEndOffset)
    expect((await log.read(tooSmall)).sizeBytes).toBe(log.sizeBytes - batchBytes)
  }),
)

test('a read_committed range includes its aborted transactions', () =>
  withLog({}, async ({ log }) => {
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    await log.append(testBatch(10, { valueBytes: 2000, ...producer }), fromClient)
    await appendMarker(log, 'ABORT', 7)
    await fill(log, 3)
    const { range, abortedTransactions } = await log.read({ ...all, upTo: 'last-stable' })
    expect(range).toBeDefined()
    expect(abortedTransactions).toMatchObject([{ producerId: 7, firstOffset: 0 }])
  }))

test('records outside the page cache are read into memory, so that no send blocks on the disk', () =>
  withLog({}, async ({ log, cache }) => {
    await fill(log, 5)
    cache.isWarm = false
    expect(await log.read(all)).toMatchObject({ range: undefined, sizeBytes: log.sizeBytes })
  }))

test('a delayed range reads synchronously only if its bytes are still cached', () =>
  withLog({}, async ({ log, cache, world }) => {
    await fill(log, 5)
    const range = (await log.read(all)).range!
    await world.sleep(1_000)
    cache.isWarm = false
    expect(range.readNow(10, 100)).toBeUndefined()
    cache.isWarm = true
    expect(range.readNow(10, 100)).toEqual(await range.read(10, 100))
  }))

test('no range covers batches that may have linked lz4 blocks: unvalidated ones, or those from before a restart', () =>
  withLog({}, async ({ log, reopen }) => {
    await log.append(linkedBatch(), { leaderEpoch: 0, origin: 'controller' })
    const behind = log.logEndOffset + 30
    await fill(log, 8)
    expect((await log.read(all)).range).toBeUndefined()
    expect((await log.read({ ...all, offset: behind })).range).toBeDefined()
    const again = await reopen()
    again.advanceHighWatermark(again.logEndOffset)
    expect((await again.read({ ...all, offset: behind })).range).toBeUndefined()
  }))

test('a range returns no bytes after the log was truncated and rewritten, or closed', () =>
  withLog({}, async ({ log }) => {
    await fill(log, 5)
    const first = (await log.read(all)).range!
    await log.truncateTo(0)
    await fill(log, 5)
    expect(first.readNow(0, 100)).toBeUndefined()
    await expect(first.read(0, 100)).rejects.toThrow(/was replaced/)
    const second = (await log.read(all)).range!
    await log.close()
    expect(second.readNow(0, 100)).toBeUndefined()
    await expect(second.read(0, 100)).rejects.toThrow(/is closed/)
  }))

test.each([0, 4, 7, 9, 11, 15])('serves no batch with a flipped bit in byte %i of its header', (at) =>
  withLog({}, async ({ log, disk }) => {
    await fill(log, 8)
    const intact = (await readAll(log)).bytes
    const position = log.sizeBytes / 2
    disk.rot(log.fileOf(0), { position: position + at, bit: 2 })
    const { range, chunks } = await log.read(all)
    const sent = Buffer.concat(range ? [await range.read(0, range.length)] : chunks)
    expect(sent.length).toBeGreaterThan(0)
    expect(sent.equals(intact.subarray(0, sent.length))).toBe(true)
  }),
)
