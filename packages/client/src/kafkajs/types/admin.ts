import type { KafkaJSProtocolError } from '../errors.ts'
import type { Logger, RetryOptions } from './config.ts'
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from './enumerations.ts'
import type { AdminEvents, EventSource, EventsOfAdmin } from './events.ts'
import type { PartitionMetadata, PartitionOffset, TopicPartitions } from './messages.ts'

/** The options of `kafka.admin`. */
export interface AdminConfig {
  /** Overrides the client's retry options. */
  retry?: RetryOptions
}

/** The broker ids of one partition's replicas. */
export interface ReplicaAssignment {
  partition: number
  replicas: Array<number>
}

/** The name and value of one setting. */
export interface IResourceConfigEntry {
  name: string
  value: string
}

/** A topic to create. The partition count and replication factor default to the broker's settings. */
export interface ITopicConfig {
  topic: string
  numPartitions?: number
  replicationFactor?: number
  replicaAssignment?: ReplicaAssignment[]
  configEntries?: IResourceConfigEntry[]
}

/** A topic's new total partition count, and optionally the brokers of each new partition. */
export interface ITopicPartitionConfig {
  topic: string
  count: number
  assignments?: Array<Array<number>>
}

/** A topic and its partitions. */
export interface ITopicMetadata {
  name: string
  partitions: PartitionMetadata[]
}

/** The target replicas of a topic's partitions. */
export interface PartitionReassignment {
  topic: string
  partitionAssignment: Array<ReplicaAssignment>
}

/** A resource, and optionally the names of the settings to describe. */
export interface ResourceConfigQuery {
  type: ConfigResourceTypes
  name: string
  configNames?: string[]
}

/** A setting's value in one source. */
export interface ConfigSynonyms {
  configName: string
  configValue: string
  configSource: ConfigSource
}

/** The effective value of one setting. */
export interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean
  isSensitive: boolean
  readOnly: boolean
  configSynonyms: ConfigSynonyms[]
}

/** The result of `describeConfigs`. */
export interface DescribeConfigResponse {
  resources: {
    configEntries: ConfigEntries[]
    errorCode: number
    errorMessage: string
    resourceName: string
    resourceType: ConfigResourceTypes
  }[]
  throttleTime: number
}

/** A resource and its new settings. */
export interface IResourceConfig {
  type: ConfigResourceTypes
  name: string
  configEntries: IResourceConfigEntry[]
}

/** A partition and an offset in it. */
export type SeekEntry = PartitionOffset
/** A committed offset with its metadata. The offset is '-1' if there is no commit. */
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null }

/** The principal, host, operation and permission of an ACL. */
export interface Acl {
  principal: string
  host: string
  operation: AclOperationTypes
  permissionType: AclPermissionTypes
}

/** The resource pattern of an ACL. */
export interface AclResource {
  resourceType: AclResourceTypes
  resourceName: string
  resourcePatternType: ResourcePatternTypes
}

/** A complete ACL. */
export type AclEntry = Acl & AclResource
/** A resource pattern and its ACLs. */
export type DescribeAclResource = AclResource & { acls: Acl[] }

/** The result of `describeAcls`. */
export interface DescribeAclResponse {
  throttleTime: number
  errorCode: number
  errorMessage?: string
  resources: DescribeAclResource[]
}

/** Selects ACLs. An omitted field matches everything. */
export interface AclFilter {
  resourceType: AclResourceTypes
  resourceName?: string
  resourcePatternType: ResourcePatternTypes
  principal?: string
  host?: string
  operation: AclOperationTypes
  permissionType: AclPermissionTypes
}

/** An ACL that a filter of `deleteAcls` matched. */
export interface MatchingAcl extends Acl, AclResource {
  errorCode: number
  errorMessage?: string
}

/** The result of `deleteAcls` for one filter. */
export interface DeleteAclFilterResponses {
  errorCode: number
  errorMessage?: string
  matchingAcls: MatchingAcl[]
}

/** The result of `deleteAcls`. */
export interface DeleteAclResponse {
  throttleTime: number
  filterResponses: DeleteAclFilterResponses[]
}

/** A partition whose reassignment is in progress. */
export interface OngoingPartitionReassignment {
  partitionIndex: number
  replicas: number[]
  addingReplicas?: number[]
  removingReplicas?: number[]
}

/** The reassignments in progress for one topic. */
export interface OngoingTopicReassignment {
  topic: string
  partitions: OngoingPartitionReassignment[]
}

/** The result of `listPartitionReassignments`. */
export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[]
}

/** A group as `listGroups` returns it. */
export type GroupOverview = {
  groupId: string
  protocolType: string
}

