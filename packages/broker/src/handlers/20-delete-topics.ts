import { errorCodes, ZERO_UUID } from '@ottla/protocol'
import { type DeleteTopicsRequest, type DeleteTopicsResponse, deleteTopicsApi } from '@ottla/protocol/messages'
import type { NodeAccess } from '../access/access.ts'
import { partitionByAuthorization } from '../access/authorized.ts'
import { defineNodeHandler } from '../server/handler.ts'
import { duplicateNames } from './admin/duplicate-names.ts'
import { controllerContext } from './controller/controller-context.ts'

type Wanted = DeleteTopicsRequest['topics'][number]
type DeletedTopic = DeleteTopicsResponse['responses'][number]

/** Handles DeleteTopics: authorizes the topics and forwards them to the controller. */
export const handler = defineNodeHandler<DeleteTopicsRequest, DeleteTopicsResponse>({
  api: deleteTopicsApi,

  async handle(request, context) {
    const { topics, controller } = context.access
    const repeated = duplicateNames([
      ...request.topicNames,
      ...request.topics.map(({ name, topicId }) => name ?? topicId),
    ])
    const rejectionOf = (topic: Wanted) =>
      repeated.has(topic.name ?? topic.topicId) ? undefined : rejectionToDelete(topic, topics)
    // Versions before 6 identify topics only by name.
    const wanted = partitionByAuthorization(request.topics, rejectionOf)
    const named = partitionByAuthorization(request.topicNames, (name) => rejectionOf(onlyNamed(name)))
    const answer = await controller.deleteTopics(
      { ...request, topics: wanted.allowed, topicNames: named.allowed },
      controllerContext(context, request.timeoutMs),
    )
    const rejected = [...wanted.rejected, ...named.rejected.map(onlyNamed)].map((topic) => rejectedTopic(topic, topics))
    return { ...answer, responses: [...answer.responses, ...rejected] }
  },

  failed(request, errorCode, { apiVersion }, errorMessage) {
    // Clients before version 3 do not know TOPIC_DELETION_DISABLED.
    const isUnknownCode = errorCode === errorCodes.TOPIC_DELETION_DISABLED && apiVersion < 3
    const known = isUnknownCode ? errorCodes.INVALID_REQUEST : errorCode
    const topics = [...request.topics, ...request.topicNames.map(onlyNamed)]
    return { responses: topics.map(({ name, topicId }) => ({ name, topicId, errorCode: known, errorMessage })) }
  },
})

function onlyNamed(name: string): Wanted {
  return { name, topicId: ZERO_UUID }
}

function rejectionToDelete({ name, topicId }: Wanted, topics: NodeAccess['topics']) {
  const rejection = topics.rejectionOf('DELETE', name ?? { id: topicId })
  // If the topic does not exist and the caller may describe it, pass it on to the controller, which reports that it is
  // unknown.
  const isKnownToBeGone = name !== null && topics.named('DESCRIBE', name) === 'UNKNOWN_TOPIC_OR_PARTITION'
  return rejection === undefined || isKnownToBeGone ? undefined : rejection
}

/**
 * Builds the response for an unauthorized topic. If the request used the topic id, the name is revealed only to a
 * caller that may describe it.
 */
function rejectedTopic({ name, topicId }: Wanted, topics: NodeAccess['topics']): DeletedTopic {
  const seen = name === null ? topics.withId('DESCRIBE', topicId) : { name }
  return {
    name: typeof seen === 'string' ? null : seen.name,
    topicId,
    errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    errorMessage: 'The caller may not delete the topic.',
  }
}
