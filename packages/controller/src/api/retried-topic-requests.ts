import type { MetadataImage } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import type { CreateTopicsResponse, DeleteTopicsResponse } from '@ottla/protocol/messages'

/** The result for a topic if a retry finds that the previous controller had already made the change. */

const DONE = { errorCode: errorCodes.NONE, errorMessage: null }

/**
 * Adjusts the response to a retried CreateTopics. A topic that exists now, but not in the image from before the first
 * attempt, counts as created by this request.
 */
export function resolveRetriedCreate(
  response: CreateTopicsResponse,
  { topicsByName }: Pick<MetadataImage, 'topicsByName'>,
): CreateTopicsResponse {
  const topics = response.topics.map((topic) => {
    const isOurs = topic.errorCode === errorCodes.TOPIC_ALREADY_EXISTS && !topicsByName.has(topic.name)
    return isOurs ? { ...topic, ...DONE } : topic
  })
  return { ...response, topics }
}

/**
 * Adjusts the response to a retried DeleteTopics: an unknown topic counts as deleted. The metadata image from before
 * the first attempt is not consulted, because it may lack a topic that had just been created.
 */
export function resolveRetriedDelete(response: DeleteTopicsResponse): DeleteTopicsResponse {
  const responses = response.responses.map((topic) => {
    const { errorCode } = topic
    const isGone = errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION || errorCode === errorCodes.UNKNOWN_TOPIC_ID
    return isGone ? { ...topic, ...DONE } : topic
  })
  return { ...response, responses }
}
