import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  Reader,
  type Uuid,
  Writer,
} from '@ottla/protocol'
import {
  type ConsumerGroupCurrentMemberAssignmentValue,
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupCurrentMemberAssignmentValue,
  consumerGroupMemberMetadataKey,
  consumerGroupMemberMetadataValue,
  consumerGroupMetadataKey,
  consumerGroupPartitionMetadataKey,
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetAssignmentMemberKey,
  consumerGroupTargetAssignmentMemberValue,
  consumerGroupTargetAssignmentMetadataKey,
  consumerGroupTargetAssignmentMetadataValue,
} from '@ottla/protocol/records'
import { codedRecord, tombstone } from '../../coded-records.ts'
import type { CoordinatorRecord } from '../../shard.ts'
import {
  type ConsumerMember,
  type MemberAssignmentState,
  type MemberMetadata,
  STATIC_LEAVE_EPOCH,
} from './consumer-member.ts'
import type { ResolvedRegex } from './group-subscription.ts'
import { memberStateCodes, memberStateOf } from './member-state.ts'
import { listed, type PartitionEpochs, type TopicPartitions } from './partitions.ts'

/**
 * Encodes and decodes the records of consumer groups. All records are at version 0 at every feature level, because
 * later releases add only tagged fields. Since Kafka 4.1, the group record has a hash of the subscribed topics. Kafka
 * 3.9 and 4.0 wrote a `ConsumerGroupPartitionMetadataValue` record instead; Ottla only deletes that record and never
 * writes it.
 */
const VERSION = 0

const METADATA_HASH_TAG = 0
const HASH_BYTES = 8

// ---- the group ----

/**
 * Encodes the group metadata record manually, because the generated codec reads int64 as a `number` and the hash needs
 * all 64 bits.
 */
export function groupEpochRecord(groupId: string, epoch: number, metadataHash: bigint): CoordinatorRecord {
  const writer = new Writer()
  writer.int16(VERSION)
  writer.int32(epoch)
  writer.unsignedVarint(metadataHash === 0n ? 0 : 1)
  if (metadataHash !== 0n) {
    const mark = writer.beginTag(METADATA_HASH_TAG)
    writer.uint32(Number((metadataHash >> 32n) & 0xffff_ffffn))
    writer.uint32(Number(metadataHash & 0xffff_ffffn))
    writer.endTag(mark)
  }
  return { key: encodeCoordinatorKey(consumerGroupMetadataKey, { groupId }), value: writer.finish() }
}

export function readGroupEpoch(value: Uint8Array): { readonly epoch: number; readonly metadataHash: bigint } {
  const reader = new Reader(value)
  reader.int16()
  const epoch = reader.int32()
  let metadataHash = 0n
  for (let count = reader.tagCount(); count > 0; count -= 1) {
    const tag = reader.tag()
    const sizeBytes = reader.tagSize()
    if (tag === METADATA_HASH_TAG && sizeBytes === HASH_BYTES) {
      metadataHash = (BigInt(reader.uint32()) << 32n) | BigInt(reader.uint32())
    } else {
      reader.view(sizeBytes)
    }
  }
  return { epoch, metadataHash }
}

export function groupEpochTombstone(groupId: string): CoordinatorRecord {
  return tombstone(consumerGroupMetadataKey, { groupId })
}

export function partitionMetadataTombstone(groupId: string): CoordinatorRecord {
  return tombstone(consumerGroupPartitionMetadataKey, { groupId })
}

// ---- members ----

export function memberRecord(groupId: string, member: ConsumerMember): CoordinatorRecord {
  const { memberId, classic, subscribedTopicNames, ...rest } = member
  const { instanceId, rackId, clientId, clientHost, subscribedTopicRegex, rebalanceTimeoutMs, serverAssignor } = rest
  const value = {
    instanceId,
    rackId,
    clientId,
    clientHost,
    subscribedTopicRegex,
    rebalanceTimeoutMs,
    serverAssignor,
    subscribedTopicNames: [...subscribedTopicNames].sort(),
    classicMemberMetadata:
      classic === undefined ? null : { ...classic, supportedProtocols: [...classic.supportedProtocols] },
  }
  return codedRecord(consumerGroupMemberMetadataKey, { groupId, memberId }, consumerGroupMemberMetadataValue, value)
}

export function memberTombstone(groupId: string, memberId: string): CoordinatorRecord {
  return tombstone(consumerGroupMemberMetadataKey, { groupId, memberId })
}

export function readMember(bytes: Uint8Array): MemberMetadata {
  const { value } = decodeCoordinatorValue(consumerGroupMemberMetadataValue, bytes)
  const { subscribedTopicNames, subscribedTopicRegex, classicMemberMetadata } = value
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, serverAssignor } = value
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    serverAssignor,
    subscribedTopicNames: new Set(subscribedTopicNames),
    subscribedTopicRegex: subscribedTopicRegex ?? '',
    classic:
      classicMemberMetadata === null
        ? undefined
        : {
            sessionTimeoutMs: classicMemberMetadata.sessionTimeoutMs,
            // Copy the metadata, because the log buffer is reused.
            supportedProtocols: classicMemberMetadata.supportedProtocols.map(({ name, metadata }) => ({
              name,
              metadata: metadata.slice(),
            })),
          },
  }
}

/** Decodes the group id and member id from the key of a member's record. */
export function readMemberKey(key: Uint8Array): { readonly groupId: string; readonly memberId: string } {
  const reader = new Reader(key)
  reader.int16()
  return { groupId: reader.string(), memberId: reader.string() }
}

// ---- current assignments ----

