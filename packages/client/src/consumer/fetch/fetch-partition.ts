import { KafkaError, ZERO_UUID } from '@ottla/protocol'
import { type FetchResponse, fetchApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import { partitionError } from '../../partition-error.ts'
import type { TopicPartition } from '../offsets/topic-partition.ts'

interface PartitionFetch extends TopicPartition {
  readonly topicId: string | undefined
  readonly offset: number
  readonly maxWaitMs: number
  readonly maxBytes?: number | undefined
  readonly isCommittedOnly?: boolean
}

/** Sends one Fetch request for one partition, without a session. The caller checks the partition's error code. */
export async function fetchPartition(
  leader: Connection,
  { topic, topicId, partition, offset, maxWaitMs, maxBytes = 1024 * 1024, isCommittedOnly }: PartitionFetch,
): Promise<FetchResponse['responses'][number]['partitions'][number]> {
  const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }]
  const topics = [{ topic, topicId: topicId ?? ZERO_UUID, partitions }]
  const request = { replicaId: -1, maxWaitMs, minBytes: 1, maxBytes, isolationLevel: isCommittedOnly ? 1 : 0, topics }
  const response = await leader.send(fetchApi, request, {
    versionMax: topicId === undefined ? 12 : fetchApi.latestStable,
  })
  if (response.errorCode !== 0) throw partitionError(response.errorCode, topic, partition)
  const result = response.responses[0]?.partitions[0]
  if (result === undefined) throw new KafkaError('UNKNOWN_SERVER_ERROR', `no response for ${topic}-${partition}`)
  return result
}
