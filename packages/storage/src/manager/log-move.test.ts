// @module-tag slow
import { DiskError } from '@ottla/platform'
import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import type { LogConfig } from '../config.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import { fromClient, openTestManager, readAll, testBatch, testLogConfig, testTopicId } from '../testing/test-logs.ts'
import { appendMarker } from '../testing/transactions.ts'
import type { LogManager } from './log-manager.ts'

const config: LogConfig = { ...testLogConfig, segmentSizeBytes: 2000, flushMessages: 1 }
const OTHER_ID = '62CVufFbAod23_ZEY5Iqlg'
const id = { topic: 't', topicId: testTopicId, partition: 0 }

async function started(node: SimulatedNode): Promise<LogManager> {
  const manager = await openTestManager(node.platform, { directories: ['/m', '/a', '/b'] })
  await manager.openMetadataLog(testLogConfig)
  await manager.openLogs(() => config)
  return manager
}

function inWorld(seed: number, body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  const world = new World(seed)
  const node = world.node('n')
  return world.run(() => body(node, world), { limitMs: 604_800_000 })
}

async function logIn(manager: LogManager, path: string): Promise<PartitionLog> {
  const directory = manager.directories.find((each) => each.path === path)!
  return manager.createLog({ ...id, config, directoryId: directory.id })
}

function foldersIn(node: SimulatedNode, directory: string): string[] {
  return node.disk.volume
    .directory(directory, 'list')
    .entries()
    .filter(([, { kind }]) => kind === 'directory')
    .map(([name]) => name.replace(/[0-9a-f]{32}/, 'HEX'))
}

async function expectDense(log: PartitionLog, endOffset: number): Promise<void> {
  let next = log.logStartOffset
  for (const batch of (await readAll(log)).batches) {
    expect(batch.baseOffset).toBe(next)
    next = batch.lastOffset + 1
  }
  expect(next).toBeGreaterThanOrEqual(endOffset)
}

it('moves a log without data loss while it takes appends', async () => {
  await inWorld(1, async (node) => {
    const { clock } = node.platform
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    const producer = { producerId: 7, producerEpoch: 0 }
    let sequence = 0
    const append = async () => {
      const baseSequence = sequence
      sequence += 10
      const result = await log.append(testBatch(10, { ...producer, baseSequence }), fromClient)
      expect(result.errorName).toBe('NONE')
      log.advanceHighWatermark(log.logEndOffset)
    }
    for (let index = 0; index < 50; index += 1) await append()
    log.incrementLogStartOffset(35)
    expect(await manager.moveLog(id, '/b')).toBe('accepted')
    const coming = (await manager.describe())[2]!.logs
    expect(coming).toMatchObject([{ topic: 't', isFuture: true }])
    while (log.directory === '/a') {
      await append()
      expect((await log.read({ offset: 40, maxBytes: 100, minOneBatch: true, upTo: 'log-end' })).errorName).toBe('NONE')
      await clock.sleep(1)
    }
    await append()
    expect(manager.directoryOf(log).path).toBe('/b')
    expect([log.logStartOffset, log.highWatermark, log.logEndOffset]).toEqual([35, sequence, sequence])
    expect(log.firstSegmentOffset).toBe(30)
    expect(log.producers()[0]!.batches.at(-1)!.lastSequence).toBe(sequence - 1)
    await clock.sleep(10)
    expect(foldersIn(node, '/a')).toEqual(['t-0.HEX-delete'])
    expect(foldersIn(node, '/b')).toEqual(['t-0'])
    await clock.sleep(config.fileDeleteDelayMs + 100)
    expect(foldersIn(node, '/a')).toEqual([])
    const { batches } = await readAll(log, { offset: 35 })
    expect(batches.at(-1)!.lastOffset).toBe(sequence - 1)
    const described = (await manager.describe()).map(({ path, logs }) => [path, logs.length])
    expect(described).toEqual([
      ['/m', 0],
      ['/a', 0],
      ['/b', 1],
    ])
    await manager.shutdown({ brokerEpoch: 3 })
    const again = await started(node)
    const found = again.get(testTopicId, 0)!
    expect([found.directory, found.logStartOffset, found.logEndOffset]).toEqual(['/b', 35, sequence])
    await again.shutdown({ brokerEpoch: 4 })
  })
})

