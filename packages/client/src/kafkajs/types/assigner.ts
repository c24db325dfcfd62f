import type { ListPartitionReassignmentsResponse, PartitionReassignment } from './admin.ts'
import type { Logger } from './config.ts'
import type { CompressionTypes } from './enumerations.ts'
import type { Message, PartitionMetadata, TopicOffsets, TopicPartitions } from './messages.ts'

/** Partition numbers by topic. */
export type Assignment = {
  [topic: string]: number[]
}

/** A group member and its encoded subscription. */
export type GroupMember = {
  memberId: string
  memberMetadata: Buffer
}

/** A group member and its encoded assignment. */
export type GroupMemberAssignment = {
  memberId: string
  memberAssignment: Buffer
}

/** The protocol name and metadata that an assigner sends when joining. */
export type GroupState = {
  name: string
  metadata: Buffer
}

/** A strategy for assigning partitions to the members of a group. */
export type Assigner = {
  name: string
  version: number
  /** Computes the assignments of all members. It is called only on the group leader. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>
  /** Returns the protocol name and this member's metadata. */
  protocol(subscription: { topics: string[] }): GroupState
}

/** A factory for an `Assigner`, as the `partitionAssigners` option takes it. */
export type PartitionAssigner = (config: { cluster: Cluster; groupId: string; logger: Logger }) => Assigner

/** An encoder and decoder of group protocol messages. */
export interface ISerializer<T> {
  /** Encodes a value. */
  encode(value: T): Buffer
  /** Decodes a value. Returns `null` for an empty assignment. */
  decode(buffer: Buffer): T | null
}

/** A member's decoded subscription. */
export type MemberMetadata = {
  version: number
  topics: string[]
  userData: Buffer
}

/** A member's decoded assignment. */
export type MemberAssignment = {
  version: number
  assignment: Assignment
  userData: Buffer
}

/** The id and address of a group's coordinator. */
export interface CoordinatorMetadata {
  errorCode: number
  coordinator: { nodeId: number; host: string; port: number }
}

/** The brokers and topics of a cluster. */
export interface BrokerMetadata {
  brokers: Array<{ nodeId: number; host: string; port: number; rack?: string }>
  topicMetadata: Array<{ topicErrorCode: number; topic: string; partitionMetadata: PartitionMetadata[] }>
}

/** A broker's supported version range by API key. */
export interface ApiVersions {
  [apiKey: number]: { minVersion: number; maxVersion: number }
}

/** The partitions whose offsets to look up, at an end of the log or at a time. */
export type TopicOffsetsQuery = { topic: string; partitions: Array<{ partition: number }> } & (
  | { fromBeginning: boolean; fromTimestamp?: never }
  | { fromTimestamp: number; fromBeginning?: never }
)

/** The cluster API that custom assigners receive. It shares the consumer's connections and metadata. */
export type Cluster = {
  /** Returns the ids of the known brokers. */
  getNodeIds(): number[]
  /** Refreshes and returns the metadata of the known topics. */
  metadata(): Promise<BrokerMetadata>
  /** Does nothing, because broken connections are reopened on demand. */
  removeBroker(options: { host: string; port: number }): void
  /** Fetches the metadata of several topics. */
  addMultipleTargetTopics(topics: string[]): Promise<void>
  /** Whether the consumer is connected. */
  isConnected(): boolean
  /** Connects the consumer's client. */
  connect(): Promise<void>
  /** Disconnects the consumer's client. */
  disconnect(): Promise<void>
  /** Refreshes the metadata of the known topics. */
  refreshMetadata(): Promise<void>
  /** Does nothing, because metadata is refreshed in the background. */
  refreshMetadataIfNecessary(): Promise<void>
  /** Fetches the metadata of a topic. */
  addTargetTopic(topic: string): Promise<void>
  /** Returns a broker by id. Rejects with `KafkaJSBrokerNotFound` if it is unknown. */
  findBroker(node: { nodeId: string }): Promise<Broker>
  /** Returns the broker that the metadata names as the controller. */
  findControllerBroker(): Promise<Broker>
  /** Returns a topic's cached partitions, or an empty array if it is unknown. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[]
  /** Groups partitions by the id of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] }
  /** Returns the coordinator of a group. */
  findGroupCoordinator(group: { groupId: string }): Promise<Broker>
  /** Returns the id and address of a group's coordinator. */
  findGroupCoordinatorMetadata(group: { groupId: string }): Promise<CoordinatorMetadata>
  /** Returns -2 for the earliest offset, or -1 for the latest. */
  defaultOffset(config: { fromBeginning: boolean }): number
  /** Looks up partition offsets at an end of the log or at a time. */
  fetchTopicsOffset(topics: TopicOffsetsQuery[]): Promise<TopicOffsets[]>
}

// biome-ignore-start lint/suspicious/noExplicitAny: KafkaJS does not declare these result types
/** The low-level API of one broker, which custom assigners reach through `Cluster`. */
export type Broker = {
  /** Whether the consumer is connected. */
  isConnected(): boolean
  /** Opens the connection to this broker. */
  connect(): Promise<void>
  /** Does nothing, because the connection closes with the consumer. */
  disconnect(): Promise<void>
  /** Returns the API versions that this broker supports. */
  apiVersions(): Promise<ApiVersions>
  /** Fetches the metadata of the given topics. */
  metadata(topics: string[]): Promise<BrokerMetadata>
  /** Describes groups that this broker coordinates. */
  describeGroups: (options: { groupIds: string[] }) => Promise<any>
  /** Commits offsets for a group that this broker coordinates. */
  offsetCommit(request: {
    groupId: string
    groupGenerationId: number
    memberId: string
    retentionTime?: number
    topics: TopicOffsets[]
  }): Promise<any>
  /** Fetches the committed offsets of a group that this broker coordinates. */
  offsetFetch(request: { groupId: string; topics: TopicOffsets[] }): Promise<{ responses: TopicOffsets[] }>
  /** Fetches messages from this broker with a single request. */
  fetch(request: {
    replicaId?: number
    isolationLevel?: number
    maxWaitTime?: number
    minBytes?: number
    maxBytes?: number
    topics: Array<{
      topic: string
      partitions: Array<{ partition: number; fetchOffset: string; maxBytes: number }>
    }>
    rackId?: string
  }): Promise<any>
  /** Writes messages to their partition leaders. Transactions are not supported. */
  produce(request: {
    topicData: Array<{
      topic: string
      partitions: Array<{ partition: number; firstSequence?: number; messages: Message[] }>
    }>
    transactionalId?: string
    producerId?: number
    producerEpoch?: number
    acks?: number
    timeout?: number
    compression?: CompressionTypes
  }): Promise<any>
  /** Starts reassigning partitions to other brokers. */
  alterPartitionReassignments(request: { topics: PartitionReassignment[]; timeout?: number }): Promise<any>
  /** Lists the reassignments in progress. */
  listPartitionReassignments(request: {
    topics?: TopicPartitions[]
    timeout?: number
  }): Promise<ListPartitionReassignmentsResponse>
}
// biome-ignore-end lint/suspicious/noExplicitAny: KafkaJS does not declare these result types

/** A member's identity in its group, and the group's coordinator. */
export type ConsumerGroup = {
  groupId: string
  generationId: number
  memberId: string
  coordinator: Broker
}
