import { KafkaError, Reader } from '@ottla/protocol'
import {
  consumerGroupDescribeApi,
  describeGroupsApi,
  metadataApi,
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeApi,
} from '@ottla/protocol/messages'
import { consumerProtocolAssignment } from '@ottla/protocol/records'
import type { Connection } from '../../connection/connection.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { describeCode, describeError } from '../../errors.ts'
import { type Operation, operationsIn } from '../authorized-operations.ts'

/** A member of a group, with its assigned partitions. */
export interface GroupMember {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The `group.instance.id` of a static member (KIP-345). */
  readonly instanceId: string | null
  /** The `client.id` of the client. */
  readonly clientId: string
  /** The address from which the member has connected. */
  readonly host: string
  /** The partitions that the member has now. */
  readonly assignment: readonly TopicPartition[]
  /** The assignment that the member is converging to; `undefined` in a classic group. */
  readonly target: readonly TopicPartition[] | undefined
  /** The member's epoch; `undefined` in a classic group. */
  readonly epoch: number | undefined
  /** Whether the member uses the classic protocol inside a consumer-protocol group. */
  readonly isClassic: boolean | undefined
}

/** The state and members of a classic, consumer or streams group. */
export interface GroupDescription {
  /** The id of the group. */
  readonly groupId: string
  /** The group protocol that the group uses. */
  readonly type: 'Classic' | 'Consumer' | 'Streams'
  /** What the members use the group for, such as `consumer` or `connect`. */
  readonly protocolType: string
  /** The state of the group, such as `Stable` or `Empty`. */
  readonly state: string
  /** The name of the assignor, or '' if there is none. */
  readonly assignor: string
  /** The id of the broker that coordinates the group. */
  readonly coordinatorId: number
  /** The group epoch (KIP-848); `undefined` for a classic group. */
  readonly epoch: number | undefined
  /** The group epoch for which the assignment was computed; `undefined` for a classic group. */
  readonly assignmentEpoch: number | undefined
  /** The current members of the group. */
  readonly members: readonly GroupMember[]
  /** The operations that the caller may perform on the group, if `includeAuthorizedOperations` was set. */
  readonly authorizedOperations: readonly Operation[] | undefined
}

/** The options of `admin.groups.describeAll`. */
export interface DescribeGroupsOptions {
  /** Also reports the operations that the caller may perform on each group. */
  readonly includeAuthorizedOperations?: boolean
}

type Described = Omit<GroupDescription, 'coordinatorId'>

const CLASSIC_MEMBER = 0
/** The first DescribeGroups version that can report authorized operations. */
const OPERATIONS_FROM = 3

/** Describes classic, consumer and streams groups of one coordinator, in the order of `groupIds`. */
export async function describeGroups(
  connection: Connection,
  groupIds: readonly string[],
  options: DescribeGroupsOptions = {},
): Promise<(Described | KafkaError)[]> {
  const found = await describeConsumerGroups(connection, groupIds, options)
  const others = groupIds.filter((groupId) => !found.has(groupId))
  if (others.length > 0) {
    for (const [groupId, group] of await describeClassicGroups(connection, others, options)) found.set(groupId, group)
  }
  const unknown = others.filter((groupId) => isNotFound(found.get(groupId)))
  for (const [groupId, group] of await describeStreamsAsConsumers(connection, unknown, options))
    found.set(groupId, group)
  return groupIds.map((groupId) => found.get(groupId) ?? describeError('GROUP_ID_NOT_FOUND', `group ${groupId}`))
}

/**
 * Describes consumer-protocol groups and omits other ids. The result is empty if the broker lacks
 * ConsumerGroupDescribe.
 */
async function describeConsumerGroups(
  connection: Connection,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeGroupsOptions,
): Promise<Map<string, Described | KafkaError>> {
  const found = new Map<string, Described | KafkaError>()
  if (connection.versionsOf(consumerGroupDescribeApi.key) === undefined) return found
  const request = { groupIds: [...groupIds], includeAuthorizedOperations }
  for (const group of (await connection.send(consumerGroupDescribeApi, request)).groups) {
    const { groupId, groupState: state, assignorName: assignor, groupEpoch: epoch, assignmentEpoch, members } = group
    const error = describeCode(group.errorCode, `group ${groupId}`, group.errorMessage)
    if (error?.errorName === 'GROUP_ID_NOT_FOUND' || error?.errorName === 'UNSUPPORTED_VERSION') continue
    const described: Described = {
      groupId,
      type: 'Consumer',
      protocolType: 'consumer',
      state,
      assignor,
      epoch,
      assignmentEpoch,
      authorizedOperations: operationsIn(group.authorizedOperations),
      members: members.map((member) => ({
        memberId: member.memberId,
        instanceId: member.instanceId,
        clientId: member.clientId,
        host: member.clientHost,
        assignment: partitionsOf(member.assignment.topicPartitions),
        target: partitionsOf(member.targetAssignment.topicPartitions),
        epoch: member.memberEpoch,
        isClassic: member.memberType < 0 ? undefined : member.memberType === CLASSIC_MEMBER,
      })),
    }
    found.set(groupId, error ?? described)
  }
  return found
}

