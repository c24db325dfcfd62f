import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, test, vi } from 'vitest'
import { compactionTasks } from '../cleaner/chunk-tasks.ts'
import { DEFAULT_LOG_CLEANER_CONFIG } from '../cleaner-config.ts'
import { DEFAULT_STORAGE_CONFIG, type LogConfig, type StorageConfig } from '../config.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import { fromClient, openTestManager, readAll, testBatch, testLogConfig, testTopicId } from '../testing/test-logs.ts'
import type { LogManager } from './log-manager.ts'

const config: LogConfig = { ...testLogConfig, segmentSizeBytes: 2000, flushMessages: 1 }
const id = { topic: 't', topicId: testTopicId, partition: 0 }
const unlimited = Number.POSITIVE_INFINITY
const directories = ['/m', '/a', '/b']

interface StartOptions extends Partial<StorageConfig> {
  readonly directories?: readonly string[]
  readonly log?: LogConfig
}

async function started(node: SimulatedNode, options: StartOptions = {}): Promise<LogManager> {
  const { workers } = node.platform
  const { log = config, ...storage } = options
  const manager = await openTestManager(node.platform, {
    workers,
    directories: options.directories ?? directories,
    config: { ...DEFAULT_STORAGE_CONFIG, ...storage },
  })
  await manager.openMetadataLog(testLogConfig)
  await manager.openLogs(() => log)
  return manager
}

function inWorld(seed: number, body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  const world = new World(seed)
  const node = world.node('n', { workers: { tasks: compactionTasks } })
  return world.run(() => body(node, world), { limitMs: 604_800_000 })
}

async function logIn(manager: LogManager, path: string, log = config): Promise<PartitionLog> {
  const directory = manager.directories.find((each) => each.path === path)!
  return manager.createLog({ ...id, config: log, directoryId: directory.id })
}

async function fill(log: PartitionLog, batches: number, leaderEpoch = 0): Promise<void> {
  for (let index = 0; index < batches; index += 1) {
    await log.append(testBatch(10), { leaderEpoch, origin: 'client' })
    log.advanceHighWatermark(log.logEndOffset)
  }
}

const moved = async (node: SimulatedNode, log: PartitionLog) => {
  while (log.directory === '/a') await node.platform.clock.sleep(1)
}

const copyIn = async (manager: LogManager) => (await manager.describe()).at(-1)!.logs.find(({ isFuture }) => isFuture)

/** A move rate slow enough that only part of the log is copied. */
const slow = 1000

/** Creates a log in `/a` that is partly copied to `/b`. */
async function halfMoved(node: SimulatedNode, log: LogConfig = config): Promise<[LogManager, PartitionLog]> {
  const manager = await started(node, { moveBytesPerSecondMax: slow, log })
  const source = await logIn(manager, '/a', log)
  await fill(source, 100)
  await manager.moveLog(id, '/b')
  for (let lag = 1000; lag > 500; lag = (await copyIn(manager))!.offsetLag) await node.platform.clock.sleep(100)
  return [manager, source]
}

const messagesOf = (world: World) => world.log.lines().map(({ message }) => message)

const goesOn = 'copy of a log resumed'
const beginsAnew = 'log changed; its copy restarts'

test("a copy keeps the source's segment boundaries, even if segment.bytes has changed", () =>
  inWorld(1, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    await fill(log, 40)
    const layout = await log.layoutBelow(log.logEndOffset)
    expect(layout.length).toBeGreaterThan(3)
    log.setConfig({ ...config, segmentSizeBytes: 700 })
    await manager.moveLog(id, '/b')
    await moved(node, log)
    expect(await log.layoutBelow(log.logEndOffset)).toEqual(layout)
    await manager.shutdown({ brokerEpoch: 1 })
  }))