/** A member of a group. Decode its buffers with `AssignerProtocol`. */
export type MemberDescription = {
  clientHost: string
  clientId: string
  memberId: string
  memberAssignment: Buffer
  memberMetadata: Buffer
}

/** The state of a classic group. */
export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty'

/** The state and members of a group. */
export type GroupDescription = {
  groupId: string
  members: MemberDescription[]
  protocol: string
  protocolType: string
  state: ConsumerGroupState
}

/** The result of `describeGroups`. */
export type GroupDescriptions = {
  groups: GroupDescription[]
}

/** The result of `deleteGroups` for one group. */
export type DeleteGroupsResult = {
  groupId: string
  errorCode?: number
  error?: KafkaJSProtocolError
}

/** The KafkaJS-compatible admin client. Create one with `kafka.admin()`. */
export type Admin = EventSource<EventsOfAdmin> & {
  /** The event names for `on`. */
  readonly events: AdminEvents
  /** Connects to the cluster. */
  connect(): Promise<void>
  /** Closes all connections. */
  disconnect(): Promise<void>
  /** Returns the admin's logger. */
  logger(): Logger
  /** Lists the names of all topics. */
  listTopics(): Promise<string[]>
  /**
   * Creates topics, and by default waits until their metadata is available. Returns false if topics already exist and
   * there is no other error.
   */
  createTopics(options: {
    validateOnly?: boolean
    waitForLeaders?: boolean
    timeout?: number
    topics: ITopicConfig[]
  }): Promise<boolean>
  /** Deletes topics. Rejects if one of them does not exist. */
  deleteTopics(options: { topics: string[]; timeout?: number }): Promise<void>
  /** Increases the partition count of topics. */
  createPartitions(options: {
    validateOnly?: boolean
    timeout?: number
    topicPartitions: ITopicPartitionConfig[]
  }): Promise<boolean>
  /** Returns the partitions of the given topics, or of all topics. */
  fetchTopicMetadata(options?: { topics: string[] }): Promise<{ topics: Array<ITopicMetadata> }>
  /**
   * Returns a group's committed offsets. `resolveOffsets` replaces -1 and -2 with the latest and earliest offsets, and
   * commits them.
   */
  fetchOffsets(options: {
    groupId: string
    topics?: string[]
    resolveOffsets?: boolean
  }): Promise<Array<{ topic: string; partitions: FetchOffsetsPartition[] }>>
  /** Returns the log start offset (`low`) and high watermark (`high`) of each partition. */
  fetchTopicOffsets(topic: string): Promise<Array<SeekEntry & { high: string; low: string }>>
  /** Returns each partition's first offset at or after a time, or its end if there is none. */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<Array<SeekEntry>>
  /** Returns the cluster's id, controller and brokers. */
  describeCluster(): Promise<{
    brokers: Array<{ nodeId: number; host: string; port: number }>
    controller: number | null
    clusterId: string
  }>
  /** Commits offsets for a group, which must have no members. */
  setOffsets(options: { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>
  /** Moves a group to the earliest or latest offsets of a topic. The group must have no members. */
  resetOffsets(options: { groupId: string; topic: string; earliest: boolean }): Promise<void>
  /** Returns the settings of topics or brokers. */
  describeConfigs(configs: {
    resources: ResourceConfigQuery[]
    includeSynonyms: boolean
  }): Promise<DescribeConfigResponse>
  /** Replaces the dynamic settings of topics or brokers. Settings that are not listed revert to their defaults. */
  // biome-ignore lint/suspicious/noExplicitAny: KafkaJS does not declare the result type
  alterConfigs(configs: { validateOnly: boolean; resources: IResourceConfig[] }): Promise<any>
  /** Lists the groups of all brokers. */
  listGroups(): Promise<{ groups: GroupOverview[] }>
  /** Deletes empty groups. Rejects with a `KafkaJSDeleteGroupsError` if any of them fails. */
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>
  /** Describes groups. An unknown group has the state `Dead`. */
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>
  /** Lists the ACLs that match a filter. */
  describeAcls(options: AclFilter): Promise<DescribeAclResponse>
  /** Deletes the ACLs that match the filters. */
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>
  /** Creates ACLs. */
  createAcls(options: { acl: AclEntry[] }): Promise<boolean>
  /** Deletes each partition's records before the given offset. '-1' means the high watermark. */
  deleteTopicRecords(options: { topic: string; partitions: SeekEntry[] }): Promise<void>
  /** Starts reassigning partitions to other brokers. */
  alterPartitionReassignments(request: { topics: PartitionReassignment[]; timeout?: number }): Promise<void>
  /** Lists the reassignments in progress. */
  listPartitionReassignments(request: {
    topics?: TopicPartitions[]
    timeout?: number
  }): Promise<ListPartitionReassignmentsResponse>
}
