// generated, do not edit, from schema/records/extensions.ts

import { joinBytes, NO_BYTES } from '../../bytes-input.ts'
import { checkVersion, rejectTag, type MessageCodec, type MessageInput } from '../../message.ts'
import type { Reader } from '../../reader.ts'
import type { UnknownTag } from '../../unknown-tag.ts'
import { ZERO_UUID, type Uuid } from '../../uuid.ts'
import type { Writer } from '../../writer.ts'

/** Ottla only, in a ListPartitionReassignments request: asks for the state of the balancer. */
export interface BalancerQuery {
  unknownTags?: UnknownTag[]
}

export const balancerQuery: MessageCodec<BalancerQuery> = {
  name: 'BalancerQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readBalancerQuery,
  write: writeBalancerQuery,
  create: createBalancerQuery,
}

function readBalancerQuery(reader: Reader, version: number): BalancerQuery {
  checkVersion('BalancerQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: BalancerQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeBalancerQuery(writer: Writer, value: MessageInput<BalancerQuery>, version: number): void {
  checkVersion('BalancerQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createBalancerQuery(value: MessageInput<BalancerQuery> = {}): BalancerQuery {
  const { unknownTags } = value
  const created: BalancerQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a ListPartitionReassignments response: the state of the balancer and its moves in flight. */
export interface BalancerReport {
  state: string
  isEnabled: boolean
  obstacles: string[]
  plannedCount: number
  blockedCount: number
  drains: BalancerReportReportedDrain[]
  deadBrokers: number[]
  moves: BalancerReportReportedMove[]
  unknownTags?: UnknownTag[]
}

export interface BalancerReportReportedMove {
  topic: string
  partition: number
  replicas: number[]
  newReplicas: number[]
  goal: string
  /** int64. */
  startedMs: number
  unknownTags?: UnknownTag[]
}

export interface BalancerReportReportedDrain {
  brokerId: number
  replicaCount: number
  /** int64. */
  sizeBytes: number
  unknownTags?: UnknownTag[]
}

export const balancerReport: MessageCodec<BalancerReport> = {
  name: 'BalancerReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readBalancerReport,
  write: writeBalancerReport,
  create: createBalancerReport,
}

function readBalancerReport(reader: Reader, version: number): BalancerReport {
  checkVersion('BalancerReport', version, 0, 0)
  const state = reader.compactString()
  const isEnabled = reader.bool()
  const obstacles: string[] = new Array(reader.compactArrayLength(1))
  for (let at = 0; at < obstacles.length; at++) {
    obstacles[at] = reader.compactString()
  }
  const plannedCount = reader.int32()
  const blockedCount = reader.int32()
  const drains: BalancerReportReportedDrain[] = new Array(reader.compactArrayLength(17))
  for (let at = 0; at < drains.length; at++) {
    drains[at] = readBalancerReportReportedDrain(reader, version)
  }
  const deadBrokers: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < deadBrokers.length; at++) {
    deadBrokers[at] = reader.int32()
  }
  const moves: BalancerReportReportedMove[] = new Array(reader.compactArrayLength(17))
  for (let at = 0; at < moves.length; at++) {
    moves[at] = readBalancerReportReportedMove(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: BalancerReport = {
    state,
    isEnabled,
    obstacles,
    plannedCount,
    blockedCount,
    drains,
    deadBrokers,
    moves,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readBalancerReportReportedMove(reader: Reader, _version: number): BalancerReportReportedMove {
  const topic = reader.compactString()
  const partition = reader.int32()
  const replicas: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < replicas.length; at++) {
    replicas[at] = reader.int32()
  }
  const newReplicas: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < newReplicas.length; at++) {
    newReplicas[at] = reader.int32()
  }
  const goal = reader.compactString()
  const startedMs = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: BalancerReportReportedMove = { topic, partition, replicas, newReplicas, goal, startedMs }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readBalancerReportReportedDrain(reader: Reader, _version: number): BalancerReportReportedDrain {
  const brokerId = reader.int32()
  const replicaCount = reader.int32()
  const sizeBytes = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: BalancerReportReportedDrain = { brokerId, replicaCount, sizeBytes }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeBalancerReport(writer: Writer, value: MessageInput<BalancerReport>, version: number): void {
  checkVersion('BalancerReport', version, 0, 0)
  const {
    state = '',
    isEnabled = false,
    obstacles = [],
    plannedCount = 0,
    blockedCount = 0,
    drains = [],
    deadBrokers = [],
    moves = [],
    unknownTags,
  } = value
  writer.compactString(state)
  writer.bool(isEnabled)
  writer.compactArrayLength(obstacles.length)
  for (const item of obstacles) writer.compactString(item)
  writer.int32(plannedCount)
  writer.int32(blockedCount)
  writer.compactArrayLength(drains.length)
  for (const item of drains) writeBalancerReportReportedDrain(writer, item, version)
  writer.compactArrayLength(deadBrokers.length)
  for (const item of deadBrokers) writer.int32(item)
  writer.compactArrayLength(moves.length)
  for (const item of moves) writeBalancerReportReportedMove(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeBalancerReportReportedMove(
  writer: Writer,
  value: MessageInput<BalancerReportReportedMove>,
  _version: number,
): void {
  const {
    topic = '',
    partition = 0,
    replicas = [],
    newReplicas = [],
    goal = '',
    startedMs = 0,
    unknownTags,
  } = value
  writer.compactString(topic)
  writer.int32(partition)
  writer.compactArrayLength(replicas.length)
  for (const item of replicas) writer.int32(item)
  writer.compactArrayLength(newReplicas.length)
  for (const item of newReplicas) writer.int32(item)
  writer.compactString(goal)
  writer.int64(startedMs)
  writer.unknownTags(unknownTags)
}

function writeBalancerReportReportedDrain(
  writer: Writer,
  value: MessageInput<BalancerReportReportedDrain>,
  _version: number,
): void {
  const { brokerId = 0, replicaCount = 0, sizeBytes = 0, unknownTags } = value
  writer.int32(brokerId)
  writer.int32(replicaCount)
  writer.int64(sizeBytes)
  writer.unknownTags(unknownTags)
}

function createBalancerReport(value: MessageInput<BalancerReport> = {}): BalancerReport {
  const {
    state = '',
    isEnabled = false,
    obstacles = [],
    plannedCount = 0,
    blockedCount = 0,
    drains = [],
    deadBrokers = [],
    moves = [],
    unknownTags,
  } = value
  const created: BalancerReport = {
    state,
    isEnabled,
    obstacles: obstacles.slice(),
    plannedCount,
    blockedCount,
    drains: drains.map((item) => createBalancerReportReportedDrain(item)),
    deadBrokers: deadBrokers.slice(),
    moves: moves.map((item) => createBalancerReportReportedMove(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createBalancerReportReportedMove(
  value: MessageInput<BalancerReportReportedMove> = {},
): BalancerReportReportedMove {
  const {
    topic = '',
    partition = 0,
    replicas = [],
    newReplicas = [],
    goal = '',
    startedMs = 0,
    unknownTags,
  } = value
  const created: BalancerReportReportedMove = {
    topic,
    partition,
    replicas: replicas.slice(),
    newReplicas: newReplicas.slice(),
    goal,
    startedMs,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createBalancerReportReportedDrain(
  value: MessageInput<BalancerReportReportedDrain> = {},
): BalancerReportReportedDrain {
  const { brokerId = 0, replicaCount = 0, sizeBytes = 0, unknownTags } = value
  const created: BalancerReportReportedDrain = { brokerId, replicaCount, sizeBytes }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an acknowledgement batch: why the worker failed, for the dead letters of its records. */
export interface DeliveryFailure {
  message: string
  /** Tag 0. */
  isUncounted: boolean
  unknownTags?: UnknownTag[]
}

export const deliveryFailure: MessageCodec<DeliveryFailure> = {
  name: 'DeliveryFailure',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDeliveryFailure,
  write: writeDeliveryFailure,
  create: createDeliveryFailure,
}

function readDeliveryFailure(reader: Reader, version: number): DeliveryFailure {
  checkVersion('DeliveryFailure', version, 0, 0)
  const message = reader.compactString()
  let isUncounted: boolean = false
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      isUncounted = reader.bool()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: DeliveryFailure = { message, isUncounted }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeDeliveryFailure(writer: Writer, value: MessageInput<DeliveryFailure>, version: number): void {
  checkVersion('DeliveryFailure', version, 0, 0)
  const { message = '', isUncounted = false, unknownTags } = value
  writer.compactString(message)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasIsUncounted = isUncounted
  if (hasIsUncounted) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'DeliveryFailure', version)
  writer.unsignedVarint(tagCount)
  if (hasIsUncounted) {
    const mark = writer.beginTag(0)
    writer.bool(isUncounted)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function createDeliveryFailure(value: MessageInput<DeliveryFailure> = {}): DeliveryFailure {
  const { message = '', isUncounted = false, unknownTags } = value
  const created: DeliveryFailure = { message, isUncounted }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a ShareFetch response: the maximum number of delivery attempts per record. */
export interface DeliveryLimit {
  count: number
  /** Tag 0. */
  takesBack: boolean
  /** Tag 1. */
  hasDeadLetterTopic: boolean
  /** Tag 2. */
  ignoresDelays: boolean
  /** Tag 3. */
  ignoresPriorities: boolean
  /** Tag 4. Default -1. int64. */
  oldestDueAgeMs: number
  unknownTags?: UnknownTag[]
}

export const deliveryLimit: MessageCodec<DeliveryLimit> = {
  name: 'DeliveryLimit',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDeliveryLimit,
  write: writeDeliveryLimit,
  create: createDeliveryLimit,
}

function readDeliveryLimit(reader: Reader, version: number): DeliveryLimit {
  checkVersion('DeliveryLimit', version, 0, 0)
  const countField = reader.int32()
  let takesBack: boolean = false
  let hasDeadLetterTopic: boolean = false
  let ignoresDelays: boolean = false
  let ignoresPriorities: boolean = false
  let oldestDueAgeMs: number = -1
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      takesBack = reader.bool()
    } else if (tag === 1) {
      hasDeadLetterTopic = reader.bool()
    } else if (tag === 2) {
      ignoresDelays = reader.bool()
    } else if (tag === 3) {
      ignoresPriorities = reader.bool()
    } else if (tag === 4) {
      oldestDueAgeMs = reader.int64()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: DeliveryLimit = {
    count: countField,
    takesBack,
    hasDeadLetterTopic,
    ignoresDelays,
    ignoresPriorities,
    oldestDueAgeMs,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeDeliveryLimit(writer: Writer, value: MessageInput<DeliveryLimit>, version: number): void {
  checkVersion('DeliveryLimit', version, 0, 0)
  const {
    count: countField = 0,
    takesBack = false,
    hasDeadLetterTopic = false,
    ignoresDelays = false,
    ignoresPriorities = false,
    oldestDueAgeMs = -1,
    unknownTags,
  } = value
  writer.int32(countField)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasTakesBack = takesBack
  if (hasTakesBack) tagCount++
  const hasHasDeadLetterTopic = hasDeadLetterTopic
  if (hasHasDeadLetterTopic) tagCount++
  const hasIgnoresDelays = ignoresDelays
  if (hasIgnoresDelays) tagCount++
  const hasIgnoresPriorities = ignoresPriorities
  if (hasIgnoresPriorities) tagCount++
  const hasOldestDueAgeMs = oldestDueAgeMs !== -1
  if (hasOldestDueAgeMs) tagCount++
  if (unknownTags !== undefined) {
    rejectTag(unknownTags, 0, 'DeliveryLimit', version)
    rejectTag(unknownTags, 1, 'DeliveryLimit', version)
    rejectTag(unknownTags, 2, 'DeliveryLimit', version)
    rejectTag(unknownTags, 3, 'DeliveryLimit', version)
    rejectTag(unknownTags, 4, 'DeliveryLimit', version)
  }
  writer.unsignedVarint(tagCount)
  if (hasTakesBack) {
    const mark = writer.beginTag(0)
    writer.bool(takesBack)
    writer.endTag(mark)
  }
  if (hasHasDeadLetterTopic) {
    const mark = writer.beginTag(1)
    writer.bool(hasDeadLetterTopic)
    writer.endTag(mark)
  }
  if (hasIgnoresDelays) {
    const mark = writer.beginTag(2)
    writer.bool(ignoresDelays)
    writer.endTag(mark)
  }
  if (hasIgnoresPriorities) {
    const mark = writer.beginTag(3)
    writer.bool(ignoresPriorities)
    writer.endTag(mark)
  }
  if (hasOldestDueAgeMs) {
    const mark = writer.beginTag(4)
    writer.int64(oldestDueAgeMs)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 5, Infinity)
}

function createDeliveryLimit(value: MessageInput<DeliveryLimit> = {}): DeliveryLimit {
  const {
    count: countField = 0,
    takesBack = false,
    hasDeadLetterTopic = false,
    ignoresDelays = false,
    ignoresPriorities = false,
    oldestDueAgeMs = -1,
    unknownTags,
  } = value
  const created: DeliveryLimit = {
    count: countField,
    takesBack,
    hasDeadLetterTopic,
    ignoresDelays,
    ignoresPriorities,
    oldestDueAgeMs,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a ShareFetch request: asks for the delivery limit of the group. */
export interface DeliveryLimitQuery {
  /** Tag 0. */
  wantsAge: boolean
  unknownTags?: UnknownTag[]
}

export const deliveryLimitQuery: MessageCodec<DeliveryLimitQuery> = {
  name: 'DeliveryLimitQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDeliveryLimitQuery,
  write: writeDeliveryLimitQuery,
  create: createDeliveryLimitQuery,
}

function readDeliveryLimitQuery(reader: Reader, version: number): DeliveryLimitQuery {
  checkVersion('DeliveryLimitQuery', version, 0, 0)
  let wantsAge: boolean = false
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      wantsAge = reader.bool()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: DeliveryLimitQuery = { wantsAge }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeDeliveryLimitQuery(writer: Writer, value: MessageInput<DeliveryLimitQuery>, version: number): void {
  checkVersion('DeliveryLimitQuery', version, 0, 0)
  const { wantsAge = false, unknownTags } = value
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasWantsAge = wantsAge
  if (hasWantsAge) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'DeliveryLimitQuery', version)
  writer.unsignedVarint(tagCount)
  if (hasWantsAge) {
    const mark = writer.beginTag(0)
    writer.bool(wantsAge)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function createDeliveryLimitQuery(value: MessageInput<DeliveryLimitQuery> = {}): DeliveryLimitQuery {
  const { wantsAge = false, unknownTags } = value
  const created: DeliveryLimitQuery = { wantsAge }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a BrokerHeartbeat response: asks the broker to report its disk use in a later heartbeat. */
export interface DiskUseQuery {
  unknownTags?: UnknownTag[]
}

export const diskUseQuery: MessageCodec<DiskUseQuery> = {
  name: 'DiskUseQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDiskUseQuery,
  write: writeDiskUseQuery,
  create: createDiskUseQuery,
}

function readDiskUseQuery(reader: Reader, version: number): DiskUseQuery {
  checkVersion('DiskUseQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: DiskUseQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeDiskUseQuery(writer: Writer, value: MessageInput<DiskUseQuery>, version: number): void {
  checkVersion('DiskUseQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createDiskUseQuery(value: MessageInput<DiskUseQuery> = {}): DiskUseQuery {
  const { unknownTags } = value
  const created: DiskUseQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a BrokerHeartbeat request: the disk space of the broker and the sizes of its replicas. */
export interface DiskUseReport {
  /** int64. */
  totalBytes: number
  /** int64. */
  usableBytes: number
  topics: DiskUseReportSizedTopic[]
  unknownTags?: UnknownTag[]
}

export interface DiskUseReportSizedTopic {
  topicId: Uuid
  partitions: number[]
  /** int64. */
  sizesBytes: number[]
  unknownTags?: UnknownTag[]
}

export const diskUseReport: MessageCodec<DiskUseReport> = {
  name: 'DiskUseReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDiskUseReport,
  write: writeDiskUseReport,
  create: createDiskUseReport,
}

function readDiskUseReport(reader: Reader, version: number): DiskUseReport {
  checkVersion('DiskUseReport', version, 0, 0)
  const totalBytes = reader.int64()
  const usableBytes = reader.int64()
  const topics: DiskUseReportSizedTopic[] = new Array(reader.compactArrayLength(19))
  for (let at = 0; at < topics.length; at++) {
    topics[at] = readDiskUseReportSizedTopic(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: DiskUseReport = { totalBytes, usableBytes, topics }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readDiskUseReportSizedTopic(reader: Reader, _version: number): DiskUseReportSizedTopic {
  const topicId = reader.uuid()
  const partitions: number[] = new Array(reader.compactArrayLength(4))
  for (let at = 0; at < partitions.length; at++) {
    partitions[at] = reader.int32()
  }
  const sizesBytes: number[] = new Array(reader.compactArrayLength(8))
  for (let at = 0; at < sizesBytes.length; at++) {
    sizesBytes[at] = reader.int64()
  }
  const unknownTags = reader.unknownTags()
  const value: DiskUseReportSizedTopic = { topicId, partitions, sizesBytes }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeDiskUseReport(writer: Writer, value: MessageInput<DiskUseReport>, version: number): void {
  checkVersion('DiskUseReport', version, 0, 0)
  const { totalBytes = 0, usableBytes = 0, topics = [], unknownTags } = value
  writer.int64(totalBytes)
  writer.int64(usableBytes)
  writer.compactArrayLength(topics.length)
  for (const item of topics) writeDiskUseReportSizedTopic(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeDiskUseReportSizedTopic(
  writer: Writer,
  value: MessageInput<DiskUseReportSizedTopic>,
  _version: number,
): void {
  const { topicId = ZERO_UUID, partitions = [], sizesBytes = [], unknownTags } = value
  writer.uuid(topicId)
  writer.compactArrayLength(partitions.length)
  for (const item of partitions) writer.int32(item)
  writer.compactArrayLength(sizesBytes.length)
  for (const item of sizesBytes) writer.int64(item)
  writer.unknownTags(unknownTags)
}

function createDiskUseReport(value: MessageInput<DiskUseReport> = {}): DiskUseReport {
  const { totalBytes = 0, usableBytes = 0, topics = [], unknownTags } = value
  const created: DiskUseReport = {
    totalBytes,
    usableBytes,
    topics: topics.map((item) => createDiskUseReportSizedTopic(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createDiskUseReportSizedTopic(value: MessageInput<DiskUseReportSizedTopic> = {}): DiskUseReportSizedTopic {
  const { topicId = ZERO_UUID, partitions = [], sizesBytes = [], unknownTags } = value
  const created: DiskUseReportSizedTopic = { topicId, partitions: partitions.slice(), sizesBytes: sizesBytes.slice() }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an ElectLeaders response: the replicas of all partitions that have no leader. */
export interface ElectionCandidates {
  replicas: ElectionCandidatesCandidateReplica[]
  unknownTags?: UnknownTag[]
}

export interface ElectionCandidatesCandidateReplica {
  topic: string
  partition: number
  brokerId: number
  canLead: boolean
  isChosen: boolean
  /** Default -1. */
  lastEpoch: number
  /** Default -1. int64. */
  logEndOffset: number
  /** Default -1. int64. */
  highWatermark: number
  unknownTags?: UnknownTag[]
}

export const electionCandidates: MessageCodec<ElectionCandidates> = {
  name: 'ElectionCandidates',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readElectionCandidates,
  write: writeElectionCandidates,
  create: createElectionCandidates,
}

function readElectionCandidates(reader: Reader, version: number): ElectionCandidates {
  checkVersion('ElectionCandidates', version, 0, 0)
  const replicas: ElectionCandidatesCandidateReplica[] = new Array(reader.compactArrayLength(32))
  for (let at = 0; at < replicas.length; at++) {
    replicas[at] = readElectionCandidatesCandidateReplica(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: ElectionCandidates = { replicas }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readElectionCandidatesCandidateReplica(reader: Reader, _version: number): ElectionCandidatesCandidateReplica {
  const topic = reader.compactString()
  const partition = reader.int32()
  const brokerId = reader.int32()
  const canLead = reader.bool()
  const isChosen = reader.bool()
  const lastEpoch = reader.int32()
  const logEndOffset = reader.int64()
  const highWatermark = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: ElectionCandidatesCandidateReplica = {
    topic,
    partition,
    brokerId,
    canLead,
    isChosen,
    lastEpoch,
    logEndOffset,
    highWatermark,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeElectionCandidates(writer: Writer, value: MessageInput<ElectionCandidates>, version: number): void {
  checkVersion('ElectionCandidates', version, 0, 0)
  const { replicas = [], unknownTags } = value
  writer.compactArrayLength(replicas.length)
  for (const item of replicas) writeElectionCandidatesCandidateReplica(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeElectionCandidatesCandidateReplica(
  writer: Writer,
  value: MessageInput<ElectionCandidatesCandidateReplica>,
  _version: number,
): void {
  const {
    topic = '',
    partition = 0,
    brokerId = 0,
    canLead = false,
    isChosen = false,
    lastEpoch = -1,
    logEndOffset = -1,
    highWatermark = -1,
    unknownTags,
  } = value
  writer.compactString(topic)
  writer.int32(partition)
  writer.int32(brokerId)
  writer.bool(canLead)
  writer.bool(isChosen)
  writer.int32(lastEpoch)
  writer.int64(logEndOffset)
  writer.int64(highWatermark)
  writer.unknownTags(unknownTags)
}

function createElectionCandidates(value: MessageInput<ElectionCandidates> = {}): ElectionCandidates {
  const { replicas = [], unknownTags } = value
  const created: ElectionCandidates = {
    replicas: replicas.map((item) => createElectionCandidatesCandidateReplica(item)),
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createElectionCandidatesCandidateReplica(
  value: MessageInput<ElectionCandidatesCandidateReplica> = {},
): ElectionCandidatesCandidateReplica {
  const {
    topic = '',
    partition = 0,
    brokerId = 0,
    canLead = false,
    isChosen = false,
    lastEpoch = -1,
    logEndOffset = -1,
    highWatermark = -1,
    unknownTags,
  } = value
  const created: ElectionCandidatesCandidateReplica = {
    topic,
    partition,
    brokerId,
    canLead,
    isChosen,
    lastEpoch,
    logEndOffset,
    highWatermark,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an unclean ElectLeaders request. */
export interface ElectionOptions {
  /** Default -1. */
  leaderId: number
  wantsCandidates: boolean
  unknownTags?: UnknownTag[]
}

export const electionOptions: MessageCodec<ElectionOptions> = {
  name: 'ElectionOptions',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readElectionOptions,
  write: writeElectionOptions,
  create: createElectionOptions,
}

function readElectionOptions(reader: Reader, version: number): ElectionOptions {
  checkVersion('ElectionOptions', version, 0, 0)
  const leaderId = reader.int32()
  const wantsCandidates = reader.bool()
  const unknownTags = reader.unknownTags()
  const value: ElectionOptions = { leaderId, wantsCandidates }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeElectionOptions(writer: Writer, value: MessageInput<ElectionOptions>, version: number): void {
  checkVersion('ElectionOptions', version, 0, 0)
  const { leaderId = -1, wantsCandidates = false, unknownTags } = value
  writer.int32(leaderId)
  writer.bool(wantsCandidates)
  writer.unknownTags(unknownTags)
}

function createElectionOptions(value: MessageInput<ElectionOptions> = {}): ElectionOptions {
  const { leaderId = -1, wantsCandidates = false, unknownTags } = value
  const created: ElectionOptions = { leaderId, wantsCandidates }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeGroups response: one lag series for each group of the query. */
export interface LagHistoryAnswer {
  /** int16. */
  errorCode: number
  lines: LagHistoryAnswerLagLine[]
  unknownTags?: UnknownTag[]
}

export interface LagHistoryAnswerLagLine {
  points: number[]
  unknownTags?: UnknownTag[]
}

export const lagHistoryAnswer: MessageCodec<LagHistoryAnswer> = {
  name: 'LagHistoryAnswer',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLagHistoryAnswer,
  write: writeLagHistoryAnswer,
  create: createLagHistoryAnswer,
}

function readLagHistoryAnswer(reader: Reader, version: number): LagHistoryAnswer {
  checkVersion('LagHistoryAnswer', version, 0, 0)
  const errorCode = reader.int16()
  const lines: LagHistoryAnswerLagLine[] = new Array(reader.compactArrayLength(2))
  for (let at = 0; at < lines.length; at++) {
    lines[at] = readLagHistoryAnswerLagLine(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LagHistoryAnswer = { errorCode, lines }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLagHistoryAnswerLagLine(reader: Reader, _version: number): LagHistoryAnswerLagLine {
  const points: number[] = new Array(reader.compactArrayLength(8))
  for (let at = 0; at < points.length; at++) {
    points[at] = reader.float64()
  }
  const unknownTags = reader.unknownTags()
  const value: LagHistoryAnswerLagLine = { points }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLagHistoryAnswer(writer: Writer, value: MessageInput<LagHistoryAnswer>, version: number): void {
  checkVersion('LagHistoryAnswer', version, 0, 0)
  const { errorCode = 0, lines = [], unknownTags } = value
  writer.int16(errorCode)
  writer.compactArrayLength(lines.length)
  for (const item of lines) writeLagHistoryAnswerLagLine(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLagHistoryAnswerLagLine(
  writer: Writer,
  value: MessageInput<LagHistoryAnswerLagLine>,
  _version: number,
): void {
  const { points = [], unknownTags } = value
  writer.compactArrayLength(points.length)
  for (const item of points) writer.float64(item)
  writer.unknownTags(unknownTags)
}

function createLagHistoryAnswer(value: MessageInput<LagHistoryAnswer> = {}): LagHistoryAnswer {
  const { errorCode = 0, lines = [], unknownTags } = value
  const created: LagHistoryAnswer = { errorCode, lines: lines.map((item) => createLagHistoryAnswerLagLine(item)) }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLagHistoryAnswerLagLine(value: MessageInput<LagHistoryAnswerLagLine> = {}): LagHistoryAnswerLagLine {
  const { points = [], unknownTags } = value
  const created: LagHistoryAnswerLagLine = { points: points.slice() }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeGroups request: asks a broker for its recorded lag history. */
export interface LagHistoryQuery {
  groupIds: string[] | null
  seconds: number
  points: number
  unknownTags?: UnknownTag[]
}

export const lagHistoryQuery: MessageCodec<LagHistoryQuery> = {
  name: 'LagHistoryQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLagHistoryQuery,
  write: writeLagHistoryQuery,
  create: createLagHistoryQuery,
}

function readLagHistoryQuery(reader: Reader, version: number): LagHistoryQuery {
  checkVersion('LagHistoryQuery', version, 0, 0)
  let groupIds: string[] | null = []
  let groupIdsCount = reader.compactNullableArrayLength(1)
  groupIds = groupIdsCount < 0 ? null : []
  for (; groupIdsCount > 0; groupIdsCount--) {
    groupIds!.push(reader.compactString())
  }
  const seconds = reader.int32()
  const points = reader.int32()
  const unknownTags = reader.unknownTags()
  const value: LagHistoryQuery = { groupIds, seconds, points }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLagHistoryQuery(writer: Writer, value: MessageInput<LagHistoryQuery>, version: number): void {
  checkVersion('LagHistoryQuery', version, 0, 0)
  const { groupIds = [], seconds = 0, points = 0, unknownTags } = value
  writer.compactArrayLength(groupIds?.length ?? -1)
  for (const item of groupIds ?? []) writer.compactString(item)
  writer.int32(seconds)
  writer.int32(points)
  writer.unknownTags(unknownTags)
}

function createLagHistoryQuery(value: MessageInput<LagHistoryQuery> = {}): LagHistoryQuery {
  const { groupIds = [], seconds = 0, points = 0, unknownTags } = value
  const created: LagHistoryQuery = { groupIds: groupIds === null ? null : groupIds.slice(), seconds, points }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a BrokerHeartbeat request: the broker's replicas of the partitions that have no leader. */
export interface LogEndReport {
  logs: LogEndReportReportedLog[]
  unknownTags?: UnknownTag[]
}

export interface LogEndReportReportedLog {
  topicId: Uuid
  partition: number
  currentLeaderEpoch: number
  lastEpoch: number
  /** int64. */
  logEndOffset: number
  /** int64. */
  highWatermark: number
  unknownTags?: UnknownTag[]
}

export const logEndReport: MessageCodec<LogEndReport> = {
  name: 'LogEndReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readLogEndReport,
  write: writeLogEndReport,
  create: createLogEndReport,
}

function readLogEndReport(reader: Reader, version: number): LogEndReport {
  checkVersion('LogEndReport', version, 0, 0)
  const logs: LogEndReportReportedLog[] = new Array(reader.compactArrayLength(45))
  for (let at = 0; at < logs.length; at++) {
    logs[at] = readLogEndReportReportedLog(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: LogEndReport = { logs }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readLogEndReportReportedLog(reader: Reader, _version: number): LogEndReportReportedLog {
  const topicId = reader.uuid()
  const partition = reader.int32()
  const currentLeaderEpoch = reader.int32()
  const lastEpoch = reader.int32()
  const logEndOffset = reader.int64()
  const highWatermark = reader.int64()
  const unknownTags = reader.unknownTags()
  const value: LogEndReportReportedLog = {
    topicId,
    partition,
    currentLeaderEpoch,
    lastEpoch,
    logEndOffset,
    highWatermark,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeLogEndReport(writer: Writer, value: MessageInput<LogEndReport>, version: number): void {
  checkVersion('LogEndReport', version, 0, 0)
  const { logs = [], unknownTags } = value
  writer.compactArrayLength(logs.length)
  for (const item of logs) writeLogEndReportReportedLog(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeLogEndReportReportedLog(
  writer: Writer,
  value: MessageInput<LogEndReportReportedLog>,
  _version: number,
): void {
  const {
    topicId = ZERO_UUID,
    partition = 0,
    currentLeaderEpoch = 0,
    lastEpoch = 0,
    logEndOffset = 0,
    highWatermark = 0,
    unknownTags,
  } = value
  writer.uuid(topicId)
  writer.int32(partition)
  writer.int32(currentLeaderEpoch)
  writer.int32(lastEpoch)
  writer.int64(logEndOffset)
  writer.int64(highWatermark)
  writer.unknownTags(unknownTags)
}

function createLogEndReport(value: MessageInput<LogEndReport> = {}): LogEndReport {
  const { logs = [], unknownTags } = value
  const created: LogEndReport = { logs: logs.map((item) => createLogEndReportReportedLog(item)) }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createLogEndReportReportedLog(value: MessageInput<LogEndReportReportedLog> = {}): LogEndReportReportedLog {
  const {
    topicId = ZERO_UUID,
    partition = 0,
    currentLeaderEpoch = 0,
    lastEpoch = 0,
    logEndOffset = 0,
    highWatermark = 0,
    unknownTags,
  } = value
  const created: LogEndReportReportedLog = {
    topicId,
    partition,
    currentLeaderEpoch,
    lastEpoch,
    logEndOffset,
    highWatermark,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a CreateTopics request: the topics have existed before, so no rule for new topics applies. */
export interface RestoredTopics {
  unknownTags?: UnknownTag[]
}

export const restoredTopics: MessageCodec<RestoredTopics> = {
  name: 'RestoredTopics',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRestoredTopics,
  write: writeRestoredTopics,
  create: createRestoredTopics,
}

function readRestoredTopics(reader: Reader, version: number): RestoredTopics {
  checkVersion('RestoredTopics', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: RestoredTopics = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeRestoredTopics(writer: Writer, value: MessageInput<RestoredTopics>, version: number): void {
  checkVersion('RestoredTopics', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createRestoredTopics(value: MessageInput<RestoredTopics> = {}): RestoredTopics {
  const { unknownTags } = value
  const created: RestoredTopics = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in an upsertion of AlterUserScramCredentials: a restored credential, whose password is unknown. */
export interface ScramKeys {
  iterations: number
  storedKey: Uint8Array
  serverKey: Uint8Array
  unknownTags?: UnknownTag[]
}

export const scramKeys: MessageCodec<ScramKeys> = {
  name: 'ScramKeys',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readScramKeys,
  write: writeScramKeys,
  create: createScramKeys,
}

function readScramKeys(reader: Reader, version: number): ScramKeys {
  checkVersion('ScramKeys', version, 0, 0)
  const iterations = reader.int32()
  const storedKey = reader.compactBytes()
  const serverKey = reader.compactBytes()
  const unknownTags = reader.unknownTags()
  const value: ScramKeys = { iterations, storedKey, serverKey }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeScramKeys(writer: Writer, value: MessageInput<ScramKeys>, version: number): void {
  checkVersion('ScramKeys', version, 0, 0)
  const { iterations = 0, storedKey = NO_BYTES, serverKey = NO_BYTES, unknownTags } = value
  writer.int32(iterations)
  writer.compactBytes(storedKey)
  writer.compactBytes(serverKey)
  writer.unknownTags(unknownTags)
}

function createScramKeys(value: MessageInput<ScramKeys> = {}): ScramKeys {
  const { iterations = 0, storedKey = NO_BYTES, serverKey = NO_BYTES, unknownTags } = value
  const created: ScramKeys = { iterations, storedKey: joinBytes(storedKey), serverKey: joinBytes(serverKey) }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a setting of a DescribeConfigs response: when the setting was last changed. */
export interface SettingTime {
  /** int64. */
  timeMs: number
  isExact: boolean
  unknownTags?: UnknownTag[]
}

export const settingTime: MessageCodec<SettingTime> = {
  name: 'SettingTime',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readSettingTime,
  write: writeSettingTime,
  create: createSettingTime,
}

function readSettingTime(reader: Reader, version: number): SettingTime {
  checkVersion('SettingTime', version, 0, 0)
  const timeMs = reader.int64()
  const isExact = reader.bool()
  const unknownTags = reader.unknownTags()
  const value: SettingTime = { timeMs, isExact }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeSettingTime(writer: Writer, value: MessageInput<SettingTime>, version: number): void {
  checkVersion('SettingTime', version, 0, 0)
  const { timeMs = 0, isExact = false, unknownTags } = value
  writer.int64(timeMs)
  writer.bool(isExact)
  writer.unknownTags(unknownTags)
}

function createSettingTime(value: MessageInput<SettingTime> = {}): SettingTime {
  const { timeMs = 0, isExact = false, unknownTags } = value
  const created: SettingTime = { timeMs, isExact }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeConfigs request: asks when each setting was last changed. */
export interface SettingTimeQuery {
  unknownTags?: UnknownTag[]
}

export const settingTimeQuery: MessageCodec<SettingTimeQuery> = {
  name: 'SettingTimeQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readSettingTimeQuery,
  write: writeSettingTimeQuery,
  create: createSettingTimeQuery,
}

function readSettingTimeQuery(reader: Reader, version: number): SettingTimeQuery {
  checkVersion('SettingTimeQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: SettingTimeQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeSettingTimeQuery(writer: Writer, value: MessageInput<SettingTimeQuery>, version: number): void {
  checkVersion('SettingTimeQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createSettingTimeQuery(value: MessageInput<SettingTimeQuery> = {}): SettingTimeQuery {
  const { unknownTags } = value
  const created: SettingTimeQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeLogDirs request: asks for the state of tiered storage. */
export interface TieringQuery {
  unknownTags?: UnknownTag[]
}

export const tieringQuery: MessageCodec<TieringQuery> = {
  name: 'TieringQuery',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readTieringQuery,
  write: writeTieringQuery,
  create: createTieringQuery,
}

function readTieringQuery(reader: Reader, version: number): TieringQuery {
  checkVersion('TieringQuery', version, 0, 0)
  const unknownTags = reader.unknownTags()
  const value: TieringQuery = {}
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeTieringQuery(writer: Writer, value: MessageInput<TieringQuery>, version: number): void {
  checkVersion('TieringQuery', version, 0, 0)
  const { unknownTags } = value
  writer.unknownTags(unknownTags)
}

function createTieringQuery(value: MessageInput<TieringQuery> = {}): TieringQuery {
  const { unknownTags } = value
  const created: TieringQuery = {}
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a DescribeLogDirs response: the sums over the tiered partitions that the broker leads. */
export interface TieringReport {
  topics: TieringReportTieredTopic[]
  unknownTags?: UnknownTag[]
}

export interface TieringReportTieredTopic {
  topic: string
  /** int64. */
  remoteBytes: number
  /** int64. */
  remoteSegments: number
  /** int64. */
  copyLagBytes: number
  /** int64. */
  copyLagSegments: number
  /** int64. */
  copyErrors: number
  /** int64. */
  fetchErrors: number
  /** int64. */
  deleteErrors: number
  /** Default null. */
  lastError: string | null
  /** int64. */
  lastErrorMs: number
  /** Tag 0. Default -1. int64. */
  uncopiedAgeMs: number
  unknownTags?: UnknownTag[]
}

export const tieringReport: MessageCodec<TieringReport> = {
  name: 'TieringReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readTieringReport,
  write: writeTieringReport,
  create: createTieringReport,
}

function readTieringReport(reader: Reader, version: number): TieringReport {
  checkVersion('TieringReport', version, 0, 0)
  const topics: TieringReportTieredTopic[] = new Array(reader.compactArrayLength(67))
  for (let at = 0; at < topics.length; at++) {
    topics[at] = readTieringReportTieredTopic(reader, version)
  }
  const unknownTags = reader.unknownTags()
  const value: TieringReport = { topics }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function readTieringReportTieredTopic(reader: Reader, _version: number): TieringReportTieredTopic {
  const topic = reader.compactString()
  const remoteBytes = reader.int64()
  const remoteSegments = reader.int64()
  const copyLagBytes = reader.int64()
  const copyLagSegments = reader.int64()
  const copyErrors = reader.int64()
  const fetchErrors = reader.int64()
  const deleteErrors = reader.int64()
  const lastError = reader.compactNullableString()
  const lastErrorMs = reader.int64()
  let uncopiedAgeMs: number = -1
  let unknownTags: UnknownTag[] | undefined
  for (let count = reader.tagCount(); count > 0; count--) {
    const tag = reader.tag()
    const size = reader.tagSize()
    if (tag === 0) {
      uncopiedAgeMs = reader.int64()
    } else (unknownTags ??= []).push({ tag, bytes: reader.view(size) })
  }
  const value: TieringReportTieredTopic = {
    topic,
    remoteBytes,
    remoteSegments,
    copyLagBytes,
    copyLagSegments,
    copyErrors,
    fetchErrors,
    deleteErrors,
    lastError,
    lastErrorMs,
    uncopiedAgeMs,
  }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeTieringReport(writer: Writer, value: MessageInput<TieringReport>, version: number): void {
  checkVersion('TieringReport', version, 0, 0)
  const { topics = [], unknownTags } = value
  writer.compactArrayLength(topics.length)
  for (const item of topics) writeTieringReportTieredTopic(writer, item, version)
  writer.unknownTags(unknownTags)
}

function writeTieringReportTieredTopic(
  writer: Writer,
  value: MessageInput<TieringReportTieredTopic>,
  version: number,
): void {
  const {
    topic = '',
    remoteBytes = 0,
    remoteSegments = 0,
    copyLagBytes = 0,
    copyLagSegments = 0,
    copyErrors = 0,
    fetchErrors = 0,
    deleteErrors = 0,
    lastError = null,
    lastErrorMs = 0,
    uncopiedAgeMs = -1,
    unknownTags,
  } = value
  writer.compactString(topic)
  writer.int64(remoteBytes)
  writer.int64(remoteSegments)
  writer.int64(copyLagBytes)
  writer.int64(copyLagSegments)
  writer.int64(copyErrors)
  writer.int64(fetchErrors)
  writer.int64(deleteErrors)
  writer.compactNullableString(lastError)
  writer.int64(lastErrorMs)
  let tagCount = unknownTags === undefined ? 0 : unknownTags.length
  const hasUncopiedAgeMs = uncopiedAgeMs !== -1
  if (hasUncopiedAgeMs) tagCount++
  if (unknownTags !== undefined) rejectTag(unknownTags, 0, 'TieringReport', version)
  writer.unsignedVarint(tagCount)
  if (hasUncopiedAgeMs) {
    const mark = writer.beginTag(0)
    writer.int64(uncopiedAgeMs)
    writer.endTag(mark)
  }
  if (unknownTags !== undefined) writer.unknownTagsBetween(unknownTags, 1, Infinity)
}

function createTieringReport(value: MessageInput<TieringReport> = {}): TieringReport {
  const { topics = [], unknownTags } = value
  const created: TieringReport = { topics: topics.map((item) => createTieringReportTieredTopic(item)) }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

function createTieringReportTieredTopic(value: MessageInput<TieringReportTieredTopic> = {}): TieringReportTieredTopic {
  const {
    topic = '',
    remoteBytes = 0,
    remoteSegments = 0,
    copyLagBytes = 0,
    copyLagSegments = 0,
    copyErrors = 0,
    fetchErrors = 0,
    deleteErrors = 0,
    lastError = null,
    lastErrorMs = 0,
    uncopiedAgeMs = -1,
    unknownTags,
  } = value
  const created: TieringReportTieredTopic = {
    topic,
    remoteBytes,
    remoteSegments,
    copyLagBytes,
    copyLagSegments,
    copyErrors,
    fetchErrors,
    deleteErrors,
    lastError,
    lastErrorMs,
    uncopiedAgeMs,
  }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}

/** Ottla only, in a log directory of a DescribeLogDirs response: writes to the directory currently fail. */
export interface WriteFailureReport {
  message: string
  unknownTags?: UnknownTag[]
}

export const writeFailureReport: MessageCodec<WriteFailureReport> = {
  name: 'WriteFailureReport',
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readWriteFailureReport,
  write: writeWriteFailureReport,
  create: createWriteFailureReport,
}

function readWriteFailureReport(reader: Reader, version: number): WriteFailureReport {
  checkVersion('WriteFailureReport', version, 0, 0)
  const message = reader.compactString()
  const unknownTags = reader.unknownTags()
  const value: WriteFailureReport = { message }
  if (unknownTags !== undefined) value.unknownTags = unknownTags
  return value
}

function writeWriteFailureReport(writer: Writer, value: MessageInput<WriteFailureReport>, version: number): void {
  checkVersion('WriteFailureReport', version, 0, 0)
  const { message = '', unknownTags } = value
  writer.compactString(message)
  writer.unknownTags(unknownTags)
}

function createWriteFailureReport(value: MessageInput<WriteFailureReport> = {}): WriteFailureReport {
  const { message = '', unknownTags } = value
  const created: WriteFailureReport = { message }
  if (unknownTags !== undefined) created.unknownTags = unknownTags.slice()
  return created
}
