import type { TopicImage } from '@ottla/metadata'
import { type ErrorName, errorNameOf, joinBytes, KafkaError } from '@ottla/protocol'
import { fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import type { OtherBrokers } from '../../coordinator/other-brokers.ts'
import type { Replicas } from '../../replica/replicas.ts'

export interface LeaderAccess {
  readonly brokerId: number
  readonly replicas: Pick<Replicas, 'fetch' | 'release' | 'listOffsets' | 'produce'>
  readonly others: Pick<OtherBrokers, 'ask'>
}

const READ_BYTES = 256 * 1024
const AS_CONSUMER = -1
/**
 * A fetch names its connection, so that closing the connection can end the fetch's wait for records. The fetches in this
 * file never wait, so they name none.
 */
const NO_OWNER = -1

/**
 * Looks up a special timestamp in partitions that have the same leader, which may be this broker. Returns an offset or
 * an error for each partition, and rejects with a `KafkaError` if the leader does not respond.
 */
export async function listAtLeader(
  access: LeaderAccess,
  topic: TopicImage,
  numbers: readonly number[],
  timestampMs: number,
): Promise<(number | ErrorName)[]> {
  const { leader } = topic.partitions[numbers[0]!]!
  return listTopicsAtLeader(access, leader, [[topic, numbers]], timestampMs)
}

/** Does the same for several topics in one request. The results are in one list, in the order of the request. */
export async function listTopicsAtLeader(
  { brokerId, replicas, others }: LeaderAccess,
  leader: number,
  asked: readonly (readonly [topic: TopicImage, numbers: readonly number[]])[],
  timestampMs: number,
): Promise<(number | ErrorName)[]> {
  if (leader === brokerId) {
    const requests = asked.flatMap(([{ id, partitions }, numbers]) =>
      numbers.map((partition) => ({
        partition,
        currentLeaderEpoch: partitions[partition]!.leaderEpoch,
        topicId: id,
        timestampMs,
        isolation: 'read-uncommitted' as const,
      })),
    )
    return (await replicas.listOffsets(requests)).map(({ errorName, offset }) =>
      errorName === 'NONE' ? offset : errorName,
    )
  }
  const topics = asked.map(([{ name, partitions }, numbers]) => ({
    name,
    partitions: numbers.map((partitionIndex) => ({
      partitionIndex,
      currentLeaderEpoch: partitions[partitionIndex]!.leaderEpoch,
      timestamp: timestampMs,
    })),
  }))
  const response = await others.ask(leader, listOffsetsApi, { replicaId: AS_CONSUMER, topics })
  const results = new Map<string, number | ErrorName>()
  for (const { name, partitions } of response.topics) {
    for (const { partitionIndex, errorCode, offset } of partitions)
      results.set(`${name} ${partitionIndex}`, errorCode === 0 ? offset : errorNameOf(errorCode))
  }
  return asked.flatMap(([{ name }, numbers]) =>
    numbers.map((number) => results.get(`${name} ${number}`) ?? 'UNKNOWN_SERVER_ERROR'),
  )
}

/** Reads committed batches from a partition's leader, which may be this broker. Rejects with a `KafkaError`. */
export async function readAtLeader(
  { brokerId, replicas, others }: LeaderAccess,
  { id: topicId, name, partitions }: TopicImage,
  partition: number,
  fetchOffset: number,
): Promise<Uint8Array> {
  const { leader, leaderEpoch: currentLeaderEpoch } = partitions[partition]!
  const asked = { partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch: -1 }
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: READ_BYTES }
  if (leader === brokerId) {
    const results = await replicas.fetch({
      ...limits,
      ownerId: NO_OWNER,
      reader: { kind: 'consumer', isolation: 'read-uncommitted' },
      partitions: [{ ...asked, topicId, maxBytes: READ_BYTES }],
    })
    const { errorName, records } = results[0]!
    if (errorName !== 'NONE') throw new KafkaError(errorName)
    const bytes = new Uint8Array(joinBytes(records))
    replicas.release(results)
    return bytes
  }
  const topics = [{ topic: name, topicId, partitions: [{ ...asked, partitionMaxBytes: READ_BYTES }] }]
  const response = await others.ask(leader, fetchApi, { ...limits, topics })
  const found = response.responses[0]?.partitions[0]
  const error = KafkaError.fromCode(found?.errorCode ?? response.errorCode)
  if (error !== undefined) throw error
  return found?.records ?? new Uint8Array(0)
}
