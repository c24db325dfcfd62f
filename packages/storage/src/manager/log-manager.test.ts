import fs from 'node:fs'
import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { damageFile } from '@ottla/platform/testing'
import { batches } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import { replaceFile } from '../files/atomic-file.ts'
import { parseOffsetCheckpoint } from '../files/checkpoint.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import {
  fromClient,
  openTestManager,
  readAll,
  testBatch,
  testLogConfig,
  testTimestampMs,
  testTopicId,
} from '../testing/test-logs.ts'
import { appendMarker, readCommitted } from '../testing/transactions.ts'
import type { LogManager, LogManagerOptions } from './log-manager.ts'

const otherTopicId = '62CVufFbAod23_ZEY5Iqlg'

function openManager(node: SimulatedNode, options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  return openTestManager(node.platform, { directories: ['/a', '/b'], ...options })
}

async function started(node: SimulatedNode, options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  const manager = await openManager(node, options)
  await manager.openMetadataLog(testLogConfig)
  await manager.openLogs(() => testLogConfig)
  return manager
}

const create = (manager: LogManager, partition: number, topicId = testTopicId): Promise<PartitionLog> =>
  manager.createLog({ topic: 't', topicId, partition, config: testLogConfig })

async function inWorld(body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  const world = new World(5)
  await world.run(() => body(world.node('n'), world), { limitMs: 604_800_000 })
}

const textOf = (node: SimulatedNode, path: string) => new TextDecoder().decode(node.disk.volume.content(path))
const foldersOf = (node: SimulatedNode, directory: string) =>
  node.disk.volume
    .directory(directory, 'list')
    .entries()
    .filter(([, { kind }]) => kind === 'directory')
    .map(([name]) => name)

describe('directory ownership', () => {
  test('formats empty directories once and recognizes them afterwards', () =>
    inWorld(async (node) => {
      const first = await openManager(node)
      expect(first.isNewlyFormatted).toBe(true)
      expect(textOf(node, '/a/meta.properties')).toContain(`cluster.id=${first.clusterId}\n`)
      const second = await openManager(node)
      expect(second.isNewlyFormatted).toBe(false)
      expect(second.clusterId).toBe(first.clusterId)
      expect(second.directories.map(({ id }) => id)).toEqual(first.directories.map(({ id }) => id))
      expect(new Set(second.directories.map(({ id }) => id)).size).toBe(2)
    }))

  test('adds a new directory to the existing cluster', () =>
    inWorld(async (node) => {
      const first = await openManager(node, { directories: ['/a'] })
      const second = await openManager(node)
      expect([second.clusterId, second.isNewlyFormatted]).toEqual([first.clusterId, false])
    }))

  test.each([
    ['another node', { nodeId: 2 }, 'wrong-node', '/a belongs to node 1, not to 2'],
    ['another cluster', { clusterId: 'other' }, 'wrong-cluster', 'not to other'],
    ['no node', { directories: ['/a', '/new'], unformatted: 'refuse' }, 'not-formatted', '/new has no meta.properties'],
    ['this node, but listed twice', { directories: ['/a', '/a'] }, 'duplicate-directory', '/a is listed twice'],
  ] as const)('rejects a directory of %s without modifying anything', (_, options, kind, message) =>
    inWorld(async (node) => {
      await openManager(node)
      const before = [...node.disk.volume.files()].map(({ path, file }) => [path, file.sizeBytes])
      const opening = openManager(node, options as Partial<LogManagerOptions>)
      await expect(opening).rejects.toMatchObject({ kind, message: expect.stringContaining(message) })
      expect([...node.disk.volume.files()].map(({ path, file }) => [path, file.sizeBytes])).toEqual(before)
    }),
  )

  test('does not format a directory that has logs but no meta.properties', () =>
    inWorld(async (node) => {
      await node.platform.disk.makeDirectory('/a/orders-0')
      await expect(openManager(node, { directories: ['/a'] })).rejects.toMatchObject({
        kind: 'not-formatted',
        message: expect.stringMatching(
          /^\/a holds the log orders-0 and has no meta.properties. .* node.id=1 and cluster.id=ID,/,
        ),
      })
      expect([...node.disk.volume.files()]).toEqual([])
    }))

  test.each(['emptied', 'zeroed', 'truncated'] as const)(
    'rebuilds a meta.properties that is %s from other directories, or explains how to restore it',
    (damage) =>
      inWorld(async (node, world) => {
        const { clusterId } = await openManager(node)
        await damageFile(node.platform.disk, '/a/meta.properties', damage)
        const alone = openManager(node, { directories: ['/a'] })
        const message =
          /^\/a\/meta.properties: version is missing. Restore meta.properties from a .* node.id=1 and cluster.id=ID,/
        await expect(alone).rejects.toMatchObject({ kind: 'corrupt', message: expect.stringMatching(message) })
        const second = await openManager(node, { unformatted: 'refuse' })
        expect([second.clusterId, second.isNewlyFormatted]).toEqual([clusterId, false])
        expect(textOf(node, '/a/meta.properties')).toContain(`cluster.id=${clusterId}\n`)
        const warnings = world.log.lines().filter(({ level }) => level === 'warn')
        expect(warnings.map(({ message: text }) => text)).toEqual(['meta.properties rebuilt'])
        expect((await openManager(node)).directories.map(({ id }) => id)).toEqual(
          second.directories.map(({ id }) => id),
        )
      }),
  )

  test('rejects directories of two clusters, and two directories with the same ID', () =>
    inWorld(async (node) => {
      await openManager(node, { directories: ['/a'] })
      await openManager(node, { directories: ['/b'] })
      await expect(openManager(node)).rejects.toMatchObject({ kind: 'wrong-cluster' })
      const text = textOf(node, '/a/meta.properties')
      const file = await node.platform.disk.open('/b/meta.properties', 'create')
      await file.write([new TextEncoder().encode(text)], 0)
      await expect(openManager(node)).rejects.toMatchObject({ kind: 'duplicate-directory' })
    }))
})

