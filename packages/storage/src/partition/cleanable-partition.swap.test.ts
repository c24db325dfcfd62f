import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, it, vi } from 'vitest'
import { workInTurns } from '../cleaner/chunk-work.ts'
import { cleanLog } from '../cleaner/clean-log.ts'
import { cleanableRange } from '../cleaner/cleanable-range.ts'
import { TableMemory } from '../cleaner/offset-map.ts'
import { Throttle } from '../concurrency/throttle.ts'
import { segmentFileName } from '../files/disk-layout.ts'
import { Segment } from '../segment/segment.ts'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment } from '../testing/test-logs.ts'
import { appendMarker, readCommitted } from '../testing/transactions.ts'
import type { PartitionLog } from './partition-log.ts'

const config = { isCompacted: true, indexIntervalBytes: 100 }
const COMMITTED = ['-1/1', '-1/4', '-1/7']
const pathOf = (kind: 'index' | 'txnindex') => `/logs/t-0/${segmentFileName(0, kind)}`

// The simulated world cannot wait for a real import.

async function open(node: SimulatedNode, options = {}): Promise<PartitionLog> {
  const log = await openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }), { ...options, config })
  log.advanceHighWatermark(log.logEndOffset)
  return log
}

function recover(node: SimulatedNode): Promise<PartitionLog> {
  node.restart()
  return open(node, { wasCleanShutdown: false, recoveryPoint: 9 })
}

async function closeSegment(log: PartitionLog): Promise<void> {
  await log.roll()
  log.advanceHighWatermark(log.logEndOffset)
  await log.flush()
}

/** Writes one closed segment with three aborted transactions, each around a committed record. */
async function fill(node: SimulatedNode): Promise<PartitionLog> {
  const log = await open(node)
  for (const each of ['/', '/logs']) await node.platform.disk.syncDirectory(each)
  for (const producerId of [1, 2, 3]) {
    await log.append(testBatch(1, { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }), fromClient)
    await log.append(testBatch(1, { key: `${producerId} `, valueBytes: 300 }), fromClient)
    await appendMarker(log, 'ABORT', producerId)
  }
  await closeSegment(log)
  return log
}

async function clean(
  { platform: { disk, clock } }: SimulatedNode,
  { cleanable }: PartitionLog,
  segmentBytesMax = 10_000,
) {
  return cleanLog(cleanable, await cleanableRange(cleanable, undefined, clock.now()), {
    disk,
    clock,
    work: workInTurns(clock),
    throttle: new Throttle(clock, Number.POSITIVE_INFINITY),
    mapBytesMax: 10_000,
    mapLoadFactor: 0.9,
    mapMemory: new TableMemory(),
    chunkBytes: 100,
    segmentBytesMax,
    signal: new AbortController().signal,
  })
}

it.each(['kill', 'crash', 'rename that loses both names'])(
  'splits a segment that is too large, even with a %s at any step (KAFKA-20036)',
  { tags: 'slow' },
  async (ending) => {
    const segmentCounts = new Set<number>()
    for (let step = 1, isOver = false; !isOver; step += 1) {
      await new World(step).runOn('a', async (node) => {
        const log = await fill(node)
        const aborted = await log.abortedIn(0, 9)
        const { disk } = node.platform
        const rename = disk.rename.bind(disk)
        let count = 0
        isOver = await new Promise<boolean>((resolve, reject) => {
          disk.rename = async (from, to) => {
            if (++count < step) return rename(from, to)
            await (ending.startsWith('rename') ? disk.remove(from) : rename(from, to))
            return new Promise(() => resolve(false))
          }
          clean(node, log, 600).then(() => resolve(true), reject)
        })
        disk.rename = rename
        if (isOver) expect([log.segmentCount, await readCommitted(log, 0, 100)]).toEqual([4, COMMITTED])
        node[ending === 'crash' ? 'crash' : 'kill']()
        const after = await recover(node)
        segmentCounts.add(after.segmentCount)
        expect([await readCommitted(after, 0, 100), await after.abortedIn(0, 9)], `step ${step}`).toEqual([
          COMMITTED,
          aborted,
        ])
        await clean(node, after, 600)
        expect([after.segmentCount, await readCommitted(after, 0, 100)]).toEqual([4, COMMITTED])
      })
    }
    expect([...segmentCounts]).toEqual([2, 4])
  },
)

it('detects a flipped bit in the transaction index of a segment that was compacted before a crash', () =>
  new World(1).runOn('a', async (node) => {
    await clean(node, await fill(node))
    await (await node.platform.disk.open(pathOf('txnindex'), 'read-write')).write([Uint8Array.of(9)], 9)
    node.kill()
    expect((await (await recover(node)).abortedIn(0, 9)).map(({ producerId }) => producerId)).toEqual([1, 2, 3])
  }))

it('removes no record once compaction is turned off during a round', () =>
  new World(1).runOn('a', async (node) => {
    const log = await fill(node)
    const { sizeBytes } = log
    const cleaning = clean(node, log)
    log.setConfig({ ...log.config, isCompacted: false })
    await expect(cleaning).rejects.toThrow('compaction was turned off')
    expect(log.sizeBytes).toBe(sizeBytes)
  }))

