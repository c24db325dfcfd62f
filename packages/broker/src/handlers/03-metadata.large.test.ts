import { metadataApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ReplicaStage } from '../testing/replica-stage.ts'

it('returns all partitions to concurrent clients of a large cluster', { tags: 'slow' }, () =>
  ReplicaStage.run({}, async (stage) => {
    stage.cluster.node(2).kill()
    await stage.create(
      {},
      Array.from({ length: 5_001 }, () => [2]),
    )
    const ask = async () =>
      (await stage.cluster.connect(1)).send(metadataApi, { topics: [{ name: 't' }, { name: '?' }] })
    for (const { topics } of await Promise.all([ask(), ask()])) {
      expect(topics.map(({ partitions }) => partitions.length)).toEqual([5_001, 0])
    }
  }),
)