it('keeps a log in place if the move is cancelled, and can redirect a move', async () => {
  await inWorld(2, async (node) => {
    const { clock } = node.platform
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    expect(await manager.moveLog(id, '/b')).toBe('accepted')
    expect(await manager.moveLog(id, '/b')).toBe('accepted')
    expect(await manager.moveLog(id, '/a')).toBe('accepted')
    expect([foldersIn(node, '/a'), foldersIn(node, '/b')]).toEqual([['t-0'], []])
    await manager.moveLog(id, '/b')
    await manager.moveLog(id, '/m')
    while (log.directory === '/a') await clock.sleep(1)
    expect(log.directory).toBe('/m')
    expect(foldersIn(node, '/b')).toEqual([])
    expect(await manager.moveLog(id, '/elsewhere')).toBe('no-directory')
    expect(await manager.moveLog({ ...id, partition: 5 }, '/b')).toBe('no-log')
    expect(await manager.moveLog({ ...id, topic: 'x'.repeat(240) }, '/b')).toBe('long-name')
    const other = await manager.createLog({ ...id, partition: 5, config })
    expect(other.directory).toBe('/b')
    await manager.moveLog(id, '/a')
    await manager.deleteLog(testTopicId, 0)
    await clock.sleep(100)
    expect(['/m', '/a'].flatMap((path) => foldersIn(node, path)).filter((name) => !name.endsWith('-delete'))).toEqual([
      '__cluster_metadata-0',
    ])
    await manager.shutdown({ brokerEpoch: 3 })
  })
})

it.each(Array.from({ length: 60 }, (_, index) => index))(
  'leaves one complete log after a machine crash at any point (seed %i)',
  async (seed) => {
    const world = new World(seed)
    const node = world.node('n')
    const acknowledged = { endOffset: 0 }
    await world.run(async () => {
      const manager = await started(node)
      const log = await logIn(manager, '/a')
      const append = async () => {
        const { errorName, lastOffset } = await log.append(testBatch(10), fromClient)
        if (errorName === 'NONE') acknowledged.endOffset = lastOffset + 1
      }
      for (let index = 0; index < 15; index += 1) await append()
      await manager.moveLog(id, '/b')
      const goOn = async () => {
        for (;;) await append()
      }
      goOn().catch(() => undefined)
    })
    await world.advance(Math.floor(world.random.between([0, 300])))
    node.crash()
    node.restart()
    await world.run(
      async () => {
        const manager = await started(node)
        const log = manager.get(testTopicId, 0)!
        await expectDense(log, acknowledged.endOffset)
        // An unfinished move resumes.
        await node.platform.clock.sleep(10_000)
        const folders = ['/a', '/b'].flatMap((path) => foldersIn(node, path))
        expect(folders.filter((name) => name === 't-0')).toHaveLength(1)
        expect(folders.filter((name) => name.endsWith('-future') || name.endsWith('-stray'))).toEqual([])
        await expectDense(log, acknowledged.endOffset)
        await manager.shutdown({ brokerEpoch: 1 })
      },
      { limitMs: 604_800_000 },
    )
  },
)

