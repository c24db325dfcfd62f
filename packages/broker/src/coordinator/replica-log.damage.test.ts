import { electLeadersApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ReplicaStage } from '../testing/replica-stage.ts'

it('leaves a group to an intact replica instead of loading a damaged offset', { tags: 'slow' }, () =>
  ReplicaStage.run({}, async (stage) => {
    const { cluster } = stage
    const [groupId, committedOffset] = ['billing', 0x123456]
    await stage.create({ 'cleanup.policy': 'compact' }, [[1, 2]], '__consumer_offsets')
    await stage.create()
    const topics = [{ name: 't', topicId: stage.topicId, partitions: [{ partitionIndex: 0, committedOffset }] }]
    await (await cluster.connect(1)).send(offsetCommitApi, { groupId, topics })
    await cluster.stop([1])
    const { disk } = cluster.node(1).node
    const path = '/data/__consumer_offsets-0/00000000000000000000.log'
    disk.rot(path, { position: Buffer.from(disk.volume.content(path)).lastIndexOf('123456', 'hex'), bit: 6 })
    await cluster.start([1])
    await stage.until('2: 1,2')
    const connections = [await cluster.connect(1), await cluster.connect(2)]
    await connections[0]!.send(electLeadersApi, { topicPartitions: null })
    const offsets = new Set<number>()
    for (let round = 0; round < 10; round += 1) {
      await stage.world.sleep(200)
      for (const connection of connections) {
        const { groups } = await connection.send(offsetFetchApi, { groups: [{ groupId, topics: null }] })
        for (const { partitions } of groups[0]!.topics) offsets.add(partitions[0]!.committedOffset)
      }
    }
    expect([...offsets]).toEqual([committedOffset])
  }),
)
