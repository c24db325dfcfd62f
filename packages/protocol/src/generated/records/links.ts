// generated, do not edit, from schema/records/links.ts

import { checkVersion, rejectTag, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import { ZERO_UUID, type Uuid } from '../../uuid.ts'
import type { Writer } from '../../writer.ts'

/** Ottla only, in an AllocateProducerIds request: a broker changes the stored state of a cluster link. */
export interface LinkChange {
  action: string
  name: string
  bootstrapServers: string
  sourceClusterId: string
  topicNames: string[]
  /** Default null. */
  topicPattern: string | null
  groupPattern: string
  syncsAcls: boolean
  syncsSchemas: boolean
  /** int64. */
  throttleBytesPerSecond: number
  /** Tag 0. Default null. */
  excludePattern: string | null
  closesLink: boolean
  /** Default -1. int64. */
  producerIdMax: number
  sourceTopics: LinkChangeSourceTopic[]
  steps: LinkChangeTopicStep[]
  addedAcls: LinkChangeSourceAcl[]
  removedAclIds: Uuid[]
  unknownTags?: UnknownTag[]
}

export interface LinkChangeSourceAcl {
  /** int8. */
  resourceType: number
  resourceName: string
  /** int8. */
  resourcePatternType: number
  principal: string
  host: string
  /** int8. */
  operation: number
  /** int8. */
  permissionType: number
  unknownTags?: UnknownTag[]
}

export interface LinkChangeTopicStep {
  topicId: Uuid
  state: string
  /** Default null. */
  cause: string | null
  /** int64. */
  missingCount: number
  /** Default -1. int64. */
  leaderEpochSum: number
  unknownTags?: UnknownTag[]
}

export interface LinkChangeSourceTopic {
  name: string
  sourceTopicId: Uuid
  partitionCount: number
  /** int16. */
  replicationFactor: number
  configs: LinkChangeSourceSetting[]
  unknownTags?: UnknownTag[]
}

export interface LinkChangeSourceSetting {
  name: string
  /** Default null. */
  value: string | null
  unknownTags?: UnknownTag[]
}

export const linkChange: MessageCodec<LinkChange> = {
  name: 'LinkChange',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkChange,
  write: writeLinkChange,
  create: createLinkChange,
}

function readLinkChange(reader: Reader, version: number): LinkChange {
  checkVersion('LinkChange', version, 0, 0)
  const action = reader.compactString()
  const name = reader.compactString()
  const bootstrapServers = reader.compactString()
  const sourceClusterId = reader.compactString()
  const topicNames: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < topicNames.length; at++) {
    topicNames[at] = reader.compactString()
  }
  const topicPattern = reader.compactNullableString()
  const groupPattern = reader.compactString()
  const syncsAcls = reader.bool()
  const syncsSchemas = reader.bool()
  const throttleBytesPerSecond = reader.int64()
  const closesLink = reader.bool()
  const producerIdMax = reader.int64()
  const sourceTopics: LinkChangeSourceTopic[] = new Array(reader.compactArrayLength(25))
  for (let at = 0; at < sourceTopics.length; at++) {
    sourceTopics[at] = readLinkChangeSourceTopic(reader, version)
  }
  const steps: LinkChangeTopicStep[] = new Array(reader.compactArrayLength(35))
  for (let at = 0; at < steps.length; at++) {
    steps[at] = readLinkChangeTopicStep(reader, version)
  }
  const addedAcls: LinkChangeSourceAcl[] = new Array(reader.compactArrayLength(8))
  for (let at = 0; at < addedAcls.length; at++) {
    addedAcls[at] = readLinkChangeSourceAcl(reader, version)
  }
  const removedAclIds: Uuid[] = new Array(reader.compactArrayLength(16))
  for (let at = 0; at < removedAclIds.length; at++) {
    removedAclIds[at] = reader.uuid()
  }
  let excludePattern: string | null = null
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      excludePattern = reader.compactNullableString()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: LinkChange = {
    action,
    name,
    bootstrapServers,
    sourceClusterId,
    topicNames,
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    excludePattern,
    closesLink,
    producerIdMax,
    sourceTopics,
    steps,
    addedAcls,
    removedAclIds,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkChangeSourceAcl(reader: Reader, _version: number): LinkChangeSourceAcl {
  const resourceType = reader.int8()
  const resourceName = reader.compactString()
  const resourcePatternType = reader.int8()
  const principal = reader.compactString()
  const host = reader.compactString()
  const operation = reader.int8()
  const permissionType = reader.int8()
  const unknownTags = reader.unknownTags()
  const value: LinkChangeSourceAcl = {
    resourceType,
    resourceName,
    resourcePatternType,
    principal,
    host,
    operation,
    permissionType,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkChangeTopicStep(reader: Reader, _version: number): LinkChangeTopicStep {
  const topicId = reader.uuid()
  const state = reader.compactString()
  const cause = reader.compactNullableString()
  const missingCount = reader.int64()
  const leaderEpochSum = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: LinkChangeTopicStep = { topicId, state, cause, missingCount, leaderEpochSum }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkChangeSourceTopic(reader: Reader, version: number): LinkChangeSourceTopic {
  const name = reader.compactString()
  const sourceTopicId = reader.uuid()
  const partitionCount = reader.int32()
  const replicationFactor = reader.int16()
  const configs: LinkChangeSourceSetting[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < configs.length; at++) {
    configs[at] = readLinkChangeSourceSetting(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LinkChangeSourceTopic = { name, sourceTopicId, partitionCount, replicationFactor, configs }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkChangeSourceSetting(reader: Reader, _version: number): LinkChangeSourceSetting {
  const name = reader.compactString()
  const valueField = reader.compactNullableString()
  const unknownTags = reader.unknownTags()
  const value: LinkChangeSourceSetting = { name, value: valueField }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkChange(writer: Writer, value: MessageInput<LinkChange>, version: number): void {
  checkVersion('LinkChange', version, 0, 0)
  const {
    action = '',
    name = '',
    bootstrapServers = '',
    sourceClusterId = '',
    topicNames = [],
    topicPattern = null,
    groupPattern = '',
    syncsAcls = false,
    syncsSchemas = false,
    throttleBytesPerSecond = 0,
    excludePattern = null,
    closesLink = false,
    producerIdMax = -1,
    sourceTopics = [],
    steps = [],
    addedAcls = [],
    removedAclIds = [],
    unknownTags,
  } = value
  writer.compactString(action)
  writer.compactString(name)
  writer.compactString(bootstrapServers)
  writer.compactString(sourceClusterId)
  writer.compactArrayLength(topicNames.length)
  for (const item of topicNames) writer.compactString(item)
  writer.compactNullableString(topicPattern)
  writer.compactString(groupPattern)
  writer.bool(syncsAcls)
  writer.bool(syncsSchemas)
  writer.int64(throttleBytesPerSecond)
  writer.bool(closesLink)
  writer.int64(producerIdMax)
  writer.compactArrayLength(sourceTopics.length)
  for (const item of sourceTopics) writeLinkChangeSourceTopic(writer, item, version)
  writer.compactArrayLength(steps.length)
  for (const item of steps) writeLinkChangeTopicStep(writer, item, version)
  writer.compactArrayLength(addedAcls.length)
  for (const item of addedAcls) writeLinkChangeSourceAcl(writer, item, version)
  writer.compactArrayLength(removedAclIds.length)
  for (const item of removedAclIds) writer.uuid(item)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasExcludePattern = excludePattern !== null
  if (hasExcludePattern) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'LinkChange', version)
  writer.unsignedVarint(tagCount)
  if (hasExcludePattern) {
    const mark = writer.beginTag(0)
    writer.compactNullableString(excludePattern)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function writeLinkChangeSourceAcl(writer: Writer, value: MessageInput<LinkChangeSourceAcl>, _version: number): void {
  const {
    resourceType = 0,
    resourceName = '',
    resourcePatternType = 0,
    principal = '',
    host = '',
    operation = 0,
    permissionType = 0,
    unknownTags,
  } = value
  writer.int8(resourceType)
  writer.compactString(resourceName)
  writer.int8(resourcePatternType)
  writer.compactString(principal)
  writer.compactString(host)
  writer.int8(operation)
  writer.int8(permissionType)
  writer.unknownTags(unknownTags)
}

function writeLinkChangeTopicStep(writer: Writer, value: MessageInput<LinkChangeTopicStep>, _version: number): void {
  const {
    topicId = ZERO_UUID,
    state = '',
    cause = null,
    missingCount = 0,
    leaderEpochSum = -1,
    unknownTags,
  } = value
  writer.uuid(topicId)
  writer.compactString(state)
  writer.compactNullableString(cause)
  writer.int64(missingCount)
  writer.int64(leaderEpochSum)
  writer.unknownTags(unknownTags)
}

function writeLinkChangeSourceTopic(writer: Writer, value: MessageInput<LinkChangeSourceTopic>, version: number): void {
  const {
    name = '',
    sourceTopicId = ZERO_UUID,
    partitionCount = 0,
    replicationFactor = 0,
    configs = [],
    unknownTags,
  } = value
  writer.compactString(name)
  writer.uuid(sourceTopicId)
  writer.int32(partitionCount)
  writer.int16(replicationFactor)
  writer.compactArrayLength(configs.length)
  for (const item of configs) writeLinkChangeSourceSetting(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLinkChangeSourceSetting(
  writer: Writer,
  value: MessageInput<LinkChangeSourceSetting>,
  _version: number,
): void {
  const { name = '', value: valueField = null, unknownTags } = value
  writer.compactString(name)
  writer.compactNullableString(valueField)
  writer.unknownTags(unknownTags)
}

function createLinkChange(value: MessageInput<LinkChange> = {}): LinkChange {
  const {
    action = '',
    name = '',
    bootstrapServers = '',
    sourceClusterId = '',
    topicNames = [],
    topicPattern = null,
    groupPattern = '',
    syncsAcls = false,
    syncsSchemas = false,
    throttleBytesPerSecond = 0,
    excludePattern = null,
    closesLink = false,
    producerIdMax = -1,
    sourceTopics = [],
    steps = [],
    addedAcls = [],
    removedAclIds = [],
    unknownTags,
  } = value
  const created: LinkChange = {
    action,
    name,
    bootstrapServers,
    sourceClusterId,
    topicNames: topicNames.slice(),
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    excludePattern,
    closesLink,
    producerIdMax,
    sourceTopics: sourceTopics.map((item) => createLinkChangeSourceTopic(item)),
    steps: steps.map((item) => createLinkChangeTopicStep(item)),
    addedAcls: addedAcls.map((item) => createLinkChangeSourceAcl(item)),
    removedAclIds: removedAclIds.slice(),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkChangeSourceAcl(value: MessageInput<LinkChangeSourceAcl> = {}): LinkChangeSourceAcl {
  const {
    resourceType = 0,
    resourceName = '',
    resourcePatternType = 0,
    principal = '',
    host = '',
    operation = 0,
    permissionType = 0,
    unknownTags,
  } = value
  const created: LinkChangeSourceAcl = {
    resourceType,
    resourceName,
    resourcePatternType,
    principal,
    host,
    operation,
    permissionType,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkChangeTopicStep(value: MessageInput<LinkChangeTopicStep> = {}): LinkChangeTopicStep {
  const {
    topicId = ZERO_UUID,
    state = '',
    cause = null,
    missingCount = 0,
    leaderEpochSum = -1,
    unknownTags,
  } = value
  const created: LinkChangeTopicStep = { topicId, state, cause, missingCount, leaderEpochSum }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkChangeSourceTopic(value: MessageInput<LinkChangeSourceTopic> = {}): LinkChangeSourceTopic {
  const {
    name = '',
    sourceTopicId = ZERO_UUID,
    partitionCount = 0,
    replicationFactor = 0,
    configs = [],
    unknownTags,
  } = value
  const created: LinkChangeSourceTopic = {
    name,
    sourceTopicId,
    partitionCount,
    replicationFactor,
    configs: configs.map((item) => createLinkChangeSourceSetting(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkChangeSourceSetting(value: MessageInput<LinkChangeSourceSetting> = {}): LinkChangeSourceSetting {
  const { name = '', value: valueField = null, unknownTags } = value
  const created: LinkChangeSourceSetting = { name, value: valueField }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an AllocateProducerIds response: the outcome of a LinkChange. */
export interface LinkChangeResult {
  /** int16. */
  errorCode: number
  /** Default null. */
  errorMessage: string | null
  problems: string[]
  /** int64. */
  metadataOffset: number
  unknownTags?: UnknownTag[]
}

export const linkChangeResult: MessageCodec<LinkChangeResult> = {
  name: 'LinkChangeResult',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkChangeResult,
  write: writeLinkChangeResult,
  create: createLinkChangeResult,
}

function readLinkChangeResult(reader: Reader, version: number): LinkChangeResult {
  checkVersion('LinkChangeResult', version, 0, 0)
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const problems: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < problems.length; at++) {
    problems[at] = reader.compactString()
  }
  const metadataOffset = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: LinkChangeResult = { errorCode, errorMessage, problems, metadataOffset }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkChangeResult(writer: Writer, value: MessageInput<LinkChangeResult>, version: number): void {
  checkVersion('LinkChangeResult', version, 0, 0)
  const { errorCode = 0, errorMessage = null, problems = [], metadataOffset = 0, unknownTags } = value
  writer.int16(errorCode)
  writer.compactNullableString(errorMessage)
  writer.compactArrayLength(problems.length)
  for (const item of problems) writer.compactString(item)
  writer.int64(metadataOffset)
  writer.unknownTags(unknownTags)
}

function createLinkChangeResult(value: MessageInput<LinkChangeResult> = {}): LinkChangeResult {
  const { errorCode = 0, errorMessage = null, problems = [], metadataOffset = 0, unknownTags } = value
  const created: LinkChangeResult = { errorCode, errorMessage, problems: problems.slice(), metadataOffset }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an AlterPartitionReassignments request: changes a cluster link. */
export interface LinkCommand {
  action: string
  name: string
  /** Default null. */
  source: string | null
  /** Default null. */
  topics: string[] | null
  /** Default null. */
  topicPattern: string | null
  /** Default null. */
  groupPattern: string | null
  /** Default -1. int8. */
  syncsAcls: number
  /** Default -1. int8. */
  syncsSchemas: number
  /** Default -1. int64. */
  throttleBytesPerSecond: number
  stillMs: number
  waitMs: number
  /** Tag 0. Default null. */
  excludePattern: string | null
  unknownTags?: UnknownTag[]
}

export const linkCommand: MessageCodec<LinkCommand> = {
  name: 'LinkCommand',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkCommand,
  write: writeLinkCommand,
  create: createLinkCommand,
}

function readLinkCommand(reader: Reader, version: number): LinkCommand {
  checkVersion('LinkCommand', version, 0, 0)
  const action = reader.compactString()
  const name = reader.compactString()
  const source = reader.compactNullableString()
  let topics: string[] | null = []
  let topicsCount = reader.compactNullableArrayLength(1)
  topics = topicsCount < 0 ? null : []
  for (; topicsCount > 0; topicsCount--) {
    topics!.push(reader.compactString())
  }
  const topicPattern = reader.compactNullableString()
  const groupPattern = reader.compactNullableString()
  const syncsAcls = reader.int8()
  const syncsSchemas = reader.int8()
  const throttleBytesPerSecond = reader.int64()
  const stillMs = reader.int32()
  const waitMs = reader.int32()
  let excludePattern: string | null = null
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      excludePattern = reader.compactNullableString()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: LinkCommand = {
    action,
    name,
    source,
    topics,
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    stillMs,
    waitMs,
    excludePattern,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkCommand(writer: Writer, value: MessageInput<LinkCommand>, version: number): void {
  checkVersion('LinkCommand', version, 0, 0)
  const {
    action = '',
    name = '',
    source = null,
    topics = null,
    topicPattern = null,
    groupPattern = null,
    syncsAcls = -1,
    syncsSchemas = -1,
    throttleBytesPerSecond = -1,
    stillMs = 0,
    waitMs = 0,
    excludePattern = null,
    unknownTags,
  } = value
  writer.compactString(action)
  writer.compactString(name)
  writer.compactNullableString(source)
  writer.compactArrayLength(topics?.length ?? -1)
  for (const item of topics ?? []) writer.compactString(item)
  writer.compactNullableString(topicPattern)
  writer.compactNullableString(groupPattern)
  writer.int8(syncsAcls)
  writer.int8(syncsSchemas)
  writer.int64(throttleBytesPerSecond)
  writer.int32(stillMs)
  writer.int32(waitMs)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasExcludePattern = excludePattern !== null
  if (hasExcludePattern) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'LinkCommand', version)
  writer.unsignedVarint(tagCount)
  if (hasExcludePattern) {
    const mark = writer.beginTag(0)
    writer.compactNullableString(excludePattern)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function createLinkCommand(value: MessageInput<LinkCommand> = {}): LinkCommand {
  const {
    action = '',
    name = '',
    source = null,
    topics = null,
    topicPattern = null,
    groupPattern = null,
    syncsAcls = -1,
    syncsSchemas = -1,
    throttleBytesPerSecond = -1,
    stillMs = 0,
    waitMs = 0,
    excludePattern = null,
    unknownTags,
  } = value
  const created: LinkCommand = {
    action,
    name,
    source,
    topics: topics === null ? null : topics.slice(),
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    stillMs,
    waitMs,
    excludePattern,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an OffsetCommitValue: a cluster link has copied this offset, and may lower it. */
export interface LinkOffset {
  unknownTags?: UnknownTag[]
}

export const linkOffset: MessageCodec<LinkOffset> = {
  name: 'LinkOffset',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkOffset,
  write: writeLinkOffset,
  create: createLinkOffset,
}

function readLinkOffset(reader: Reader, version: number): LinkOffset {
  checkVersion('LinkOffset', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: LinkOffset = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkOffset(writer: Writer, value: MessageInput<LinkOffset>, version: number): void {
  checkVersion('LinkOffset', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createLinkOffset(value: MessageInput<LinkOffset> = {}): LinkOffset {
  const { unknownTags } = value
  const created: LinkOffset = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeLogDirs request: the link coordinator asks for progress, or passes on group offsets. */
export interface LinkPeerQuery {
  link: string
  /** int64. */
  metadataOffset: number
  groups: LinkPeerQueryCopiedGroup[]
  /** Tag 0. */
  shareGroups: LinkPeerQueryCopiedGroup[]
  unknownTags?: UnknownTag[]
}

export interface LinkPeerQueryCopiedGroup {
  groupId: string
  topics: LinkPeerQueryCopiedGroupTopic[]
  unknownTags?: UnknownTag[]
}

export interface LinkPeerQueryCopiedGroupTopic {
  topicId: Uuid
  state: string
  partitions: LinkPeerQueryCopiedOffset[]
  unknownTags?: UnknownTag[]
}

export interface LinkPeerQueryCopiedOffset {
  partitionIndex: number
  /** int64. */
  committedOffset: number
  committedMetadata: string
  unknownTags?: UnknownTag[]
}

export const linkPeerQuery: MessageCodec<LinkPeerQuery> = {
  name: 'LinkPeerQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkPeerQuery,
  write: writeLinkPeerQuery,
  create: createLinkPeerQuery,
}

function readLinkPeerQuery(reader: Reader, version: number): LinkPeerQuery {
  checkVersion('LinkPeerQuery', version, 0, 0)
  const link = reader.compactString()
  const metadataOffset = reader.int64()
  const groups: LinkPeerQueryCopiedGroup[] = new Array(reader.compactArrayLength(3))
  for (let at = 0; at < groups.length; at++) {
    groups[at] = readLinkPeerQueryCopiedGroup(reader, version)
  }
  let shareGroups: LinkPeerQueryCopiedGroup[] = []
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      shareGroups = new Array(reader.compactArrayLength(3))
      for (let at = 0; at < shareGroups.length; at++) {
        shareGroups[at] = readLinkPeerQueryCopiedGroup(reader, version)
      }
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: LinkPeerQuery = { link, metadataOffset, groups, shareGroups }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkPeerQueryCopiedGroup(reader: Reader, version: number): LinkPeerQueryCopiedGroup {
  const groupId = reader.compactString()
  const topics: LinkPeerQueryCopiedGroupTopic[] = new Array(reader.compactArrayLength(19))
  for (let at = 0; at < topics.length; at++) {
    topics[at] = readLinkPeerQueryCopiedGroupTopic(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LinkPeerQueryCopiedGroup = { groupId, topics }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkPeerQueryCopiedGroupTopic(reader: Reader, version: number): LinkPeerQueryCopiedGroupTopic {
  const topicId = reader.uuid()
  const state = reader.compactString()
  const partitions: LinkPeerQueryCopiedOffset[] = new Array(reader.compactArrayLength(14))
  for (let at = 0; at < partitions.length; at++) {
    partitions[at] = readLinkPeerQueryCopiedOffset(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LinkPeerQueryCopiedGroupTopic = { topicId, state, partitions }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkPeerQueryCopiedOffset(reader: Reader, _version: number): LinkPeerQueryCopiedOffset {
  const partitionIndex = reader.int32()
  const committedOffset = reader.int64()
  const committedMetadata = reader.compactString()
  const unknownTags = reader.unknownTags()
  const value: LinkPeerQueryCopiedOffset = { partitionIndex, committedOffset, committedMetadata }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkPeerQuery(writer: Writer, value: MessageInput<LinkPeerQuery>, version: number): void {
  checkVersion('LinkPeerQuery', version, 0, 0)
  const { link = '', metadataOffset = 0, groups = [], shareGroups = [], unknownTags } = value
  writer.compactString(link)
  writer.int64(metadataOffset)
  writer.compactArrayLength(groups.length)
  for (const item of groups) writeLinkPeerQueryCopiedGroup(writer, item, version)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasShareGroups = shareGroups.length > 0
  if (hasShareGroups) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'LinkPeerQuery', version)
  writer.unsignedVarint(tagCount)
  if (hasShareGroups) {
    const mark = writer.beginTag(0)
    writer.compactArrayLength(shareGroups.length)
    for (const item of shareGroups) writeLinkPeerQueryCopiedGroup(writer, item, version)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function writeLinkPeerQueryCopiedGroup(
  writer: Writer,
  value: MessageInput<LinkPeerQueryCopiedGroup>,
  version: number,
): void {
  const { groupId = '', topics = [], unknownTags } = value
  writer.compactString(groupId)
  writer.compactArrayLength(topics.length)
  for (const item of topics) writeLinkPeerQueryCopiedGroupTopic(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLinkPeerQueryCopiedGroupTopic(
  writer: Writer,
  value: MessageInput<LinkPeerQueryCopiedGroupTopic>,
  version: number,
): void {
  const { topicId = ZERO_UUID, state = '', partitions = [], unknownTags } = value
  writer.uuid(topicId)
  writer.compactString(state)
  writer.compactArrayLength(partitions.length)
  for (const item of partitions) writeLinkPeerQueryCopiedOffset(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLinkPeerQueryCopiedOffset(
  writer: Writer,
  value: MessageInput<LinkPeerQueryCopiedOffset>,
  _version: number,
): void {
  const { partitionIndex = 0, committedOffset = 0, committedMetadata = '', unknownTags } = value
  writer.int32(partitionIndex)
  writer.int64(committedOffset)
  writer.compactString(committedMetadata)
  writer.unknownTags(unknownTags)
}

function createLinkPeerQuery(value: MessageInput<LinkPeerQuery> = {}): LinkPeerQuery {
  const { link = '', metadataOffset = 0, groups = [], shareGroups = [], unknownTags } = value
  const created: LinkPeerQuery = {
    link,
    metadataOffset,
    groups: groups.map((item) => createLinkPeerQueryCopiedGroup(item)),
    shareGroups: shareGroups.map((item) => createLinkPeerQueryCopiedGroup(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkPeerQueryCopiedGroup(value: MessageInput<LinkPeerQueryCopiedGroup> = {}): LinkPeerQueryCopiedGroup {
  const { groupId = '', topics = [], unknownTags } = value
  const created: LinkPeerQueryCopiedGroup = {
    groupId,
    topics: topics.map((item) => createLinkPeerQueryCopiedGroupTopic(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkPeerQueryCopiedGroupTopic(
  value: MessageInput<LinkPeerQueryCopiedGroupTopic> = {},
): LinkPeerQueryCopiedGroupTopic {
  const { topicId = ZERO_UUID, state = '', partitions = [], unknownTags } = value
  const created: LinkPeerQueryCopiedGroupTopic = {
    topicId,
    state,
    partitions: partitions.map((item) => createLinkPeerQueryCopiedOffset(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkPeerQueryCopiedOffset(
  value: MessageInput<LinkPeerQueryCopiedOffset> = {},
): LinkPeerQueryCopiedOffset {
  const { partitionIndex = 0, committedOffset = 0, committedMetadata = '', unknownTags } = value
  const created: LinkPeerQueryCopiedOffset = { partitionIndex, committedOffset, committedMetadata }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeLogDirs response: the outcome for each group, or else the linked partitions. */
export interface LinkPeerReport {
  groups: LinkPeerReportCopiedGroupResult[]
  partitions: LinkPeerReportLinkedPartition[]
  unknownTags?: UnknownTag[]
}

export interface LinkPeerReportLinkedPartition {
  topicId: Uuid
  partition: number
  leaderEpoch: number
  /** int64. */
  copiedOffset: number
  /** int64. */
  sourceEndOffset: number
  isVerified: boolean
  isSealed: boolean
  hasAborted: boolean
  /** int64. */
  producerIdMax: number
  /** Default null. */
  problem: string | null
  unknownTags?: UnknownTag[]
}

export interface LinkPeerReportCopiedGroupResult {
  /** int16. */
  errorCode: number
  isAhead: boolean
  unknownTags?: UnknownTag[]
}

export const linkPeerReport: MessageCodec<LinkPeerReport> = {
  name: 'LinkPeerReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkPeerReport,
  write: writeLinkPeerReport,
  create: createLinkPeerReport,
}

function readLinkPeerReport(reader: Reader, version: number): LinkPeerReport {
  checkVersion('LinkPeerReport', version, 0, 0)
  const groups: LinkPeerReportCopiedGroupResult[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < groups.length; at++) {
    groups[at] = readLinkPeerReportCopiedGroupResult(reader, version)
  }
  const partitions: LinkPeerReportLinkedPartition[] = new Array(reader.compactArrayLength(53))
  for (let at = 0; at < partitions.length; at++) {
    partitions[at] = readLinkPeerReportLinkedPartition(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LinkPeerReport = { groups, partitions }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkPeerReportLinkedPartition(reader: Reader, _version: number): LinkPeerReportLinkedPartition {
  const topicId = reader.uuid()
  const partition = reader.int32()
  const leaderEpoch = reader.int32()
  const copiedOffset = reader.int64()
  const sourceEndOffset = reader.int64()
  const isVerified = reader.bool()
  const isSealed = reader.bool()
  const hasAborted = reader.bool()
  const producerIdMax = reader.int64()
  const problem = reader.compactNullableString()
  const unknownTags = reader.unknownTags()
  const value: LinkPeerReportLinkedPartition = {
    topicId,
    partition,
    leaderEpoch,
    copiedOffset,
    sourceEndOffset,
    isVerified,
    isSealed,
    hasAborted,
    producerIdMax,
    problem,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkPeerReportCopiedGroupResult(reader: Reader, _version: number): LinkPeerReportCopiedGroupResult {
  const errorCode = reader.int16()
  const isAhead = reader.bool()
  const unknownTags = reader.unknownTags()
  const value: LinkPeerReportCopiedGroupResult = { errorCode, isAhead }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkPeerReport(writer: Writer, value: MessageInput<LinkPeerReport>, version: number): void {
  checkVersion('LinkPeerReport', version, 0, 0)
  const { groups = [], partitions = [], unknownTags } = value
  writer.compactArrayLength(groups.length)
  for (const item of groups) writeLinkPeerReportCopiedGroupResult(writer, item, version)
  writer.compactArrayLength(partitions.length)
  for (const item of partitions) writeLinkPeerReportLinkedPartition(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLinkPeerReportLinkedPartition(
  writer: Writer,
  value: MessageInput<LinkPeerReportLinkedPartition>,
  _version: number,
): void {
  const {
    topicId = ZERO_UUID,
    partition = 0,
    leaderEpoch = 0,
    copiedOffset = 0,
    sourceEndOffset = 0,
    isVerified = false,
    isSealed = false,
    hasAborted = false,
    producerIdMax = 0,
    problem = null,
    unknownTags,
  } = value
  writer.uuid(topicId)
  writer.int32(partition)
  writer.int32(leaderEpoch)
  writer.int64(copiedOffset)
  writer.int64(sourceEndOffset)
  writer.bool(isVerified)
  writer.bool(isSealed)
  writer.bool(hasAborted)
  writer.int64(producerIdMax)
  writer.compactNullableString(problem)
  writer.unknownTags(unknownTags)
}

function writeLinkPeerReportCopiedGroupResult(
  writer: Writer,
  value: MessageInput<LinkPeerReportCopiedGroupResult>,
  _version: number,
): void {
  const { errorCode = 0, isAhead = false, unknownTags } = value
  writer.int16(errorCode)
  writer.bool(isAhead)
  writer.unknownTags(unknownTags)
}

function createLinkPeerReport(value: MessageInput<LinkPeerReport> = {}): LinkPeerReport {
  const { groups = [], partitions = [], unknownTags } = value
  const created: LinkPeerReport = {
    groups: groups.map((item) => createLinkPeerReportCopiedGroupResult(item)),
    partitions: partitions.map((item) => createLinkPeerReportLinkedPartition(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkPeerReportLinkedPartition(
  value: MessageInput<LinkPeerReportLinkedPartition> = {},
): LinkPeerReportLinkedPartition {
  const {
    topicId = ZERO_UUID,
    partition = 0,
    leaderEpoch = 0,
    copiedOffset = 0,
    sourceEndOffset = 0,
    isVerified = false,
    isSealed = false,
    hasAborted = false,
    producerIdMax = 0,
    problem = null,
    unknownTags,
  } = value
  const created: LinkPeerReportLinkedPartition = {
    topicId,
    partition,
    leaderEpoch,
    copiedOffset,
    sourceEndOffset,
    isVerified,
    isSealed,
    hasAborted,
    producerIdMax,
    problem,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkPeerReportCopiedGroupResult(
  value: MessageInput<LinkPeerReportCopiedGroupResult> = {},
): LinkPeerReportCopiedGroupResult {
  const { errorCode = 0, isAhead = false, unknownTags } = value
  const created: LinkPeerReportCopiedGroupResult = { errorCode, isAhead }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a ListPartitionReassignments request: asks for the state of one cluster link, or of all. */
export interface LinkQuery {
  /** Default null. */
  name: string | null
  unknownTags?: UnknownTag[]
}

export const linkQuery: MessageCodec<LinkQuery> = {
  name: 'LinkQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkQuery,
  write: writeLinkQuery,
  create: createLinkQuery,
}

function readLinkQuery(reader: Reader, version: number): LinkQuery {
  checkVersion('LinkQuery', version, 0, 0)
  const name = reader.compactNullableString()
  const unknownTags = reader.unknownTags()
  const value: LinkQuery = { name }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkQuery(writer: Writer, value: MessageInput<LinkQuery>, version: number): void {
  checkVersion('LinkQuery', version, 0, 0)
  const { name = null, unknownTags } = value
  writer.compactNullableString(name)
  writer.unknownTags(unknownTags)
}

function createLinkQuery(value: MessageInput<LinkQuery> = {}): LinkQuery {
  const { name = null, unknownTags } = value
  const created: LinkQuery = { name }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in Metadata: asks whether a requested topic is a read-only copy. The response has it if one is. */
export interface LinkReadOnly {
  unknownTags?: UnknownTag[]
}

export const linkReadOnly: MessageCodec<LinkReadOnly> = {
  name: 'LinkReadOnly',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkReadOnly,
  write: writeLinkReadOnly,
  create: createLinkReadOnly,
}

function readLinkReadOnly(reader: Reader, version: number): LinkReadOnly {
  checkVersion('LinkReadOnly', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: LinkReadOnly = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkReadOnly(writer: Writer, value: MessageInput<LinkReadOnly>, version: number): void {
  checkVersion('LinkReadOnly', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createLinkReadOnly(value: MessageInput<LinkReadOnly> = {}): LinkReadOnly {
  const { unknownTags } = value
  const created: LinkReadOnly = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only: the response to a LinkCommand or LinkQuery. */
export interface LinkReport {
  /** int16. */
  errorCode: number
  /** Default null. */
  errorMessage: string | null
  /** Default -1. */
  coordinatorId: number
  obstacles: string[]
  links: LinkReportReportedLink[]
  unknownTags?: UnknownTag[]
}

export interface LinkReportReportedLink {
  name: string
  bootstrapServers: string
  sourceClusterId: string
  topicNames: string[]
  /** Default null. */
  topicPattern: string | null
  groupPattern: string
  syncsAcls: boolean
  syncsSchemas: boolean
  /** int64. */
  throttleBytesPerSecond: number
  /** Tag 0. Default null. */
  excludePattern: string | null
  isClosed: boolean
  isSourceReachable: boolean
  /** int64. */
  syncedMs: number
  problems: string[]
  notes: string[]
  topics: LinkReportReportedLinkTopic[]
  groups: LinkReportReportedLinkGroup[]
  unknownTags?: UnknownTag[]
}

export interface LinkReportReportedLinkGroup {
  groupId: string
  state: string
  isActiveOnSource: boolean
  /** int64. */
  lag: number
  unknownTags?: UnknownTag[]
}

export interface LinkReportReportedLinkTopic {
  name: string
  state: string
  /** Default null. */
  cause: string | null
  /** int64. */
  lag: number
  partitions: LinkReportReportedLinkPartition[]
  /** Tag 0. Default null. */
  warning: string | null
  unknownTags?: UnknownTag[]
}

export interface LinkReportReportedLinkPartition {
  partition: number
  /** int64. */
  copiedOffset: number
  /** int64. */
  sourceEndOffset: number
  unknownTags?: UnknownTag[]
}

export const linkReport: MessageCodec<LinkReport> = {
  name: 'LinkReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkReport,
  write: writeLinkReport,
  create: createLinkReport,
}

function readLinkReport(reader: Reader, version: number): LinkReport {
  checkVersion('LinkReport', version, 0, 0)
  const errorCode = reader.int16()
  const errorMessage = reader.compactNullableString()
  const coordinatorId = reader.int32()
  const obstacles: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < obstacles.length; at++) {
    obstacles[at] = reader.compactString()
  }
  const links: LinkReportReportedLink[] = new Array(reader.compactArrayLength(31))
  for (let at = 0; at < links.length; at++) {
    links[at] = readLinkReportReportedLink(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LinkReport = { errorCode, errorMessage, coordinatorId, obstacles, links }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkReportReportedLink(reader: Reader, version: number): LinkReportReportedLink {
  const name = reader.compactString()
  const bootstrapServers = reader.compactString()
  const sourceClusterId = reader.compactString()
  const topicNames: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < topicNames.length; at++) {
    topicNames[at] = reader.compactString()
  }
  const topicPattern = reader.compactNullableString()
  const groupPattern = reader.compactString()
  const syncsAcls = reader.bool()
  const syncsSchemas = reader.bool()
  const throttleBytesPerSecond = reader.int64()
  const isClosed = reader.bool()
  const isSourceReachable = reader.bool()
  const syncedMs = reader.int64()
  const problems: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < problems.length; at++) {
    problems[at] = reader.compactString()
  }
  const notes: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < notes.length; at++) {
    notes[at] = reader.compactString()
  }
  const topics: LinkReportReportedLinkTopic[] = new Array(reader.compactArrayLength(13))
  for (let at = 0; at < topics.length; at++) {
    topics[at] = readLinkReportReportedLinkTopic(reader, version)
  }
  const groups: LinkReportReportedLinkGroup[] = new Array(reader.compactArrayLength(12))
  for (let at = 0; at < groups.length; at++) {
    groups[at] = readLinkReportReportedLinkGroup(reader, version)
  }
  let excludePattern: string | null = null
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      excludePattern = reader.compactNullableString()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: LinkReportReportedLink = {
    name,
    bootstrapServers,
    sourceClusterId,
    topicNames,
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    excludePattern,
    isClosed,
    isSourceReachable,
    syncedMs,
    problems,
    notes,
    topics,
    groups,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkReportReportedLinkGroup(reader: Reader, _version: number): LinkReportReportedLinkGroup {
  const groupId = reader.compactString()
  const state = reader.compactString()
  const isActiveOnSource = reader.bool()
  const lag = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: LinkReportReportedLinkGroup = { groupId, state, isActiveOnSource, lag }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkReportReportedLinkTopic(reader: Reader, version: number): LinkReportReportedLinkTopic {
  const name = reader.compactString()
  const state = reader.compactString()
  const cause = reader.compactNullableString()
  const lag = reader.int64()
  const partitions: LinkReportReportedLinkPartition[] = new Array(reader.compactArrayLength(21))
  for (let at = 0; at < partitions.length; at++) {
    partitions[at] = readLinkReportReportedLinkPartition(reader, version)
  }
  let warning: string | null = null
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      warning = reader.compactNullableString()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: LinkReportReportedLinkTopic = { name, state, cause, lag, partitions, warning }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLinkReportReportedLinkPartition(reader: Reader, _version: number): LinkReportReportedLinkPartition {
  const partition = reader.int32()
  const copiedOffset = reader.int64()
  const sourceEndOffset = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: LinkReportReportedLinkPartition = { partition, copiedOffset, sourceEndOffset }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkReport(writer: Writer, value: MessageInput<LinkReport>, version: number): void {
  checkVersion('LinkReport', version, 0, 0)
  const {
    errorCode = 0,
    errorMessage = null,
    coordinatorId = -1,
    obstacles = [],
    links = [],
    unknownTags,
  } = value
  writer.int16(errorCode)
  writer.compactNullableString(errorMessage)
  writer.int32(coordinatorId)
  writer.compactArrayLength(obstacles.length)
  for (const item of obstacles) writer.compactString(item)
  writer.compactArrayLength(links.length)
  for (const item of links) writeLinkReportReportedLink(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLinkReportReportedLink(
  writer: Writer,
  value: MessageInput<LinkReportReportedLink>,
  version: number,
): void {
  const {
    name = '',
    bootstrapServers = '',
    sourceClusterId = '',
    topicNames = [],
    topicPattern = null,
    groupPattern = '',
    syncsAcls = false,
    syncsSchemas = false,
    throttleBytesPerSecond = 0,
    excludePattern = null,
    isClosed = false,
    isSourceReachable = false,
    syncedMs = 0,
    problems = [],
    notes = [],
    topics = [],
    groups = [],
    unknownTags,
  } = value
  writer.compactString(name)
  writer.compactString(bootstrapServers)
  writer.compactString(sourceClusterId)
  writer.compactArrayLength(topicNames.length)
  for (const item of topicNames) writer.compactString(item)
  writer.compactNullableString(topicPattern)
  writer.compactString(groupPattern)
  writer.bool(syncsAcls)
  writer.bool(syncsSchemas)
  writer.int64(throttleBytesPerSecond)
  writer.bool(isClosed)
  writer.bool(isSourceReachable)
  writer.int64(syncedMs)
  writer.compactArrayLength(problems.length)
  for (const item of problems) writer.compactString(item)
  writer.compactArrayLength(notes.length)
  for (const item of notes) writer.compactString(item)
  writer.compactArrayLength(topics.length)
  for (const item of topics) writeLinkReportReportedLinkTopic(writer, item, version)
  writer.compactArrayLength(groups.length)
  for (const item of groups) writeLinkReportReportedLinkGroup(writer, item, version)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasExcludePattern = excludePattern !== null
  if (hasExcludePattern) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'LinkReport', version)
  writer.unsignedVarint(tagCount)
  if (hasExcludePattern) {
    const mark = writer.beginTag(0)
    writer.compactNullableString(excludePattern)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function writeLinkReportReportedLinkGroup(
  writer: Writer,
  value: MessageInput<LinkReportReportedLinkGroup>,
  _version: number,
): void {
  const { groupId = '', state = '', isActiveOnSource = false, lag = 0, unknownTags } = value
  writer.compactString(groupId)
  writer.compactString(state)
  writer.bool(isActiveOnSource)
  writer.int64(lag)
  writer.unknownTags(unknownTags)
}

function writeLinkReportReportedLinkTopic(
  writer: Writer,
  value: MessageInput<LinkReportReportedLinkTopic>,
  version: number,
): void {
  const { name = '', state = '', cause = null, lag = 0, partitions = [], warning = null, unknownTags } = value
  writer.compactString(name)
  writer.compactString(state)
  writer.compactNullableString(cause)
  writer.int64(lag)
  writer.compactArrayLength(partitions.length)
  for (const item of partitions) writeLinkReportReportedLinkPartition(writer, item, version)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasWarning = warning !== null
  if (hasWarning) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'LinkReport', version)
  writer.unsignedVarint(tagCount)
  if (hasWarning) {
    const mark = writer.beginTag(0)
    writer.compactNullableString(warning)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function writeLinkReportReportedLinkPartition(
  writer: Writer,
  value: MessageInput<LinkReportReportedLinkPartition>,
  _version: number,
): void {
  const { partition = 0, copiedOffset = 0, sourceEndOffset = 0, unknownTags } = value
  writer.int32(partition)
  writer.int64(copiedOffset)
  writer.int64(sourceEndOffset)
  writer.unknownTags(unknownTags)
}

function createLinkReport(value: MessageInput<LinkReport> = {}): LinkReport {
  const {
    errorCode = 0,
    errorMessage = null,
    coordinatorId = -1,
    obstacles = [],
    links = [],
    unknownTags,
  } = value
  const created: LinkReport = {
    errorCode,
    errorMessage,
    coordinatorId,
    obstacles: obstacles.slice(),
    links: links.map((item) => createLinkReportReportedLink(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkReportReportedLink(value: MessageInput<LinkReportReportedLink> = {}): LinkReportReportedLink {
  const {
    name = '',
    bootstrapServers = '',
    sourceClusterId = '',
    topicNames = [],
    topicPattern = null,
    groupPattern = '',
    syncsAcls = false,
    syncsSchemas = false,
    throttleBytesPerSecond = 0,
    excludePattern = null,
    isClosed = false,
    isSourceReachable = false,
    syncedMs = 0,
    problems = [],
    notes = [],
    topics = [],
    groups = [],
    unknownTags,
  } = value
  const created: LinkReportReportedLink = {
    name,
    bootstrapServers,
    sourceClusterId,
    topicNames: topicNames.slice(),
    topicPattern,
    groupPattern,
    syncsAcls,
    syncsSchemas,
    throttleBytesPerSecond,
    excludePattern,
    isClosed,
    isSourceReachable,
    syncedMs,
    problems: problems.slice(),
    notes: notes.slice(),
    topics: topics.map((item) => createLinkReportReportedLinkTopic(item)),
    groups: groups.map((item) => createLinkReportReportedLinkGroup(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkReportReportedLinkGroup(
  value: MessageInput<LinkReportReportedLinkGroup> = {},
): LinkReportReportedLinkGroup {
  const { groupId = '', state = '', isActiveOnSource = false, lag = 0, unknownTags } = value
  const created: LinkReportReportedLinkGroup = { groupId, state, isActiveOnSource, lag }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkReportReportedLinkTopic(
  value: MessageInput<LinkReportReportedLinkTopic> = {},
): LinkReportReportedLinkTopic {
  const { name = '', state = '', cause = null, lag = 0, partitions = [], warning = null, unknownTags } = value
  const created: LinkReportReportedLinkTopic = {
    name,
    state,
    cause,
    lag,
    partitions: partitions.map((item) => createLinkReportReportedLinkPartition(item)),
    warning,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLinkReportReportedLinkPartition(
  value: MessageInput<LinkReportReportedLinkPartition> = {},
): LinkReportReportedLinkPartition {
  const { partition = 0, copiedOffset = 0, sourceEndOffset = 0, unknownTags } = value
  const created: LinkReportReportedLinkPartition = { partition, copiedOffset, sourceEndOffset }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a Vote request: the candidate supports cluster links. */
export interface LinkSupport {
  unknownTags?: UnknownTag[]
}

export const linkSupport: MessageCodec<LinkSupport> = {
  name: 'LinkSupport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLinkSupport,
  write: writeLinkSupport,
  create: createLinkSupport,
}

function readLinkSupport(reader: Reader, version: number): LinkSupport {
  checkVersion('LinkSupport', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: LinkSupport = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLinkSupport(writer: Writer, value: MessageInput<LinkSupport>, version: number): void {
  checkVersion('LinkSupport', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createLinkSupport(value: MessageInput<LinkSupport> = {}): LinkSupport {
  const { unknownTags } = value
  const created: LinkSupport = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}