export function currentAssignmentRecord(groupId: string, member: ConsumerMember): CoordinatorRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, revoking } = member
  const value = {
    memberEpoch,
    previousMemberEpoch,
    state: memberStateCodes[state],
    assignedPartitions: withEpochs(assigned),
    partitionsPendingRevocation: withEpochs(revoking),
  }
  return codedRecord(
    consumerGroupCurrentMemberAssignmentKey,
    { groupId, memberId },
    consumerGroupCurrentMemberAssignmentValue,
    value,
  )
}

export function currentAssignmentTombstone(groupId: string, memberId: string): CoordinatorRecord {
  return tombstone(consumerGroupCurrentMemberAssignmentKey, { groupId, memberId })
}

export function readCurrentAssignment(bytes: Uint8Array): MemberAssignmentState {
  const { value } = decodeCoordinatorValue(consumerGroupCurrentMemberAssignmentValue, bytes)
  const { memberEpoch, previousMemberEpoch, state, assignedPartitions, partitionsPendingRevocation } = value
  return {
    memberEpoch,
    previousMemberEpoch,
    state: memberStateOf(state),
    assigned: epochsIn(assignedPartitions, memberEpoch),
    revoking: epochsIn(partitionsPendingRevocation, memberEpoch),
  }
}

function withEpochs(partitions: PartitionEpochs) {
  return listed(partitions).map((topic) => {
    const epochs = partitions.get(topic.topicId)!
    return { ...topic, assignmentEpochs: topic.partitions.map((partition) => epochs.get(partition)!) }
  })
}

/**
 * Decodes assigned partitions with the epoch at which each was assigned. Kafka before 4.3 did not write these epochs,
 * so for its records the member epoch is used as an upper bound.
 */
function epochsIn(
  topics: ConsumerGroupCurrentMemberAssignmentValue['assignedPartitions'],
  memberEpoch: number,
): PartitionEpochs {
  const read = new Map<Uuid, Map<number, number>>()
  for (const { topicId, partitions, assignmentEpochs } of topics) {
    const epochs = new Map<number, number>()
    const isComplete = assignmentEpochs?.length === partitions.length
    for (const [index, partition] of partitions.entries()) {
      epochs.set(partition, isComplete ? assignmentEpochs[index]! : memberEpoch)
    }
    read.set(topicId, epochs)
  }
  return read
}

/** Builds the record for a static member that leaves temporarily. It keeps its assignment until its session expires. */
export function staticLeaveRecord(groupId: string, member: ConsumerMember): CoordinatorRecord {
  const assigned = new Map(
    [...member.assigned].map(([topicId, epochs]) => [topicId, new Map([...epochs.keys()].map((key) => [key, 0]))]),
  )
  return currentAssignmentRecord(groupId, {
    ...member,
    memberEpoch: STATIC_LEAVE_EPOCH,
    assigned,
    revoking: new Map(),
  })
}

// ---- target assignments ----

export function targetEpochRecord(groupId: string, assignmentEpoch: number, timestampMs: number): CoordinatorRecord {
  const value = { assignmentEpoch, assignmentTimestamp: timestampMs }
  return codedRecord(
    consumerGroupTargetAssignmentMetadataKey,
    { groupId },
    consumerGroupTargetAssignmentMetadataValue,
    value,
  )
}

export function readTargetEpoch(bytes: Uint8Array): { readonly epoch: number; readonly timestampMs: number } {
  const { value } = decodeCoordinatorValue(consumerGroupTargetAssignmentMetadataValue, bytes)
  return { epoch: value.assignmentEpoch, timestampMs: value.assignmentTimestamp }
}

export function targetEpochTombstone(groupId: string): CoordinatorRecord {
  return tombstone(consumerGroupTargetAssignmentMetadataKey, { groupId })
}

export function targetRecord(groupId: string, memberId: string, target: TopicPartitions): CoordinatorRecord {
  return codedRecord(
    consumerGroupTargetAssignmentMemberKey,
    { groupId, memberId },
    consumerGroupTargetAssignmentMemberValue,
    { topicPartitions: listed(target) },
  )
}

export function readTarget(bytes: Uint8Array): TopicPartitions {
  const { topicPartitions } = decodeCoordinatorValue(consumerGroupTargetAssignmentMemberValue, bytes).value
  return new Map(topicPartitions.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))
}

export function targetTombstone(groupId: string, memberId: string): CoordinatorRecord {
  return tombstone(consumerGroupTargetAssignmentMemberKey, { groupId, memberId })
}

/** Returns the tombstones of all of a member's records, in the order that Kafka's replay requires. */
export function memberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  return [
    currentAssignmentTombstone(groupId, memberId),
    targetTombstone(groupId, memberId),
    memberTombstone(groupId, memberId),
  ]
}

// ---- regular expressions ----

export function regexRecord(groupId: string, regularExpression: string, resolved: ResolvedRegex): CoordinatorRecord {
  const { topics, version, timestampMs: timestamp } = resolved
  const value = { topics: [...topics].sort(), version, timestamp }
  return codedRecord(
    consumerGroupRegularExpressionKey,
    { groupId, regularExpression },
    consumerGroupRegularExpressionValue,
    value,
  )
}

export function readRegexKey(key: Uint8Array): { readonly groupId: string; readonly regularExpression: string } {
  return decodeCoordinatorKey(consumerGroupRegularExpressionKey, key)
}

export function readRegex(bytes: Uint8Array): ResolvedRegex {
  const { topics, version, timestamp } = decodeCoordinatorValue(consumerGroupRegularExpressionValue, bytes).value
  return { topics: new Set(topics), version, timestampMs: timestamp }
}

export function regexTombstone(groupId: string, regularExpression: string): CoordinatorRecord {
  return tombstone(consumerGroupRegularExpressionKey, { groupId, regularExpression })
}
