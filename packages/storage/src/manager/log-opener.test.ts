import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { damageFile, fileDamages } from '@ottla/platform/testing'
import { newUuid, type Uuid } from '@ottla/protocol'
import { describe, expect, test } from 'vitest'
import { fromClient, openTestManager, readAll, testBatch, testLogConfig, testTopicId } from '../testing/test-logs.ts'
import type { LogManager } from './log-manager.ts'

const folder = '/a/t-0'
const metadata = `${folder}/partition.metadata`

async function started(node: SimulatedNode, topicIdFor?: () => Uuid | undefined): Promise<LogManager> {
  const manager = await openTestManager(node.platform, { directories: ['/a', '/b'] })
  await manager.openMetadataLog(testLogConfig)
  await manager.openLogs(() => testLogConfig, topicIdFor)
  return manager
}

/** Runs `body` with a stopped node that has a log of two batches in `/a`. */
async function withLog(body: (node: SimulatedNode, written: Uint8Array, world: World) => Promise<void>): Promise<void> {
  const world = new World(3)
  const node = world.node('n')
  await world.run(
    async () => {
      const manager = await started(node)
      const directoryId = manager.directories[0]!.id
      const identity = { topic: 't', topicId: testTopicId, partition: 0, config: testLogConfig }
      const log = await manager.createLog({ ...identity, directoryId })
      await log.append(testBatch(2), fromClient)
      await log.append(testBatch(2), fromClient)
      const { bytes } = await readAll(log)
      await manager.shutdown({ brokerEpoch: 1 })
      await body(node, bytes, world)
    },
    { limitMs: 604_800_000 },
  )
}

const linesOf = (world: World) =>
  world.log.lines().flatMap(({ level, message, fields }) => (level === 'info' ? [] : [{ level, message, fields }]))

describe.each(fileDamages)('a log whose partition.metadata is %s', (damage) => {
  test('gets the file rebuilt from the metadata log, keeps its records, and logs a warning', () =>
    withLog(async (node, written, world) => {
      await damageFile(node.platform.disk, metadata, damage)
      const manager = await started(node, () => testTopicId)
      expect((await readAll(manager.get(testTopicId, 0)!)).bytes).toEqual(written)
      const message = 'partition.metadata is missing; rebuilt from the metadata log'
      expect(linesOf(world)).toEqual([{ level: 'warn', message, fields: { path: folder, topicId: testTopicId } }])
      await manager.shutdown({ brokerEpoch: 1 })
      const again = await started(node)
      expect((await readAll(again.get(testTopicId, 0)!)).bytes).toEqual(written)
    }))

  test('is left untouched if the metadata log does not know it, and the error explains the fix', () =>
    withLog(async (node, _, world) => {
      await damageFile(node.platform.disk, metadata, damage)
      const before = node.disk.volume.content(`${folder}/00000000000000000000.log`)
      const manager = await started(node)
      expect(manager.get(testTopicId, 0)).toBeUndefined()
      expect(node.disk.volume.content(`${folder}/00000000000000000000.log`)).toEqual(before)
      const [line, ...others] = linesOf(world)
      expect([line?.level, line?.message, others]).toEqual(['error', 'log could not be opened', []])
      expect(String(line!.fields.error)).toContain('/a/t-0 has records, and neither its partition.metadata nor')
    }))
})

test('does not overwrite a partition.metadata of a newer version', () =>
  withLog(async (node, _, world) => {
    const file = await node.platform.disk.open(metadata, 'create')
    await file.write([Buffer.from('version: 1')], 0)
    await started(node, () => testTopicId)
    expect(String(linesOf(world)[0]!.fields.error)).toContain(`${metadata}: version is 1`)
  }))

test.each(fileDamages)('recreates a future replica whose partition.metadata is %s', (damage) =>
  withLog(async (node, written) => {
    const manager = await started(node)
    const log = manager.get(testTopicId, 0)!
    manager.setMoveRate(0)
    await manager.moveLog(log, '/b')
    const copies = () => [...node.disk.volume.files()].filter(({ path }) => /^\/b\/t-0.*-future\/partition/.test(path))
    while (copies().length === 0) await node.platform.clock.sleep(1)
    await node.platform.clock.sleep(100)
    await manager.shutdown({ brokerEpoch: 1 })
    await damageFile(node.platform.disk, copies()[0]!.path, damage)
    const again = await started(node)
    const moving = again.get(testTopicId, 0)!
    while (moving.directory === '/a') await node.platform.clock.sleep(1)
    expect((await readAll(moving)).bytes).toEqual(written)
    expect(again.directories.map(({ failure }) => failure)).toEqual([undefined, undefined])
    await again.shutdown({ brokerEpoch: 1 })
    expect(copies()).toEqual([])
  }),
)

