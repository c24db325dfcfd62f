import type { Uuid } from '@ottla/protocol'
import type { MemberState } from './member-state.ts'
import { areEpochsEqual, NO_PARTITION_EPOCHS, type PartitionEpochs } from './partitions.ts'

/**
 * The additional metadata of a member that uses the classic protocol in a consumer group (KIP-848 online migration).
 */
export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number
  readonly supportedProtocols: readonly { readonly name: string; readonly metadata: Uint8Array }[]
}

/** The fields of a member's metadata record. */
export interface MemberMetadata {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** -1 if unknown. */
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopicNames: ReadonlySet<string>
  /** The subscribed regular expression, or '' if there is none. */
  readonly subscribedTopicRegex: string
  readonly serverAssignor: string | null
  /** `undefined` for members that use the consumer protocol. */
  readonly classic: ClassicMemberMetadata | undefined
}

/** The fields of a member's current assignment record. */
export interface MemberAssignmentState {
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly state: MemberState
  readonly assigned: PartitionEpochs
  /** The partitions that the member must revoke before it can advance. */
  readonly revoking: PartitionEpochs
}

/** A member of a consumer group. It is immutable; replaying a record replaces it. */
export interface ConsumerMember extends MemberMetadata, MemberAssignmentState {
  readonly memberId: string
}

/** Special member epochs with which a heartbeat joins or leaves the group. */
export const JOIN_EPOCH = 0
export const LEAVE_EPOCH = -1
/** The member epoch of a static member that leaves temporarily. */
export const STATIC_LEAVE_EPOCH = -2

export function newMember(memberId: string): ConsumerMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: new Set<string>(),
    subscribedTopicRegex: '',
    serverAssignor: null,
    classic: undefined,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: -1,
    state: 'STABLE',
    assigned: NO_PARTITION_EPOCHS,
    revoking: NO_PARTITION_EPOCHS,
  }
}

export function isReconciledTo({ state, memberEpoch }: ConsumerMember, targetEpoch: number): boolean {
  return state === 'STABLE' && memberEpoch === targetEpoch
}

export function haveSameMetadata(one: MemberMetadata, other: MemberMetadata): boolean {
  return (
    one.instanceId === other.instanceId &&
    one.rackId === other.rackId &&
    one.clientId === other.clientId &&
    one.clientHost === other.clientHost &&
    one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
    one.subscribedTopicRegex === other.subscribedTopicRegex &&
    one.serverAssignor === other.serverAssignor &&
    one.classic === other.classic &&
    haveSameTopicNames(one, other)
  )
}

export function haveSameTopicNames(one: MemberMetadata, other: MemberMetadata): boolean {
  const [names, others] = [one.subscribedTopicNames, other.subscribedTopicNames]
  if (names === others) return true
  if (names.size !== others.size) return false
  for (const name of names) if (!others.has(name)) return false
  return true
}

export function haveSameAssignment(one: MemberAssignmentState, other: MemberAssignmentState): boolean {
  return (
    one.memberEpoch === other.memberEpoch &&
    one.previousMemberEpoch === other.previousMemberEpoch &&
    one.state === other.state &&
    areEpochsEqual(one.assigned, other.assigned) &&
    areEpochsEqual(one.revoking, other.revoking)
  )
}

/** The assigned partitions and those pending revocation, which the member still consumes. */
export function ownedPartitions({ assigned, revoking }: ConsumerMember): Map<Uuid, ReadonlySet<number>> {
  const owned = new Map<Uuid, Set<number>>()
  for (const partitions of [assigned, revoking]) {
    for (const [topicId, epochs] of partitions) {
      owned.set(topicId, new Set([...(owned.get(topicId) ?? []), ...epochs.keys()]))
    }
  }
  return owned
}