it('completes every append during a move, even if each waits for an fsync', async () => {
  for (let seed = 0; seed < 10; seed += 1) {
    await inWorld(seed, async (node) => {
      const { clock } = node.platform
      const manager = await started(node)
      const log = await logIn(manager, '/a')
      const seen = new Set<number>()
      const appendUntilMoved = async () => {
        while (log.directory === '/a') {
          const result = await log.append(testBatch(1), fromClient)
          expect(result.errorName).toBe('NONE')
          expect(log.recoveryPoint).toBeGreaterThan(result.lastOffset)
          seen.add(result.lastOffset)
          await clock.sleep(3)
        }
      }
      for (let index = 0; index < 20; index += 1) await log.append(testBatch(1), fromClient)
      await manager.moveLog(id, '/b')
      await Promise.all([1, 2, 3, 4, 5].map(() => appendUntilMoved()))
      expect(log.logEndOffset).toBe(20 + seen.size)
      await expectDense(log, 20 + seen.size)
      await manager.shutdown({ brokerEpoch: 1 })
    })
  }
})

it('removes the copy if the target is full, and keeps the log online', async () => {
  await inWorld(4, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    const heal = node.disk.faults.add({ operations: ['write'], path: /^\/b\/.*future.*log$/, kind: 'full' })
    await manager.moveLog(id, '/b')
    await node.platform.clock.sleep(1000)
    expect([foldersIn(node, '/a'), foldersIn(node, '/b')]).toEqual([['t-0'], []])
    expect(manager.directories.map(({ failure }) => failure)).toEqual([undefined, undefined, undefined])
    expect((await log.append(testBatch(1), fromClient)).errorName).toBe('NONE')
    heal()
    await manager.moveLog(id, '/b')
    while (log.directory === '/a') await node.platform.clock.sleep(1)
    await manager.shutdown({ brokerEpoch: 1 })
  })
})

it('resumes after a restart, and keeps the source log if the target fails', async () => {
  await inWorld(3, async (node) => {
    const { clock } = node.platform
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    await manager.moveLog(id, '/b')
    await clock.sleep(5)
    await manager.shutdown({ brokerEpoch: 1 })
    expect(foldersIn(node, '/b')).toEqual(['t-0.HEX-future'])
    const again = await started(node)
    const same = again.get(testTopicId, 0)!
    while (same.directory === '/a') await clock.sleep(1)
    expect(same.logEndOffset).toBe(500)
    node.disk.faults.add({ operations: ['write'], path: /^\/a\/.*future.*log$/, kind: 'io', times: 1 })
    await again.moveLog(id, '/a')
    await clock.sleep(1000)
    expect(again.directories.map(({ failure }) => failure?.kind)).toEqual([undefined, 'io', undefined])
    expect(same.directory).toBe('/b')
    expect((await same.append(testBatch(1), fromClient)).errorName).toBe('NONE')
    expect(await again.moveLog(id, '/a')).toBe('offline')
    await again.shutdown({ brokerEpoch: 2 })
  })
})

it('cancels a queued move immediately', async () => {
  await inWorld(3, async (node) => {
    const manager = await started(node)
    const large = { ...config, segmentSizeBytes: 10_000_000, flushMessages: Number.POSITIVE_INFINITY }
    const directoryId = manager.directories[1]!.id
    const partitions = [0, 1, 2, 3]
    for (const partition of partitions) {
      const log = await manager.createLog({ ...id, partition, config: large, directoryId })
      for (let index = 0; index < 50; index += 1) await log.append(testBatch(100, { valueBytes: 1000 }), fromClient)
    }
    for (const partition of partitions) await manager.moveLog({ ...id, partition }, '/b')
    expect(await manager.moveLog({ ...id, partition: 3 }, '/a')).toBe('accepted')
    expect(partitions.map((partition) => manager.get(testTopicId, partition)!.directory)).toEqual(
      partitions.map(() => '/a'),
    )
    await manager.shutdown({ brokerEpoch: 3 })
  })
})

it('detects duplicate batches after a move, including batches before the last', async () => {
  await inWorld(4, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    const append = (baseSequence: number) =>
      log.append(testBatch(1, { producerId: 7, producerEpoch: 0, baseSequence }), fromClient)
    for (let sequence = 0; sequence < 5; sequence += 1) await append(sequence)
    await manager.moveLog(id, '/b')
    while (log.directory === '/a') await node.platform.clock.sleep(1)
    expect(await append(2)).toMatchObject({ errorName: 'NONE', isDuplicate: true, baseOffset: 2 })
    expect(await append(5)).toMatchObject({ errorName: 'NONE', isDuplicate: false, baseOffset: 5 })
    await manager.shutdown({ brokerEpoch: 3 })
  })
})

