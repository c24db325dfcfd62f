import {
  type AssignableTopic,
  AssignmentBuilder,
  type Assignments,
  type Assignor,
  inMemberOrder,
  type MemberSubscription,
  subscribersByTopic,
} from './assignor.ts'
import { hasReplicaInRack, needsRacks } from './rack-awareness.ts'

/**
 * Assigns each member a range of each topic, so that topics with equal partition counts are co-partitioned. If racks
 * are known, members first get partitions with a replica in their own rack (KIP-881).
 */
export const rangeAssignor: Assignor = { name: 'range', isCooperative: false, assign: assignRanges }

function assignRanges(topics: readonly AssignableTopic[], members: readonly MemberSubscription[]): Assignments {
  const built = new AssignmentBuilder(members)
  const subscribers = subscribersByTopic(inMemberOrder(members), (member) => member.topics)
  const shares: TopicShare[] = []
  for (const topic of topics) {
    const wanting = subscribers.get(topic.name)
    if (wanting !== undefined) shares.push(new TopicShare(topic, wanting, built))
  }
  if (shares.some((share) => share.isRackAware)) assignByRack(shares)
  for (const share of shares) share.assignRanges(() => true)
  return built.build()
}

/** Assigns by rack, keeping topics with the same subscribers and partition count co-partitioned. */
function assignByRack(shares: readonly TopicShare[]): void {
  const groups = new Map<string, TopicShare[]>()
  for (const share of shares) {
    const key = JSON.stringify([share.partitionCount, ...share.members.map(({ memberId }) => memberId)])
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [share])
    else group.push(share)
  }
  for (const group of groups.values()) {
    const [first] = group as [TopicShare]
    if (group.length > 1) assignTogether(group, first)
    else if (first.isRackAware) first.assignRanges((member, partition) => first.hasReplicaInRack(member, partition))
  }
}

function assignTogether(group: readonly TopicShare[], { members, partitionCount }: TopicShare): void {
  for (let partition = 0; partition < partitionCount; partition += 1) {
    const near = members.find((member) =>
      group.every((share) => share.hasReplicaInRack(member, partition) && share.roomOf(member) > 0),
    )
    if (near !== undefined) for (const share of group) share.give(near, partition)
  }
}

/** The state of one topic during assignment. */
class TopicShare {
  readonly members: readonly MemberSubscription[]
  readonly partitionCount: number
  readonly isRackAware: boolean
  readonly #topic: AssignableTopic
  readonly #built: AssignmentBuilder
  readonly #unassigned: Set<number>
  readonly #counts = new Map<MemberSubscription, number>()
  readonly #least: number
  /** How many members may still get one partition more than the others. */
  #extras: number

  constructor(topic: AssignableTopic, members: readonly MemberSubscription[], built: AssignmentBuilder) {
    this.#topic = topic
    this.members = members
    this.partitionCount = topic.partitionCount
    this.#built = built
    this.#unassigned = new Set(Array.from({ length: topic.partitionCount }, (_, partition) => partition))
    this.#least = Math.floor(topic.partitionCount / members.length)
    this.#extras = topic.partitionCount % members.length
    this.isRackAware = needsRacks([topic], members)
  }

  hasReplicaInRack({ rackId }: MemberSubscription, partition: number): boolean {
    return rackId === null || hasReplicaInRack(this.#topic, partition, rackId)
  }

  roomOf(member: MemberSubscription): number {
    return Math.max(0, this.#least + (this.#extras > 0 ? 1 : 0) - (this.#counts.get(member) ?? 0))
  }

  give(member: MemberSubscription, partition: number): void {
    const count = (this.#counts.get(member) ?? 0) + 1
    this.#counts.set(member, count)
    if (count > this.#least) this.#extras -= 1
    this.#unassigned.delete(partition)
    this.#built.add(member.memberId, this.#topic.name, partition)
  }

  assignRanges(mayHave: (member: MemberSubscription, partition: number) => boolean): void {
    for (const member of this.members) {
      let room = this.roomOf(member)
      if (room === 0) continue
      for (const partition of this.#unassigned) {
        if (!mayHave(member, partition)) continue
        this.give(member, partition)
        room -= 1
        if (room === 0) break
      }
    }
  }
}
