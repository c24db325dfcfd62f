import { coordinatorRecordType, decodeCoordinatorValue, type ErrorName } from '@ottla/protocol'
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
import type { CoordinatorRecord } from '../../shard.ts'
import { readMemberKey } from '../consumer/consumer-records.ts'
import { NO_PARTITIONS, type PartitionsOfTopic, type TopicPartitions } from '../consumer/partitions.ts'
import type { OffsetRules } from '../offsets/offset-rules.ts'
import { readShareEpoch, type ShareMember, type StatePartitions, shareGroupTombstones } from './share-records.ts'

const NO_STATE: StatePartitions = { initializing: NO_PARTITIONS, initialized: NO_PARTITIONS, deleting: new Set() }

/**
 * The record types of share groups. Type 9, which only the early access version in Kafka 3.9 wrote, is skipped, as in
 * Kafka 4.
 */
const RECORD_TYPES: readonly (number | undefined)[] = [
  shareGroupMemberMetadataKey.apiKey,
  shareGroupMetadataKey.apiKey,
  shareGroupTargetAssignmentMetadataKey.apiKey,
  shareGroupTargetAssignmentMemberKey.apiKey,
  shareGroupCurrentMemberAssignmentKey.apiKey,
  shareGroupStatePartitionMetadataKey.apiKey,
]

export function isShareRecord(recordType: number): boolean {
  return RECORD_TYPES.includes(recordType)
}

/**
 * A share group, whose members may consume the same partitions (KIP-932). Its persistent state changes only by
 * replaying records.
 */
export class ShareGroup implements OffsetRules {
  readonly type = 'share'
  readonly groupId: string
  epoch = 1
  /** The hash of the subscribed topics' metadata when the group epoch was last bumped. */
  metadataHash = 0n
  assignmentEpoch = 0
  assignedAtMs = 0
  readonly members = new Map<string, ShareMember>()
  readonly target = new Map<string, TopicPartitions>()
  statePartitions = NO_STATE
  /** Whether the tombstone of the group's metadata record has been replayed. */
  isGone = false
  /** When the share coordinator was last asked to initialize partitions. Not persisted. */
  initializingSinceMs = Number.NEGATIVE_INFINITY
  /**
   * The number of admin requests that are changing the share state. Heartbeats initialize no partitions meanwhile. Not
   * persisted.
   */
  stateChangeCount = 0

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get isEmpty(): boolean {
    return this.members.size === 0
  }

  get state(): string {
    return this.isEmpty ? 'Empty' : 'Stable'
  }

  /** Whether the share coordinator may still have state for the group. */
  get hasState(): boolean {
    const { initializing, initialized, deleting } = this.statePartitions
    return initializing.size + initialized.size + deleting.size > 0
  }

  memberOrNew(memberId: string): ShareMember {
    const unknown = { rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [], assigned: NO_PARTITIONS }
    return this.members.get(memberId) ?? { ...unknown, memberId, memberEpoch: 0, previousMemberEpoch: -1 }
  }

  tombstones(): CoordinatorRecord[] {
    return shareGroupTombstones(this.groupId)
  }

  replay(key: Uint8Array, value: Uint8Array | null): void {
    switch (coordinatorRecordType(key)) {
      case shareGroupMetadataKey.apiKey:
        if (value === null) this.isGone = true
        else Object.assign(this, readShareEpoch(value))
        break
      case shareGroupMemberMetadataKey.apiKey:
        this.#replayMember(readMemberKey(key).memberId, value)
        break
      case shareGroupCurrentMemberAssignmentKey.apiKey:
        this.#replayAssignment(readMemberKey(key).memberId, value)
        break
      case shareGroupTargetAssignmentMemberKey.apiKey:
        this.#replayTarget(readMemberKey(key).memberId, value)
        break
      case shareGroupTargetAssignmentMetadataKey.apiKey: {
        const read = value && decodeCoordinatorValue(shareGroupTargetAssignmentMetadataValue, value).value
        this.assignmentEpoch = read?.assignmentEpoch ?? -1
        this.assignedAtMs = read?.assignmentTimestamp ?? 0
        break
      }
      default:
        this.statePartitions = value === null ? NO_STATE : readStatePartitions(value)
    }
  }

  #replayMember(memberId: string, value: Uint8Array | null): void {
    if (value === null) {
      this.members.delete(memberId)
      return
    }
    const updated = decodeCoordinatorValue(shareGroupMemberMetadataValue, value).value
    const subscribedTopicNames = updated.subscribedTopicNames.sort()
    this.members.set(memberId, { ...this.memberOrNew(memberId), ...updated, subscribedTopicNames })
  }

  #replayAssignment(memberId: string, value: Uint8Array | null): void {
    // Ignore the assignment's tombstone, because the member's tombstone follows.
    if (value === null) return
    const read = decodeCoordinatorValue(shareGroupCurrentMemberAssignmentValue, value).value
    const { memberEpoch, previousMemberEpoch } = read
    const assigned = byTopic(read.assignedPartitions)
    this.members.set(memberId, { ...this.memberOrNew(memberId), memberEpoch, previousMemberEpoch, assigned })
  }

  #replayTarget(memberId: string, value: Uint8Array | null): void {
    const read = value && decodeCoordinatorValue(shareGroupTargetAssignmentMemberValue, value).value
    if (read === null) this.target.delete(memberId)
    else this.target.set(memberId, byTopic(read.topicPartitions))
  }

  // ---- offset rules: a share group has no committed offsets ----

  validateCommit(): ErrorName {
    return 'GROUP_ID_NOT_FOUND'
  }

  validateFetch(): undefined {
    return undefined
  }

  validateDelete(): ErrorName {
    return 'GROUP_ID_NOT_FOUND'
  }

  subscription(): (topic: string) => boolean {
    return () => false
  }

  retentionBase(): undefined {
    return undefined
  }
}

function readStatePartitions(value: Uint8Array): StatePartitions {
  const read = decodeCoordinatorValue(shareGroupStatePartitionMetadataValue, value).value
  return {
    initializing: byTopic(read.initializingTopics),
    initialized: byTopic(read.initializedTopics),
    deleting: new Set(read.deletingTopics.map(({ topicId }) => topicId)),
  }
}

function byTopic(topics: readonly PartitionsOfTopic[]): TopicPartitions {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))
}
