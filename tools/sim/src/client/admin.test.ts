// @module-tag sim
import { succeeded } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play } from './stage.ts'

const values = (count: number) => Array.from({ length: count }, (_, index) => ({ value: `${index}`, partition: 0 }))

it('measures the lag of a group with one request for the end offsets', () =>
  play(async (stage, client) => {
    const { groups } = client.admin
    await client.produce('b', values(5))
    await groups.commit('g', [
      { topic: 'b', partition: 0, offset: 2 },
      { topic: 'b', partition: 1, offset: 7 },
    ])
    const include = [
      { topic: 'b', partition: 0 },
      { topic: 'a', partition: 0 },
    ]
    const lags = await groups.lag('g', { include })
    const rows = lags.map((one) => [`${one.topic}-${one.partition}`, one.committed?.offset, one.endOffset, one.lag])
    expect(rows.sort()).toEqual([
      ['a-0', undefined, 0, undefined],
      ['b-0', 2, 5, 3],
      ['b-1', 7, 0, 0],
    ])
    expect(stage.sent('ListOffsets')).toHaveLength(1)
    const gone = await groups.lag('other', { include: [{ topic: 'gone', partition: 0 }] })
    expect(gone).toEqual([{ topic: 'gone', partition: 0, committed: undefined, endOffset: undefined, lag: undefined }])
  }))

describe('the deprecated flat methods', () => {
  it('keep their arguments and results', () =>
    play(async (_stage, client) => {
      const { admin } = client
      const resource = { type: 'topic', name: 'c' } as const
      expect(await admin.createTopic({ name: 'checked', validateOnly: true })).toBeUndefined()
      expect(await admin.createTopic({ name: 'c', partitions: 1 })).toBeUndefined()
      expect(await admin.createPartitions('c', 3)).toBeUndefined()
      expect(await admin.deleteTopics(['a'])).toBeUndefined()
      expect((await admin.listTopics()).map(({ name }) => name)).toEqual(['b', 'c'])
      expect(await admin.describeTopics(['c'])).toMatchObject([{ name: 'c', partitions: { length: 3 } }])
      expect(
        await admin.alterConfigs(resource, [{ name: 'retention.ms', operation: 'set', value: '9' }]),
      ).toBeUndefined()
      expect(await admin.describeConfigs(resource, ['retention.ms'])).toMatchObject([
        { value: '9', configSource: 1, readOnly: false },
      ])
      const { brokers, ...cluster } = await admin.describeCluster()
      expect(Object.keys(cluster)).toEqual(['clusterId', 'controllerId'])
      expect(Object.keys(brokers[0]!)).toEqual(['id', 'host', 'port', 'rack'])
      await client.produce('b', values(5))
      succeeded(await admin.topics.deleteRecords([{ topic: 'b', partition: 0, offset: 2 }]))
      expect(await admin.offsets('b', 0)).toEqual({ earliest: 2, latest: 5 })
      expect(await admin.offsetAt('b', 0, 'latest', 'read-committed')).toBe(5)
      expect(await admin.offsetAt('b', 0, client.clock.now() + 60_000)).toBe(-1)
    }))

  it("throw the broker's error", () =>
    play(async (_stage, { admin }) => {
      const resource = { type: 'topic', name: 'gone' } as const
      await expect(admin.createTopic({ name: 'a' })).rejects.toMatchObject({ errorName: 'TOPIC_ALREADY_EXISTS' })
      for (const call of [
        () => admin.describeTopics(['gone']),
        () => admin.deleteTopics(['gone']),
        () => admin.createPartitions('gone', 2),
        () => admin.describeConfigs(resource),
        () => admin.alterConfigs(resource, [{ name: 'retention.ms', operation: 'delete' }]),
        () => admin.offsets('gone', 0),
        () => admin.offsetAt('gone', 0, 'latest'),
      ]) {
        await expect(call()).rejects.toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' })
      }
    }))
})