test('a new log that is killed while it restarts at a later offset keeps later records through a power loss', async () => {
  for (let seed = 0; seed < 8; seed += 1) {
    await new World(seed).runOn('n', async (node, world) => {
      const identity = { topic: 't', topicId: testTopicId, partition: 1, config: testLogConfig }
      const created = await (await started(node)).createLog(identity)
      void created.truncateFullyAndStartAt(500)
      while (created.logEndOffset === 0) await world.sleep(0.1)
      node.kill()
      node.restart()
      const log = await (await started(node)).createLog(identity)
      await log.append(testBatch(2), fromClient)
      await log.flush()
      node.crash()
      node.restart()
      expect((await started(node)).get(testTopicId, 1)?.logEndOffset, `seed ${seed}`).toBe(502)
    })
  }
})

test.each([0, 1])(
  'a topic that is deleted at the end of a move can be created again at once, in directory %i',
  (index) =>
    withLog(async (node, _, world) => {
      const manager = await started(node)
      const old = manager.get(testTopicId, 0)!
      await manager.moveLog(old, '/b')
      const isInBoth = () => (index === 0 ? old.directory === '/b' : node.disk.volume.find('/b/t-0') !== undefined)
      while (!isInBoth()) await world.sleep(0.01)
      const identity = { topic: 't', topicId: newUuid(world.random), partition: 0, config: testLogConfig }
      const [, log] = await Promise.all([
        manager.deleteLog(testTopicId, 0),
        manager.createLog({ ...identity, directoryId: manager.directories[index]!.id }),
      ])
      expect((await log.append(testBatch(2), fromClient)).baseOffset).toBe(0)
    }),
)

test('keeps the checkpointed offsets of a log that cannot be opened until it is repaired', () =>
  withLog(async (node) => {
    const manager = await started(node)
    manager.get(testTopicId, 0)!.advanceHighWatermark(4)
    manager.get(testTopicId, 0)!.incrementLogStartOffset(2)
    await manager.shutdown({ brokerEpoch: 1 })
    await node.platform.disk.remove(metadata)
    await (await started(node)).shutdown({ brokerEpoch: 2 })
    const { logStartOffset, recoveryPoint, highWatermark } = (await started(node, () => testTopicId)).get(
      testTopicId,
      0,
    )!
    expect([logStartOffset, recoveryPoint, highWatermark]).toEqual([2, 4, 4])
  }))

test.each([4, undefined])('reports a lost log start offset that the leader epochs do not prove (%s)', (likely) =>
  withLog(async (node, _, world) => {
    const manager = await started(node)
    const log = manager.get(testTopicId, 0)!
    await log.append(testBatch(2), { ...fromClient, leaderEpoch: 1 })
    log.advanceHighWatermark(6)
    log.incrementLogStartOffset(4)
    await manager.shutdown({ brokerEpoch: 1 })
    await node.platform.disk.remove('/a/log-start-offset-checkpoint')
    if (likely === undefined) await node.platform.disk.remove(`${folder}/leader-epoch-checkpoint`)
    await started(node)
    const reports = linesOf(world).filter(({ message }) => message.includes('repeat the last DeleteRecords'))
    expect(reports.map(({ fields }) => fields.likelyStartOffset)).toEqual([likely])
  }),
)

test.each([
  ['linux', ['fulfilled', 'fulfilled']],
  ['macos', ['fulfilled', 'rejected']],
] as const)('gives no two logs one directory if their topics differ only in case, on %s', (fileSystem, statuses) => {
  const world = new World(3)
  const node = world.node('n', { disk: { fileSystem } })
  return world.run(async () => {
    const manager = await started(node)
    const { id: directoryId } = manager.directories[0]!
    const create = (topic: string) =>
      manager.createLog({ topic, topicId: newUuid(world.random), partition: 0, config: testLogConfig, directoryId })
    const results = await Promise.allSettled([create('orders'), create('ORDERS')])
    expect(results.map(({ status }) => status)).toEqual(statuses)
    expect(manager.ignoresCase).toBe(fileSystem === 'macos')
    if (fileSystem === 'linux') return
    await expect(create('Orders')).rejects.toThrow('already exists as orders-0, because the file system ignores case')
    const [orders] = [...manager.logs()].filter(({ topic }) => topic === 'orders')
    await Promise.all([manager.deleteLog(orders!.topicId, 0), create('ORDERS')])
  })
})
