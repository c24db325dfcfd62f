import { World } from '@ottla/platform/simulated'
import type { BatchView } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { StorageError } from '../errors.ts'
import { fromClient, openTestLog, readAll, testBatch, testEnvironment, testTimestampMs } from '../testing/test-logs.ts'
import { appendMarker } from '../testing/transactions.ts'
import type { PartitionLog } from './partition-log.ts'

const config = { segmentSizeBytes: 1000, indexIntervalBytes: 200 }

/** Appends twenty batches of ten records from two alternating producers, with a new leader epoch every five batches. */
async function fill(log: PartitionLog): Promise<void> {
  for (let index = 0; index < 20; index += 1) {
    const options = { producerId: index % 2, producerEpoch: 0, baseSequence: Math.floor(index / 2) * 10 }
    await log.append(testBatch(10, options), { leaderEpoch: Math.floor(index / 5), origin: 'client' })
  }
}

async function endsOf(log: PartitionLog): Promise<number[]> {
  return (await readAll(log)).batches.map((batch: BatchView) => batch.lastOffset + 1)
}

/** Asserts that the log contains exactly the complete batches below `offset`. */
async function expectWhole(log: PartitionLog, offset: number): Promise<void> {
  const batches = Math.floor(offset / 10)
  expect(await endsOf(log)).toEqual(Array.from({ length: batches }, (_, index) => (index + 1) * 10))
  const epochs = [0, 50, 100, 150].filter((start) => start < offset)
  expect(log.epochs).toEqual(epochs.map((startOffset, epoch) => ({ epoch, startOffset })))
  const producers = [...log.producers()].sort((left, right) => left.producerId - right.producerId)
  const lastOffsets = producers.map((producer) => producer.batches.at(-1)!.lastOffset)
  const wanted = [0, 1].map((id) =>
    Array.from({ length: batches }, (_, index) => index).findLast((index) => index % 2 === id),
  )
  expect(lastOffsets).toEqual(wanted.filter((index) => index !== undefined).map((index) => index * 10 + 9))
}

it.each([0, 1, 10, 55, 100, 143, 190, 199, 200])('removes all records from offset %i', async (offset) => {
  await new World(offset).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const log = await openTestLog(environment, { config })
    await fill(log)
    await log.flush()
    log.advanceHighWatermark(200)
    await log.truncateTo(offset)
    expect([log.logEndOffset, log.highWatermark, log.recoveryPoint]).toEqual([offset, offset, offset])
    await expectWhole(log, offset)
    expect((await log.append(testBatch(3), { leaderEpoch: 9, origin: 'client' })).baseOffset).toBe(offset)
    expect(log.endOffsetForEpoch(9)).toEqual({ epoch: 9, endOffset: offset + 3 })
    expect((await readAll(log, { offset })).batches.at(-1)!.lastOffset).toBe(offset + 2)
    await log.close()
    for (const wasCleanShutdown of [true, false]) {
      const again = await openTestLog(testEnvironment(node.platform), { config, wasCleanShutdown })
      expect([again.logStartOffset, again.logEndOffset]).toEqual([0, offset + 3])
      expect((await endsOf(again)).at(-1)).toBe(offset + 3)
      await again.close()
    }
    expect(environment.failures).toEqual([])
  })
})

it('treats appends after a truncation as unflushed', async () => {
  const world = new World(1)
  await world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), {
      config: { ...config, flushMessages: 5 },
    })
    await fill(log)
    await log.truncateTo(50)
    const { lastOffset } = await log.append(testBatch(10), { leaderEpoch: 9, origin: 'client' })
    expect([lastOffset, log.recoveryPoint]).toEqual([59, 60])
  })
})