it('recopies records that were truncated and rewritten before the handover', async () => {
  await inWorld(5, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    const append = (leaderEpoch: number) => log.append(testBatch(1), { leaderEpoch, origin: 'client' })
    for (let index = 0; index < 10; index += 1) await append(0)
    const handOver = log.handOver.bind(log)
    log.handOver = async (...parts) => {
      await log.truncateTo(5)
      for (let index = 0; index < 7; index += 1) await append(1)
      await handOver(...parts)
    }
    await manager.moveLog(id, '/b')
    while (log.directory === '/a') await node.platform.clock.sleep(1)
    const epochs = (await readAll(log)).batches.map((batch) => batch.partitionLeaderEpoch)
    expect(epochs).toEqual([0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1, 1])
    await manager.shutdown({ brokerEpoch: 3 })
  })
})

it.each(['write', 'sync', 'open', 'make directory', 'rename'] as const)(
  'keeps a log in place if the target disk fails at %s',
  async (operation) => {
    await inWorld(6, async (node) => {
      const manager = await started(node)
      const log = await logIn(manager, '/a')
      for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
      node.disk.faults.add({ operations: [operation], path: /^\/b\/.*(log|future)$/, kind: 'io' })
      expect(await manager.moveLog(id, '/b')).toBe('accepted')
      while (manager.directories[2]!.failure === undefined) await node.platform.clock.sleep(10)
      expect(await manager.moveLog(id, '/a')).toBe('accepted')
      expect((await log.append(testBatch(10), fromClient)).errorName).toBe('NONE')
      expect([log.directory, log.logEndOffset]).toEqual(['/a', 510])
      await manager.shutdown({ brokerEpoch: 3 })
    })
  },
)

it('keeps flushes, record deletions and an empty epoch that arrive during the handover', async () => {
  await inWorld(7, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    log.advanceHighWatermark(500)
    log.beginLeaderEpoch(3)
    const handOver = log.handOver.bind(log)
    const answers: Promise<void>[] = []
    log.handOver = (prepare, onSwitched) =>
      handOver(async () => {
        const copy = await prepare()
        // At this point the records have been copied to the future replica and its files are open, but the log has
        // not switched to them yet.
        log.beginLeaderEpoch(4)
        expect(log.incrementLogStartOffset(255)).toBe(true)
        answers.push(log.flush(), log.removeHead())
        return copy
      }, onSwitched)
    await manager.moveLog(id, '/b')
    while (log.directory === '/a') await node.platform.clock.sleep(1)
    await Promise.all(answers)
    expect(log.epochs.at(-1)).toEqual({ epoch: 4, startOffset: 500 })
    expect(log.logStartOffset).toBe(255)
    await manager.shutdown({ brokerEpoch: 3 })
  })
})

it('does not resume a cancelled move after a power loss', async () => {
  for (let seed = 0; seed < 10; seed += 1) {
    const world = new World(seed)
    const node = world.node('n')
    await world.run(
      async () => {
        const manager = await started(node)
        const log = await logIn(manager, '/a')
        for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
        await manager.moveLog(id, '/b')
        await node.platform.clock.sleep(2)
        await manager.moveLog(id, '/a')
        expect(log.directory).toBe('/a')
      },
      { limitMs: 604_800_000 },
    )
    node.crash()
    expect(foldersIn(node, '/b')).toEqual([])
  }
})

