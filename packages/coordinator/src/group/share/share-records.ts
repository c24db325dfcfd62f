import { encodeCoordinatorKey, Reader, type Uuid, Writer } from '@ottla/protocol'
import {
  shareGroupCurrentMemberAssignmentKey,
  shareGroupCurrentMemberAssignmentValue,
  shareGroupMemberMetadataKey,
  shareGroupMemberMetadataValue,
  shareGroupMetadataKey,
  shareGroupStatePartitionMetadataKey,
  shareGroupStatePartitionMetadataValue,
  shareGroupTargetAssignmentMemberKey,
  shareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMetadataKey,
  shareGroupTargetAssignmentMetadataValue,
} from '@ottla/protocol/records'
import { codedRecord, tombstone } from '../../coded-records.ts'
import type { CoordinatorRecord } from '../../shard.ts'
import { listed, type TopicPartitions } from '../consumer/partitions.ts'

export interface ShareMember {
  readonly memberId: string
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** The subscribed topics, sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[]
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly assigned: TopicPartitions
}

/** The partitions for which the share coordinator has state of a group. Only initialized partitions are assigned. */
export interface StatePartitions {
  readonly initializing: TopicPartitions
  readonly initialized: TopicPartitions
  readonly deleting: ReadonlySet<Uuid>
}

const VERSION = 0
const HASH_BYTES = 8

/**
 * Encodes the group metadata record manually, because the generated codec reads int64 as a `number` and the hash needs
 * all 64 bits.
 */
export function shareEpochRecord(groupId: string, epoch: number, metadataHash: bigint): CoordinatorRecord {
  const writer = new Writer()
  writer.int16(VERSION)
  writer.int32(epoch)
  writer.uint32(Number(metadataHash >> 32n))
  writer.uint32(Number(metadataHash & 0xffff_ffffn))
  writer.unsignedVarint(0)
  return { key: encodeCoordinatorKey(shareGroupMetadataKey, { groupId }), value: writer.finish() }
}

/** Decodes the group metadata record. Records of Kafka 3.9 have no hash. */
export function readShareEpoch(value: Uint8Array): { readonly epoch: number; readonly metadataHash: bigint } {
  const reader = new Reader(value)
  reader.int16()
  const epoch = reader.int32()
  const hasHash = value.length > 6 + HASH_BYTES
  return { epoch, metadataHash: hasHash ? (BigInt(reader.uint32()) << 32n) | BigInt(reader.uint32()) : 0n }
}

export function shareMemberRecord(groupId: string, member: ShareMember): CoordinatorRecord {
  return codedRecord(
    shareGroupMemberMetadataKey,
    { groupId, memberId: member.memberId },
    shareGroupMemberMetadataValue,
    member,
  )
}

export function shareAssignmentRecord(groupId: string, member: ShareMember): CoordinatorRecord {
  const { memberId, memberEpoch, previousMemberEpoch, assigned } = member
  const value = { memberEpoch, previousMemberEpoch, assignedPartitions: listed(assigned) }
  return codedRecord(
    shareGroupCurrentMemberAssignmentKey,
    { groupId, memberId },
    shareGroupCurrentMemberAssignmentValue,
    value,
  )
}

export function shareTargetRecord(groupId: string, memberId: string, target: TopicPartitions): CoordinatorRecord {
  return codedRecord(
    shareGroupTargetAssignmentMemberKey,
    { groupId, memberId },
    shareGroupTargetAssignmentMemberValue,
    { topicPartitions: listed(target) },
  )
}

export function shareTargetEpochRecord(groupId: string, assignmentEpoch: number, nowMs: number): CoordinatorRecord {
  const value = { assignmentEpoch, assignmentTimestamp: nowMs }
  return codedRecord(shareGroupTargetAssignmentMetadataKey, { groupId }, shareGroupTargetAssignmentMetadataValue, value)
}

/**
 * Encodes the record that lists the partitions for which a group has share state. Topics unknown to `nameOf` have been
 * deleted, and are omitted.
 */
export function statePartitionsRecord(
  groupId: string,
  { initializing, initialized, deleting }: StatePartitions,
  nameOf: (topicId: Uuid) => string | undefined,
): CoordinatorRecord {
  const named = <Topic extends { readonly topicId: Uuid }>(topics: readonly Topic[]) =>
    topics.flatMap((topic) => {
      const topicName = nameOf(topic.topicId)
      return topicName === undefined ? [] : [{ ...topic, topicName }]
    })
  const value = {
    initializingTopics: named(listed(initializing)),
    initializedTopics: named(listed(initialized)),
    deletingTopics: named([...deleting].map((topicId) => ({ topicId }))),
  }
  return codedRecord(shareGroupStatePartitionMetadataKey, { groupId }, shareGroupStatePartitionMetadataValue, value)
}

/** Returns the tombstones of a member's records, in the order that Kafka's replay requires. */
export function shareMemberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  return [shareGroupCurrentMemberAssignmentKey, shareGroupTargetAssignmentMemberKey, shareGroupMemberMetadataKey].map(
    (codec) => tombstone(codec, { groupId, memberId }),
  )
}

/** Returns the tombstones of an empty share group, in Kafka's order. */
export function shareGroupTombstones(groupId: string): CoordinatorRecord[] {
  return [shareGroupTargetAssignmentMetadataKey, shareGroupStatePartitionMetadataKey, shareGroupMetadataKey].map(
    (codec) => tombstone(codec, { groupId }),
  )
}