it.each(Array.from({ length: 60 }, (_, index) => index))(
  'leaves no gap, and no truncated records after new ones, following a machine crash (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    const points = { recovery: 200 }
    const offset = Math.floor(world.random.between([1, 199]))
    const log = await world.run(async () => {
      const environment = {
        ...testEnvironment(node.platform),
        onRecoveryPointMoved: async () => {
          points.recovery = log.lastingRecoveryPoint
        },
      }
      const log = await openTestLog(environment, { config })
      await node.platform.disk.syncDirectory('/')
      await node.platform.disk.syncDirectory('/logs')
      await fill(log)
      await log.flush()
      return log
    })
    const cut = async () => {
      await log.truncateTo(offset)
      for (;;) await log.append(testBatch(2), { leaderEpoch: 9, origin: 'client' })
    }
    cut().catch(() => undefined)
    await world.advance(world.random.between([0, 80]))
    node.crash()
    const platform = node.restart()
    await world.run(async () => {
      const options = { config, wasCleanShutdown: false, recoveryPoint: points.recovery }
      const found = await openTestLog(testEnvironment(platform), options)
      let next = 0
      let hasNew = false
      for (const batch of (await readAll(found)).batches) {
        const isNew = batch.partitionLeaderEpoch === 9
        // No old record may follow a new one.
        expect(hasNew && !isNew).toBe(false)
        if (isNew && !hasNew) expect(batch.baseOffset).toBe(offset)
        else expect(batch.baseOffset).toBe(next)
        hasNew = isNew
        next = batch.lastOffset + 1
      }
      expect(next).toBeGreaterThanOrEqual(Math.floor(offset / 10) * 10)
    })
  },
)

it('restarts at any offset, and continues there after reopening', async () => {
  for (const offset of [0, 70, 200, 5000]) {
    await new World(offset).runOn('a', async (node) => {
      const log = await openTestLog(testEnvironment(node.platform), { config })
      await fill(log)
      await log.truncateFullyAndStartAt(offset)
      expect([log.logStartOffset, log.highWatermark, log.logEndOffset]).toEqual([offset, offset, offset])
      expect([log.segmentCount, log.sizeBytes, log.epochs.length, log.producerCount]).toEqual([1, 0, 0, 0])
      expect((await log.append(testBatch(3), { leaderEpoch: 2, origin: 'client' })).baseOffset).toBe(offset)
      await log.close()
      const again = await openTestLog(testEnvironment(node.platform), { config, wasCleanShutdown: false })
      expect([again.logStartOffset, again.logEndOffset]).toEqual([offset, offset + 3])
      await again.close()
    })
  }
})

it.each(Array.from({ length: 20 }, (_, index) => index))(
  'has the old or the new log after a machine crash during a full truncation (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('a')
    let start = 0
    const log = await world.run(async () => {
      const environment = {
        ...testEnvironment(node.platform),
        onLogStartMoved: async () => {
          start = log.logStartOffset
        },
      }
      const log = await openTestLog(environment, { config })
      await node.platform.disk.syncDirectory('/')
      await node.platform.disk.syncDirectory('/logs')
      await fill(log)
      await log.flush()
      return log
    })
    log.truncateFullyAndStartAt(500).catch(() => undefined)
    await world.advance(world.random.between([0, 80]))
    node.crash()
    const platform = node.restart()
    await world.run(async () => {
      const found = await openTestLog(testEnvironment(platform), {
        config,
        wasCleanShutdown: false,
        logStartOffset: start,
      })
      expect([found.logStartOffset, found.logEndOffset]).toEqual(start === 0 ? [0, 200] : [500, 500])
    })
  },
)

it('holds appends during a truncation and keeps their order', async () => {
  const world = new World(1)
  await world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
    await fill(log)
    const cut = log.truncateTo(100)
    const appends = Array.from({ length: 5 }, () => log.append(testBatch(1), { leaderEpoch: 9, origin: 'client' }))
    await cut
    expect((await Promise.all(appends)).map(({ baseOffset }) => baseOffset)).toEqual([100, 101, 102, 103, 104])
    await log.close()
  })
})

it.each(['truncateTo', 'truncateFullyAndStartAt'] as const)(
  'checkpoints a log start offset lowered by %s before any append',
  async (cut) => {
    await new World(7).runOn('a', async (node) => {
      let written = 40
      const environment = {
        ...testEnvironment(node.platform),
        onLogStartMoved: async () => {
          written = log.logStartOffset
        },
      }
      const log: PartitionLog = await openTestLog(environment, { config })
      await fill(log)
      log.advanceHighWatermark(200)
      log.incrementLogStartOffset(40)
      await log[cut](20)
      expect([log.logStartOffset, log.logEndOffset, written]).toEqual([20, 20, 20])
      await log.close()
    })
  },
)

const cuts = ['truncateTo', 'truncateFullyAndStartAt'] as const

