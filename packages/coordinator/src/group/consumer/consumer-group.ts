import type { Uuid } from '@ottla/protocol'
import type { CoordinatorRecord } from '../../shard.ts'
import {
  type ConsumerMember,
  isReconciledTo,
  type MemberAssignmentState,
  type MemberMetadata,
  newMember,
} from './consumer-member.ts'
import {
  currentAssignmentTombstone,
  groupEpochTombstone,
  memberTombstone,
  partitionMetadataTombstone,
  regexTombstone,
  targetEpochTombstone,
  targetTombstone,
} from './consumer-records.ts'
import { count, GroupSubscription } from './group-subscription.ts'
import { NO_PARTITION_EPOCHS, NO_PARTITIONS, type TopicPartitions } from './partitions.ts'

/** The states of a consumer group, with Kafka's names as clients see them. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' | 'Dead'

/** The group epoch before any record of the group is written. */
const FIRST_EPOCH = 1
const NO_EPOCH = -1

/**
 * A group whose partitions the coordinator assigns (KIP-848). Its state changes only by replaying records, also at run
 * time: an operation reads the group and returns records, which are then replayed.
 *
 *   epoch            the group epoch, bumped whenever an input of the assignment changes
 *   assignmentEpoch  the group epoch for which the target assignment was computed
 *   member epoch     the assignment epoch that a member has reached
 */
export class ConsumerGroup {
  readonly groupId: string
  /** The timestamp of the group's last record. An empty group has been empty since then. */
  changedMs = 0
  epoch = FIRST_EPOCH
  /** The hash of the subscribed topics' metadata when the group epoch was last bumped. */
  metadataHash = 0n
  assignmentEpoch = 0
  assignedAtMs = 0
  readonly members = new Map<string, ConsumerMember>()
  readonly target = new Map<string, TopicPartitions>()
  readonly subscription = new GroupSubscription()
  /**
   * When to check the metadata of the subscribed topics again. The check is due at `atMs`, or immediately if the group
   * epoch is below `epoch`. Not persisted.
   */
  topicsDue = { atMs: Number.NEGATIVE_INFINITY, epoch: 0 }
  /** When the group's regular expressions were last resolved, successfully or not. Not persisted. */
  regexesTriedMs = Number.NEGATIVE_INFINITY
  /** The last time that the records of a target assignment were too large for one record batch. Not persisted. */
  targetTooLargeMs = Number.NEGATIVE_INFINITY
  /** Whether the log has a ConsumerGroupPartitionMetadata record, which Kafka wrote up to 4.0. */
  hasPartitionMetadata = false
  readonly #memberIdByInstance = new Map<string, string>()
  /** The number of members that prefer each assignor. */
  readonly #assignors = new Map<string, number>()
  readonly #ownerCounts = new Map<Uuid, Map<number, number>>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get isEmpty(): boolean {
    return this.members.size === 0
  }

  get state(): ConsumerGroupState {
    if (this.isEmpty) return 'Empty'
    if (this.epoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) {
      if (!isReconciledTo(member, this.assignmentEpoch)) return 'Reconciling'
    }
    return 'Stable'
  }

  // ---- queries ----

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.#memberIdByInstance.get(instanceId)
    return memberId === undefined ? undefined : this.members.get(memberId)
  }

  /** Returns a member's target assignment. A static member with a new member id inherits the target of its old id. */
  targetOf({ memberId, instanceId }: Pick<ConsumerMember, 'memberId' | 'instanceId'>): TopicPartitions {
    const knownId = instanceId === null ? undefined : this.#memberIdByInstance.get(instanceId)
    return this.target.get(knownId ?? memberId) ?? NO_PARTITIONS
  }

  hasOwner(topicId: Uuid, partition: number): boolean {
    return this.#ownerCounts.get(topicId)?.has(partition) === true
  }

  /** Returns the assignor that most members would prefer if member `before` were replaced by `after`. */
  preferredAssignor(before?: ConsumerMember, after?: ConsumerMember): string | undefined {
    const votes = new Map(this.#assignors)
    count(votes, before?.serverAssignor, -1)
    count(votes, after?.serverAssignor, 1)
    let winner: string | undefined
    // Break ties as Kafka does, by the order of its hash table, in which `uniform` comes before `range`.
    for (const name of [...votes.keys()].sort().reverse()) {
      if (winner === undefined || votes.get(name)! > votes.get(winner)!) winner = name
    }
    return winner
  }

  areTopicsDue(nowMs: number): boolean {
    return nowMs >= this.topicsDue.atMs || this.epoch < this.topicsDue.epoch
  }

  // ---- replay ----

  setMetadata(memberId: string, metadata: MemberMetadata): void {
    this.#replace(memberId, { ...(this.members.get(memberId) ?? newMember(memberId)), ...metadata })
  }

  setCurrentAssignment(memberId: string, assignment: MemberAssignmentState): void {
    this.#replace(memberId, { ...(this.members.get(memberId) ?? newMember(memberId)), ...assignment })
  }

  dropCurrentAssignment(memberId: string): void {
    const member = this.members.get(memberId)
    if (member === undefined) return
    this.#replace(memberId, {
      ...member,
      memberEpoch: NO_EPOCH,
      previousMemberEpoch: NO_EPOCH,
      assigned: NO_PARTITION_EPOCHS,
      revoking: NO_PARTITION_EPOCHS,
    })
  }

  remove(memberId: string): void {
    this.#replace(memberId, undefined)
  }

  #replace(memberId: string, after: ConsumerMember | undefined): void {
    const before = this.members.get(memberId)
    if (after === undefined) this.members.delete(memberId)
    else this.members.set(memberId, after)
    this.subscription.replace(before, after)
    count(this.#assignors, before?.serverAssignor, -1)
    count(this.#assignors, after?.serverAssignor, 1)
    this.#countOwners(before, -1)
    this.#countOwners(after, 1)
    const oldInstanceId = before?.instanceId
    if (oldInstanceId && this.#memberIdByInstance.get(oldInstanceId) === memberId) {
      this.#memberIdByInstance.delete(oldInstanceId)
    }
    if (after !== undefined && after.instanceId !== null) this.#memberIdByInstance.set(after.instanceId, memberId)
  }

  /**
   * Counts the owners of partitions. If the log is compacted while it loads, a partition has two owners until the last
   * record of the previous one is replayed.
   */
  #countOwners(member: ConsumerMember | undefined, by: number): void {
    if (member === undefined) return
    for (const [topicId, epochs] of [...member.assigned, ...member.revoking]) {
      const counts = this.#ownerCounts.get(topicId) ?? new Map<number, number>()
      for (const partition of epochs.keys()) count(counts, partition, by)
      if (counts.size === 0) this.#ownerCounts.delete(topicId)
      else this.#ownerCounts.set(topicId, counts)
    }
  }

  // ---- deletion ----

  /** Returns the tombstones that delete the group, but not its offsets. */
  tombstones(): CoordinatorRecord[] {
    const { groupId } = this
    const memberIds = [...this.members.keys()]
    return [
      ...memberIds.map((memberId) => currentAssignmentTombstone(groupId, memberId)),
      ...memberIds.map((memberId) => targetTombstone(groupId, memberId)),
      targetEpochTombstone(groupId),
      ...memberIds.map((memberId) => memberTombstone(groupId, memberId)),
      ...[...this.subscription.resolved.keys()].map((regex) => regexTombstone(groupId, regex)),
      partitionMetadataTombstone(groupId),
      groupEpochTombstone(groupId),
    ]
  }
}
