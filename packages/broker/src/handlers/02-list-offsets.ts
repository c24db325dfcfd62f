import type { TopicImage } from '@ottla/metadata'
import { type ErrorName, errorCodes, KafkaError, type MessageInput } from '@ottla/protocol'
import { type ListOffsetsRequest, type ListOffsetsResponse, listOffsetsApi } from '@ottla/protocol/messages'
import type { WithAuthorizedIds } from '../access/authorized.ts'
import { ListOffsetsTimestamp } from '../replica/local-replicas.ts'
import { DEBUGGING_REPLICA_ID } from '../replica/reader.ts'
import type { ListOffset, ListOffsetResult } from '../replica/replicas.ts'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'

type PartitionResponse = MessageInput<ListOffsetsResponse['topics'][number]['partitions'][number]>

/**
 * Handles ListOffsets: returns a partition's earliest or latest offset, or the first offset at or after a timestamp.
 */
export const handler = defineHandler<ListOffsetsRequest, ListOffsetsResponse>({
  api: listOffsetsApi,

  async handle(request, context) {
    const isolation = isolationOf(request)
    const { timeoutMs } = request
    const mayUseFollower = request.replicaId === DEBUGGING_REPLICA_ID
    const topics = partitionsByTopic(request).map(({ name, partitions }) => {
      const topic = context.access.topics.named('DESCRIBE', name)
      return {
        name,
        partitions: partitions.map((partition): AskedOffset => {
          const { partitionIndex, maxNumOffsets, currentLeaderEpoch, timestamp } = partition
          const rejection = typeof topic === 'string' ? topic : rejectionOf(partition, topic, context.apiVersion)
          if (typeof topic === 'string' || rejection !== undefined) {
            return { partitionIndex, maxNumOffsets, rejection, toReplica: undefined }
          }
          const wanted = { currentLeaderEpoch, timestampMs: timestamp, isolation, mayUseFollower, timeoutMs }
          const toReplica = { topicId: topic.id, partition: partitionIndex, ...wanted }
          return { partitionIndex, maxNumOffsets, rejection, toReplica }
        }),
      }
    })
    const readable = topics.flatMap(({ partitions }) => partitions.filter(({ toReplica }) => toReplica !== undefined))
    const results = await context.access.topics.replicas.listOffsets(readable.map(({ toReplica }) => toReplica!))
    const resultOf = new Map(readable.map((asked, index) => [asked, results[index]!]))
    const respond = context.apiVersion === 0 ? oldResponse : newResponse
    return {
      topics: await Promise.all(
        topics.map(async ({ name, partitions }) => ({
          name,
          partitions: await Promise.all(partitions.map((asked) => respond(asked, resultOf.get(asked), context))),
        })),
      ),
    }
  },

  failed(request, errorCode) {
    return {
      topics: request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
      })),
    }
  },
})

interface AskedOffset {
  readonly partitionIndex: number
  readonly maxNumOffsets: number
  readonly rejection: ErrorName | undefined
  /** The offset lookup to run on the replica. Undefined if the partition already has an error. */
  readonly toReplica: WithAuthorizedIds<ListOffset> | undefined
}

