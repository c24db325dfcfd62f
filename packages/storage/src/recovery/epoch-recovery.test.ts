import { overwriteContent } from '@ottla/platform'
import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import type { OpenLogOptions } from '../partition/partition-log.ts'
import { openTestLog, testBatch, testEnvironment } from '../testing/test-logs.ts'

const config: Partial<LogConfig> = { segmentSizeBytes: 2_000 }
const checkpoint = '/logs/t-0/leader-epoch-checkpoint'
const open = (node: SimulatedNode, options: Partial<Omit<OpenLogOptions, 'config'>> = {}) =>
  openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }), { ...options, config })

/**
 * Runs `body` with a log of forty single-record batches, eight per epoch, whose records below `deletedTo` are deleted.
 */
async function withLog(deletedTo: number, body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  await new World(4).runOn('a', async (node, world) => {
    const log = await open(node)
    for (let count = 0; count < 40; count += 1) {
      await log.append(testBatch(1, { valueBytes: 100 }), { leaderEpoch: count >> 3, origin: 'client' })
    }
    log.advanceHighWatermark(40)
    log.incrementLogStartOffset(deletedTo)
    await log.close()
    await body(node, world)
  })
}

const epochStarts = [0, 8, 16, 24, 32].map((startOffset, epoch) => ({ epoch, startOffset }))
const warnings = (world: World) =>
  world.log.lines().flatMap(({ level, message }) => (level === 'warn' ? [message] : []))

test('rebuilds lost leader epochs from the batches and checkpoints them', () =>
  withLog(0, async (node, world) => {
    await node.platform.disk.remove(checkpoint)
    const log = await open(node)
    expect(log.epochs).toEqual(epochStarts)
    expect(warnings(world)).toEqual(['leader epochs are missing; rebuilt from the log'])
    await log.close()
    expect((await open(node)).epochs).toEqual(epochStarts)
    expect(warnings(world)).toHaveLength(1)
  }))

test.each([5, 8, 13])('infers a lost log start offset of %i from the epochs, unless an epoch starts there', (start) =>
  withLog(start, async (node) => {
    // A log start offset at the start of an epoch cannot be inferred, because the leader epochs then look the same as
    // if no records had been deleted.
    expect((await open(node, { logStartOffset: 'lost' })).logStartOffset).toBe(start === 8 ? 0 : start)
    expect((await open(node)).logStartOffset).toBe(0)
  }),
)

test('starts at the first segment if both the epochs and the log start offset are lost', () =>
  withLog(5, async (node) => {
    await node.platform.disk.remove(checkpoint)
    const log = await open(node, { logStartOffset: 'lost' })
    expect([log.logStartOffset, log.epochs]).toEqual([0, epochStarts])
  }))

test.each([5, 8, 21, 39, 40])('restores the epochs below %i if the log starts at 0 again', (start) =>
  withLog(start, async (node) => {
    const log = await open(node)
    expect([log.logStartOffset, log.epochs]).toEqual([0, epochStarts])
  }),
)

test('restores the epochs only from the log start offset, and keeps the checkpointed ones', () =>
  withLog(0, async (node) => {
    await overwriteContent(node.platform.disk, checkpoint, new TextEncoder().encode('0\n2\n3 27\n4 31\n'))
    const log = await open(node, { logStartOffset: 13 })
    expect(log.epochs.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`)).toEqual([
      '1 13',
      '2 16',
      '3 24',
      '4 31',
    ])
  }))