it.each(cuts)('leaves the log unchanged if the recovery point cannot be checkpointed, so %s can be retried', (cut) => {
  const world = new World(8)
  return world.run(async () => {
    let isFull = true
    const environment = {
      ...testEnvironment(world.node('a').platform),
      onRecoveryPointMoved: async () => {
        if (isFull) throw new StorageError('full', 'no room')
      },
    }
    const log = await openTestLog(environment, { config })
    await fill(log)
    await log.flush()
    log.advanceHighWatermark(200)
    await expect(log[cut](55)).rejects.toMatchObject({ kind: 'full' })
    expect([log.failure, environment.failures]).toEqual([undefined, []])
    expect([log.logStartOffset, log.highWatermark, log.recoveryPoint, log.cutCount]).toEqual([0, 200, 200, 0])
    await expectWhole(log, 200)
    expect((await log.append(testBatch(10), { leaderEpoch: 4, origin: 'client' })).baseOffset).toBe(200)
    isFull = false
    await log[cut](55)
    expect(log.logEndOffset).toBe(55)
    await log.close()
  })
})

it('does not take the log directory offline if the disk fills during a truncation', () => {
  return new World(9).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const log = await openTestLog(environment, { config })
    await fill(log)
    node.disk.faults.add({ operations: ['open'], path: /500\.log$/, kind: 'full', times: 1 })
    await expect(log.truncateFullyAndStartAt(500)).rejects.toMatchObject({ kind: 'full' })
    expect([log.failure?.kind, environment.failures]).toEqual(['full', []])
    const options = { config, wasCleanShutdown: false, logStartOffset: log.lastingLogStart! }
    const again = await openTestLog(testEnvironment(node.restart()), options)
    expect([again.logStartOffset, again.logEndOffset]).toEqual([500, 500])
  })
})

it.each([
  { cut: 'truncateFullyAndStartAt', offset: 500, fails: /500\.log$/, start: 500 },
  { cut: 'truncateFullyAndStartAt', offset: 20, fails: /020\.log$/, start: 40 },
  { cut: 'truncateTo', offset: 20, fails: /000\.log$/, start: 40 },
] as const)('does not restore deleted records if $cut at $offset fails partway', ({ cut, offset, fails, start }) => {
  return new World(10).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const log = await openTestLog(environment, { config })
    await fill(log)
    await log.flush()
    log.advanceHighWatermark(200)
    log.incrementLogStartOffset(40)
    node.disk.faults.add({ operations: ['open', 'truncate'], path: fails, kind: 'io' })
    await expect(log[cut](offset)).rejects.toMatchObject({ kind: 'io' })
    expect(environment.failures).toHaveLength(1)
    // The broker may write the checkpoint at any time.
    expect(log.lastingLogStart).toBe(start)
    node.disk.faults.clear()
    const options = { config, wasCleanShutdown: false, logStartOffset: start }
    const again = await openTestLog(testEnvironment(node.restart()), options)
    expect(again.logStartOffset).toBe(start)
  })
})

it.each(cuts)('checkpoints the log start offset after %s only if the segments do not imply it', (cut) => {
  const world = new World(11)
  return world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
    await fill(log)
    log.advanceHighWatermark(200)
    log.incrementLogStartOffset(40)
    expect(log.lastingLogStart).toBe(40)
    await log[cut](20)
    expect(log.lastingLogStart).toBe(cut === 'truncateTo' ? 20 : undefined)
    await log.close()
  })
})

it('checkpoints the log start offset while restarting at the same offset', () => {
  return new World(12).runOn('a', async (node) => {
    const environment = testEnvironment(node.platform)
    const log = await openTestLog(environment, { config })
    await log.truncateFullyAndStartAt(500)
    expect(log.lastingLogStart).toBeUndefined()
    node.disk.faults.add({ operations: ['open'], path: /500\.log$/, kind: 'io' })
    await expect(log.truncateFullyAndStartAt(500)).rejects.toMatchObject({ kind: 'io' })
    // No segment file is left from which the log start offset could be inferred.
    expect(log.lastingLogStart).toBe(500)
  })
})

