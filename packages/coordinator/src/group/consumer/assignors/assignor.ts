import type { Uuid } from '@ottla/protocol'

/** A group member, as input to an assignor. */
export interface AssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly subscribedTopicIds: ReadonlySet<Uuid>
  /** The member's current target assignment. An assignor avoids moving a partition by leaving it with this member. */
  readonly assigned: ReadonlyMap<Uuid, ReadonlySet<number>>
}

export interface AssignorInput {
  readonly members: ReadonlyMap<string, AssignorMember>
  /** Whether all members subscribe to the same topics. */
  readonly subscriptionType: 'homogeneous' | 'heterogeneous'
  /** Returns a topic's partition count, or -1 if the topic is unknown. */
  partitionCount(topicId: Uuid): number
}

/** The assigned partitions, by member id and then topic id. */
export type GroupAssignment = Map<string, Map<Uuid, Set<number>>>

/** A server-side assignor for consumer groups (KIP-848). `assign` is a pure function of its input. */
export interface PartitionAssignor {
  readonly name: string
  assign(input: AssignorInput): GroupAssignment
}
