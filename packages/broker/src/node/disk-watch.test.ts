import { createTopicsApi } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { ReplicaStage } from '../testing/replica-stage.ts'

const settings = { 'log.dirs': '/data,/other', 'log.direct.write.max.bytes': '0', 'log.dir.io.timeout.ms': '5000' }

/** Creates two partitions that broker 1 leads, and returns those in each directory of a broker. */
async function create(stage: ReplicaStage, id: number, topicSettings = {}) {
  await stage.create(topicSettings, [
    [1, 2],
    [1, 2],
  ])
  for (const partition of [0, 1]) await stage.write(1, 'before', { partition })
  const { volume, faults } = stage.cluster.node(id).node.disk
  const [hung, healthy] = ['/other', '/data'].map((path) => [0, 1].find((index) => volume.find(`${path}/t-${index}`)))
  expect([hung, healthy].sort()).toEqual([0, 1])
  return { hung: hung!, healthy: healthy!, faults }
}

describe('a disk that hangs', { tags: 'slow' }, () => {
  it.each(['write', 'sync'] as const)('in a %s loses its leaderships, and rejoins when that returns', (operation) =>
    ReplicaStage.run(settings, async (stage) => {
      const { hung, healthy, faults } = await create(stage, 1, { 'flush.messages': '1' })
      const resume = faults.hang({ operations: [operation], path: /^\/other/ })
      expect(await stage.write(1, 'late', { partition: hung })).toBe('REQUEST_TIMED_OUT')
      await stage.until('2: 2', hung)
      expect(stage.cluster.node(1).broker.health.reasons).toEqual(['a log directory does not respond'])
      expect(await stage.write(1, 'during', { partition: healthy })).toBe('NONE')
      expect(await stage.write(2, 'during', { partition: hung })).toBe('NONE')
      await stage.world.sleep(12_000)
      resume()
      await stage.until('2: 1,2', hung)
      expect(stage.cluster.node(1).broker.health.isReady).toBe(true)
      const records = await stage.read(2, 0, hung)
      await stage.cluster.stop([2])
      await stage.until('1: 1', hung)
      expect(await stage.read(1, 0, hung)).toEqual(records)
    }),
  )

  it('in a read fails the fetch', () =>
    ReplicaStage.run(settings, async (stage) => {
      const { hung, faults } = await create(stage, 2)
      for (const id of [2, 1]) {
        await stage.cluster.stop([id])
        await stage.cluster.start([id])
        await stage.until(`${3 - id}: 1,2`, hung)
      }
      faults.hang({ operations: ['read'], path: /^\/other/ })
      expect(await stage.read(2, 0, hung)).toEqual(['KAFKA_STORAGE_ERROR'])
      await stage.until('1: 1', hung)
    }))

  it("under a follower stops neither the other disk's replication nor its election", () =>
    ReplicaStage.run(settings, async (stage) => {
      const { hung, healthy, faults } = await create(stage, 2)
      const resume = faults.hang({ path: /^\/other/ })
      await stage.write(1, 'late', { partition: hung, acks: 1 })
      expect(await stage.write(1, 'replicated', { partition: healthy })).toBe('NONE')
      await stage.cluster.stop([1])
      await stage.world.sleep(7_000)
      expect(await stage.write(2, 'led', { partition: healthy })).toBe('NONE')
      resume()
      await stage.world.sleep(1_000)
      expect(await stage.write(2, 'led', { partition: hung })).toBe('NONE')
    }))

  it('under the metadata log fences the broker until it returns', () =>
    ReplicaStage.run(settings, async (stage) => {
      const { hung: elsewhere, faults } = await create(stage, 1)
      const resume = faults.hang({ path: /__cluster_metadata/ })
      const connection = await stage.cluster.connect(2)
      await connection.send(createTopicsApi, { topics: [{ name: 'new', numPartitions: 1, replicationFactor: 1 }] })
      await stage.until('2: 2', elsewhere)
      resume()
      await stage.until('2: 1,2', elsewhere)
    }))
})

it('does not take a pause of the machine for a disk that hangs', { tags: 'slow' }, () =>
  ReplicaStage.run(settings, async (stage) => {
    const { hung, faults } = await create(stage, 1)
    const { node } = stage.cluster.node(1)
    const resume = faults.hang({ path: /^\/other/ })
    const written = stage.write(1, 'slow', { partition: hung })
    await stage.world.sleep(100)
    node.pause()
    await stage.world.sleep(6_000)
    node.resume()
    await stage.world.sleep(100)
    resume()
    expect(await written).toBe('NONE')
  }),
)