it('never checkpoints a recovery point beyond the synced data', () => {
  const world = new World(13)
  return world.run(async () => {
    let isFull = true
    const written: number[] = []
    const environment = {
      ...testEnvironment(world.node('a').platform),
      onRecoveryPointMoved: async () => {
        written.push(log.lastingRecoveryPoint)
        if (isFull) throw new StorageError('full', 'no room')
      },
    }
    const log: PartitionLog = await openTestLog(environment, { config })
    await fill(log)
    // Wait until all but the last segment are synced.
    await world.sleep(100)
    await expect(log.truncateTo(100)).rejects.toMatchObject({ kind: 'full' })
    expect([log.recoveryPoint, log.lastingRecoveryPoint]).toEqual([180, 180])
    isFull = false
    await log.truncateTo(190)
    await log.truncateTo(100)
    // The checkpointed recovery point is one below the synced offset, because a segment could roll at offset 100 before
    // the previous segment's indexes are written.
    expect(written).toEqual([99, 180, 99])
    expect([log.recoveryPoint, log.lastingRecoveryPoint]).toEqual([100, 99])
  })
})

it('does not treat new segments as indexed after restarting at a lower offset', () => {
  const world = new World(21)
  return world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
    await fill(log)
    log.advanceHighWatermark(200)
    log.incrementLogStartOffset(100)
    await log.removeHead()
    await log.truncateTo(20)
    await log.append(testBatch(10), fromClient)
    await log.flush()
    expect([log.logStartOffset, log.recoveryPoint, log.lastingRecoveryPoint]).toEqual([20, 30, 29])
  })
})

it.each(cuts)('keeps records flushed after %s through a machine crash, and forgets truncated producers', (cut) => {
  return new World(22).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform), { config })
    await node.platform.disk.syncDirectory('/')
    await node.platform.disk.syncDirectory('/logs')
    await fill(log)
    await log[cut](10)
    // Append up to an offset that used to have a segment and a producer snapshot.
    for (const baseSequence of [0, 10]) {
      await log.append(testBatch(10, { producerId: 5, producerEpoch: 0, baseSequence }), fromClient)
    }
    await log.flush()
    node.crash()
    const options = { config, wasCleanShutdown: false, recoveryPoint: log.lastingRecoveryPoint }
    const again = await openTestLog(testEnvironment(node.restart()), options)
    expect([again.logStartOffset, again.logEndOffset]).toEqual([cut === 'truncateTo' ? 0 : 10, 30])
    expect(again.producers().map(({ producerId }) => producerId)).toEqual(cut === 'truncateTo' ? [0, 5] : [5])
  })
})

it.each([
  [50, true],
  [55, true],
  [100, true],
  [100, false],
])('does not restore records truncated at %i after a restart (clean: %s)', async (offset, wasCleanShutdown) => {
  await new World(14).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform), { config })
    await fill(log)
    await log.flush()
    await log.truncateTo(offset)
    if (wasCleanShutdown) await log.close()
    else node.kill()
    if (!wasCleanShutdown) node.restart()
    const endOffset = Math.floor(offset / 10) * 10
    const files = (await node.platform.disk.list('/logs/t-0')).map(({ name }) => name)
    if (wasCleanShutdown) expect(files).toContain(`${String(offset).padStart(20, '0')}.snapshot`)
    const again = await openTestLog(testEnvironment(node.platform), { config, wasCleanShutdown })
    expect(again.logEndOffset).toBe(endOffset)
  })
})

it.each(cuts)('leaves no gap if %s fails while removing segments', (cut) => {
  return new World(15).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform), { config })
    await fill(log)
    await log.flush()
    log.advanceHighWatermark(200)
    log.incrementLogStartOffset(40)
    const middle = log.fileOf(100)
    node.disk.faults.add({ operations: ['rename'], path: new RegExp(middle), kind: 'io' })
    await expect(log[cut](20)).rejects.toMatchObject({ kind: 'io' })
    const options = { config, wasCleanShutdown: false, logStartOffset: log.lastingLogStart! }
    const again = await openTestLog(testEnvironment(node.restart()), options)
    expect(again.logStartOffset).toBe(40)
    expect((await readAll(again)).batches[0]).toMatchObject({ baseOffset: 40 })
    expect(again.logEndOffset).toBeGreaterThanOrEqual(100)
    expect(again.logEndOffset).toBeLessThan(200)
  })
})

it('keeps a high watermark that is below the truncation point', () => {
  const world = new World(24)
  return world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
    await fill(log)
    log.advanceHighWatermark(50)
    await log.truncateTo(100)
    expect(log.highWatermark).toBe(50)
    // The log start offset can still advance afterwards.
    log.incrementLogStartOffset(40)
    expect(log.lastingLogStart).toBe(40)
  })
})

