import {
  type ApiSpec,
  type ErrorName,
  errorCodes,
  errorNameOf,
  METADATA_TOPIC_ID,
  type MessageInput,
  type Uuid,
} from '@ottla/protocol'
import { NO_LEADER } from '../core/election.ts'
import type { LeaderInfo } from '../core/messages.ts'
import type { Endpoint } from '../core/voters.ts'

/**
 * Converts one Raft request and its response to and from Kafka's wire messages, which also name the cluster, topic and
 * partition.
 */
export interface Wire<Request, Response, RequestMessage, ResponseMessage> {
  readonly api: ApiSpec<RequestMessage, ResponseMessage>
  encodeRequest(request: Request, context: WireContext): MessageInput<RequestMessage>
  /** Returns undefined if the request is not for the metadata partition. */
  decodeRequest(message: RequestMessage, context: WireContext): Request | undefined
  /** `records` are the batches for a fetch response. */
  encodeResponse(
    response: Response,
    context: WireContext,
    records: readonly Uint8Array[],
  ): MessageInput<ResponseMessage>
  /** Returns undefined if the response has a top-level error. */
  decodeResponse(message: ResponseMessage, context: WireContext): Response | undefined
  /** Builds a response with a top-level error. */
  reject(error: ErrorName): MessageInput<ResponseMessage>
}

export interface WireContext {
  readonly clusterId: string
  /** The listener name assumed for endpoints in messages that do not name a listener. */
  readonly listenerName: string
  /** The offset that converts this node's monotonic time to wall-clock time. */
  readonly wallOffsetMs: number
}

export const METADATA_TOPIC = '__cluster_metadata'
export const METADATA_PARTITION = 0

/** The Raft messages use four different fields for the topic, and three for the partition. */
interface NamedTopic<Partition> {
  readonly topicName?: string
  readonly topic?: string
  readonly name?: string
  readonly topicId?: Uuid
  readonly partitions: readonly Partition[]
}

interface NamedPartition {
  readonly partitionIndex?: number
  readonly partition?: number
  readonly index?: number
}

/** Returns the metadata partition's entry, or undefined unless it is the only partition in the message. */
export function metadataPartition<Partition extends NamedPartition>(
  topics: readonly NamedTopic<Partition>[],
): Partition | undefined {
  const [topic] = topics
  const partition = topic?.partitions[0]
  if (topic === undefined || partition === undefined || topics.length > 1 || topic.partitions.length > 1)
    return undefined
  const isTopic =
    topic.topicId === METADATA_TOPIC_ID || (topic.topicName ?? topic.topic ?? topic.name) === METADATA_TOPIC
  const index = partition.partitionIndex ?? partition.partition ?? partition.index
  return isTopic && index === METADATA_PARTITION ? partition : undefined
}

/** Encodes the error, leader and epoch fields that most partition responses share. */
export function encodeLeaderInfo({ error, leaderId, epoch }: LeaderInfo & { readonly error: ErrorName }) {
  return { partitionIndex: METADATA_PARTITION, errorCode: errorCodes[error], leaderId, leaderEpoch: epoch }
}

/** Encodes the leader's endpoint on the quorum listener. */
export function encodeNodeEndpoints({ leaderId, leaderEndpoints }: LeaderInfo, { listenerName }: WireContext) {
  const endpoint = leaderEndpoints.find(({ name }) => name === listenerName)
  if (leaderId === NO_LEADER || endpoint === undefined) return []
  return [{ nodeId: leaderId, host: endpoint.host, port: endpoint.port }]
}

interface PartitionLeader {
  readonly errorCode: number
  readonly leaderId: number
  readonly leaderEpoch: number
}

interface NodeEndpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export function decodeLeaderInfo(
  partition: PartitionLeader,
  nodes: readonly NodeEndpoint[],
  { listenerName }: WireContext,
) {
  const leader = nodes.find(({ nodeId }) => nodeId === partition.leaderId)
  const leaderEndpoints: readonly Endpoint[] =
    leader === undefined ? [] : [{ name: listenerName, host: leader.host, port: leader.port }]
  const leaderId = partition.leaderId < 0 ? NO_LEADER : partition.leaderId
  return { error: errorNameOf(partition.errorCode), epoch: partition.leaderEpoch, leaderId, leaderEndpoints }
}
