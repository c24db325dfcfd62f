import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import type { OpenLogOptions } from '../partition/partition-log.ts'
import { openTestLog, testBatch, testEnvironment } from '../testing/test-logs.ts'

const config: Partial<LogConfig> = { segmentSizeBytes: 2_000 }
const checkpoint = '/logs/t-0/leader-epoch-checkpoint'
const open = (node: SimulatedNode, options: Partial<Omit<OpenLogOptions, 'config'>> = {}) =>
  openTestLog(testEnvironment(node.platform, { recentBytesMax: 0 }), { ...options, config })

/** A log of forty batches of one record each, of which eight are of the same epoch, whose first records are deleted. */
async function withLog(deletedTo: number, body: (node: SimulatedNode, world: World) => Promise<void>): Promise<void> {
  const world = new World(4)
  const node = world.node('a')
  await world.run(async () => {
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

test('leader epochs that were lost are rebuilt from the batches, and written down again', () =>
  withLog(0, async (node, world) => {
    await node.platform.disk.remove(checkpoint)
    const log = await open(node)
    expect(log.epochs).toEqual(epochStarts)
    expect(warnings(world)).toEqual(['leader epochs are missing; rebuilt from the log'])
    await log.close()
    expect((await open(node)).epochs).toEqual(epochStarts)
    expect(warnings(world)).toHaveLength(1)
  }))

test.each([5, 8, 13])('a log start of %i that was lost is told from the epochs, unless one begins there', (start) =>
  withLog(start, async (node) => {
    // The record before it is of another epoch, as before any epoch: that one was deleted cannot be told.
    expect((await open(node, { isLogStartLost: true })).logStartOffset).toBe(start === 8 ? 0 : start)
    expect((await open(node)).logStartOffset).toBe(0)
  }),
)

test('a log whose epochs are lost with its start begins with what is there', () =>
  withLog(5, async (node) => {
    await node.platform.disk.remove(checkpoint)
    const log = await open(node, { isLogStartLost: true })
    expect([log.logStartOffset, log.epochs]).toEqual([0, epochStarts])
  }))