it('checkpoints the log start offset only if it decreases', () => {
  const world = new World(16)
  return world.run(async () => {
    let written = 0
    const environment = {
      ...testEnvironment(world.node('a').platform),
      onLogStartMoved: async () => {
        written += 1
      },
    }
    const log = await openTestLog(environment, { config })
    await fill(log)
    log.advanceHighWatermark(200)
    log.incrementLogStartOffset(40)
    const writtenBy = async (work: Promise<void>) => {
      const before = written
      await work
      return written - before
    }
    expect(await writtenBy(log.truncateTo(60))).toBe(0)
    expect(await writtenBy(log.truncateTo(40))).toBe(0)
    expect(await writtenBy(log.truncateTo(30))).toBe(1)
    // A full truncation also checkpoints once before it removes anything.
    expect(await writtenBy(log.truncateFullyAndStartAt(30))).toBe(1)
    expect(await writtenBy(log.truncateFullyAndStartAt(20))).toBe(2)
  })
})

it('rebuilds the producer state from the remaining batches if there is no snapshot', () => {
  const world = new World(17)
  const { platform } = world.node('a')
  return world.run(async () => {
    const log = await openTestLog(testEnvironment(platform), { config })
    await log.append(testBatch(10, { producerId: 9, producerEpoch: 0, baseSequence: 0 }), fromClient)
    await fill(log)
    for (const { name } of await platform.disk.list('/logs/t-0')) {
      if (name.endsWith('.snapshot')) await platform.disk.remove(`/logs/t-0/${name}`)
    }
    const { baseOffset } = log.segmentAt(130)
    await log.truncateTo(baseOffset + 10)
    const lastOffsets = log.producers().map((entry) => [entry.producerId, entry.batches.at(-1)!.lastOffset])
    const last = baseOffset + 9
    expect(lastOffsets.sort()).toEqual(
      [
        [0, last - 10],
        [1, last],
        [9, 9],
      ].sort(),
    )
  })
})

it('rebuilds the state of the remaining transactions', () => {
  return new World(18).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform), { config: { segmentSizeBytes: 10_000 } })
    const write = async (producerId: number, baseSequence: number) => {
      const producer = { producerId, producerEpoch: 0, baseSequence, isTransactional: true }
      return (await log.append(testBatch(1, producer), fromClient)).baseOffset
    }
    for (const producerId of [1, 2]) {
      await write(producerId, 0)
      await appendMarker(log, 'ABORT', producerId)
    }
    log.advanceHighWatermark(4)
    await log.truncateTo(2)
    const aborted = async () => (await log.abortedIn(0, 100)).map(({ producerId }) => producerId)
    expect([log.lastStableOffset, await aborted()]).toEqual([2, [1]])
    await write(3, 0)
    await appendMarker(log, 'ABORT', 3)
    log.advanceHighWatermark(4)
    expect([log.lastStableOffset, await aborted()]).toEqual([4, [1, 3]])
    // No transaction was aborted below this offset.
    await log.truncateTo(1)
    expect([log.lastStableOffset, await aborted()]).toEqual([0, []])
    await log.close()
    expect((await node.platform.disk.list('/logs/t-0')).filter(({ name }) => name.endsWith('.txnindex'))).toEqual([])
  })
})

it.each(cuts)(
  'keeps the last stable offset at a transaction that ends below the old high watermark, after %s',
  (cut) => {
    const world = new World(23)
    return world.run(async () => {
      const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
      await fill(log)
      log.advanceHighWatermark(200)
      await log[cut](20)
      const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0, isTransactional: true }
      await log.append(testBatch(1, producer), fromClient)
      await appendMarker(log, 'COMMIT', 5)
      log.advanceHighWatermark(21)
      expect(log.lastStableOffset).toBe(20)
      log.advanceHighWatermark(22)
      expect(log.lastStableOffset).toBe(22)
    })
  },
)