it("sets aside the copy of a log that was deleted while the copy's directory was offline", async () => {
  await inWorld(9, async (node) => {
    const { clock } = node.platform
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    node.disk.faults.add({ operations: ['write'], path: /^\/b\/.*future.*log$/, kind: 'io', times: 1 })
    await manager.moveLog(id, '/b')
    while (manager.directories[2]!.failure === undefined) await clock.sleep(10)
    const other = await manager.createLog({ ...id, partition: 1, config, directoryId: manager.directories[0]!.id })
    await manager.deleteLog(testTopicId, 0)
    await manager.shutdown({ brokerEpoch: 1 })
    expect(foldersIn(node, '/b')).toEqual(['t-0.HEX-future'])

    // While a directory is offline, it might contain the source log.
    node.disk.faults.add({ operations: ['read'], path: /^\/a\//, kind: 'io' })
    const offline = await started(node)
    await clock.sleep(100)
    expect(foldersIn(node, '/b')).toEqual(['t-0.HEX-future'])
    await offline.shutdown({ brokerEpoch: 2 })
    node.disk.faults.clear()

    const again = await started(node)
    await clock.sleep(100)
    expect(foldersIn(node, '/b')).toEqual(['t-0.HEX-stray'])
    expect(again.get(other.topicId, other.partition)).toBeDefined()
    await again.shutdown({ brokerEpoch: 3 })
  })
})

it('preserves the log end offset if the last records were compacted away', async () => {
  await inWorld(10, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    await log.append(testBatch(10), fromClient)
    // A follower that has replicated a compacted log can have such a gap.
    await log.skipTo(18)
    expect(log.logEndOffset).toBe(18)
    await manager.moveLog(id, '/b')
    while (log.directory === '/a') await node.platform.clock.sleep(1)
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 18])
    expect((await log.append(testBatch(1), fromClient)).baseOffset).toBe(18)
    await manager.shutdown({ brokerEpoch: 3 })
    const again = await started(node)
    const found = again.get(testTopicId, 0)!
    expect([found.directory, found.logEndOffset, found.segmentCount]).toEqual(['/b', 19, 2])
    await again.shutdown({ brokerEpoch: 3 })
  })
})

it('recreates a topic that was deleted during the handover of its log', async () => {
  await inWorld(11, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
    const handOver = log.handOver.bind(log)
    let deleting: Promise<void> | undefined
    log.handOver = (prepare, onSwitched) =>
      handOver(async () => {
        const copy = await prepare()
        // It is too late to cancel the move.
        deleting = manager.deleteLog(testTopicId, 0)
        return copy
      }, onSwitched)
    await manager.moveLog(id, '/b')
    while (deleting === undefined) await node.platform.clock.sleep(1)
    while (log.directory === '/a') await node.platform.clock.sleep(0.1)
    const target = manager.directories.find(({ path }) => path === '/b')!.id
    const again = await manager.createLog({ ...id, topicId: OTHER_ID, config, directoryId: target })
    expect([again.directory, again.logEndOffset]).toEqual(['/b', 0])
    await deleting
    expect(foldersIn(node, '/b').toSorted()).toEqual(['t-0', 't-0.HEX-delete'])
    await manager.shutdown({ brokerEpoch: 1 })
  })
})

it('durably renames a copy away again if it cannot be opened under its final name', async () => {
  const world = new World(10)
  const node = world.node('n')
  await world.run(
    async () => {
      const manager = await started(node)
      const log = await logIn(manager, '/a')
      for (let index = 0; index < 50; index += 1) await log.append(testBatch(10), fromClient)
      node.disk.faults.add({ operations: ['open'], path: /^\/b\/t-0\/.*\.log$/, kind: 'io' })
      await manager.moveLog(id, '/b')
      while (manager.directories[2]!.failure === undefined) await node.platform.clock.sleep(1)
      await node.platform.clock.sleep(10)
      expect(log.directory).toBe('/a')
    },
    { limitMs: 604_800_000 },
  )
  node.crash()
  expect(foldersIn(node, '/b')).toEqual(['t-0.HEX-delete'])
})