describe('logs', () => {
  test('are created once each, in the directory with the fewest logs', () =>
    inWorld(async (node) => {
      const manager = await started(node)
      const made = await Promise.all([0, 1, 2, 1, 0].map((partition) => create(manager, partition)))
      expect(made[0]).toBe(made[4])
      expect(made[1]).toBe(made[3])
      expect(manager.get(testTopicId, 2)).toBe(made[2])
      const counts = manager.directories.map(
        ({ path }) => [...manager.logs()].filter(({ directory }) => directory === path).length,
      )
      expect(counts).toEqual([2, 2])
      expect([...manager.logs()].length).toBe(4)
      expect(textOf(node, `${made[0]!.path}/partition.metadata`)).toBe(`version: 0\ntopic_id: ${testTopicId}`)
      const second = manager.directories[1]!
      const there = await manager.createLog({
        topic: 't',
        topicId: testTopicId,
        partition: 9,
        config: testLogConfig,
        directoryId: second.id,
      })
      expect(manager.directoryOf(there)).toBe(second)
    }))

  test('reopen without recovery after a clean shutdown', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      await log.append(testBatch(10), fromClient)
      log.advanceHighWatermark(8)
      log.incrementLogStartOffset(3)
      await manager.shutdown({ brokerEpoch: 77 })
      for (const directory of ['/a', '/b']) {
        expect(textOf(node, `${directory}/.kafka_cleanshutdown`)).toBe('{"version":0,"brokerEpoch":77}')
      }
      expect(textOf(node, `${log.directory}/recovery-point-offset-checkpoint`)).toBe('0\n1\nt 0 10\n')
      expect(textOf(node, `${log.directory}/replication-offset-checkpoint`)).toBe('0\n1\nt 0 8\n')
      expect(textOf(node, `${log.directory}/log-start-offset-checkpoint`)).toBe('0\n1\nt 0 3\n')
      const again = await started(node)
      expect(again.previousBrokerEpoch).toBe(77)
      const reopened = again.get(testTopicId, 0)!
      expect([reopened.logStartOffset, reopened.logEndOffset, reopened.highWatermark]).toEqual([3, 10, 8])
      expect(world.log.lines().some(({ message }) => message === 'log recovered')).toBe(false)
      expect(node.disk.volume.find('/a/.kafka_cleanshutdown')).toBeUndefined()
    }))

  test.each([0, 1, 2, 4, 8])('finish a truncation that started %i ms before shutdown', (delayMs) =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const [log, other] = await Promise.all([create(manager, 0), create(manager, 1)])
      for (const each of [log, other]) await each.append(testBatch(10), fromClient)
      const cuts = [log.truncateFullyAndStartAt(30), other.truncateTo(0)]
      await world.sleep(delayMs)
      await manager.shutdown({ brokerEpoch: 7 })
      await Promise.all(cuts)
      const again = await started(node)
      const ends = [0, 1].map((partition) => again.get(testTopicId, partition)!)
      expect(ends.map(({ logStartOffset, logEndOffset }) => [logStartOffset, logEndOffset])).toEqual([
        [30, 30],
        [0, 0],
      ])
    }),
  )

  test('that are still being created at shutdown are closed too', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const made = [0, 1, 2].map((partition) => create(manager, partition))
      await Promise.all([...made, manager.shutdown({ brokerEpoch: 7 })])
      const again = await started(node)
      const appended = await again.get(testTopicId, 2)!.append(testBatch(1), fromClient)
      expect(appended.errorName).toBe('NONE')
      for (const log of again.logs())
        expect(node.disk.volume.find(`${log.path}/00000000000000000000.index`)).toBeDefined()
      expect(world.log.lines().some(({ message }) => message === 'log recovered')).toBe(false)
      for (const log of await Promise.all(made)) expect(log.failure?.kind).toBe('offline')
    }))

  test('are unchanged by a startup that failed before opening them', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      await log.append(testBatch(10), fromClient)
      log.advanceHighWatermark(8)
      log.incrementLogStartOffset(3)
      await manager.shutdown({ brokerEpoch: 77 })
      const failed = await openManager(node)
      await failed.openMetadataLog(testLogConfig)
      await world.sleep(70_000)
      await failed.shutdown({ brokerEpoch: -1 })
      const again = await started(node)
      expect(again.previousBrokerEpoch).toBe(77)
      const reopened = again.get(testTopicId, 0)!
      expect([reopened.logStartOffset, reopened.logEndOffset, reopened.highWatermark]).toEqual([3, 10, 8])
    }))

  test('are not marked clean by a failed startup after a kill', () =>
    inWorld(async (node) => {
      await create(await started(node), 0)
      node.kill()
      node.restart()
      const failed = await openManager(node)
      await failed.openMetadataLog(testLogConfig)
      await failed.shutdown({ brokerEpoch: -1 })
      expect((await started(node)).previousBrokerEpoch).toBeUndefined()
    }))

  test('are set aside under a -stray name, which later startups ignore', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      await manager.setAside(testTopicId, 0)
      expect(manager.get(testTopicId, 0)).toBeUndefined()
      const isStray = (name: string) => /^t-0\.[0-9a-f]{32}-stray$/.test(name)
      expect(foldersOf(node, log.directory).some(isStray)).toBe(true)
      await create(manager, 0, otherTopicId)
      await world.sleep(120_000)
      await manager.shutdown({ brokerEpoch: 1 })
      const again = await started(node)
      expect(again.get(testTopicId, 0)).toBeUndefined()
      expect(foldersOf(node, log.directory).some(isStray)).toBe(true)
    }))

  test('are recovered from the recovery point after a kill', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      await log.append(testBatch(10), fromClient)
      await log.flush()
      await world.sleep(60_100)
      // The checkpointed recovery point is 9, although the log is synced up to offset 10. The segment's indexes are not
      // on disk yet, and recovery would trust them if the recovery point were 10 and a new segment started there.
      expect(textOf(node, `${log.directory}/recovery-point-offset-checkpoint`)).toBe('0\n1\nt 0 9\n')
      await log.append(testBatch(10), fromClient)
      log.advanceHighWatermark(20)
      await world.sleep(5_100)
      expect(textOf(node, `${log.directory}/replication-offset-checkpoint`)).toBe('0\n1\nt 0 20\n')
      node.kill()
      node.restart()
      const again = await started(node)
      expect(again.previousBrokerEpoch).toBeUndefined()
      expect(again.get(testTopicId, 0)).toMatchObject({ logEndOffset: 20, highWatermark: 20, recoveryPoint: 9 })
    }))

  test.each(['crash', 'clean stop'])(
    'that end below their recovery point after a %s lower it before any append',
    (ending) =>
      inWorld(async (node) => {
        const first = await started(node)
        const { directory } = await create(first, 0)
        await first.shutdown({ brokerEpoch: 1 })
        const path = `${directory}/recovery-point-offset-checkpoint`
        const { disk } = node.platform
        if (ending === 'crash') await disk.remove(`${directory}/.kafka_cleanshutdown`)
        await replaceFile(disk, directory, 'recovery-point-offset-checkpoint', '0\n1\nt 0 1000\n')
        const again = await started(node)
        expect(again.get(testTopicId, 0)).toMatchObject({ logEndOffset: 0, recoveryPoint: 0 })
        expect(textOf(node, path)).toBe('0\n1\nt 0 0\n')
      }),
  )

  test('keep no gap from a power loss soon after a clean start without recovery points', () =>
    inWorld(async (node) => {
      await (await started(node)).shutdown({ brokerEpoch: 1 })
      for (const directory of ['/a', '/b']) node.disk.volume.remove(`${directory}/recovery-point-offset-checkpoint`)
      const log = await create(await started(node), 0)
      log.setConfig({ ...testLogConfig, segmentSizeBytes: 1_000 })
      for (const _ of [0, 1]) await log.append(testBatch(1, { valueBytes: 600 }), fromClient)
      node.restart()
      // The power loss took the first segment's record, but not the second's.
      await replaceFile(node.platform.disk, log.path, '00000000000000000000.log', '')
      expect((await started(node)).get(testTopicId, 0)!.logEndOffset).toBe(0)
    }))

  test.each([
    ['', true],
    ['{"version":0,"brokerEpoch":7', false],
    ['\0\0\0\0', false],
  ])('treat the marker %j as a clean shutdown: %s', (text, isClean) =>
    inWorld(async (node, world) => {
      const first = await started(node)
      const log = await create(first, 0)
      await log.append(testBatch(2), fromClient)
      await first.shutdown({ brokerEpoch: 7 })
      await replaceFile(node.platform.disk, log.directory, '.kafka_cleanshutdown', text)
      const before = world.log.lines().length
      expect((await started(node)).get(testTopicId, 0)!.logEndOffset).toBe(2)
      const isRecovered = world.log
        .lines()
        .slice(before)
        .some(({ message }) => message === 'log recovered')
      expect(isRecovered).toBe(!isClean)
    }),
  )

  test('are not truncated where the lower recovery point cannot be written', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      for (let count = 0; count < 3; count += 1) await log.append(testBatch(10), fromClient)
      await log.flush()
      await world.sleep(60_100)
      node.disk.faults.add({ operations: ['rename'], path: /recovery-point/, kind: 'io', times: 1 })
      await expect(log.truncateTo(10)).rejects.toMatchObject({ kind: 'io' })
      node.kill()
      node.restart()
      const again = (await started(node)).get(testTopicId, 0)!
      expect(again.logEndOffset).toBe(30)
    }))

  test('keep their directories and topic IDs if power is lost right after the first write', async () => {
    const world = new World(6)
    const node = world.node('n')
    await world.run(async () => {
      for (const directory of ['/a', '/b']) await node.platform.disk.makeDirectory(directory)
      await node.platform.disk.syncDirectory('/')
      const manager = await started(node)
      const logs = await Promise.all([0, 1, 2, 3].map((partition) => create(manager, partition)))
      // These records are not synced and may be lost, but the first append to each log syncs its partition directory.
      await Promise.all(logs.map((log) => log.append(testBatch(1), { leaderEpoch: 1, origin: 'client' })))
      const metadata = manager.get('AAAAAAAAAAAAAAAAAAAAAQ', 0)!
      await metadata.append(testBatch(3), { leaderEpoch: 1, origin: 'controller' })
      await metadata.flush()
    })
    node.crash()
    node.restart()
    await world.run(async () => {
      const manager = await started(node)
      expect([0, 1, 2, 3].map((partition) => manager.get(testTopicId, partition)?.partition)).toEqual([0, 1, 2, 3])
      expect(world.log.lines().filter(({ message }) => message.includes('partition.metadata'))).toEqual([])
      expect(manager.get('AAAAAAAAAAAAAAAAAAAAAQ', 0)).toMatchObject({ logEndOffset: 3, leaderEpoch: 1 })
    })
  })

  test('are synced in the background if many are created together, unless they are deleted first', async () => {
    const world = new World(6)
    const node = world.node('n')
    const partitions = Array.from({ length: 64 }, (_, partition) => partition)
    await world.run(async () => {
      const manager = await started(node, { directories: ['/a'] })
      const logs = await Promise.all(partitions.map((partition) => create(manager, partition)))
      await manager.deleteLog(testTopicId, 0)
      await (await create(manager, 0, otherTopicId)).syncFolder()
      await world.sleep(1_000)
      node.disk.faults.add({ operations: ['sync', 'sync directory'], kind: 'io' })
      expect(await logs[1]!.append(testBatch(1), fromClient)).toMatchObject({ errorName: 'NONE' })
      node.disk.faults.clear()
    })
    node.crash()
    node.restart()
    await world.run(async () => {
      const manager = await started(node, { directories: ['/a'] })
      const found = partitions.map((partition) => textOf(node, `/a/t-${partition}/partition.metadata`).slice(-22))
      expect(found).toEqual(partitions.map((partition) => (partition === 0 ? otherTopicId : testTopicId)))
      expect(manager.get(testTopicId, 0)).toBeUndefined()
    })
  })

  test('disappear immediately when deleted, and leave the disk later or at the next startup', () =>
    inWorld(async (node, world) => {
      const manager = await started(node, { directories: ['/a'] })
      await create(manager, 0)
      await create(manager, 1)
      await manager.deleteLog(testTopicId, 0)
      expect(manager.get(testTopicId, 0)).toBeUndefined()
      expect(foldersOf(node, '/a').filter((name) => /^t-0\.[0-9a-f]{32}-delete$/.test(name)).length).toBe(1)
      const anew = create(manager, 0, otherTopicId)
      await (await anew).append(testBatch(1), fromClient)
      await world.sleep(60_100)
      expect(foldersOf(node, '/a')).toEqual(['__cluster_metadata-0', 't-0', 't-1'])
      await manager.deleteLog(testTopicId, 1)
      node.kill()
      node.restart()
      const again = await started(node, { directories: ['/a'] })
      expect(again.get(otherTopicId, 0)!.logEndOffset).toBe(1)
      await world.sleep(100)
      expect(foldersOf(node, '/a')).toEqual(['__cluster_metadata-0', 't-0'])
    }))

  test.each([true, false])(
    'created just before a kill survive a later power loss (flushed: %s)',
    { tags: 'slow' },
    async (isFlushed) => {
      // For some seeds, the kill falls between creating a file and syncing its directory, so a crash could lose it.
      for (let seed = 0; seed < 40; seed += 1) {
        await new World(seed).runOn('n', async (node, world) => {
          const directories = ['/a']
          const manager = await started(node, { directories })
          const making = create(manager, 0)
          while (node.disk.volume.find('/a/t-0/00000000000000000000.log') === undefined) await world.sleep(0.01)
          node.kill()
          void making
          node.restart()
          const next = await started(node, { directories })
          const log = next.get(testTopicId, 0)!
          await log.append(testBatch(10), fromClient)
          if (isFlushed) await log.flush()
          log.setConfig({ ...testLogConfig, segmentSizeBytes: 400 })
          for (let count = 0; count < 5; count += 1) await log.append(testBatch(10), fromClient)
          node.crash()
          node.restart()
          const found = (await started(node, { directories })).get(testTopicId, 0)!
          expect(found.logStartOffset).toBe(0)
          if (isFlushed) expect(found.logEndOffset).toBeGreaterThanOrEqual(10)
        })
      }
    },
  )

  test('can be deleted during a truncation', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const config = { ...testLogConfig, segmentSizeBytes: 300 }
      for (const delayMs of [0, 1, 2, 4, 8]) {
        const log = await manager.createLog({ topic: 't', topicId: testTopicId, partition: 0, config })
        for (let count = 0; count < 9; count += 1) await log.append(testBatch(4), fromClient)
        log.advanceHighWatermark(36)
        log.incrementLogStartOffset(30)
        const removal = log.removeHead()
        const work = Promise.allSettled([removal, log.truncateTo(34)])
        await world.sleep(delayMs)
        await manager.deleteLog(testTopicId, 0)
        await work
        expect(manager.directories.map(({ failure }) => failure)).toEqual([undefined, undefined])
      }
    }))

  test('can be recreated while a log with the same name is being deleted', () =>
    inWorld(async (node) => {
      const manager = await started(node, { directories: ['/a'] })
      const old = await create(manager, 0)
      await old.append(testBatch(5), fromClient)
      const deleting = manager.deleteLog(testTopicId, 0)
      const made = await create(manager, 0, otherTopicId)
      await deleting
      expect(made.logEndOffset).toBe(0)
    }))

  test('are created despite a brief descriptor shortage, and on retry after a long one', () =>
    inWorld(async (node) => {
      const directories = ['/a']
      const manager = await started(node, { directories })
      for (const times of [1, 2, 3, 4, 5]) {
        node.disk.faults.add({ operations: ['open'], path: /\/t-\d/, kind: 'too-many-files', times })
        const log = await create(manager, times)
        expect((await log.append(testBatch(1), fromClient)).baseOffset).toBe(0)
      }
      const stop = node.disk.faults.add({ operations: ['open'], path: /t-6/, kind: 'too-many-files' })
      await expect(create(manager, 6)).rejects.toMatchObject({ kind: 'too-many-files' })
      stop()
      expect((await create(manager, 6)).logEndOffset).toBe(0)
      expect(manager.directories[0]!.failure).toBeUndefined()
      node.kill()
      node.restart()
      node.disk.faults.add({ operations: ['open', 'read'], path: /\/t-\d/, kind: 'too-many-files', times: 12 })
      const again = await started(node, { directories })
      for (const partition of [1, 2, 3, 4, 5, 6]) expect(again.get(testTopicId, partition)).toBeDefined()
    }))

  test('that lacked descriptors at startup open later, and are not marked clean until then', () =>
    inWorld(async (node) => {
      const directories = ['/a', '/b']
      const first = await started(node, { directories })
      await (await create(first, 0)).append(testBatch(5), fromClient)
      await create(first, 1)
      node.kill()
      node.restart()
      const stop = node.disk.faults.add({ operations: ['open', 'read'], path: /\/t-0/, kind: 'too-many-files' })
      const unopened = await started(node, { directories })
      await expect(create(unopened, 0)).rejects.toMatchObject({ kind: 'too-many-files' })
      await unopened.shutdown({ brokerEpoch: 7 })
      const manager = await started(node, { directories })
      expect(manager.previousBrokerEpoch).toBeUndefined()
      stop()
      expect((await create(manager, 0)).logEndOffset).toBe(5)
      expect(await create(manager, 0)).toBe(manager.get(testTopicId, 0))
    }))

  test('that open later lower a recovery point beyond their end before any append', () =>
    inWorld(async (node) => {
      const first = await started(node)
      const { directory } = await create(first, 0)
      await first.shutdown({ brokerEpoch: 1 })
      await replaceFile(node.platform.disk, directory, 'recovery-point-offset-checkpoint', '0\n1\nt 0 1000\n')
      const stop = node.disk.faults.add({ operations: ['open', 'read'], path: /\/t-0/, kind: 'too-many-files' })
      const manager = await started(node)
      stop()
      await create(manager, 0)
      expect(textOf(node, `${directory}/recovery-point-offset-checkpoint`)).toBe('0\n1\nt 0 0\n')
    }))

  test.each(['index', 'timeindex'])('do not trust a corrupt %s', (kind) =>
    inWorld(async (node, world) => {
      const directories = ['/a']
      const manager = await started(node, { directories })
      const log = await create(manager, 0)
      for (let count = 0; count < 3; count += 1) {
        await log.append(testBatch(10, { valueBytes: 500, timestampMs: testTimestampMs + count * 100 }), fromClient)
      }
      await log.flush()
      await world.sleep(60_100)
      log.setConfig({ ...testLogConfig, segmentSizeBytes: 1_000 })
      node.disk.faults.add({ operations: ['write'], path: new RegExp(`/0+\\.${kind}\\.tmp$`), kind: 'full' })
      await log.append(testBatch(1, { timestampMs: testTimestampMs + 1000 }), fromClient)
      await world.sleep(60_100)
      // Simulate an index that another program left filled with zeros.
      const index = await node.platform.disk.open(`/a/t-0/00000000000000000000.${kind}`, 'create')
      await index.write([new Uint8Array(24)], 0)
      await index.close()
      node.kill()
      node.restart()
      node.disk.faults.clear()
      const again = (await started(node, { directories })).get(testTopicId, 0)!
      expect(await again.offsetForTimestamp(testTimestampMs + 205)).toMatchObject({ offset: 25 })
      expect(await again.offsetForMaxTimestamp()).toMatchObject({ offset: 30 })
      expect((await readAll(again, { offset: 29 })).batches.map((each) => each.baseOffset)).toEqual([20, 30])
    }),
  )

  test("of a recreated topic do not inherit the old topic's checkpoints", () =>
    inWorld(async (node, world) => {
      const directories = ['/a']
      const manager = await started(node, { directories })
      const old = await create(manager, 0)
      await old.append(testBatch(50), fromClient)
      old.advanceHighWatermark(50)
      await old.flush()
      expect(old.incrementLogStartOffset(40)).toBe(true)
      await world.sleep(61_000)
      expect(textOf(node, '/a/log-start-offset-checkpoint')).toBe('0\n1\nt 0 40\n')
      await manager.deleteLog(testTopicId, 0)
      node.kill()
      node.restart()
      const next = await started(node, { directories })
      await (await create(next, 0, otherTopicId)).append(testBatch(2), fromClient)
      node.kill()
      node.restart()
      const log = (await started(node, { directories })).get(otherTopicId, 0)!
      expect([log.logStartOffset, log.logEndOffset, log.recoveryPoint]).toEqual([0, 2, 0])
    }))

  test('are removed if their creation was interrupted, but kept if they have records and no topic ID', () =>
    inWorld(async (node, world) => {
      const { disk } = node.platform
      await openManager(node, { directories: ['/a'] })
      await disk.makeDirectory('/a/half-0')
      await disk.makeDirectory('/a/nameless-0')
      await disk.makeDirectory('/a/begun-0')
      await (await disk.open('/a/begun-0/00000000000000000000.log', 'create')).close()
      const file = await disk.open('/a/nameless-0/00000000000000000000.log', 'create')
      await file.write([testBatch(1)], 0)
      await file.close()
      await disk.makeDirectory('/a/t-0.00000000000000000000000000000000-stray')
      await disk.makeDirectory('/a/lost+found')
      const manager = await started(node, { directories: ['/a'] })
      expect(foldersOf(node, '/a')).toEqual([
        '__cluster_metadata-0',
        'lost+found',
        'nameless-0',
        't-0.00000000000000000000000000000000-stray',
      ])
      expect(
        world.log
          .lines()
          .filter(({ level }) => level === 'error')
          .map(({ message }) => message),
      ).toEqual(['log could not be opened'])
      const inItsPlace = manager.createLog({
        topic: 'nameless',
        topicId: testTopicId,
        partition: 0,
        config: testLogConfig,
      })
      await expect(inItsPlace).rejects.toMatchObject({ kind: 'corrupt' })
    }))

  test('are described with their sizes and the usable space', () =>
    inWorld(async (node) => {
      const manager = await started(node)
      const log = await create(manager, 0)
      await log.append(testBatch(10), fromClient)
      const described = await manager.describe()
      expect(described.map(({ path }) => path)).toEqual(['/a', '/b'])
      expect(described.flatMap(({ logs }) => logs)).toEqual([
        { topic: 't', topicId: testTopicId, partition: 0, sizeBytes: log.sizeBytes, offsetLag: 0, isFuture: false },
      ])
      expect(described[0]!.usableBytes).toBeGreaterThan(0)
    }))
})

