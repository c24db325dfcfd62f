/** Partitions of one topic. */
export interface TopicPartitions {
  /** The name of the topic. */
  readonly topic: string
  /** The numbers of the partitions. */
  readonly partitions: readonly number[]
}

/** The subscription that a member of a classic group sent in JoinGroup. */
export interface MemberSubscription {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The `group.instance.id` of a static member. Other members have none. */
  readonly groupInstanceId?: string | null
  /** The topics to which the member subscribes. */
  readonly topics: readonly string[]
  /** The data that the member's assignor has added to its subscription, or null. */
  readonly userData: Uint8Array | null
  /** The partitions that the member has now. */
  readonly ownedPartitions: readonly TopicPartitions[]
  /** The generation in which `ownedPartitions` were assigned, or -1 if the member did not report it. */
  readonly generationId: number
  /** The `client.rack` of the member, or null. */
  readonly rackId: string | null
}

/** A topic whose partitions are to be assigned. */
export interface AssignableTopic {
  /** The name of the topic. */
  readonly name: string
  /** The number of its partitions. */
  readonly partitionCount: number
  /** The racks of each partition's replicas, if known. */
  readonly racks?: readonly (readonly string[])[]
}

/** The assigned partitions by member id. */
export type Assignments = ReadonlyMap<string, readonly TopicPartitions[]>

/**
 * Assigns the partitions of a classic group to its members. The group leader runs it, and may be any client, so all
 * members must agree on `name` and on the format of the user data.
 */
export interface Assignor {
  /** The name under which the group's members agree on this assignor. */
  readonly name: string
  /** Whether members keep their partitions during a rebalance and revoke only those that move. */
  readonly isCooperative: boolean
  /** A custom subscription format that replaces Java's. If it is set, `assign` is not called. */
  readonly protocol?: AssignorProtocol
  /** Returns the user data to send with this member's subscription. There is none by default. */
  userData?(owned: readonly TopicPartitions[], generationId: number): Uint8Array | null
  /** Returns an entry for every member. `topics` contains only topics that exist. */
  assign(topics: readonly AssignableTopic[], members: readonly MemberSubscription[]): Assignments
}

/** An assignor that encodes subscriptions and assignments itself, as KafkaJS assigners do. */
export interface AssignorProtocol {
  /** Encodes this member's subscription to the topics. */
  metadata(topics: readonly string[]): Uint8Array
  /** Returns each member's encoded assignment. `topics` is the subscription of this member, the group leader. */
  assign(
    members: readonly {
      /** The id that the coordinator has given this member of the group. */
      readonly memberId: string
      /** The data that the member has sent for the chosen protocol. */
      readonly metadata: Uint8Array
    }[],
    topics: readonly string[],
  ): ReadonlyMap<string, Uint8Array> | Promise<ReadonlyMap<string, Uint8Array>>
}

/** Sorts members for assignment. Static members come first, by instance id, so that a restart changes nothing. */
export function inMemberOrder(members: readonly MemberSubscription[]): MemberSubscription[] {
  return [...members].sort((left, right) => {
    const one = left.groupInstanceId ?? undefined
    const other = right.groupInstanceId ?? undefined
    if (one !== undefined && other !== undefined) return compareText(one, other)
    if (one !== undefined || other !== undefined) return one === undefined ? 1 : -1
    return compareText(left.memberId, right.memberId)
  })
}

/** Compares strings by UTF-16 code units, as Java does. */
export function compareText(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0
}

/** Groups members by subscribed topic, preserving their order. */
export function subscribersByTopic<Member>(
  members: readonly Member[],
  topicsOf: (member: Member) => readonly string[],
): ReadonlyMap<string, readonly Member[]> {
  const subscribers = new Map<string, Member[]>()
  for (const member of members) {
    for (const topic of new Set(topicsOf(member))) {
      const known = subscribers.get(topic)
      if (known === undefined) subscribers.set(topic, [member])
      else known.push(member)
    }
  }
  return subscribers
}

/** Collects partitions by member and topic, and returns them sorted by partition number. */
export class AssignmentBuilder {
  readonly #byMember = new Map<string, Map<string, number[]>>()

  constructor(members: readonly MemberSubscription[]) {
    for (const { memberId } of members) this.#byMember.set(memberId, new Map())
  }

  add(memberId: string, topic: string, partition: number): void {
    const topics = this.#byMember.get(memberId)!
    const partitions = topics.get(topic)
    if (partitions === undefined) topics.set(topic, [partition])
    else partitions.push(partition)
  }

  build(): Assignments {
    return new Map(
      [...this.#byMember].map(([memberId, topics]) => [
        memberId,
        [...topics].map(([topic, partitions]) => ({ topic, partitions: partitions.sort((a, b) => a - b) })),
      ]),
    )
  }
}