it('restarts the copy if a power loss removed a segment from its middle', async () => {
  const world = new World(11)
  const node = world.node('n')
  const compacted = { ...config, isCompacted: true, minCleanableDirtyRatio: 1 }
  await world.run(
    async () => {
      const { clock, disk } = node.platform
      const manager = await started(node)
      const directoryId = manager.directories[1]!.id
      const log = await manager.createLog({ ...id, config: compacted, directoryId })
      for (let index = 0; index < 50; index += 1) await log.append(testBatch(10, { key: `${index} ` }), fromClient)
      await manager.moveLog(id, '/b')
      const copied = async () => {
        const [folder] = (await disk.list('/b')).filter(({ name }) => name.endsWith('-future'))
        if (folder === undefined) return []
        const files = await disk.list(`/b/${folder.name}`)
        return files.filter(({ name }) => name.endsWith('.log')).map(({ name }) => `/b/${folder.name}/${name}`)
      }
      while ((await copied()).length < 5) await clock.sleep(1)
      await manager.shutdown({ brokerEpoch: 1 })
      for (const path of (await copied()).slice(2, 3)) await disk.remove(path)
      const again = await started(node)
      const found = again.get(testTopicId, 0)!
      expect(found.directory).toBe('/a')
      while (found.directory === '/a') await clock.sleep(1)
      await expectDense(found, 500)
      await again.shutdown({ brokerEpoch: 2 })
    },
    { limitMs: 604_800_000 },
  )
})

it.each(['/a', '/b'])('does not undo a truncation when %s has failed at the end of a move', async (failing) => {
  await new World(1).runOn('n', async (node, world) => {
    const { disk } = node.platform
    const rename = disk.rename.bind(disk)
    const syncDirectory = disk.syncDirectory.bind(disk)
    const broken = (path: string) => Promise.reject(new DiskError('io', { operation: 'write', path }))
    // The log in the failing directory keeps its name, because it can no longer be renamed.
    disk.rename = (from, to) => (from === `${failing}/t-0` ? broken(from) : rename(from, to))
    disk.syncDirectory = async (path) =>
      path === '/b' && failing === '/b' && (await disk.stat('/b/t-0')) ? broken(path) : syncDirectory(path)
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 10; index += 1) await log.append(testBatch(10), fromClient)
    await manager.moveLog(id, '/b')
    await world.sleep(5_000)
    await log.truncateTo(30)
    await manager.shutdown({ brokerEpoch: 1 })
    for (const _ of ['repaired', 'once more']) {
      node.kill()
      node.restart()
      const again = await started(node)
      expect(again.get(testTopicId, 0)?.logEndOffset).toBe(30)
      expect(foldersIn(node, failing)).toEqual(['t-0.HEX-stray'])
      await again.shutdown({ brokerEpoch: 1 })
    }
  })
})

it('keeps deleted records deleted if the target fails to checkpoint the log start offset', async () => {
  await new World(1).runOn('n', async (node, world) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    await log.append(testBatch(10), fromClient)
    log.advanceHighWatermark(10)
    await manager.moveLog(id, '/b')
    log.incrementLogStartOffset(4)
    // Let the copy begin, which also writes the checkpoint.
    const { volume } = node.disk
    const isCopied = ({ path }: { path: string }) => /^\/b\/.*\.log$/.test(path) && volume.content(path).length > 0
    while (![...volume.files()].some(isCopied)) await world.sleep(0.1)
    const heal = node.disk.faults.add({ path: /^\/b\/log-start/, kind: 'io' })
    await world.sleep(120_000)
    expect(manager.directories[2]!.failure).toBeDefined()
    heal()
    node.crash()
    node.restart()
    expect((await started(node)).get(testTopicId, 0)!.logStartOffset).toBe(4)
  })
})

