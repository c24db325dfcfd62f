// generated, do not edit, from schema/89-streams-group-describe.ts

import type { ApiSpec } from '../../api.ts'
import { checkVersion, UnsupportedFieldError, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import type { Writer } from '../../writer.ts'
import { streamsGroupDescribeInfo } from '../api-table.ts'

/** Describes the state, the topology and the members of Streams groups. */
export interface StreamsGroupDescribeRequest {
  groupIds: string[]
  includeAuthorizedOperations: boolean
  /** Versions 1. */
  includeTopologyDescription: boolean
  unknownTags?: UnknownTag[]
}

export const streamsGroupDescribeRequest: MessageCodec<StreamsGroupDescribeRequest> = {
  name: 'StreamsGroupDescribeRequest',
  apiKey: 89,
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readStreamsGroupDescribeRequest,
  write: writeStreamsGroupDescribeRequest,
  create: createStreamsGroupDescribeRequest,
}

function readStreamsGroupDescribeRequest(reader: Reader, version: number): StreamsGroupDescribeRequest {
  checkVersion('StreamsGroupDescribeRequest', version, 0, 1)
  const groupIds: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < groupIds.length; at++) {
    groupIds[at] = reader.compactString()
  }
  const includeAuthorizedOperations = reader.bool()
  const includeTopologyDescription = version === 1 ? reader.bool() : false
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeRequest = { groupIds, includeAuthorizedOperations, includeTopologyDescription }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeStreamsGroupDescribeRequest(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeRequest>,
  version: number,
): void {
  checkVersion('StreamsGroupDescribeRequest', version, 0, 1)
  const {
    groupIds = [],
    includeAuthorizedOperations = false,
    includeTopologyDescription = false,
    unknownTags,
  } = value
  writer.compactArrayLength(groupIds.length)
  for (const item of groupIds) writer.compactString(item)
  writer.bool(includeAuthorizedOperations)
  if (version === 1) writer.bool(includeTopologyDescription)
  else if (includeTopologyDescription)
    throw new UnsupportedFieldError('StreamsGroupDescribeRequest', 'includeTopologyDescription', version)
  writer.unknownTags(unknownTags)
}

function createStreamsGroupDescribeRequest(
  value: MessageInput<StreamsGroupDescribeRequest> = {},
): StreamsGroupDescribeRequest {
  const {
    groupIds = [],
    includeAuthorizedOperations = false,
    includeTopologyDescription = false,
    unknownTags,
  } = value
  const created: StreamsGroupDescribeRequest = {
    groupIds: groupIds.slice(),
    includeAuthorizedOperations,
    includeTopologyDescription,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** The response to StreamsGroupDescribe. */
export interface StreamsGroupDescribeResponse {
  throttleTimeMs: number
  groups: StreamsGroupDescribeResponseDescribedGroup[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseDescribedGroup {
  /** int16. */
  errorCode: number
  /** Default null. */
  errorMessage: string | null
  groupId: string
  groupState: string
  groupEpoch: number
  assignmentEpoch: number
  /** Default null. */
  topology: StreamsGroupDescribeResponseTopology | null
  members: StreamsGroupDescribeResponseMember[]
  /** Default -2147483648. */
  authorizedOperations: number
  /** Versions 1. Default null. */
  topologyDescription: StreamsGroupDescribeResponseTopologyDescription | null
  /** Versions 1. int8. */
  topologyDescriptionStatus: number
  /** Versions 1. Default null. */
  assignorName: string | null
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopologyDescription {
  subtopologies: StreamsGroupDescribeResponseTopologyDescriptionSubtopology[]
  globalStores: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  source: StreamsGroupDescribeResponseTopologyDescriptionNode
  processor: StreamsGroupDescribeResponseTopologyDescriptionNode
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  subtopologyId: string
  nodes: StreamsGroupDescribeResponseTopologyDescriptionNode[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopologyDescriptionNode {
  name: string
  /** int8. */
  nodeType: number
  sourceTopics: string[]
  /** Default null. */
  sinkTopic: string | null
  stores: string[]
  successors: string[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseMember {
  memberId: string
  memberEpoch: number
  /** Default null. */
  instanceId: string | null
  /** Default null. */
  rackId: string | null
  clientId: string
  clientHost: string
  topologyEpoch: number
  processId: string
  /** Default null. */
  userEndpoint: StreamsGroupDescribeResponseEndpoint | null
  clientTags: StreamsGroupDescribeResponseKeyValue[]
  taskOffsets: StreamsGroupDescribeResponseTaskOffset[]
  taskEndOffsets: StreamsGroupDescribeResponseTaskOffset[]
  assignment: StreamsGroupDescribeResponseAssignment
  targetAssignment: StreamsGroupDescribeResponseAssignment
  isClassic: boolean
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseAssignment {
  activeTasks: StreamsGroupDescribeResponseTaskIds[]
  standbyTasks: StreamsGroupDescribeResponseTaskIds[]
  warmupTasks: StreamsGroupDescribeResponseTaskIds[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTaskIds {
  subtopologyId: string
  partitions: number[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTaskOffset {
  subtopologyId: string
  partition: number
  /** int64. */
  offset: number
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseEndpoint {
  host: string
  /** uint16. */
  port: number
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopology {
  epoch: number
  /** Default null. */
  subtopologies: StreamsGroupDescribeResponseSubtopology[] | null
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseSubtopology {
  subtopologyId: string
  sourceTopics: string[]
  repartitionSinkTopics: string[]
  stateChangelogTopics: StreamsGroupDescribeResponseTopicInfo[]
  repartitionSourceTopics: StreamsGroupDescribeResponseTopicInfo[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseTopicInfo {
  name: string
  partitions: number
  /** int16. */
  replicationFactor: number
  topicConfigs: StreamsGroupDescribeResponseKeyValue[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupDescribeResponseKeyValue {
  key: string
  value: string
  unknownTags?: UnknownTag[]
}

export const streamsGroupDescribeResponse: MessageCodec<StreamsGroupDescribeResponse> = {
  name: 'StreamsGroupDescribeResponse',
  apiKey: 89,
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readStreamsGroupDescribeResponse,
  write: writeStreamsGroupDescribeResponse,
  create: createStreamsGroupDescribeResponse,
}

function readStreamsGroupDescribeResponse(reader: Reader, version: number): StreamsGroupDescribeResponse {
  checkVersion('StreamsGroupDescribeResponse', version, 0, 1)
  const throttleTimeMs = reader.int32()
  const groups: StreamsGroupDescribeResponseDescribedGroup[] = new Array(reader.compactArrayLength(20))
  for (let at = 0; at < groups.length; at++) {
    groups[at] = readStreamsGroupDescribeResponseDescribedGroup(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponse = { throttleTimeMs, groups }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseDescribedGroup(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseDescribedGroup {
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const groupId = reader.compactString()
  const groupState = reader.compactString()
  const groupEpoch = reader.int32()
  const assignmentEpoch = reader.int32()
  const topology = reader.int8() < 0 ? null : readStreamsGroupDescribeResponseTopology(reader, version)
  const members: StreamsGroupDescribeResponseMember[] = new Array(reader.compactArrayLength(28))
  for (let at = 0; at < members.length; at++) {
    members[at] = readStreamsGroupDescribeResponseMember(reader, version)
  }
  const authorizedOperations = reader.int32()
  const topologyDescription: StreamsGroupDescribeResponseTopologyDescription | null =
    version === 1 ? reader.int8() < 0 ? null : readStreamsGroupDescribeResponseTopologyDescription(reader, version) : null
  const topologyDescriptionStatus = version === 1 ? reader.int8() : 0
  const assignorName: string | null = version === 1 ? reader.compactNullableString() : null
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseDescribedGroup = {
    errorCode,
    errorMessage,
    groupId,
    groupState,
    groupEpoch,
    assignmentEpoch,
    topology,
    members,
    authorizedOperations,
    topologyDescription,
    topologyDescriptionStatus,
    assignorName,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopologyDescription(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopologyDescription {
  const subtopologies: StreamsGroupDescribeResponseTopologyDescriptionSubtopology[] =
    new Array(reader.compactArrayLength(3))
  for (let at = 0; at < subtopologies.length; at++) {
    subtopologies[at] = readStreamsGroupDescribeResponseTopologyDescriptionSubtopology(reader, version)
  }
  const globalStores: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore[] =
    new Array(reader.compactArrayLength(15))
  for (let at = 0; at < globalStores.length; at++) {
    globalStores[at] = readStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopologyDescription = { subtopologies, globalStores }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  const source = readStreamsGroupDescribeResponseTopologyDescriptionNode(reader, version)
  const processor = readStreamsGroupDescribeResponseTopologyDescriptionNode(reader, version)
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore = { source, processor }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopologyDescriptionSubtopology(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  const subtopologyId = reader.compactString()
  const nodes: StreamsGroupDescribeResponseTopologyDescriptionNode[] = new Array(reader.compactArrayLength(7))
  for (let at = 0; at < nodes.length; at++) {
    nodes[at] = readStreamsGroupDescribeResponseTopologyDescriptionNode(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopologyDescriptionSubtopology = { subtopologyId, nodes }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopologyDescriptionNode(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseTopologyDescriptionNode {
  const name = reader.compactString()
  const nodeType = reader.int8()
  const sourceTopics: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < sourceTopics.length; at++) {
    sourceTopics[at] = reader.compactString()
  }
  const sinkTopic = reader.compactNullableString()
  const stores: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < stores.length; at++) {
    stores[at] = reader.compactString()
  }
  const successors: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < successors.length; at++) {
    successors[at] = reader.compactString()
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopologyDescriptionNode =
    { name, nodeType, sourceTopics, sinkTopic, stores, successors }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseMember(reader: Reader, version: number): StreamsGroupDescribeResponseMember {
  const memberId = reader.compactString()
  const memberEpoch = reader.int32()
  const instanceId = reader.compactNullableString()
  const rackId = reader.compactNullableString()
  const clientId = reader.compactString()
  const clientHost = reader.compactString()
  const topologyEpoch = reader.int32()
  const processId = reader.compactString()
  const userEndpoint = reader.int8() < 0 ? null : readStreamsGroupDescribeResponseEndpoint(reader, version)
  const clientTags: StreamsGroupDescribeResponseKeyValue[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < clientTags.length; at++) {
    clientTags[at] = readStreamsGroupDescribeResponseKeyValue(reader, version)
  }
  const taskOffsets: StreamsGroupDescribeResponseTaskOffset[] = new Array(reader.compactArrayLength(14))
  for (let at = 0; at < taskOffsets.length; at++) {
    taskOffsets[at] = readStreamsGroupDescribeResponseTaskOffset(reader, version)
  }
  const taskEndOffsets: StreamsGroupDescribeResponseTaskOffset[] = new Array(reader.compactArrayLength(14))
  for (let at = 0; at < taskEndOffsets.length; at++) {
    taskEndOffsets[at] = readStreamsGroupDescribeResponseTaskOffset(reader, version)
  }
  const assignment = readStreamsGroupDescribeResponseAssignment(reader, version)
  const targetAssignment = readStreamsGroupDescribeResponseAssignment(reader, version)
  const isClassic = reader.bool()
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseMember = {
    memberId,
    memberEpoch,
    instanceId,
    rackId,
    clientId,
    clientHost,
    topologyEpoch,
    processId,
    userEndpoint,
    clientTags,
    taskOffsets,
    taskEndOffsets,
    assignment,
    targetAssignment,
    isClassic,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseAssignment(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseAssignment {
  const activeTasks: StreamsGroupDescribeResponseTaskIds[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < activeTasks.length; at++) {
    activeTasks[at] = readStreamsGroupDescribeResponseTaskIds(reader, version)
  }
  const standbyTasks: StreamsGroupDescribeResponseTaskIds[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < standbyTasks.length; at++) {
    standbyTasks[at] = readStreamsGroupDescribeResponseTaskIds(reader, version)
  }
  const warmupTasks: StreamsGroupDescribeResponseTaskIds[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < warmupTasks.length; at++) {
    warmupTasks[at] = readStreamsGroupDescribeResponseTaskIds(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseAssignment = { activeTasks, standbyTasks, warmupTasks }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTaskIds(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseTaskIds {
  const subtopologyId = reader.compactString()
  const partitions: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < partitions.length; at++) {
    partitions[at] = reader.int32()
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTaskIds = { subtopologyId, partitions }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTaskOffset(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseTaskOffset {
  const subtopologyId = reader.compactString()
  const partition = reader.int32()
  const offset = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTaskOffset = { subtopologyId, partition, offset }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseEndpoint(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseEndpoint {
  const host = reader.compactString()
  const port = reader.uint16()
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseEndpoint = { host, port }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopology(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopology {
  const epoch = reader.int32()
  let subtopologies: StreamsGroupDescribeResponseSubtopology[] | null = []
  let subtopologiesCount = reader.compactNullableArrayLength(6)
  subtopologies = subtopologiesCount < 0 ? null : []
  for (; subtopologiesCount > 0; subtopologiesCount--) {
    subtopologies!.push(readStreamsGroupDescribeResponseSubtopology(reader, version))
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopology = { epoch, subtopologies }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseSubtopology(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseSubtopology {
  const subtopologyId = reader.compactString()
  const sourceTopics: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < sourceTopics.length; at++) {
    sourceTopics[at] = reader.compactString()
  }
  const repartitionSinkTopics: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < repartitionSinkTopics.length; at++) {
    repartitionSinkTopics[at] = reader.compactString()
  }
  const stateChangelogTopics: StreamsGroupDescribeResponseTopicInfo[] = new Array(reader.compactArrayLength(9))
  for (let at = 0; at < stateChangelogTopics.length; at++) {
    stateChangelogTopics[at] = readStreamsGroupDescribeResponseTopicInfo(reader, version)
  }
  const repartitionSourceTopics: StreamsGroupDescribeResponseTopicInfo[] = new Array(reader.compactArrayLength(9))
  for (let at = 0; at < repartitionSourceTopics.length; at++) {
    repartitionSourceTopics[at] = readStreamsGroupDescribeResponseTopicInfo(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseSubtopology = {
    subtopologyId,
    sourceTopics,
    repartitionSinkTopics,
    stateChangelogTopics,
    repartitionSourceTopics,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseTopicInfo(
  reader: Reader,
  version: number,
): StreamsGroupDescribeResponseTopicInfo {
  const name = reader.compactString()
  const partitions = reader.int32()
  const replicationFactor = reader.int16()
  const topicConfigs: StreamsGroupDescribeResponseKeyValue[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < topicConfigs.length; at++) {
    topicConfigs[at] = readStreamsGroupDescribeResponseKeyValue(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseTopicInfo = { name, partitions, replicationFactor, topicConfigs }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupDescribeResponseKeyValue(
  reader: Reader,
  _version: number,
): StreamsGroupDescribeResponseKeyValue {
  const key = reader.compactString()
  const valueField = reader.compactString()
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupDescribeResponseKeyValue = { key, value: valueField }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeStreamsGroupDescribeResponse(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponse>,
  version: number,
): void {
  checkVersion('StreamsGroupDescribeResponse', version, 0, 1)
  const { throttleTimeMs = 0, groups = [], unknownTags } = value
  writer.int32(throttleTimeMs)
  writer.compactArrayLength(groups.length)
  for (const item of groups) writeStreamsGroupDescribeResponseDescribedGroup(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseDescribedGroup(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseDescribedGroup>,
  version: number,
): void {
  const {
    errorCode = 0,
    errorMessage = null,
    groupId = '',
    groupState = '',
    groupEpoch = 0,
    assignmentEpoch = 0,
    topology = null,
    members = [],
    authorizedOperations = -2147483648,
    topologyDescription = null,
    topologyDescriptionStatus = 0,
    assignorName = null,
    unknownTags,
  } = value
  writer.int16(errorCode)
  writer.compactNullableString(errorMessage)
  writer.compactString(groupId)
  writer.compactString(groupState)
  writer.int32(groupEpoch)
  writer.int32(assignmentEpoch)
  writer.int8(topology === null ? -1 : 1)
  if (topology !== null) writeStreamsGroupDescribeResponseTopology(writer, topology, version)
  writer.compactArrayLength(members.length)
  for (const item of members) writeStreamsGroupDescribeResponseMember(writer, item, version)
  writer.int32(authorizedOperations)
  if (version === 1) {
    writer.int8(topologyDescription === null ? -1 : 1)
    if (topologyDescription !== null)
      writeStreamsGroupDescribeResponseTopologyDescription(writer, topologyDescription, version)
  } else if (topologyDescription !== null)
    throw new UnsupportedFieldError('StreamsGroupDescribeResponse', 'DescribedGroup.topologyDescription', version)
  if (version === 1) writer.int8(topologyDescriptionStatus)
  else if (topologyDescriptionStatus !== 0)
    throw new UnsupportedFieldError('StreamsGroupDescribeResponse', 'DescribedGroup.topologyDescriptionStatus', version)
  if (version === 1) writer.compactNullableString(assignorName)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopologyDescription(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescription>,
  version: number,
): void {
  const { subtopologies = [], globalStores = [], unknownTags } = value
  writer.compactArrayLength(subtopologies.length)
  for (const item of subtopologies)
    writeStreamsGroupDescribeResponseTopologyDescriptionSubtopology(writer, item, version)
  writer.compactArrayLength(globalStores.length)
  for (const item of globalStores)
    writeStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionGlobalStore>,
  version: number,
): void {
  const { source = {}, processor = {}, unknownTags } = value
  writeStreamsGroupDescribeResponseTopologyDescriptionNode(writer, source, version)
  writeStreamsGroupDescribeResponseTopologyDescriptionNode(writer, processor, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopologyDescriptionSubtopology(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionSubtopology>,
  version: number,
): void {
  const { subtopologyId = '', nodes = [], unknownTags } = value
  writer.compactString(subtopologyId)
  writer.compactArrayLength(nodes.length)
  for (const item of nodes) writeStreamsGroupDescribeResponseTopologyDescriptionNode(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopologyDescriptionNode(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionNode>,
  _version: number,
): void {
  const {
    name = '',
    nodeType = 0,
    sourceTopics = [],
    sinkTopic = null,
    stores = [],
    successors = [],
    unknownTags,
  } = value
  writer.compactString(name)
  writer.int8(nodeType)
  writer.compactArrayLength(sourceTopics.length)
  for (const item of sourceTopics) writer.compactString(item)
  writer.compactNullableString(sinkTopic)
  writer.compactArrayLength(stores.length)
  for (const item of stores) writer.compactString(item)
  writer.compactArrayLength(successors.length)
  for (const item of successors) writer.compactString(item)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseMember(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseMember>,
  version: number,
): void {
  const {
    memberId = '',
    memberEpoch = 0,
    instanceId = null,
    rackId = null,
    clientId = '',
    clientHost = '',
    topologyEpoch = 0,
    processId = '',
    userEndpoint = null,
    clientTags = [],
    taskOffsets = [],
    taskEndOffsets = [],
    assignment = {},
    targetAssignment = {},
    isClassic = false,
    unknownTags,
  } = value
  writer.compactString(memberId)
  writer.int32(memberEpoch)
  writer.compactNullableString(instanceId)
  writer.compactNullableString(rackId)
  writer.compactString(clientId)
  writer.compactString(clientHost)
  writer.int32(topologyEpoch)
  writer.compactString(processId)
  writer.int8(userEndpoint === null ? -1 : 1)
  if (userEndpoint !== null) writeStreamsGroupDescribeResponseEndpoint(writer, userEndpoint, version)
  writer.compactArrayLength(clientTags.length)
  for (const item of clientTags) writeStreamsGroupDescribeResponseKeyValue(writer, item, version)
  writer.compactArrayLength(taskOffsets.length)
  for (const item of taskOffsets) writeStreamsGroupDescribeResponseTaskOffset(writer, item, version)
  writer.compactArrayLength(taskEndOffsets.length)
  for (const item of taskEndOffsets) writeStreamsGroupDescribeResponseTaskOffset(writer, item, version)
  writeStreamsGroupDescribeResponseAssignment(writer, assignment, version)
  writeStreamsGroupDescribeResponseAssignment(writer, targetAssignment, version)
  writer.bool(isClassic)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseAssignment(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseAssignment>,
  version: number,
): void {
  const { activeTasks = [], standbyTasks = [], warmupTasks = [], unknownTags } = value
  writer.compactArrayLength(activeTasks.length)
  for (const item of activeTasks) writeStreamsGroupDescribeResponseTaskIds(writer, item, version)
  writer.compactArrayLength(standbyTasks.length)
  for (const item of standbyTasks) writeStreamsGroupDescribeResponseTaskIds(writer, item, version)
  writer.compactArrayLength(warmupTasks.length)
  for (const item of warmupTasks) writeStreamsGroupDescribeResponseTaskIds(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTaskIds(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTaskIds>,
  _version: number,
): void {
  const { subtopologyId = '', partitions = [], unknownTags } = value
  writer.compactString(subtopologyId)
  writer.compactArrayLength(partitions.length)
  for (const item of partitions) writer.int32(item)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTaskOffset(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTaskOffset>,
  _version: number,
): void {
  const { subtopologyId = '', partition = 0, offset = 0, unknownTags } = value
  writer.compactString(subtopologyId)
  writer.int32(partition)
  writer.int64(offset)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseEndpoint(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseEndpoint>,
  _version: number,
): void {
  const { host = '', port = 0, unknownTags } = value
  writer.compactString(host)
  writer.uint16(port)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopology(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopology>,
  version: number,
): void {
  const { epoch = 0, subtopologies = null, unknownTags } = value
  writer.int32(epoch)
  writer.compactArrayLength(subtopologies?.length ?? -1)
  for (const item of subtopologies ?? []) writeStreamsGroupDescribeResponseSubtopology(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseSubtopology(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseSubtopology>,
  version: number,
): void {
  const {
    subtopologyId = '',
    sourceTopics = [],
    repartitionSinkTopics = [],
    stateChangelogTopics = [],
    repartitionSourceTopics = [],
    unknownTags,
  } = value
  writer.compactString(subtopologyId)
  writer.compactArrayLength(sourceTopics.length)
  for (const item of sourceTopics) writer.compactString(item)
  writer.compactArrayLength(repartitionSinkTopics.length)
  for (const item of repartitionSinkTopics) writer.compactString(item)
  writer.compactArrayLength(stateChangelogTopics.length)
  for (const item of stateChangelogTopics) writeStreamsGroupDescribeResponseTopicInfo(writer, item, version)
  writer.compactArrayLength(repartitionSourceTopics.length)
  for (const item of repartitionSourceTopics) writeStreamsGroupDescribeResponseTopicInfo(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseTopicInfo(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseTopicInfo>,
  version: number,
): void {
  const { name = '', partitions = 0, replicationFactor = 0, topicConfigs = [], unknownTags } = value
  writer.compactString(name)
  writer.int32(partitions)
  writer.int16(replicationFactor)
  writer.compactArrayLength(topicConfigs.length)
  for (const item of topicConfigs) writeStreamsGroupDescribeResponseKeyValue(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupDescribeResponseKeyValue(
  writer: Writer,
  value: MessageInput<StreamsGroupDescribeResponseKeyValue>,
  _version: number,
): void {
  const { key = '', value: valueField = '', unknownTags } = value
  writer.compactString(key)
  writer.compactString(valueField)
  writer.unknownTags(unknownTags)
}

function createStreamsGroupDescribeResponse(
  value: MessageInput<StreamsGroupDescribeResponse> = {},
): StreamsGroupDescribeResponse {
  const { throttleTimeMs = 0, groups = [], unknownTags } = value
  const created: StreamsGroupDescribeResponse = {
    throttleTimeMs,
    groups: groups.map((item) => createStreamsGroupDescribeResponseDescribedGroup(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseDescribedGroup(
  value: MessageInput<StreamsGroupDescribeResponseDescribedGroup> = {},
): StreamsGroupDescribeResponseDescribedGroup {
  const {
    errorCode = 0,
    errorMessage = null,
    groupId = '',
    groupState = '',
    groupEpoch = 0,
    assignmentEpoch = 0,
    topology = null,
    members = [],
    authorizedOperations = -2147483648,
    topologyDescription = null,
    topologyDescriptionStatus = 0,
    assignorName = null,
    unknownTags,
  } = value
  const created: StreamsGroupDescribeResponseDescribedGroup = {
    errorCode,
    errorMessage,
    groupId,
    groupState,
    groupEpoch,
    assignmentEpoch,
    topology: topology === null ? null : createStreamsGroupDescribeResponseTopology(topology),
    members: members.map((item) => createStreamsGroupDescribeResponseMember(item)),
    authorizedOperations,
    topologyDescription:
      topologyDescription === null ? null : createStreamsGroupDescribeResponseTopologyDescription(topologyDescription),
    topologyDescriptionStatus,
    assignorName,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopologyDescription(
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescription> = {},
): StreamsGroupDescribeResponseTopologyDescription {
  const { subtopologies = [], globalStores = [], unknownTags } = value
  const created: StreamsGroupDescribeResponseTopologyDescription = {
    subtopologies: subtopologies.map((item) => createStreamsGroupDescribeResponseTopologyDescriptionSubtopology(item)),
    globalStores: globalStores.map((item) => createStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopologyDescriptionGlobalStore(
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionGlobalStore> = {},
): StreamsGroupDescribeResponseTopologyDescriptionGlobalStore {
  const { source = {}, processor = {}, unknownTags } = value
  const created: StreamsGroupDescribeResponseTopologyDescriptionGlobalStore = {
    source: createStreamsGroupDescribeResponseTopologyDescriptionNode(source),
    processor: createStreamsGroupDescribeResponseTopologyDescriptionNode(processor),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopologyDescriptionSubtopology(
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionSubtopology> = {},
): StreamsGroupDescribeResponseTopologyDescriptionSubtopology {
  const { subtopologyId = '', nodes = [], unknownTags } = value
  const created: StreamsGroupDescribeResponseTopologyDescriptionSubtopology = {
    subtopologyId,
    nodes: nodes.map((item) => createStreamsGroupDescribeResponseTopologyDescriptionNode(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopologyDescriptionNode(
  value: MessageInput<StreamsGroupDescribeResponseTopologyDescriptionNode> = {},
): StreamsGroupDescribeResponseTopologyDescriptionNode {
  const {
    name = '',
    nodeType = 0,
    sourceTopics = [],
    sinkTopic = null,
    stores = [],
    successors = [],
    unknownTags,
  } = value
  const created: StreamsGroupDescribeResponseTopologyDescriptionNode = {
    name,
    nodeType,
    sourceTopics: sourceTopics.slice(),
    sinkTopic,
    stores: stores.slice(),
    successors: successors.slice(),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseMember(
  value: MessageInput<StreamsGroupDescribeResponseMember> = {},
): StreamsGroupDescribeResponseMember {
  const {
    memberId = '',
    memberEpoch = 0,
    instanceId = null,
    rackId = null,
    clientId = '',
    clientHost = '',
    topologyEpoch = 0,
    processId = '',
    userEndpoint = null,
    clientTags = [],
    taskOffsets = [],
    taskEndOffsets = [],
    assignment = {},
    targetAssignment = {},
    isClassic = false,
    unknownTags,
  } = value
  const created: StreamsGroupDescribeResponseMember = {
    memberId,
    memberEpoch,
    instanceId,
    rackId,
    clientId,
    clientHost,
    topologyEpoch,
    processId,
    userEndpoint: userEndpoint === null ? null : createStreamsGroupDescribeResponseEndpoint(userEndpoint),
    clientTags: clientTags.map((item) => createStreamsGroupDescribeResponseKeyValue(item)),
    taskOffsets: taskOffsets.map((item) => createStreamsGroupDescribeResponseTaskOffset(item)),
    taskEndOffsets: taskEndOffsets.map((item) => createStreamsGroupDescribeResponseTaskOffset(item)),
    assignment: createStreamsGroupDescribeResponseAssignment(assignment),
    targetAssignment: createStreamsGroupDescribeResponseAssignment(targetAssignment),
    isClassic,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseAssignment(
  value: MessageInput<StreamsGroupDescribeResponseAssignment> = {},
): StreamsGroupDescribeResponseAssignment {
  const { activeTasks = [], standbyTasks = [], warmupTasks = [], unknownTags } = value
  const created: StreamsGroupDescribeResponseAssignment = {
    activeTasks: activeTasks.map((item) => createStreamsGroupDescribeResponseTaskIds(item)),
    standbyTasks: standbyTasks.map((item) => createStreamsGroupDescribeResponseTaskIds(item)),
    warmupTasks: warmupTasks.map((item) => createStreamsGroupDescribeResponseTaskIds(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTaskIds(
  value: MessageInput<StreamsGroupDescribeResponseTaskIds> = {},
): StreamsGroupDescribeResponseTaskIds {
  const { subtopologyId = '', partitions = [], unknownTags } = value
  const created: StreamsGroupDescribeResponseTaskIds = { subtopologyId, partitions: partitions.slice() }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTaskOffset(
  value: MessageInput<StreamsGroupDescribeResponseTaskOffset> = {},
): StreamsGroupDescribeResponseTaskOffset {
  const { subtopologyId = '', partition = 0, offset = 0, unknownTags } = value
  const created: StreamsGroupDescribeResponseTaskOffset = { subtopologyId, partition, offset }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseEndpoint(
  value: MessageInput<StreamsGroupDescribeResponseEndpoint> = {},
): StreamsGroupDescribeResponseEndpoint {
  const { host = '', port = 0, unknownTags } = value
  const created: StreamsGroupDescribeResponseEndpoint = { host, port }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopology(
  value: MessageInput<StreamsGroupDescribeResponseTopology> = {},
): StreamsGroupDescribeResponseTopology {
  const { epoch = 0, subtopologies = null, unknownTags } = value
  const created: StreamsGroupDescribeResponseTopology = {
    epoch,
    subtopologies: subtopologies?.map((item) => createStreamsGroupDescribeResponseSubtopology(item)) ?? null,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseSubtopology(
  value: MessageInput<StreamsGroupDescribeResponseSubtopology> = {},
): StreamsGroupDescribeResponseSubtopology {
  const {
    subtopologyId = '',
    sourceTopics = [],
    repartitionSinkTopics = [],
    stateChangelogTopics = [],
    repartitionSourceTopics = [],
    unknownTags,
  } = value
  const created: StreamsGroupDescribeResponseSubtopology = {
    subtopologyId,
    sourceTopics: sourceTopics.slice(),
    repartitionSinkTopics: repartitionSinkTopics.slice(),
    stateChangelogTopics: stateChangelogTopics.map((item) => createStreamsGroupDescribeResponseTopicInfo(item)),
    repartitionSourceTopics: repartitionSourceTopics.map((item) => createStreamsGroupDescribeResponseTopicInfo(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseTopicInfo(
  value: MessageInput<StreamsGroupDescribeResponseTopicInfo> = {},
): StreamsGroupDescribeResponseTopicInfo {
  const { name = '', partitions = 0, replicationFactor = 0, topicConfigs = [], unknownTags } = value
  const created: StreamsGroupDescribeResponseTopicInfo = {
    name,
    partitions,
    replicationFactor,
    topicConfigs: topicConfigs.map((item) => createStreamsGroupDescribeResponseKeyValue(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupDescribeResponseKeyValue(
  value: MessageInput<StreamsGroupDescribeResponseKeyValue> = {},
): StreamsGroupDescribeResponseKeyValue {
  const { key = '', value: valueField = '', unknownTags } = value
  const created: StreamsGroupDescribeResponseKeyValue = { key, value: valueField }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Describes the state, the topology and the members of Streams groups. */
export const streamsGroupDescribeApi: ApiSpec<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> = {
  ...streamsGroupDescribeInfo,
  request: streamsGroupDescribeRequest,
  response: streamsGroupDescribeResponse,
}