describe('when a disk fails', () => {
  test('a directory that is unreadable at startup is offline, and its logs are not recreated elsewhere', () =>
    inWorld(async (node) => {
      const first = await started(node)
      const directoryId = first.directories[1]!.id
      const log = await first.createLog({
        topic: 't',
        topicId: testTopicId,
        partition: 0,
        config: testLogConfig,
        directoryId,
      })
      await log.append(testBatch(3), fromClient)
      await first.shutdown({ brokerEpoch: 1 })
      for (const path of [/^\/b\/meta/, /^\/b$/]) {
        const heal = node.disk.faults.add({ operations: ['read', 'list'], path, kind: 'io' })
        const manager = await started(node)
        expect(manager.directories.map(({ failure }) => failure?.kind)).toEqual([undefined, 'io'])
        const identity = { topic: 't', topicId: testTopicId, partition: 0, config: testLogConfig }
        await expect(manager.createLog({ ...identity, isKnown: true })).rejects.toMatchObject({ kind: 'offline' })
        expect((await manager.createLog({ ...identity, partition: 1 })).directory).toBe('/a')
        await manager.deleteLog(testTopicId, 1)
        await manager.shutdown({ brokerEpoch: 1 })
        heal()
      }
      expect((await started(node)).get(testTopicId, 0)!.logEndOffset).toBe(3)
    }))

  test('empty logs are created, closed and opened without an fsync in their directories', () =>
    inWorld(async (node) => {
      node.disk.faults.add({ operations: ['sync', 'sync directory'], path: /\/t-\d/, kind: 'io' })
      const first = await started(node)
      ;(await create(first, 0)).beginLeaderEpoch(3)
      await first.shutdown({ brokerEpoch: 1 })
      const second = await started(node)
      await second.get(testTopicId, 0)!.flush()
      await second.shutdown({ brokerEpoch: 1 })
      expect(second.directories.map(({ failure }) => failure)).toEqual([undefined, undefined])
      const names = (await node.platform.disk.list('/b/t-0')).map(({ name }) => name.replace(/^0+/, ''))
      expect(names).toEqual(['.index', '.log', '.timeindex', 'partition.metadata'])
    }))

  test.each([
    ['write', /^\/b\/t-0\/partition.metadata/],
    ['sync', /^\/b\/t-0\/partition.metadata/],
    ['sync directory', /^\/b\/t-0$/],
    ['sync directory', /^\/b$/],
  ] as const)('the first write fails if "%s" fails for %s, and succeeds later', (operation, path) =>
    inWorld(async (node) => {
      const log = await create(await started(node), 0)
      const append = () => log.append(testBatch(2), { leaderEpoch: 1, origin: 'client' })
      node.disk.faults.add({ operations: [operation], path, kind: 'full', times: 1 })
      expect(await append()).toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
      expect(await append()).toMatchObject({ errorName: 'NONE', baseOffset: 0 })
    }),
  )

  test('a slow startup logs its progress', () =>
    inWorld(async (node, world) => {
      const first = await started(node)
      for (let partition = 0; partition < 20; partition += 1) await (await create(first, partition)).syncFolder()
      node.crash()
      node.restart()
      node.disk.latency = { ...node.disk.latency, name: [300, 400], read: [300, 400] }
      await started(node)
      const lines = world.log.lines().filter(({ message }) => message === 'logs are being opened')
      expect(lines.length).toBeGreaterThan(0)
      expect(lines[0]!.fields).toMatchObject({ total: 20 })
    }))

  test('its directory and logs go offline, and other directories keep working', () =>
    inWorld(async (node) => {
      const failed: string[] = []
      const manager = await started(node, { onDirectoryFailure: ({ path }) => failed.push(path) })
      const logs = await Promise.all([0, 1, 2, 3].map((partition) => create(manager, partition)))
      const there = logs.filter((log) => log.directory === '/b')
      node.disk.faults.add({ operations: ['write'], path: new RegExp(`^${there[0]!.path}/.*log$`), kind: 'io' })
      await there[0]!.append(testBatch(1), fromClient)
      expect(failed).toEqual(['/b'])
      for (const log of logs) {
        const { errorName } = await log.append(testBatch(1), fromClient)
        expect(errorName).toBe(log.directory === '/b' ? 'KAFKA_STORAGE_ERROR' : 'NONE')
      }
      expect((await create(manager, 8)).directory).toBe('/a')
      expect((await manager.describe())[1]).toMatchObject({ totalBytes: -1, failure: { kind: 'io' } })
      await manager.shutdown({ brokerEpoch: 1 })
      expect(node.disk.volume.find('/a/.kafka_cleanshutdown')).toBeDefined()
      expect(node.disk.volume.find('/b/.kafka_cleanshutdown')).toBeUndefined()
    }))

  test('a missing log directory is detected even without writes', () =>
    inWorld(async (node, world) => {
      const failed: string[] = []
      const manager = await started(node, { onDirectoryFailure: ({ path }) => failed.push(path) })
      await Promise.all([0, 1].map((partition) => create(manager, partition)))
      await node.platform.disk.rename('/b', '/c')
      await world.sleep(6_000)
      expect(failed).toEqual(['/b'])
      expect([...manager.logs()].filter(({ failure }) => failure !== undefined)).toHaveLength(1)
    }))

  test('a log is created in another directory, and the failed one goes offline', () =>
    inWorld(async (node) => {
      const manager = await started(node)
      const stop = node.disk.faults.add({ operations: ['make directory'], path: /^\/b\//, kind: 'io' })
      const log = await create(manager, 0)
      expect(log.directory).toBe('/a')
      expect(manager.directories.map(({ failure }) => failure?.kind)).toEqual([undefined, 'io'])
      stop()
      node.disk.faults.add({ operations: ['make directory'], path: /^\/a\//, kind: 'full', times: 1 })
      await expect(create(manager, 1)).rejects.toMatchObject({ kind: 'full' })
      expect((await create(manager, 1)).directory).toBe('/a')
    }))

  test('a partly created log is removed, and does not reappear after its topic is deleted', () =>
    inWorld(async (node) => {
      const manager = await started(node)
      node.disk.faults.add({ operations: ['truncate'], path: /^\/b\/t-0\/.*log$/, kind: 'io', times: 1 })
      expect((await create(manager, 0)).directory).toBe('/a')
      expect(manager.directories.map(({ failure }) => failure?.kind)).toEqual([undefined, 'io'])
      expect(foldersOf(node, '/b')).toEqual([])
      await manager.deleteLog(testTopicId, 0)
      node.crash()
      node.restart()
      const again = await started(node)
      expect([...again.logs()].map(({ topic }) => topic)).toEqual(['__cluster_metadata'])
    }))

  test.each(['open', 'write'] as const)(
    'a log partly created when the disk filled at "%s" is removed as soon as possible',
    (operation) =>
      inWorld(async (node) => {
        const manager = await started(node)
        const [a] = manager.directories
        const fail = (partition: number) => {
          const path = new RegExp(`^/b/t-${partition}/`)
          node.disk.faults.add({ operations: [operation], path, kind: 'full', times: 1 })
        }
        fail(0)
        await expect(create(manager, 0)).rejects.toMatchObject({ kind: 'full' })
        expect(foldersOf(node, '/b')).toEqual([])
        for (const partition of [1, 2]) {
          fail(partition)
          node.disk.faults.add({ operations: ['remove'], path: /^\/b\//, kind: 'full', times: 1 })
          await expect(create(manager, partition)).rejects.toMatchObject({ kind: 'full' })
        }
        expect(foldersOf(node, '/b')).toEqual(['t-1', 't-2'])
        const identity = { topic: 't', topicId: testTopicId, config: testLogConfig }
        await manager.createLog({ ...identity, partition: 1, directoryId: a!.id })
        await manager.deleteLog(testTopicId, 2)
        expect(foldersOf(node, '/b')).toEqual([])
        await manager.shutdown({ brokerEpoch: 1 })
      }),
  )

  test.each(['/a', '/b'])('of two logs of one partition, the empty one in %s is discarded', (empty) =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      if (empty === '/a') await create(manager, 1)
      const stops = [
        node.disk.faults.add({ operations: ['truncate'], path: new RegExp(`^${empty}/t-0/.*log$`), kind: 'io' }),
        node.disk.faults.add({ operations: ['remove'], path: new RegExp(`^${empty}/t-0`), kind: 'io' }),
      ]
      const log = await create(manager, 0)
      for (const end of stops) end()
      expect(log.directory).toBe(empty === '/a' ? '/b' : '/a')
      await log.append(testBatch(3), fromClient)
      await log.flush()
      expect(foldersOf(node, empty)).toContain('t-0')
      node.kill()
      node.restart()
      const again = await started(node)
      const found = again.get(testTopicId, 0)!
      expect([found.directory, found.logEndOffset]).toEqual([log.directory, 3])
      expect(foldersOf(node, empty).filter((name) => name.startsWith('t-0'))).toEqual([
        expect.stringMatching(/^t-0\.[0-9a-f]{32}-stray$/),
      ])
      const lines = world.log.lines().filter(({ message }) => message === 'partition has two logs')
      expect(lines.map(({ level, fields }) => [level, fields.kept])).toEqual([['warn', found.path]])
      await again.shutdown({ brokerEpoch: 1 })
    }),
  )

  test('an I/O error while opening a log takes its directory offline', () =>
    inWorld(async (node) => {
      const first = await started(node)
      const logs = await Promise.all([0, 1, 2, 3].map((partition) => create(first, partition)))
      const bad = logs.find((log) => log.directory === '/b')!
      await first.shutdown({ brokerEpoch: 1 })
      node.disk.faults.add({ path: new RegExp(`^${bad.path}/partition.metadata$`), kind: 'io' })
      const manager = await started(node)
      expect(manager.directories.map(({ failure }) => failure?.kind)).toEqual([undefined, 'io'])
      await manager.deleteLog(testTopicId, logs.find((log) => log.directory === '/b' && log !== bad)!.partition)
    }))

  test('files that cannot be removed are left for the next startup', () =>
    inWorld(async (node, world) => {
      const manager = await started(node)
      const config = { ...testLogConfig, segmentSizeBytes: 300, fileDeleteDelayMs: 1_000 }
      const log = await manager.createLog({ topic: 't', topicId: testTopicId, partition: 0, config })
      for (let count = 0; count < 4; count += 1) await log.append(testBatch(4), fromClient)
      log.advanceHighWatermark(16)
      log.incrementLogStartOffset(12)
      node.disk.faults.add({ operations: ['remove'], path: /deleted$/, kind: 'io', times: 1 })
      await log.removeHead()
      await world.sleep(2_000)
      const left = () => [...node.disk.volume.files()].filter(({ path }) => path.endsWith('.deleted'))
      expect(left().length).toBeGreaterThan(0)
      expect(world.log.lines().map(({ message }) => message)).toContain('background work failed')
      await manager.shutdown({ brokerEpoch: 1 })
      await started(node)
      await world.sleep(2_000)
      expect(left()).toEqual([])
    }))

  test.each([55, 30, 5])('a log is truncated to %i although its disk stays completely full', (offset) =>
    inWorld(async (node) => {
      const manager = await started(node, { directories: ['/a'] })
      const [log, other] = [await create(manager, 0), await create(manager, 1)]
      await other.append(testBatch(7), fromClient)
      await log.truncateFullyAndStartAt(30)
      const producer = { producerId: 7, producerEpoch: 0 }
      await log.append(testBatch(24, { ...producer, baseSequence: 0, isTransactional: true }), fromClient)
      await appendMarker(log, 'ABORT', 7)
      await log.append(testBatch(145), { ...fromClient, leaderEpoch: 1 })
      await manager.shutdown({ brokerEpoch: 1 })

      const follower = (await started(node, { directories: ['/a'] })).get(testTopicId, 0)!
      follower.advanceHighWatermark(200)
      node.disk.volume.setCapacity(0)
      const heal = node.disk.faults.add({ operations: ['write'], path: /\.tmp$/, kind: 'full' })
      await follower.truncateDiverged(offset)
      expect([follower.logEndOffset, follower.failure]).toEqual([offset, undefined])
      expect(parseOffsetCheckpoint(textOf(node, '/a/recovery-point-offset-checkpoint'))).toEqual(
        expect.arrayContaining([
          { topic: 't', partition: 0, offset: offset === 55 ? 54 : offset },
          { topic: 't', partition: 1, offset: 7 },
        ]),
      )
      node.disk.volume.setCapacity(Number.POSITIVE_INFINITY)
      heal()
      await follower.append(testBatch(3), { ...fromClient, leaderEpoch: 2 })
      const recovered = (await started(node, { directories: ['/a'] })).get(testTopicId, 0)!
      expect(recovered.logEndOffset).toBe(offset + 3)
      recovered.advanceHighWatermark(offset + 3)
      expect(await readCommitted(recovered, recovered.logStartOffset, 10_000)).toHaveLength(1)
    }),
  )

  test('a checkpoint that hits a full disk is written at the next interval', () =>
    inWorld(async (node, world) => {
      const manager = await started(node, { directories: ['/a'] })
      const log = await create(manager, 0)
      await log.append(testBatch(10), fromClient)
      log.advanceHighWatermark(10)
      const stop = node.disk.faults.add({ path: /replication/, kind: 'full' })
      await world.sleep(6_000)
      stop()
      await world.sleep(6_000)
      expect(textOf(node, '/a/replication-offset-checkpoint')).toBe('0\n1\nt 0 10\n')
      expect(manager.directories[0]!.failure).toBeUndefined()
    }))
})

describe('a log directory written by Kafka', () => {
  const source = new URL('../../testdata/kafka-3.9.1/', import.meta.url)
  const expected = fs
    .readFileSync(new URL('expected.jsonl', source), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown[])

  /** Copies the directory to a simulated disk. `isClean` selects whether Kafka shut down cleanly. */
  async function copyTo(node: SimulatedNode, isClean: boolean): Promise<void> {
    for (const name of fs.readdirSync(source, { recursive: true }) as string[]) {
      const from = new URL(name, source)
      if (fs.statSync(from).isDirectory()) {
        await node.platform.disk.makeDirectory(`/a/${name}`)
        continue
      }
      if (!isClean && /cleanshutdown|recovery-point/.test(name)) continue
      let bytes: Uint8Array = fs.readFileSync(from)
      // A broker that was killed leaves the indexes of its last segment preallocated and empty.
      if (!isClean && /(135|010)\.(time)?index$/.test(name)) bytes = new Uint8Array(1020)
      await node.platform.disk.makeDirectory('/a')
      const file = await node.platform.disk.open(`/a/${name}`, 'create')
      await file.write([bytes], 0)
      await file.close()
    }
  }

  async function recordsOf(manager: LogManager): Promise<unknown[]> {
    const decoder = new TextDecoder()
    const text = (bytes: Uint8Array | null) => (bytes === null ? null : decoder.decode(bytes))
    const found: unknown[] = []
    for (const log of manager.logs()) {
      const { bytes } = await readAll(log, { maxBytes: 3_000 })
      for (const batch of batches(bytes)) {
        expect(batch.isCrcValid()).toBe(true)
        if (batch.isControl) continue
        for (const { offset, timestamp, key, value, headers } of batch.decodedRecordsSync(1e6)) {
          const pairs = headers.map((header) => [header.key, text(header.value)])
          found.push([`${log.topic}-${log.partition}`, offset, timestamp, text(key), text(value), pairs])
        }
      }
    }
    return found.sort((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1))
  }

  test.each([true, false])('serves every record (clean stop: %s)', async (isClean) => {
    await new World(5, { startMs: Date.UTC(2026, 10, 21) }).runOn('n', async (node) => {
      await copyTo(node, isClean)
      const manager = await openManager(node, { directories: ['/a'], unformatted: 'refuse' })
      await manager.openLogs((topic) => ({ ...testLogConfig, indexIntervalBytes: topic === 'plain' ? 512 : 4_096 }))
      const sorted = [...expected].sort((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1))
      expect(await recordsOf(manager)).toEqual(sorted)
      expect(manager.clusterId).toBe('FrMrBkD7RSeYx7oHVMT00g')
      expect(manager.previousBrokerEpoch).toBe(isClean ? 175 : undefined)
      const logs = new Map([...manager.logs()].map((log) => [log.topic, log]))
      expect(logs.get('plain')!.topicId).toBe('90IiYherR-Ssn3l5gWQwhw')
      expect(logs.get('txn')!.producerCount).toBe(2)
      expect(await logs.get('plain')!.offsetForMaxTimestamp()).toMatchObject({
        offset: 216,
        timestampMs: 1700000899000,
      })

      // After a shutdown, the files are byte-identical to those that Kafka left.
      await manager.shutdown({ brokerEpoch: 175 })
      for (const folder of ['plain-0', 'txn-0', 'codec-zstd-0']) {
        for (const name of fs.readdirSync(new URL(folder, source))) {
          const bytes = node.disk.volume.content(`/a/${folder}/${name}`)
          expect([name, Buffer.from(bytes)]).toEqual([name, fs.readFileSync(new URL(`${folder}/${name}`, source))])
        }
      }
    })
  })
})
