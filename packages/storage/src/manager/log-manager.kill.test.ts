// @ts-nocheck

import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { DEFAULT_STORAGE_CONFIG } from '../config.ts'
import { fromClient, openTestManager, testBatch, testLogConfig, testTopicId } from '../testing/test-logs.ts'

// A killed process leaves changes that the next one can read, and that a later power loss can still undo.

const STORAGE = { ...DEFAULT_STORAGE_CONFIG, cleaner: { ...DEFAULT_STORAGE_CONFIG.cleaner, backoffMs: 500 } }

/** Runs `body` on a node with one new log. Each seed makes a power loss keep other unsynced changes. */
async function withLog(body, { seeds = 8, config = testLogConfig } = {}) {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const world = new World(seed)
    const node = world.node('n')
    const start = async () => {
      const manager = await openTestManager(node.platform, { directories: ['/a'], config: STORAGE })
      await manager.openMetadataLog(testLogConfig)
      await manager.openLogs(() => config)
      return { manager, log: manager.get(testTopicId, 0) }
    }
    const startAfter = (ending: 'kill' | 'crash') => {
      node[ending]()
      node.restart()
      return start()
    }
    await world.run(async () => {
      const { manager } = await start()
      const log = await manager.createLog({ topic: 't', topicId: testTopicId, partition: 0, config })
      await body({ world, node, manager, log, startAfter })
    })
  }
}

test.each(['flush', 'clean shutdown'])('a log that was emptied stays empty after a %s and a power loss', (step) =>
  withLog(async ({ world, node, log, startAfter }) => {
    await log.append(testBatch(3), fromClient)
    await log.flush()
    void log.truncateTo(0)
    while (node.disk.volume.content(`${log.path}/${'0'.repeat(20)}.log`).length > 0) await world.sleep(0.01)
    const second = await startAfter('kill')
    await (step === 'flush' ? second.log.flush() : second.manager.shutdown({ brokerEpoch: 1 }))
    expect((await startAfter('crash')).log.logEndOffset).toBe(0)
  }),
)

test('an empty log is recovered without an fsync, even without the recovery points', () =>
  withLog(
    async ({ world, node, startAfter }) => {
      await node.platform.disk.remove('/a/recovery-point-offset-checkpoint')
      node.disk.faults.add({ operations: ['sync', 'sync directory'], path: /\/t-0/, kind: 'io' })
      const { log } = await startAfter('kill')
      await world.sleep(1000)
      expect([log.logEndOffset, log.failure]).toEqual([0, undefined])
    },
    { seeds: 1 },
  ))

test('a recovered empty log is closed cleanly without room for a file', () =>
  withLog(
    async ({ node, startAfter }) => {
      const { manager, log } = await startAfter('kill')
      log.beginLeaderEpoch(2)
      node.disk.faults.add({ operations: ['write'], path: /\/t-0\/leader-epoch/, kind: 'full' })
      await manager.shutdown({ brokerEpoch: 1 })
      expect((await startAfter('crash')).manager.previousBrokerEpoch).toBe(1)
    },
    { seeds: 1 },
  ))

test.each([false, true])('a producer is still known after its segment is deleted (flushed before: %s)', (isFlushed) =>
  withLog(async ({ log, startAfter }) => {
    const batch = () => testBatch(3, { producerId: 7, producerEpoch: 0, baseSequence: 0 })
    await log.append(batch(), fromClient)
    if (isFlushed) await log.flush()
    await log.roll()
    const second = await startAfter('kill')
    second.log.advanceHighWatermark(3)
    second.log.incrementLogStartOffset(3)
    await second.log.removeHead()
    await second.manager.shutdown({ brokerEpoch: 1 })
    const third = await startAfter('crash')
    expect(await third.log.append(batch(), fromClient)).toMatchObject({ isDuplicate: true })
  }),
)

test('a shutdown is not clean while a log that needs recovery cannot be opened', () =>
  withLog(
    async ({ world, node, log, startAfter }) => {
      await log.append(testBatch(3), fromClient)
      await node.platform.disk.remove(`${log.path}/partition.metadata`)
      const second = await startAfter('kill')
      expect(second.log).toBeUndefined()
      await second.manager.shutdown({ brokerEpoch: 1 })
      const warning = world.log.lines().find(({ message }) => message.includes('not marked clean'))
      expect(warning).toMatchObject({ level: 'warn', fields: { directory: '/a', paths: [log.path] } })
      expect((await startAfter('crash')).manager.previousBrokerEpoch).toBeUndefined()
    },
    { seeds: 1 },
  ))

test('records do not count as compacted because of a deletion that the kill has undone', () =>
  withLog(
    async ({ world, node, log, startAfter }) => {
      for (let segment = 0; segment < 3; segment += 1) {
        await log.append(testBatch(3), fromClient)
        await log.roll()
      }
      await log.flush()
      log.advanceHighWatermark(9)
      node.disk.faults.add({ operations: ['write'], path: /log-start-offset-checkpoint/, kind: 'full', times: 1 })
      log.incrementLogStartOffset(6)
      while (!node.disk.volume.find('/a/cleaner-offset-checkpoint')) await world.sleep(1)
      expect((await startAfter('kill')).log.logStartOffset).toBe(6)
    },
    { seeds: 1, config: { ...testLogConfig, isCompacted: true, minCleanableDirtyRatio: 0 } },
  ))

test('the cleaner checkpoint of a log that has lost its segments is lowered even on a full disk', () =>
  withLog(
    async ({ world, node, log, startAfter }) => {
      const readCheckpoint = () => Buffer.from(node.disk.volume.content('/a/cleaner-offset-checkpoint')).toString()
      await log.append(testBatch(9), fromClient)
      await log.roll()
      await log.flush()
      log.advanceHighWatermark(9)
      await world.sleep(2000)
      expect(readCheckpoint()).toContain('t 0 9')
      const { disk } = node.platform
      for (const { name } of await disk.list(log.path)) if (/^\d/.test(name)) await disk.remove(`${log.path}/${name}`)
      node.disk.faults.add({ operations: ['write'], path: /^\/a\/[a-z-]+\.tmp/, kind: 'full' })
      await startAfter('kill')
      await world.sleep(2000)
      expect(readCheckpoint()).toContain('t 0 0')
    },
    { seeds: 1, config: { ...testLogConfig, isCompacted: true, minCleanableDirtyRatio: 0 } },
  ))
