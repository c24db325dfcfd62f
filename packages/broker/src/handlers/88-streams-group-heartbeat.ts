import { topicNameProblem } from '@ottla/controller'
import { isInternalTopic } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'
import { requireStreamsGroups, topicsOfTopology } from './groups/streams-group-rules.ts'
import { createStreamsTopics } from './groups/streams-topics.ts'

const MISSING_INTERNAL_TOPICS = 3

/** Handles StreamsGroupHeartbeat, with which a stream thread joins, stays in and leaves its group (KIP-1071). */
export const handler = defineHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>({
  api: streamsGroupHeartbeatApi,

  async handle(request, context) {
    requireStreamsGroups(context.broker)
    const { groups, rights } = context.access
    const group = groups.withId('READ', request.groupId)
    const names = topicsOfTopology(request.topology?.subtopologies)
    const errorMessage = names.map(problemOf).find((problem) => problem !== undefined)
    if (errorMessage !== undefined) return { errorCode: errorCodes.STREAMS_INVALID_TOPOLOGY, errorMessage }
    for (const name of names) rights.require('DESCRIBE', 'TOPIC', name)
    const { response, topicsToCreate } = await group.run((shard) =>
      shard.streamsHeartbeat(request, groupContext(context)),
    )
    if (topicsToCreate.length === 0) return response
    const problems = createStreamsTopics(topicsToCreate, context)
    const status = (response.status ?? []).map((one) =>
      one.statusCode === MISSING_INTERNAL_TOPICS
        ? { ...one, statusDetail: [one.statusDetail, ...problems].join('; ') }
        : one,
    )
    return { ...response, status }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})

function problemOf(name: string): string | undefined {
  if (isInternalTopic(name)) return `A topology may not use the broker's own topic ${name}.`
  return topicNameProblem(name) === undefined ? undefined : `"${name.slice(0, 255)}" is not a valid topic name.`
}
