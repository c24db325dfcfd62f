import { KafkaError } from '@ottla/protocol'
import {
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponse,
  describeShareGroupOffsetsApi,
} from '@ottla/protocol/messages'
import type { Access } from '../access/access.ts'
import type { AuthorizedTopic } from '../access/authorized.ts'
import { ShareAccess } from '../access/share-groups.ts'
import { defineHandler } from '../server/handler.ts'
import { ResponseBudget } from '../server/limits/message-limits.ts'
import { outcomeOf, type ShareGroupAdmin } from '../share/share-group-admin.ts'
import { mapInChunks } from './admin/map-in-chunks.ts'
import { errorFields, requireShareGroups } from './groups/share-group-gate.ts'

type AskedGroup = DescribeShareGroupOffsetsRequest['groups'][number]

/** Handles DescribeShareGroupOffsets: returns the start offset and lag of each share partition. */
export const handler = defineHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>({
  api: describeShareGroupOffsetsApi,

  async handle(request, { access, broker }) {
    requireShareGroups(broker)
    const groups = []
    const budget = new ResponseBudget('offsets')
    for (const asked of request.groups) {
      const { groupId } = asked
      const topics = await outcomeOf(topicsOf(asked, access))
      if (!(topics instanceof KafkaError)) for (const { partitions } of topics) budget.spend(partitions.length)
      groups.push(topics instanceof KafkaError ? { groupId, errorCode: topics.code } : { groupId, topics })
    }
    return { groups }
  },

  failed: ({ groups }, errorCode) => ({ groups: groups.map(({ groupId }) => ({ groupId, errorCode })) }),
})

async function topicsOf({ groupId, topics }: AskedGroup, access: Access) {
  const { admin } = access.part(ShareAccess).forGroup('DESCRIBE', groupId)
  if (topics === null) {
    const known = await admin.partitionsOf(groupId)
    const seen = known.size === 0 ? [] : access.topics.all('DESCRIBE').filter(({ id }) => known.has(id))
    const sorted = ({ id }: AuthorizedTopic) => [...known.get(id)!].sort((one, other) => one - other)
    return Promise.all(seen.map((topic) => describe(admin, groupId, topic, sorted(topic))))
  }
  return mapInChunks(topics, async ({ topicName, partitions }) => {
    const topic = access.topics.named('DESCRIBE', topicName)
    if (typeof topic !== 'string') return describe(admin, groupId, topic, partitions)
    // As with committed offsets, an unknown topic gets offset -1 rather than an error.
    const fields = errorFields(topic === 'TOPIC_AUTHORIZATION_FAILED' ? topic : undefined)
    return {
      topicName,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, startOffset: -1, ...fields })),
    }
  })
}

async function describe(admin: ShareGroupAdmin, groupId: string, topic: AuthorizedTopic, asked: readonly number[]) {
  const partitions = (await admin.progress(groupId, topic, asked)).map((outcome, index) => {
    const partitionIndex = asked[index]!
    if (outcome instanceof KafkaError) return { partitionIndex, startOffset: -1, ...errorFields(outcome) }
    return { partitionIndex, startOffset: outcome.startOffset, leaderEpoch: outcome.leaderEpoch, lag: outcome.lag }
  })
  return { topicName: topic.name, topicId: topic.id, partitions }
}
