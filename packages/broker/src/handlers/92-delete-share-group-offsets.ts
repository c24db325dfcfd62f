import { KafkaError } from '@ottla/protocol'
import {
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponse,
  deleteShareGroupOffsetsApi,
} from '@ottla/protocol/messages'
import { ShareAccess } from '../access/share-groups.ts'
import { defineHandler } from '../server/handler.ts'
import { errorFields, requireShareGroups, withErrorMessage } from './groups/share-group-gate.ts'

/** Handles DeleteShareGroupOffsets: deletes an empty share group's state for the given topics. */
export const handler = defineHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>({
  api: deleteShareGroupOffsetsApi,

  handle: ({ groupId, topics }, { access, broker }) =>
    withErrorMessage(async () => {
      requireShareGroups(broker)
      const { admin } = access.part(ShareAccess).forGroup('DELETE', groupId)
      if (groupId === '') throw new KafkaError('INVALID_GROUP_ID')
      const asked = topics.map(({ topicName }) => ({ topicName, topic: access.topics.named('READ', topicName) }))
      const topicIds = new Set(asked.flatMap(({ topic }) => (typeof topic === 'string' ? [] : [topic.id])))
      const outcomes = await admin.deleteOffsets(groupId, topicIds)
      const responses = asked.map(({ topicName, topic }) => {
        if (typeof topic === 'string') return { topicName, ...errorFields(topic) }
        if (outcomes.has(topic.id)) return { topicName, topicId: topic.id, ...errorFields(outcomes.get(topic.id)) }
        const detail = 'There is no offset information to delete.'
        return { topicName, ...errorFields(new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', detail)) }
      })
      return { responses }
    }),

  failed: (_request, errorCode) => errorFields(errorCode),
})
