import { KafkaError, ZERO_UUID } from '@ottla/protocol'
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponse,
  alterShareGroupOffsetsApi,
} from '@ottla/protocol/messages'
import type { AuthorizedTopic } from '../access/authorized.ts'
import { ShareAccess } from '../access/share-groups.ts'
import { defineHandler } from '../server/handler.ts'
import { errorFields, requireShareGroups, withErrorMessage } from './groups/share-group-gate.ts'

type RequestedPartition = AlterShareGroupOffsetsRequest['topics'][number]['partitions'][number]

/**
 * Handles AlterShareGroupOffsets: resets an empty share group to the given offsets, and discards its delivery state.
 */
export const handler = defineHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>({
  api: alterShareGroupOffsetsApi,

  handle: ({ groupId, topics }, { access, broker }) =>
    withErrorMessage(async () => {
      requireShareGroups(broker)
      const shares = access.part(ShareAccess)
      const { admin } = shares.forGroup('READ', groupId)
      if (groupId === '') throw new KafkaError('INVALID_GROUP_ID')
      const asked = topics.map(({ topicName, partitions }) => {
        const topic = access.topics.named('READ', topicName)
        const topicId = shares.idOf(topicName) ?? ZERO_UUID
        const checked = partitions.map((each) => ({
          topicId,
          partition: each.partitionIndex,
          startOffset: each.startOffset,
          error: typeof topic === 'string' ? new KafkaError(topic) : rejectionOf(topic, each),
        }))
        return { topicName, topicId, checked }
      })
      const valid = asked.flatMap(({ checked }) => checked).filter(({ error }) => error === undefined)
      for (const [index, error] of (await admin.alterOffsets(groupId, valid)).entries()) valid[index]!.error = error
      const responses = asked.map(({ topicName, topicId, checked }) => ({
        topicName,
        topicId,
        partitions: checked.map(({ partition, error }) => ({ partitionIndex: partition, ...errorFields(error) })),
      }))
      return { responses }
    }),

  failed: (_request, errorCode) => errorFields(errorCode),
})

function rejectionOf(
  topic: AuthorizedTopic,
  { partitionIndex, startOffset }: RequestedPartition,
): KafkaError | undefined {
  if (topic.partitions[partitionIndex] === undefined) return new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
  if (startOffset >= -1 && startOffset < Number.MAX_SAFE_INTEGER) return undefined
  return new KafkaError('INVALID_REQUEST', `${startOffset} is not a valid start offset.`)
}