test('a preallocated log moves normally, and its new segments are preallocated', { tags: 'slow' }, () =>
  inWorld(21, async (node) => {
    const preallocated = { ...config, isPreallocated: true }
    const manager = await started(node, { log: preallocated })
    const log = await logIn(manager, '/a', preallocated)
    await fill(log, 40)
    const { bytes } = await readAll(log)
    await manager.moveLog(id, '/b')
    await moved(node, log)
    expect((await readAll(log)).bytes).toEqual(bytes)
    await fill(log, 20)
    const sizes = [...node.disk.volume.files()].filter(
      ({ path }) => path.startsWith('/b/t-0/') && path.endsWith('.log'),
    )
    expect(sizes.at(-1)!.file.sizeBytes).toBe(config.segmentSizeBytes)
    await manager.shutdown({ brokerEpoch: 1 })
  }),
)

test('all moves share one rate limit, which can change during a move', () =>
  inWorld(2, async (node) => {
    const [manager, log] = await halfMoved(node)
    const copied = (await copyIn(manager))!.sizeBytes
    manager.setMoveRate(0)
    await node.platform.clock.sleep(10_000)
    const waiting = (await copyIn(manager))!.sizeBytes
    await node.platform.clock.sleep(100_000)
    expect((await copyIn(manager))!.sizeBytes).toBe(waiting)
    expect(waiting - copied).toBeLessThan(3 * config.segmentSizeBytes)
    expect((await log.append(testBatch(10), fromClient)).errorName).toBe('NONE')
    manager.setMoveRate(unlimited)
    await moved(node, log)
    expect((await readAll(log)).batches).toHaveLength(101)
    await manager.shutdown({ brokerEpoch: 1 })
  }))

test.each(['stop', 'kill', 'crash'] as const)('data copied before a %s is not copied again', (ending) =>
  inWorld(3, async (node, world) => {
    const [manager] = await halfMoved(node)
    if (ending === 'stop') await manager.shutdown({ brokerEpoch: 1 })
    if (ending === 'crash') node.crash()
    else node.kill()
    node.restart()
    const again = await started(node, { moveBytesPerSecondMax: slow })
    const log = again.get(testTopicId, 0)!
    while (!messagesOf(world).includes(goesOn)) await node.platform.clock.sleep(1)
    // After a machine crash, at least the segments that were synced on roll survive.
    expect((await copyIn(again))!.sizeBytes).toBeGreaterThan(config.segmentSizeBytes)
    await fill(log, 5, 1)
    again.setMoveRate(unlimited)
    await moved(node, log)
    const { batches } = await readAll(log)
    expect(batches.map(({ baseOffset }) => baseOffset)).toEqual(Array.from({ length: 105 }, (_, index) => index * 10))
    expect(messagesOf(world)).not.toContain(beginsAnew)
    await again.shutdown({ brokerEpoch: 2 })
  }),
)

test("records rewritten while the copy's directory was absent are copied again", () =>
  inWorld(4, async (node) => {
    const [manager] = await halfMoved(node)
    await manager.shutdown({ brokerEpoch: 1 })
    const without = await started(node, { directories: ['/m', '/a'] })
    const changed = without.get(testTopicId, 0)!
    await changed.truncateTo(200)
    await fill(changed, 60, 1)
    await without.shutdown({ brokerEpoch: 2 })

    const again = await started(node)
    const log = again.get(testTopicId, 0)!
    await moved(node, log)
    const { batches } = await readAll(log)
    expect(batches.map(({ partitionLeaderEpoch }) => partitionLeaderEpoch)).toEqual([
      ...new Array(20).fill(0),
      ...new Array(60).fill(1),
    ])
    await again.shutdown({ brokerEpoch: 3 })
  }))

