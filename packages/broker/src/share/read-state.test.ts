import {
  alterShareGroupOffsetsApi,
  findCoordinatorApi,
  initializeShareGroupStateApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { range, TieredStage, TOPIC } from '../testing/tiered-stage.ts'

const member = { groupId: 'billing', memberId: 'Y2hlY2tvdXQtd29ya2VyLQ' }
const topic = { 'remote.storage.enable': 'false', 'unclean.leader.election.enable': 'true' }
const settings = { 'offsets.topic.replication.factor': '3', 'share.coordinator.state.topic.replication.factor': '3' }

/** Fetches and accepts all available records, and returns their offsets. */
async function work(stage: TieredStage, leaderId: number): Promise<number[]> {
  const { topicId } = await stage.describe()
  const connection = await stage.cluster.connect(leaderId)
  const offsets: number[] = []
  let acquired: readonly { firstOffset: number; lastOffset: number }[] = []
  for (const shareSessionEpoch of range(0, 4)) {
    const acknowledgementBatches = acquired.map((each) => ({ ...each, acknowledgeTypes: [1] }))
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }]
    const limits = { maxWaitMs: 500, minBytes: 1, maxRecords: 100, batchSize: 100 }
    const { responses } = await connection.send(shareFetchApi, { ...member, ...limits, shareSessionEpoch, topics })
    acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
    offsets.push(...acquired.flatMap(({ firstOffset, lastOffset }) => range(firstOffset, lastOffset + 1)))
  }
  connection.close()
  return offsets
}

describe('after an unclean election, a share group', { tags: 'slow' }, () => {
  it.each([
    ['gets the new records at offsets that it had finished', 2, [2, 3]],
    ['is reported if the log has already grown past its position', 5, [6]],
  ])('%s', (_, newCount, delivered) =>
    TieredStage.play({ replicas: [2, 3], topic, settings }, async (stage) => {
      await stage.ask(1, findCoordinatorApi, { keyType: 0, coordinatorKeys: [member.groupId] })
      await stage.settle()
      const join = { ...member, memberEpoch: 0, subscribedTopicNames: [TOPIC] }
      for (const id of [1, 2, 3]) await stage.ask(id, shareGroupHeartbeatApi, join)
      await stage.settle()
      await work(stage, 2)
      await stage.write(2)
      await stage.cluster.stop([3])
      await stage.write(4)
      expect(await work(stage, 2)).toEqual(range(0, 6))
      await stage.cluster.stop([2])
      await stage.cluster.start([3])
      await stage.cluster.until('broker 3 leads', async () => (await stage.describe()).partitions[0]!.leaderId === 3)
      await stage.settle()
      await stage.write(newCount)
      expect(await work(stage, 3)).toEqual(delivered)
      const reports = stage.world.log.lines().filter(({ message }) => message.includes('a share group'))
      expect(reports).toMatchObject([{ level: 'warn', fields: { fromOffset: 2, toOffset: 6 } }])
    }),
  )
})

describe('after a leader change, a share group starts at a reset offset', { tags: 'slow' }, () => {
  it.each([
    ['within the log', 4, 0],
    ['beyond the end of the log', 8, 0],
    ['although leaders have raised the state epoch', 1, 5],
  ])('%s', (_, startOffset, stateEpoch) =>
    TieredStage.play(
      {
        topic,
        settings: {
          'offsets.topic.replication.factor': '1',
          'share.coordinator.state.topic.replication.factor': '1',
          'share.coordinator.state.topic.min.isr': '1',
        },
      },
      async (stage) => {
        const { groupId } = member
        const { topicId } = await stage.describe()
        await stage.write(2)
        await stage.restart()
        await stage.ask(1, findCoordinatorApi, { keyType: 0, coordinatorKeys: [groupId] })
        await stage.ask(1, findCoordinatorApi, { keyType: 2, coordinatorKeys: [`${groupId}:${topicId}:0`] })
        await stage.settle()
        await stage.write(4)
        const stored = [{ topicId, partitions: [{ partition: 0, stateEpoch, startOffset: 0 }] }]
        await stage.ask(1, initializeShareGroupStateApi, { groupId, topics: stored })
        const topics = [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset }] }]
        const { responses } = await stage.ask(1, alterShareGroupOffsetsApi, { groupId, topics })
        expect(responses[0]!.partitions[0]!.errorCode).toBe(0)
        const first = await work(stage, 1)
        await stage.write(4)
        expect([...first, ...(await work(stage, 1))]).toEqual(range(startOffset, 10))
        expect(stage.world.log.lines().filter(({ message }) => message.includes('a share group'))).toEqual([])
      },
    ),
  )
})