it.each([2, 3])('moves an open transaction that began before the log start offset %i', async (startOffset) => {
  await new World(1).runOn('n', async (node, world) => {
    const manager = await started(node)
    let log = await logIn(manager, '/a')
    const write = (producerId: number, baseSequence: number) =>
      log.append(testBatch(2, { producerId, producerEpoch: 0, baseSequence, isTransactional: true }), fromClient)
    await write(7, 0)
    await write(8, 0)
    await appendMarker(log, 'ABORT', 8)
    for (let sequence = 2; sequence < 14; sequence += 2) await write(7, sequence)
    log.advanceHighWatermark(log.logEndOffset)
    log.incrementLogStartOffset(startOffset)
    await manager.moveLog(id, '/b')
    await world.sleep(5_000)
    await appendMarker(log, 'ABORT', 7)
    expect(await log.abortedIn(startOffset, 4)).toMatchObject([{ lastStableOffset: 0 }, { producerId: 7 }])
    node.crash()
    node.restart()
    log = (await started(node)).get(testTopicId, 0)!
    await log.truncateTo(5)
    log.advanceHighWatermark(5)
    expect([log.directory, log.lastStableOffset]).toEqual(['/b', startOffset])
    expect(await write(7, 2)).toMatchObject({ errorName: 'NONE', isDuplicate: false })
  })
})

it.each(['crash', 'clean stop'])(
  'keeps the gaps of a formerly compacted log if its recovery point is lost after a %s',
  async (ending) => {
    await new World(1).runOn('n', async (node) => {
      const manager = await started(node)
      const log = await logIn(manager, '/a')
      log.setConfig({ ...config, isCompacted: true })
      for (const baseOffset of [0, 10, 20]) await log.appendAsFollower(testBatch(1, { baseOffset, valueBytes: 1_500 }))
      if (ending === 'clean stop') await manager.shutdown({ brokerEpoch: 1 })
      node.kill()
      node.disk.volume.remove('/a/recovery-point-offset-checkpoint')
      // The first start writes a new checkpoint, on which the second one relies.
      for (const _ of ['without the checkpoint', 'with a new one']) {
        node.restart()
        expect((await started(node)).get(testTopicId, 0)!.logEndOffset).toBe(21)
        node.crash()
      }
    })
  },
)

it('sets aside a copy whose log was created again in the same directory (KAFKA-16082, KAFKA-16297)', async () => {
  await inWorld(9, async (node) => {
    const { clock } = node.platform
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    for (let index = 0; index < 5; index += 1) await log.append(testBatch(10), fromClient)
    await manager.shutdown({ brokerEpoch: 1 })
    // Kafka assigns the target directory before it promotes the copy. The source directory then fails.
    await node.platform.disk.rename('/a/t-0', `/b/t-0.${'a'.repeat(32)}-future`)
    node.disk.faults.add({ operations: ['read'], path: /^\/a\//, kind: 'io' })
    const second = await started(node)
    await (await logIn(second, '/b')).append(testBatch(10), fromClient)
    await second.shutdown({ brokerEpoch: 2 })
    const third = await started(node)
    await clock.sleep(1_000)
    expect(foldersIn(node, '/b').toSorted()).toEqual(['t-0', 't-0.HEX-stray'])
    expect(third.directories[2]!.failure).toBeUndefined()
    await expectDense(third.get(testTopicId, 0)!, 10)
  })
})

it.each([
  ['/b', '/m'],
  ['/a', '/b'],
])('ends in the last directory if moves to %s and %s overlap', (first, last) =>
  inWorld(10, async (node, world) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    await log.append(testBatch(10), fromClient)
    if (first === '/a') await manager.moveLog(id, last)
    await Promise.all([manager.moveLog(id, first), manager.moveLog(id, last)])
    await world.sleep(5_000)
    expect(log.directory).toBe(last)
  }),
)

it('remembers across a move that a log must be copied from its leader again', () =>
  inWorld(11, async (node, world) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    log.setConfig({ ...config, isCompacted: true })
    await log.append(testBatch(10), fromClient)
    await manager.moveLog(id, '/b')
    log.markOutdated()
    await world.sleep(5_000)
    expect([log.directory, log.needsCopy]).toEqual(['/b', true])
  }))
