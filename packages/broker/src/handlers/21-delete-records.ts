import { isInternalTopic } from '@ottla/metadata'
import { type ErrorName, errorCodes } from '@ottla/protocol'
import { type DeleteRecordsRequest, type DeleteRecordsResponse, deleteRecordsApi } from '@ottla/protocol/messages'
import type { AuthorizedTopic, WithAuthorizedIds } from '../access/authorized.ts'
import type { TopicAccess } from '../access/topics.ts'
import type { DeleteRecords } from '../replica/replicas.ts'
import { defineHandler } from '../server/handler.ts'

/** Handles DeleteRecords: advances the log start offset of partitions. */
export const handler = defineHandler<DeleteRecordsRequest, DeleteRecordsResponse>({
  api: deleteRecordsApi,

  async handle(request, context) {
    const { topics: known } = context.access
    const readable: WithAuthorizedIds<DeleteRecords>[] = []
    const topics = partitionsByTopic(request).map(({ name, partitions }) => {
      const topic = known.named('DELETE', name)
      const rejection = typeof topic === 'string' ? topic : rejectionOf(topic, known)
      return {
        name,
        partitions: partitions.map(({ partitionIndex, offset }) => {
          if (typeof topic === 'string' || rejection !== undefined) return { partitionIndex, rejection, position: -1 }
          if (topic.partitions[partitionIndex] === undefined) {
            return { partitionIndex, rejection: 'UNKNOWN_TOPIC_OR_PARTITION' as const, position: -1 }
          }
          readable.push({ topicId: topic.id, partition: partitionIndex, offset })
          return { partitionIndex, rejection, position: readable.length - 1 }
        }),
      }
    })
    const results = await known.replicas.deleteRecords(readable, request.timeoutMs)
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, rejection, position }) => {
          const { errorName, lowWatermark } = results[position] ?? { errorName: rejection ?? 'NONE', lowWatermark: -1 }
          return { partitionIndex, errorCode: errorCodes[errorName], lowWatermark }
        }),
      })),
    }
  },

  failed(request, errorCode) {
    return {
      topics: request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, lowWatermark: -1 })),
      })),
    }
  },
})

/** Merges duplicate topics and partitions. The last entry for a partition wins. */
function partitionsByTopic({ topics }: DeleteRecordsRequest) {
  type Partition = DeleteRecordsRequest['topics'][number]['partitions'][number]
  const byTopic = new Map<string, Map<number, Partition>>()
  for (const { name, partitions } of topics) {
    const known = byTopic.get(name) ?? new Map<number, Partition>()
    byTopic.set(name, known)
    for (const partition of partitions) known.set(partition.partitionIndex, partition)
  }
  return [...byTopic].map(([name, partitions]) => ({ name, partitions: [...partitions.values()] }))
}

function rejectionOf(topic: AuthorizedTopic, topics: TopicAccess): ErrorName | undefined {
  if (isInternalTopic(topic.name)) return 'INVALID_TOPIC_EXCEPTION'
  // A compact-only topic must keep the latest value of every key, however old it is.
  return topics.configOf(topic).cleanupPolicy.join() === 'compact' ? 'POLICY_VIOLATION' : undefined
}
