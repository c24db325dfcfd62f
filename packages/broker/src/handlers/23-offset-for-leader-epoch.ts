import { errorCodes } from '@ottla/protocol'
import {
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochResponse,
  offsetForLeaderEpochApi,
} from '@ottla/protocol/messages'
import type { WithAuthorizedIds } from '../access/authorized.ts'
import type { EndOffsetForEpoch } from '../replica/replicas.ts'
import { CLUSTER_NAME } from '../security/authorizer.ts'
import { defineHandler } from '../server/handler.ts'

/**
 * Handles OffsetForLeaderEpoch: returns the end offset of a leader epoch, so that a client can detect log truncation.
 */
export const handler = defineHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>({
  api: offsetForLeaderEpochApi,

  async handle(request, { access }) {
    const { topics, rights } = access
    // A broker's CLUSTER_ACTION permission covers every topic that it replicates.
    const operation = rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME) ? 'CLUSTER_ACTION' : 'DESCRIBE'
    const known: WithAuthorizedIds<EndOffsetForEpoch>[] = []
    const asked = request.topics.map(({ topic: name, partitions }) => {
      const topic = topics.named(operation, name)
      if (typeof topic === 'string') return { name, partitions, rejection: topic }
      for (const { partition, currentLeaderEpoch, leaderEpoch } of partitions) {
        known.push({ topicId: topic.id, partition, currentLeaderEpoch, leaderEpoch })
      }
      return { name, partitions, rejection: undefined }
    })
    const results = (await topics.replicas.endOffsetsForEpochs(known))[Symbol.iterator]()
    return {
      topics: asked.map(({ name, partitions, rejection }) => ({
        topic: name,
        partitions: partitions.map(({ partition }) => {
          if (rejection !== undefined) return { partition, errorCode: errorCodes[rejection] }
          const { errorName, leaderEpoch, endOffset } = results.next().value!
          return { partition, errorCode: errorCodes[errorName], leaderEpoch, endOffset }
        }),
      })),
    }
  },

  failed(request, errorCode) {
    return {
      topics: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
      })),
    }
  },
})