it.each(cuts)('serves reads during %s, and only the remaining records afterwards', (cut) => {
  return new World(19).runOn('a', async (node, world) => {
    const environment = testEnvironment(node.platform, { recentBytesMax: 0 })
    const log = await openTestLog(environment, { config })
    for (let index = 0; index < 20; index += 1) {
      await log.append(testBatch(10, { timestampMs: testTimestampMs + index * 100 }), fromClient)
    }
    log.advanceHighWatermark(200)
    let isOver = false
    const cutting = log[cut](105).finally(() => {
      isOver = true
    })
    while (!isOver) {
      await log.offsetForMaxTimestamp()
      await log.offsetForTimestamp(testTimestampMs + 150)
      const { errorName, chunks } = await log.read({ offset: 95, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
      if (cut === 'truncateTo') expect([errorName, chunks.length]).toEqual(['NONE', 1])
      await world.sleep(0.1)
    }
    await cutting
    const last = cut === 'truncateTo' ? { offset: 99, timestampMs: testTimestampMs + 909 } : undefined
    expect(await log.offsetForMaxTimestamp()).toEqual(last && expect.objectContaining(last))
    expect(await log.offsetForTimestamp(testTimestampMs + 1_000)).toBeUndefined()
    await log.close()
    expect(environment.files.openCount).toBe(0)
    const again = await openTestLog(testEnvironment(node.platform), { config })
    expect(await again.offsetForMaxTimestamp()).toEqual(last && expect.objectContaining(last))
  })
})

it.each([1, 2, 3, 4, 5, 6])('never mixes new records with those of a truncation that was killed (seed %i)', (seed) => {
  const world = new World(seed)
  const node = world.node('a')
  const recover = () => openTestLog(testEnvironment(node.restart()), { config, wasCleanShutdown: false })
  return world.run(async () => {
    const { disk } = node.platform
    const log = await openTestLog(testEnvironment(node.platform), { config })
    for (const path of ['/', '/logs']) await disk.syncDirectory(path)
    for (let index = 0; index < 2; index += 1) await log.append(testBatch(10), fromClient)
    await log.flush()
    await (await disk.open(log.fileOf(0), 'read-write')).truncate(log.sizeBytes / 2)
    node.kill()
    const killed = await recover()
    await killed.append(testBatch(1), fromClient)
    await killed.roll()
    node.crash()
    expect([[10], [10, 11]]).toContainEqual(await endsOf(await recover()))
  })
})

it('starts a leader epoch after the appends that are being held', () => {
  const world = new World(1)
  return world.run(async () => {
    const log = await openTestLog(testEnvironment(world.node('a').platform), { config })
    await fill(log)
    const truncating = log.truncateTo(20)
    while (log.cutCount === 0) await world.sleep(0.001)
    const appending = log.append(testBatch(10), { leaderEpoch: 4, origin: 'client' })
    log.beginLeaderEpoch(5)
    await Promise.all([truncating, appending])
    expect(log.epochs.slice(1)).toEqual([
      { epoch: 4, startOffset: 20 },
      { epoch: 5, startOffset: 30 },
    ])
  })
})

it('finishes a truncation that waits for the cleaner before it closes cleanly', () => {
  return new World(1).runOn('a', async (node, world) => {
    const log = await openTestLog(
      { ...testEnvironment(node.platform), whileCut: (_log, _offset, work) => world.sleep(1_000).then(work) },
      { config },
    )
    for (const path of ['/', '/logs']) await node.platform.disk.syncDirectory(path)
    await fill(log)
    await Promise.all([log.truncateTo(20), world.sleep(1).then(() => log.close())])
    node.crash()
    await expectWhole(await openTestLog(testEnvironment(node.restart()), { config }), 20)
  })
})

it.each([1, 2, 3, 4, 5, 6])('makes a truncation that was killed durable with the next flush (seed %i)', (seed) => {
  const world = new World(seed)
  const node = world.node('a')
  const recover = () => openTestLog(testEnvironment(node.restart()), { wasCleanShutdown: false, recoveryPoint: 10 })
  return world.run(async () => {
    const { disk } = node.platform
    const log = await openTestLog(testEnvironment(node.platform))
    for (const path of ['/', '/logs']) await disk.syncDirectory(path)
    for (let index = 0; index < 2; index += 1) await log.append(testBatch(10), fromClient)
    await log.flush()
    await (await disk.open(log.fileOf(0), 'read-write')).truncate(log.sizeBytes / 2)
    node.kill()
    const killed = await recover()
    // After the background flush, only the segment is left to sync.
    await world.sleep(1_000)
    await killed.flush()
    node.crash()
    expect(await endsOf(await recover())).toEqual([10])
  })
})