function isNotFound(group: Described | KafkaError | undefined): boolean {
  return group instanceof KafkaError && group.errorName === 'GROUP_ID_NOT_FOUND'
}

/**
 * Describes streams groups, with the input partitions of each member's active tasks as its assignment. Omits other ids.
 */
async function describeStreamsAsConsumers(
  connection: Connection,
  groupIds: string[],
  { includeAuthorizedOperations = false }: DescribeGroupsOptions,
): Promise<Map<string, Described | KafkaError>> {
  const found = new Map<string, Described | KafkaError>()
  if (groupIds.length === 0 || connection.versionsOf(streamsGroupDescribeApi.key) === undefined) return found
  const { groups } = await connection.send(streamsGroupDescribeApi, { groupIds, includeAuthorizedOperations })
  for (const group of groups) {
    const { groupId, groupState: state, groupEpoch: epoch, assignmentEpoch } = group
    const error = describeCode(group.errorCode, `group ${groupId}`, group.errorMessage)
    if (isNotFound(error) || error?.errorName === 'UNSUPPORTED_VERSION') continue
    const inputsOf = await taskInputs(connection, group)
    const described: Described = {
      groupId,
      type: 'Streams',
      protocolType: 'streams',
      state,
      assignor: 'sticky',
      epoch,
      assignmentEpoch,
      authorizedOperations: operationsIn(group.authorizedOperations),
      members: group.members.map(({ memberId, instanceId, clientId, isClassic, ...member }) => ({
        memberId,
        instanceId,
        clientId,
        isClassic,
        host: member.clientHost,
        assignment: member.assignment.activeTasks.flatMap(inputsOf),
        target: member.targetAssignment.activeTasks.flatMap(inputsOf),
        epoch: member.memberEpoch,
      })),
    }
    found.set(groupId, error ?? described)
  }
  return found
}

/**
 * Maps the tasks of a streams group to their input partitions. The topics of a subtopology may differ in partition
 * count, so a task may read only some of those topics.
 */
async function taskInputs(connection: Connection, { topology, members }: StreamsGroupDescribeResponseDescribedGroup) {
  const inputs = new Map(
    (topology?.subtopologies ?? []).map((one) => [
      one.subtopologyId,
      [...one.sourceTopics, ...one.repartitionSourceTopics.map(({ name }) => name)],
    ]),
  )
  const topics = members.length === 0 ? [] : [...new Set([...inputs.values()].flat())].map((name) => ({ name }))
  const known =
    topics.length === 0 ? [] : (await connection.send(metadataApi, { topics, allowAutoTopicCreation: false })).topics
  const sizes = new Map(known.map(({ name, partitions }) => [name, partitions.length]))
  return ({ subtopologyId, partitions }: { subtopologyId: string; partitions: readonly number[] }): TopicPartition[] =>
    (inputs.get(subtopologyId) ?? []).flatMap((topic) =>
      partitions.filter((partition) => partition < (sizes.get(topic) ?? 0)).map((partition) => ({ topic, partition })),
    )
}

async function describeClassicGroups(
  connection: Connection,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeGroupsOptions,
): Promise<[string, Described | KafkaError][]> {
  const canTell = connection.versionFor(describeGroupsApi) >= OPERATIONS_FROM
  const response = await connection.send(describeGroupsApi, {
    groups: [...groupIds],
    ...(canTell && { includeAuthorizedOperations }),
  })
  return response.groups.map((group) => {
    const { groupId, groupState: state, protocolType, protocolData: assignor, members } = group
    const error = describeCode(group.errorCode, `group ${groupId}`, group.errorMessage)
    // Older brokers report an unknown group as `Dead`.
    if (state === 'Dead') return [groupId, describeError('GROUP_ID_NOT_FOUND', `group ${groupId}`)]
    const described: Described = {
      groupId,
      type: 'Classic',
      protocolType,
      state,
      assignor,
      epoch: undefined,
      assignmentEpoch: undefined,
      authorizedOperations: operationsIn(group.authorizedOperations),
      members: members.map((member) => ({
        memberId: member.memberId,
        instanceId: member.groupInstanceId,
        clientId: member.clientId,
        host: member.clientHost,
        assignment: protocolType === 'consumer' ? classicAssignment(member.memberAssignment) : [],
        target: undefined,
        epoch: undefined,
        isClassic: undefined,
      })),
    }
    return [groupId, error ?? described]
  })
}

/** Decodes a classic member's assignment. Version 0 is enough, because later versions only append fields. */
function classicAssignment(bytes: Uint8Array): TopicPartition[] {
  if (bytes.length === 0) return []
  const reader = new Reader(bytes)
  reader.int16()
  const { assignedPartitions } = consumerProtocolAssignment.read(reader, 0)
  return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}

/** Flattens the per-topic partition lists of the newer group protocols. */
export function partitionsOf(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topicName: topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}
