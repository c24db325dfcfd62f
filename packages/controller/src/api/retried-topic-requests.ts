import type { MetadataImage } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import type { CreateTopicsResponse, DeleteTopicsResponse } from '@ottla/protocol/messages'

/** Answers of the second controller to a request that the first one may have carried out. */

const DONE = { errorCode: errorCodes.NONE, errorMessage: null }

/** `before` is what the node knew when it asked the first time: a topic that has come since did so by this request. */
export function createdBefore(
  response: CreateTopicsResponse,
  { topicsByName }: Pick<MetadataImage, 'topicsByName'>,
): CreateTopicsResponse {
  const topics = response.topics.map((topic) => {
    const isOurs = topic.errorCode === errorCodes.TOPIC_ALREADY_EXISTS && !topicsByName.has(topic.name)
    return isOurs ? { ...topic, ...DONE } : topic
  })
  return { ...response, topics }
}

/** What is not there is deleted. The node may not have heard of a topic that was created a moment before. */
export function deletedBefore(response: DeleteTopicsResponse): DeleteTopicsResponse {
  const responses = response.responses.map((topic) => {
    const { errorCode } = topic
    const isGone = errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION || errorCode === errorCodes.UNKNOWN_TOPIC_ID
    return isGone ? { ...topic, ...DONE } : topic
  })
  return { ...response, responses }
}
