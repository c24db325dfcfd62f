import { errorCodes } from '@ottla/protocol'
import {
  type OffsetCommitRequest,
  type OffsetCommitRequestTopic,
  type OffsetCommitResponse,
  offsetCommitApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'

const TOPIC_IDS_FROM = 10

/** Handles OffsetCommit: stores a group's offsets. */
export const handler = defineHandler<OffsetCommitRequest, OffsetCommitResponse>({
  api: offsetCommitApi,

  async handle(request, context) {
    const { groups, topics } = context.access
    const group = groups.withId('READ', request.groupId)
    const known: OffsetCommitRequestTopic[] = []
    const rejected = []
    for (const topic of request.topics) {
      const hasId = context.apiVersion >= TOPIC_IDS_FROM
      const found = hasId ? topics.withId('READ', topic.topicId) : topics.named('READ', topic.name)
      if (typeof found === 'string') rejected.push(failedTopic(topic, errorCodes[found]))
      else known.push({ ...topic, name: found.name, topicId: found.id })
    }
    if (known.length === 0) return { topics: rejected }
    const answer = await group.run((shard) => shard.commitOffsets({ ...request, topics: known }, groupContext(context)))
    return rejected.length === 0 ? answer : { ...answer, topics: [...(answer.topics ?? []), ...rejected] }
  },

  failed: ({ topics }, errorCode) => ({ topics: topics.map((topic) => failedTopic(topic, errorCode)) }),
})

function failedTopic({ name, topicId, partitions }: OffsetCommitRequestTopic, errorCode: number) {
  return { name, topicId, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) }
}
