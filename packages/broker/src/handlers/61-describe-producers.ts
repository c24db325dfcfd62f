import { topicNameProblem } from '@ottla/controller'
import { type ErrorName, errorCodes, errorText } from '@ottla/protocol'
import {
  type DescribeProducersRequest,
  type DescribeProducersResponse,
  describeProducersApi,
} from '@ottla/protocol/messages'
import type { WithAuthorizedIds } from '../access/authorized.ts'
import type { PartitionId } from '../replica/replicas.ts'
import { defineHandler } from '../server/handler.ts'
import { ResponseBudget } from '../server/limits/message-limits.ts'

/**
 * Handles DescribeProducers on any replica: returns a partition's producers and the start offsets of their open
 * transactions (KIP-664).
 */
export const handler = defineHandler<DescribeProducersRequest, DescribeProducersResponse>({
  api: describeProducersApi,

  async handle(request, { access }) {
    // Duplicate partitions are read only once.
    const known = new Map<string, WithAuthorizedIds<PartitionId>>()
    const asked = request.topics.map(({ name, partitionIndexes }) => {
      const topic = access.topics.named('READ', name)
      if (typeof topic === 'string') return { name, partitionIndexes, fault: faultOf(name, topic) }
      for (const partition of partitionIndexes) known.set(`${partition} ${name}`, { topicId: topic.id, partition })
      return { name, partitionIndexes, fault: undefined }
    })
    const described = await access.topics.replicas.describeProducers([...known.values()], true)
    const results = new Map([...known.keys()].map((key, index) => [key, described[index]!]))
    const budget = new ResponseBudget('producers')
    return {
      topics: asked.map(({ name, partitionIndexes, fault }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => {
          if (fault !== undefined) return { partitionIndex, ...fault }
          const { errorName, producers } = results.get(`${partitionIndex} ${name}`)!
          budget.spend(producers.length)
          return { partitionIndex, errorCode: errorCodes[errorName], errorMessage: null, activeProducers: producers }
        }),
      })),
    }
  },

  failed(request, errorCode, _context, errorMessage) {
    return {
      topics: request.topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode, errorMessage })),
      })),
    }
  },
})

/** Returns the error for every partition of a topic that is unknown, invalid or unauthorized. */
function faultOf(topic: string, rejection: ErrorName) {
  const problem = rejection === 'UNKNOWN_TOPIC_OR_PARTITION' ? topicNameProblem(topic) : undefined
  if (problem !== undefined) return { errorCode: errorCodes.INVALID_TOPIC_EXCEPTION, errorMessage: problem }
  return { errorCode: errorCodes[rejection], errorMessage: errorText(rejection) }
}