function rejectionOf(
  { partitionIndex, timestamp, isRepeated }: { partitionIndex: number; timestamp: number; isRepeated: boolean },
  topic: TopicImage,
  apiVersion: number,
): ErrorName | undefined {
  if (isRepeated) return 'INVALID_REQUEST'
  if (topic.partitions[partitionIndex] === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION'
  return isKnownTimestamp(timestamp, apiVersion) ? undefined : 'UNSUPPORTED_VERSION'
}

function isolationOf({ replicaId, isolationLevel: level }: ListOffsetsRequest): ListOffset['isolation'] {
  if (level !== 0 && level !== 1) throw new KafkaError('UNKNOWN_SERVER_ERROR', `isolation level ${level}`)
  if (replicaId >= 0 || replicaId === DEBUGGING_REPLICA_ID) return 'log-end'
  return level === 0 ? 'read-uncommitted' : 'read-committed'
}

/** Merges duplicate topics and partitions. A duplicate partition is flagged, and gets a single error response. */
function partitionsByTopic({ topics }: ListOffsetsRequest) {
  type Partition = ListOffsetsRequest['topics'][number]['partitions'][number]
  const byTopic = new Map<string, Map<number, Partition & { isRepeated: boolean }>>()
  for (const { name, partitions } of topics) {
    for (const partition of partitions) {
      const known = byTopic.get(name) ?? new Map()
      byTopic.set(name, known)
      known.set(partition.partitionIndex, { ...partition, isRepeated: known.has(partition.partitionIndex) })
    }
  }
  return [...byTopic].map(([name, partitions]) => ({ name, partitions: [...partitions.values()] }))
}

/** The version that introduced each special timestamp. */
const oldestVersions: ReadonlyMap<number, number> = new Map([
  [ListOffsetsTimestamp.LATEST, 0],
  [ListOffsetsTimestamp.EARLIEST, 0],
  [ListOffsetsTimestamp.MAX_TIMESTAMP, 7],
  [ListOffsetsTimestamp.EARLIEST_LOCAL, 8],
  [ListOffsetsTimestamp.LATEST_TIERED, 9],
  [ListOffsetsTimestamp.EARLIEST_PENDING_UPLOAD, 11],
])

function isKnownTimestamp(timestamp: number, apiVersion: number): boolean {
  if (timestamp >= 0) return true
  return apiVersion >= (oldestVersions.get(timestamp) ?? Number.POSITIVE_INFINITY)
}

function newResponse(
  { partitionIndex, rejection }: AskedOffset,
  result: ListOffsetResult | undefined,
  context: RequestContext,
): PartitionResponse {
  if (result === undefined) return { partitionIndex, errorCode: errorCodes[rejection ?? 'NONE'] }
  if (result.isOverLimit) return { partitionIndex, errorCode: errorCodes.INVALID_RECORD }
  const { errorName, offset, timestampMs, leaderEpoch } = result
  // Clients before version 5 do not know OFFSET_NOT_AVAILABLE.
  const isUnknownToClient = errorName === 'OFFSET_NOT_AVAILABLE' && context.apiVersion < 5
  return {
    partitionIndex,
    errorCode: errorCodes[isUnknownToClient ? 'LEADER_NOT_AVAILABLE' : errorName],
    offset,
    timestamp: timestampMs,
    // The leader epoch field was added in version 4.
    leaderEpoch: context.apiVersion >= 4 ? leaderEpoch : -1,
  }
}

/**
 * Builds a version 0 response: up to `maxNumOffsets` offsets before the requested time, in descending order. Kafka
 * returned segment base offsets, chosen by modification time. Ottla uses record timestamps and returns at most two
 * offsets: the offset after the last record before that time, and the log start offset.
 */
async function oldResponse(
  asked: AskedOffset,
  result: ListOffsetResult | undefined,
  context: RequestContext,
): Promise<PartitionResponse> {
  const { partitionIndex, rejection, maxNumOffsets, toReplica } = asked
  if (result === undefined || toReplica === undefined) {
    return { partitionIndex, errorCode: errorCodes[rejection ?? 'NONE'] }
  }
  if (result.errorName !== 'NONE') return { partitionIndex, errorCode: errorCodes[result.errorName] }
  if (maxNumOffsets < 0) return { partitionIndex, errorCode: errorCodes.UNKNOWN_SERVER_ERROR }
  const { timestampMs } = toReplica
  if (timestampMs === ListOffsetsTimestamp.EARLIEST) {
    return { partitionIndex, oldStyleOffsets: [result.offset].slice(0, maxNumOffsets) }
  }
  const ask = { ...toReplica, currentLeaderEpoch: -1 }
  const [latest, earliest] = await context.access.topics.replicas.listOffsets([
    { ...ask, timestampMs: ListOffsetsTimestamp.LATEST },
    { ...ask, timestampMs: ListOffsetsTimestamp.EARLIEST },
  ])
  const endOffset = result.offset === -1 ? latest!.offset : result.offset
  const isAllLater = timestampMs >= 0 && endOffset === earliest!.offset
  const offsets = isAllLater ? [] : [endOffset, ...(earliest!.offset < endOffset ? [earliest!.offset] : [])]
  return { partitionIndex, oldStyleOffsets: offsets.slice(0, maxNumOffsets) }
}
