import { topicNameProblem } from '@ottla/controller'
import { isInternalTopic, liveBrokerIds, type PartitionView, partitionView, type TopicImage } from '@ottla/metadata'
import { errorCodes, KafkaError, ZERO_UUID } from '@ottla/protocol'
import {
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponse,
  describeTopicPartitionsApi,
} from '@ottla/protocol/messages'
import type { Rights } from '../security/rights.ts'
import { defineHandler } from '../server/handler.ts'
import { OPERATIONS_NOT_ASKED } from './groups/authorized-operations.ts'

type TopicResponse = DescribeTopicPartitionsResponse['topics'][number]

/**
 * Handles DescribeTopicPartitions: returns topics in name order, with a limited number of partitions per response. The
 * response's cursor is where the next request continues.
 */
export const handler = defineHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>({
  api: describeTopicPartitionsApi,

  handle(request, { access, broker, connection }) {
    const { metadata, config } = broker
    const isAll = request.topics.length === 0
    const names = (isAll ? access.topics.all('DESCRIBE') : request.topics).map(({ name }) => name)
    const { cursor } = request
    if (cursor !== null) checkCursor(cursor, isAll ? undefined : names)
    const live = liveBrokerIds(metadata.image, connection.listenerName)
    const options = { image: metadata.image, live, saysListenerNotFound: true }
    // Each page has at least one partition, or a client would never finish.
    let left = Math.max(1, Math.min(request.responsePartitionLimit, config.maxRequestPartitionSizeLimit))
    const topics: TopicResponse[] = []
    for (const name of [...new Set(names)].sort()) {
      if (cursor !== null && name < cursor.topicName) continue
      if (left === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } }
      const topic = access.topics.named('DESCRIBE', name)
      if (typeof topic === 'string') {
        topics.push(missing(name, topic, access.rights))
        continue
      }
      const count = topic.partitions.length
      const first = cursor?.topicName === name ? cursor.partitionIndex : 0
      const end = Math.min(count, first + left)
      const partitions = topic.partitions
        .slice(first, end)
        .map((partition, index) => partitionView(partition, first + index, options))
      topics.push(described(topic, partitions, access.rights))
      left -= Math.max(0, end - first)
      if (end < count) return { topics, nextCursor: { topicName: name, partitionIndex: end } }
    }
    return { topics, nextCursor: null }
  },

  failed(request, errorCode) {
    return { topics: request.topics.map(({ name }) => ({ name, errorCode })) }
  },
})

/**
 * Throws unless the cursor names a requested topic. If all topics are requested, the cursor's topic may have been
 * deleted since.
 */
function checkCursor(
  cursor: { readonly topicName: string; readonly partitionIndex: number },
  wanted: readonly string[] | undefined,
): void {
  if (cursor.partitionIndex < 0) {
    throw new KafkaError('INVALID_REQUEST', `the cursor has the invalid partition ${cursor.partitionIndex}`)
  }
  if (wanted !== undefined && !wanted.includes(cursor.topicName)) {
    throw new KafkaError('INVALID_REQUEST', `the cursor's topic ${cursor.topicName} is not in the request`)
  }
}

function described(topic: TopicImage, partitions: PartitionView[], rights: Rights): TopicResponse {
  return {
    errorCode: errorCodes.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions,
    topicAuthorizedOperations: rights.operationsOn('TOPIC', topic.name),
  }
}

/** Builds the response for a topic that cannot be described. An unauthorized topic reveals nothing but the error. */
function missing(
  name: string,
  errorName: 'TOPIC_AUTHORIZATION_FAILED' | 'UNKNOWN_TOPIC_OR_PARTITION',
  rights: Rights,
): TopicResponse {
  const nothing = { name, topicId: ZERO_UUID, partitions: [] }
  if (errorName === 'TOPIC_AUTHORIZATION_FAILED') {
    const topicAuthorizedOperations = OPERATIONS_NOT_ASKED
    return { ...nothing, errorCode: errorCodes[errorName], isInternal: false, topicAuthorizedOperations }
  }
  return {
    ...nothing,
    errorCode: errorCodes[topicNameProblem(name) === undefined ? errorName : 'INVALID_TOPIC_EXCEPTION'],
    isInternal: isInternalTopic(name),
    topicAuthorizedOperations: rights.operationsOn('TOPIC', name),
  }
}