test("a log compacted while the copy's directory was absent is copied from the start", () =>
  inWorld(5, async (node, world) => {
    const compacted = { ...config, isCompacted: true, minCleanableDirtyRatio: 0.01 }
    const [manager, source] = await halfMoved(node, compacted)
    // The log is not compacted while it is being copied.
    manager.setMoveRate(0)
    await node.platform.clock.sleep(60_000)
    expect((await readAll(source)).batches).toHaveLength(100)
    await manager.shutdown({ brokerEpoch: 1 })
    const cleaner = { ...DEFAULT_LOG_CLEANER_CONFIG, backoffMs: 100 }
    const without = await started(node, { directories: ['/m', '/a'], log: compacted, cleaner })
    await node.platform.clock.sleep(60_000)
    const { batches } = await readAll(without.get(testTopicId, 0)!, { offset: 0 })
    expect(batches.length).toBeLessThan(20)
    await without.shutdown({ brokerEpoch: 2 })

    const again = await started(node, { log: compacted })
    const log = again.get(testTopicId, 0)!
    await moved(node, log)
    expect(messagesOf(world)).toContain(beginsAnew)
    const offsets = (await readAll(log, { offset: 0 })).batches.map(({ baseOffset }) => baseOffset)
    expect(offsets).toEqual(batches.map(({ baseOffset }) => baseOffset))
    await again.shutdown({ brokerEpoch: 3 })
  }))

test('a corrupt copy resumes from before the damage', () =>
  inWorld(6, async (node, world) => {
    const [manager] = await halfMoved(node)
    await manager.shutdown({ brokerEpoch: 1 })
    const folder = [...node.disk.volume.directory('/b', 'list').entries()].find(([name]) => name.endsWith('-future'))!
    const files = [...node.disk.volume.directory(`/b/${folder[0]}`, 'list').entries()].map(([name]) => name)
    const last = files
      .filter((name) => name.endsWith('.log'))
      .sort()
      .at(-1)!
    const path = `/b/${folder[0]}/${last}`
    const file = await node.platform.disk.open(path, 'read-write')
    await file.write([new Uint8Array([0xff, 0xff])], 70)
    await file.close()

    const again = await started(node)
    const log = again.get(testTopicId, 0)!
    await moved(node, log)
    expect(messagesOf(world)).toContain(goesOn)
    expect((await readAll(log)).batches).toHaveLength(100)
    await again.shutdown({ brokerEpoch: 2 })
  }))

test('an append that arrives during the handover uses the settings in effect when it arrived', () =>
  inWorld(7, async (node) => {
    const manager = await started(node)
    const log = await logIn(manager, '/a')
    await fill(log, 10)
    const handOver = log.handOver.bind(log)
    const answers: ReturnType<PartitionLog['append']>[] = []
    log.handOver = (prepare, onSwitched) =>
      handOver(async () => {
        answers.push(log.append(testBatch(1), fromClient))
        log.setConfig({ ...config, timestampType: 'append' })
        return prepare()
      }, onSwitched)
    await manager.moveLog(id, '/b')
    await moved(node, log)
    expect(await answers[0]).toMatchObject({ errorName: 'NONE', baseOffset: 100, logAppendTimeMs: -1 })
    expect((await log.append(testBatch(1), fromClient)).logAppendTimeMs).toBeGreaterThan(0)
    await manager.shutdown({ brokerEpoch: 1 })
  }))

test('a copy waits while its source is being restarted at a later offset', () =>
  inWorld(1, async (node) => {
    const [manager, log] = await halfMoved(node)
    const { disk, clock } = node.platform
    const rename = disk.rename.bind(disk)
    vi.spyOn(disk, 'rename').mockImplementation(async (from, to) => {
      if (to === '/a/log-start-offset-checkpoint') await clock.sleep(5_000)
      return rename(from, to)
    })
    // A loop that never yields would hang the test, so it is broken by a read that never ends.
    const read = log.read.bind(log)
    let readCount = 0
    log.read = (options) => (++readCount < 100 ? read(options) : new Promise(() => undefined))
    await log.truncateFullyAndStartAt(2_000)
    expect(readCount).toBeLessThan(100)
    await fill(log, 1)
    manager.setMoveRate(unlimited)
    await moved(node, log)
    expect((await readAll(log)).batches.map(({ baseOffset }) => baseOffset)).toEqual([2_000])
  }))