it('waits for a rebuild of the old indexes before a swap', () =>
  new World(1).runOn('a', async (node, world) => {
    await (await fill(node)).close()
    const log = await open(node, { recoveryPoint: 9 })
    await node.platform.disk.remove(pathOf('index'))
    const { disk } = node.platform
    const rename = disk.rename.bind(disk)
    disk.rename = async (from, to) => {
      if (to === pathOf('index') && !from.endsWith('.swap')) await world.sleep(5_000)
      return rename(from, to)
    }
    const reading = readAll(log)
    await world.sleep(1_000)
    await clean(node, log)
    const cleanedIndex = await disk.readFile(pathOf('index'))
    await reading
    expect(await disk.readFile(pathOf('index'))).toEqual(cleanedIndex)
  }))

it('keeps the aborted transactions of the active segment if one read of it returns wrong bytes', () =>
  new World(1).runOn('a', async (node) => {
    const log = await fill(node)
    await log.append(
      testBatch(1, { producerId: 4, producerEpoch: 0, baseSequence: 0, isTransactional: true }),
      fromClient,
    )
    await appendMarker(log, 'ABORT', 4)
    log.advanceHighWatermark(11)
    const read = async (target: Uint8Array) => target.fill(0xff).length
    const badRead = vi.spyOn(Segment.prototype, 'withLog').mockImplementationOnce((use) => use({ read } as never))
    await log.read({ offset: 9, maxBytes: 1_000, minOneBatch: true, upTo: 'log-end' })
    badRead.mockRestore()
    expect(await readCommitted(log, 0, 1_000)).toEqual(COMMITTED)
  }))

it('keeps an emptied last batch only until a later one is stable and synced (KAFKA-20452)', () =>
  new World(1).runOn('a', async (node) => {
    const log = await open(node)
    log.setConfig({ ...log.config, deleteRetentionMs: 0 })
    await appendMarker(log, 'COMMIT', 1, { timestampMs: 1 })
    await closeSegment(log)
    log.removeExpiredProducers()
    await log.append(testBatch(1), fromClient)
    const recordCounts = async () => (await readAll(log)).batches.map(({ recordCount }) => recordCount)
    for (const _ of ['sets the delete horizon', 'removes the marker']) await clean(node, log)
    expect(await recordCounts()).toEqual([0, 1])
    log.advanceHighWatermark(2)
    await clean(node, log)
    expect([await recordCounts(), log.recoveryPoint]).toEqual([[1], 2])
  }))

it.each<[string, (log: PartitionLog, node: SimulatedNode) => Promise<unknown>]>([
  ['compaction', (log, node) => clean(node, log)],
  ['an upload', (log) => log.readSegmentContents(log.closedSegmentsFrom(0)[0]!)],
])('stops %s until a transaction index that was lost without a checksum is rebuilt', (_user, use) =>
  new World(1).runOn('a', async (node) => {
    const { disk } = node.platform
    await (await fill(node)).close()
    for (const path of [pathOf('txnindex'), '/logs/t-0/transaction-index-checksums']) await disk.remove(path)
    const damaged = await open(node, { recoveryPoint: 9 })
    await expect(use(damaged, node)).rejects.toThrow('lacks the abort at offset 2')
    await damaged.close()
    await disk.remove(pathOf('index'))
    const repaired = await open(node, { recoveryPoint: 9 })
    await use(repaired, node)
    expect(await readCommitted(repaired, 0, 10_000)).toEqual(COMMITTED)
  }),
)

it.each([
  ['is lost', 0],
  ['has lost its last entries', 34],
])('hides aborted records from every read if a transaction index without a checksum %s', (_, keptBytes) =>
  new World(1).runOn('a', async (node) => {
    const { disk } = node.platform
    await (await fill(node)).close()
    await disk.remove('/logs/t-0/transaction-index-checksums')
    if (keptBytes === 0) await disk.remove(pathOf('txnindex'))
    else await (await disk.open(pathOf('txnindex'), 'read-write')).truncate(keptBytes)
    const damaged = await open(node, { recoveryPoint: 9 })
    for (const maxBytes of [1, 500, 10_000]) expect(await readCommitted(damaged, 0, maxBytes)).toEqual(COMMITTED)
    expect(await readCommitted(damaged, 3, 1)).toEqual(COMMITTED.slice(1))
  }),
)

it('does not let an aborted record replace a value if its marker is in a segment that has lost its index', () =>
  new World(1).runOn('a', async (node) => {
    const log = await open(node)
    await log.append(testBatch(1), fromClient)
    await log.append(
      testBatch(1, { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }),
      fromClient,
    )
    await closeSegment(log)
    await appendMarker(log, 'ABORT', 1)
    await log.close()
    for (const name of [segmentFileName(2, 'txnindex'), 'transaction-index-checksums'])
      await node.platform.disk.remove(`/logs/t-0/${name}`)
    const damaged = await open(node, { recoveryPoint: 3 })
    await expect(clean(node, damaged)).rejects.toThrow('lacks the abort at offset 2')
    expect(await readCommitted(damaged, 0, 1)).toEqual(['-1/0'])
  }))

it('compacts on Windows, which cannot replace an open file', () => {
  const world = new World(1)
  const node = world.node('a', { disk: { fileSystem: 'windows' } })
  return world.run(async () => {
    const log = await fill(node)
    const before = log.sizeBytes
    await clean(node, log)
    expect([log.sizeBytes < before, await readCommitted(log, 0, 10_000)]).toEqual([true, COMMITTED])
  })
})
