import { errorCodes } from '@ottla/protocol'
import { type OffsetDeleteRequest, type OffsetDeleteResponse, offsetDeleteApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'

/** Handles OffsetDelete: deletes committed offsets of topics that the group no longer subscribes to. */
export const handler = defineHandler<OffsetDeleteRequest, OffsetDeleteResponse>({
  api: offsetDeleteApi,

  async handle(request, { access }) {
    const group = access.groups.withId('DELETE', request.groupId)
    const known: OffsetDeleteRequest['topics'] = []
    const rejected: OffsetDeleteResponse['topics'] = []
    for (const topic of request.topics) {
      const found = access.topics.named('READ', topic.name)
      if (typeof found !== 'string') {
        known.push(topic)
        continue
      }
      const errorCode = errorCodes[found]
      const partitions = topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }))
      rejected.push({ name: topic.name, partitions })
    }
    const answer = await group.run((shard) => shard.deleteOffsets({ ...request, topics: known }))
    if (answer.errorCode) return answer
    return { ...answer, topics: [...(answer.topics ?? []), ...rejected] }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
