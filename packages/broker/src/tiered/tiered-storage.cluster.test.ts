// @module-tag slow
import { countSituations } from '@ottla/platform'
import { fetchApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { range, TieredStage, TOPIC } from '../testing/tiered-stage.ts'

it('a consumer gets a read that has finished between two of its fetches', () =>
  TieredStage.play({ settings: { 'rsm.config.fetch.chunk.cache.size': '0' } }, async (stage) => {
    await stage.write(8)
    await stage.settle()
    stage.bucket.fault = ({ operation }) => (operation === 'get' ? { delayMs: 3_000 } : undefined)
    expect(await stage.fetchOffsets(0)).toEqual([])
    await stage.world.sleep(20_000)
    const [found] = await stage.fetch([0], { maxBytes: 50_000 })
    expect(found!.batches.map(({ baseOffset }) => baseOffset)).toEqual(range(0, 5))
  }))

it('a finished read is delivered although its partition has moved beyond the size limit of the fetch', () =>
  TieredStage.play({ partitionCount: 2 }, async (stage) => {
    for (const partition of [0, 1]) await stage.write(8, { partition })
    await stage.settle()
    stage.bucket.fault = ({ operation }) => (operation === 'get' ? { delayMs: 3_000 } : undefined)
    const fetchSizes = async (order: number[]) => {
      const partitions = order.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 10_000 }))
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 10_000, topics: [{ topic: TOPIC, partitions }] }
      const { responses } = await stage.ask(1, fetchApi, request, 12)
      return responses[0]!.partitions.map(({ records }) => records?.length ?? 0)
    }
    expect(await fetchSizes([0, 1])).toEqual([0, 0])
    await stage.world.sleep(20_000)
    expect(await fetchSizes([1, 0])).toEqual([0, 850])
  }))

it('segments that cannot be deleted do not keep the rest of a deleted topic', () =>
  TieredStage.play({}, async (stage) => {
    await stage.write(63)
    await stage.settle()
    stage.bucket.fault = ({ operation, key }) =>
      operation === 'delete' && Number(/\/(\d{20})-/.exec(key)?.[1]) < 45 ? { outcome: 'fail' } : undefined
    await stage.deleteTopic()
    await stage.settle()
    expect(stage.stored).toEqual(range(0, 9).map((index) => index * 5))
  }))

it('a follower adopts the start of a leader whose records are all deleted, although the store still has them', () =>
  TieredStage.play({ replicas: [2, 3] }, async (stage) => {
    await stage.write(8)
    await stage.settle()
    await stage.cluster.stop([3])
    stage.bucket.fault = ({ operation }) => (operation === 'delete' ? { outcome: 'fail' } : undefined)
    await stage.deleteRecords(8)
    await stage.settle()
    // After its restart, the leader no longer knows that it has copied anything.
    await stage.restart(2)
    const [, situations] = await countSituations(async () => {
      await stage.cluster.start([3])
      await stage.settle()
      expect(stage.world.log.lines().some(({ message }) => message.includes('not appear to use tiered storage'))).toBe(
        true,
      )
      await stage.deleteRecords(8)
    })
    expect(situations).toHaveProperty(['follower-adopts-ignored-log-start'])
    expect(stage.stored).toContain(0)
  }))

it.each([0, 3])('a follower adopts a start inside a segment that lost an unclean election, %i records later', (count) =>
  TieredStage.play(
    { replicas: [2, 3], topic: { 'local.retention.bytes': '100000', 'unclean.leader.election.enable': 'true' } },
    async (stage) => {
      await stage.write(3)
      await stage.cluster.stop([3])
      await stage.write(5)
      await stage.settle()
      await stage.cluster.stop([2])
      await stage.cluster.start([3])
      await stage.settle()
      await stage.deleteRecords(3)
      await stage.restart(3)
      await stage.cluster.start([2])
      await stage.cluster.until('the follower ignores the start', async () =>
        stage.world.log.lines().some(({ message }) => message.includes('not appear to use tiered storage')),
      )
      await stage.write(count)
      await stage.deleteRecords(3)
      expect([stage.stored, await stage.readAll()]).toEqual([[0], range(8, 8 + count)])
    },
  ),
)

it('a leader that is cut off from the controller does not report a missing object as lost', () =>
  TieredStage.play({ replicas: [2] }, async (stage) => {
    await stage.write(8)
    await stage.settle()
    // A successor may have deleted the objects. The metadata topic is read between the two attempts of the fetch.
    stage.bucket.objects.clear()
    const asked = new Set<string>()
    stage.bucket.fault = ({ operation, key }) => {
      if (operation !== 'get') return undefined
      if (asked.has(key)) stage.cluster.node(1).kill()
      asked.add(key)
      return undefined
    }
    await stage.fetch([0])
    await stage.world.sleep(60_000)
    expect(stage.errors).toEqual([])
  }))
