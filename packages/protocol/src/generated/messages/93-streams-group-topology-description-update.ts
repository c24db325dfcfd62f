// generated, do not edit, from schema/93-streams-group-topology-description-update.ts

import type { ApiSpec } from '../../api.ts'
import { checkVersion, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import type { Writer } from '../../writer.ts'
import { streamsGroupTopologyDescriptionUpdateInfo } from '../api-table.ts'

/** Stores the sources, processors and sinks of a Streams group, for tools to show. */
export interface StreamsGroupTopologyDescriptionUpdateRequest {
  groupId: string
  memberId: string
  topologyEpoch: number
  topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[]
  globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode
  processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  subtopologyId: string
  nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[]
  unknownTags?: UnknownTag[]
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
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

export const streamsGroupTopologyDescriptionUpdateRequest: MessageCodec<StreamsGroupTopologyDescriptionUpdateRequest> = {
  name: 'StreamsGroupTopologyDescriptionUpdateRequest',
  apiKey: 93,
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readStreamsGroupTopologyDescriptionUpdateRequest,
  write: writeStreamsGroupTopologyDescriptionUpdateRequest,
  create: createStreamsGroupTopologyDescriptionUpdateRequest,
}

function readStreamsGroupTopologyDescriptionUpdateRequest(
  reader: Reader,
  version: number,
): StreamsGroupTopologyDescriptionUpdateRequest {
  checkVersion('StreamsGroupTopologyDescriptionUpdateRequest', version, 0, 0)
  const groupId = reader.compactString()
  const memberId = reader.compactString()
  const topologyEpoch = reader.int32()
  const topologyDescription = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(reader, version)
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupTopologyDescriptionUpdateRequest = { groupId, memberId, topologyEpoch, topologyDescription }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(
  reader: Reader,
  version: number,
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  const subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[] =
    new Array(reader.compactArrayLength(3))
  for (let at = 0; at < subtopologies.length; at++) {
    subtopologies[at] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(reader, version)
  }
  const globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[] =
    new Array(reader.compactArrayLength(15))
  for (let at = 0; at < globalStores.length; at++) {
    globalStores[at] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = { subtopologies, globalStores }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(
  reader: Reader,
  version: number,
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  const source = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version)
  const processor = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version)
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore = { source, processor }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(
  reader: Reader,
  version: number,
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  const subtopologyId = reader.compactString()
  const nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[] =
    new Array(reader.compactArrayLength(7))
  for (let at = 0; at < nodes.length; at++) {
    nodes[at] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology = { subtopologyId, nodes }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(
  reader: Reader,
  _version: number,
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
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
  const value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode =
    { name, nodeType, sourceTopics, sinkTopic, stores, successors }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeStreamsGroupTopologyDescriptionUpdateRequest(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequest>,
  version: number,
): void {
  checkVersion('StreamsGroupTopologyDescriptionUpdateRequest', version, 0, 0)
  const { groupId = '', memberId = '', topologyEpoch = 0, topologyDescription = {}, unknownTags } = value
  writer.compactString(groupId)
  writer.compactString(memberId)
  writer.int32(topologyEpoch)
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(writer, topologyDescription, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription>,
  version: number,
): void {
  const { subtopologies = [], globalStores = [], unknownTags } = value
  writer.compactArrayLength(subtopologies.length)
  for (const item of subtopologies)
    writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(writer, item, version)
  writer.compactArrayLength(globalStores.length)
  for (const item of globalStores)
    writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore>,
  version: number,
): void {
  const { source = {}, processor = {}, unknownTags } = value
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, source, version)
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, processor, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology>,
  version: number,
): void {
  const { subtopologyId = '', nodes = [], unknownTags } = value
  writer.compactString(subtopologyId)
  writer.compactArrayLength(nodes.length)
  for (const item of nodes)
    writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode>,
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

function createStreamsGroupTopologyDescriptionUpdateRequest(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequest> = {},
): StreamsGroupTopologyDescriptionUpdateRequest {
  const { groupId = '', memberId = '', topologyEpoch = 0, topologyDescription = {}, unknownTags } = value
  const created: StreamsGroupTopologyDescriptionUpdateRequest = {
    groupId,
    memberId,
    topologyEpoch,
    topologyDescription: createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(topologyDescription),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription> = {},
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  const { subtopologies = [], globalStores = [], unknownTags } = value
  const created: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = {
    subtopologies:
      subtopologies.map((item) => createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(item)),
    globalStores:
      globalStores.map((item) => createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore> = {},
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  const { source = {}, processor = {}, unknownTags } = value
  const created: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore = {
    source: createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(source),
    processor: createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(processor),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology> = {},
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  const { subtopologyId = '', nodes = [], unknownTags } = value
  const created: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology = {
    subtopologyId,
    nodes: nodes.map((item) => createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode> = {},
): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  const {
    name = '',
    nodeType = 0,
    sourceTopics = [],
    sinkTopic = null,
    stores = [],
    successors = [],
    unknownTags,
  } = value
  const created: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = {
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

/** The response to StreamsGroupTopologyDescriptionUpdate. */
export interface StreamsGroupTopologyDescriptionUpdateResponse {
  throttleTimeMs: number
  /** int16. */
  errorCode: number
  /** Default null. */
  errorMessage: string | null
  unknownTags?: UnknownTag[]
}

export const streamsGroupTopologyDescriptionUpdateResponse: MessageCodec<StreamsGroupTopologyDescriptionUpdateResponse> = {
  name: 'StreamsGroupTopologyDescriptionUpdateResponse',
  apiKey: 93,
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readStreamsGroupTopologyDescriptionUpdateResponse,
  write: writeStreamsGroupTopologyDescriptionUpdateResponse,
  create: createStreamsGroupTopologyDescriptionUpdateResponse,
}

function readStreamsGroupTopologyDescriptionUpdateResponse(
  reader: Reader,
  version: number,
): StreamsGroupTopologyDescriptionUpdateResponse {
  checkVersion('StreamsGroupTopologyDescriptionUpdateResponse', version, 0, 0)
  const throttleTimeMs = reader.int32()
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const unknownTags = reader.unknownTags()
  const value: StreamsGroupTopologyDescriptionUpdateResponse = { throttleTimeMs, errorCode, errorMessage }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeStreamsGroupTopologyDescriptionUpdateResponse(
  writer: Writer,
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateResponse>,
  version: number,
): void {
  checkVersion('StreamsGroupTopologyDescriptionUpdateResponse', version, 0, 0)
  const { throttleTimeMs = 0, errorCode = 0, errorMessage = null, unknownTags } = value
  writer.int32(throttleTimeMs)
  writer.int16(errorCode)
  writer.compactNullableString(errorMessage)
  writer.unknownTags(unknownTags)
}

function createStreamsGroupTopologyDescriptionUpdateResponse(
  value: MessageInput<StreamsGroupTopologyDescriptionUpdateResponse> = {},
): StreamsGroupTopologyDescriptionUpdateResponse {
  const { throttleTimeMs = 0, errorCode = 0, errorMessage = null, unknownTags } = value
  const created: StreamsGroupTopologyDescriptionUpdateResponse = { throttleTimeMs, errorCode, errorMessage }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Stores the sources, processors and sinks of a Streams group, for tools to show. */
export const streamsGroupTopologyDescriptionUpdateApi: ApiSpec<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse> = {
  ...streamsGroupTopologyDescriptionUpdateInfo,
  request: streamsGroupTopologyDescriptionUpdateRequest,
  response: streamsGroupTopologyDescriptionUpdateResponse,
}
