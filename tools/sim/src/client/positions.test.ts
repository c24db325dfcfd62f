// @module-tag sim
import { MovingTopic } from '@ottla/broker/testing'
import { type Client, type Position, succeeded } from '@ottla/client'
import { CatchUp, checkPositions, gapOf } from '@ottla/client/parts'
import { describe, expect, it } from 'vitest'
import { play, readAll } from './stage.ts'

const write = (client: Client, topic: string, keys: string) =>
  client.produce(
    topic,
    [...keys].map((key) => ({ key, value: key, partition: 0 })),
  )
const check = async (client: Client, position: Position) => (await checkPositions(client.cluster, [position]))[0]!
const identify = async (client: Client, topic: string, offset: number, more = {}) =>
  (await check(client, { topic, partition: 0, offset, ...more })).next

describe('checkPositions', () => {
  it('completes a bare offset, which then continues', () =>
    play(async (_, client) => {
      await write(client, 'a', 'xyz')
      const bare = await check(client, { topic: 'a', partition: 0, offset: 3 })
      expect(bare).toMatchObject({ kind: 'unknown', reason: 'no-id', next: { offset: 3, restoreEpoch: -1 } })
      expect(gapOf(bare)).toBeUndefined()
      expect(await check(client, bare.next)).toMatchObject({ kind: 'continues', next: bare.next })
    }))

  it('tells a missing topic from one that was created again, although the offset is in the new log', () =>
    play(async (stage, client) => {
      await write(client, 'a', 'xy')
      const position = await identify(client, 'a', 2)
      await client.admin.topics.delete(['a'])
      expect(await check(client, position)).toMatchObject({ kind: 'unknown', reason: 'missing' })
      await client.admin.createTopic({ name: 'a', partitions: 1 })
      await write(stage.client(), 'a', 'pqr')
      expect(await check(client, position)).toMatchObject({ kind: 'recreated', next: { offset: 0 } })
    }))

  it('returns one finding after the other', () =>
    play(async (_, client) => {
      await write(client, 'a', 'xyz')
      const position = await identify(client, 'a', 1, { partitionCount: 1 })
      succeeded(await client.admin.topics.deleteRecords([{ topic: 'a', partition: 0, offset: 2 }]))
      succeeded(await client.admin.topics.createPartitions([{ topic: 'a', count: 2 }]))
      const first = await check(client, position)
      const second = await check(client, first.next)
      expect([first, second, await check(client, second.next)]).toMatchObject([
        { kind: 'overtaken', next: { offset: 2 } },
        { kind: 'partitionsAdded', next: { partitionCount: 2 } },
        { kind: 'continues' },
      ])
      expect(await check(client, { ...position, offset: 4 })).toMatchObject({ kind: 'truncated', next: { offset: 3 } })
    }))

  it('suspects lost tombstones only if the reader was late and compaction has removed unread records', () =>
    play(async (stage, client) => {
      const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '60000', 'segment.ms': '1000' }
      await client.admin.createTopic({ name: 'rows', partitions: 1, configs })
      await write(client, 'rows', 'xy')
      const position = await identify(client, 'rows', 2, { caughtUpMs: client.clock.now() })
      await write(client, 'rows', 'z')
      await stage.world.sleep(100_000)
      expect((await check(client, position)).kind).toBe('continues')
      await stage.until(async () => {
        await write(client, 'rows', 'z')
        await stage.world.sleep(20_000)
        return (await readAll(client, 'rows'))[2]!.offset > 2
      }, 200_000)
      expect((await check(client, position)).kind).toBe('tombstonesLost')
      expect((await check(client, { ...position, caughtUpMs: client.clock.now() - 50_000 })).kind).toBe('continues')
    }))

  it.each(MovingTopic.WAYS)('follows a %s up to the end of the copy', (way) =>
    MovingTopic.run(async (moving) => {
      const position = await identify(moving.old, 'orders', 0)
      await moving.move(way)
      const verdict = await check(moving.client, { ...position, offset: 3 })
      const copyEnd = way === 'promotion' ? 3 : 2
      expect(verdict).toMatchObject({ kind: 'moved', copyEnd, next: { offset: copyEnd } })
      expect(gapOf(verdict)?.code).toBe(way === 'promotion' ? undefined : 'LOG_TRUNCATED')
      expect((await check(moving.client, verdict.next)).kind).toBe('continues')
    }),
  )

  it('does not take an unrelated topic of another cluster for a copy', () =>
    MovingTopic.run(async (moving) => {
      await moving.write(moving.old, 0)
      await moving.client.admin.createTopic({ name: 'orders', partitions: 1 })
      await moving.write(moving.client, 7, 8)
      const verdict = await check(moving.client, await identify(moving.old, 'orders', 1))
      expect(verdict).toMatchObject({ kind: 'unknown', reason: 'other-cluster', next: { offset: 0 } })
    }))
})

it('counts a busy reader as caught up with the time of an end that it has passed', () => {
  const catchUp = new CatchUp(0)
  const times = [catchUp.note(0, 100, 10), catchUp.note(90, 200, 20), catchUp.note(150, 300, 30)]
  expect([...times, catchUp.note(300, 300, 40)]).toEqual([0, 0, 10, 40])
})
