import type { Uuid } from '@ottla/protocol'
import type { AssignorInput, AssignorMember, GroupAssignment, PartitionAssignor } from './assignor.ts'

/** The progress of splitting one topic into ranges. */
interface Cut {
  readonly partitions: number
  subscribers: number
  /** The first partition without an owner. */
  next: number
  /** The number of subscribers that already have their range. */
  served: number
}

/**
 * Splits each topic into one contiguous range per subscriber; the first ranges get one extra partition if needed.
 * Members take their ranges in the same order in every topic, so topics with equal partition counts are co-partitioned.
 *
 * Members are ordered by instance id and then by member id, so a static member that rejoins with a new member id keeps
 * its ranges. The assignor is not otherwise sticky.
 */
export const rangeAssignor: PartitionAssignor = {
  name: 'range',
  assign(input: AssignorInput): GroupAssignment {
    const cuts = new Map<Uuid, Cut>()
    for (const member of input.members.values()) {
      for (const topicId of member.subscribedTopicIds) {
        const cut = cuts.get(topicId)
        if (cut !== undefined) cut.subscribers++
        else cuts.set(topicId, { partitions: input.partitionCount(topicId), subscribers: 1, next: 0, served: 0 })
      }
    }
    const assignment: GroupAssignment = new Map()
    for (const member of [...input.members.values()].sort(byInstanceThenMemberId)) {
      const assigned = new Map<Uuid, Set<number>>()
      for (const topicId of member.subscribedTopicIds) {
        const cut = cuts.get(topicId)!
        const size = nextSize(cut)
        if (size > 0) assigned.set(topicId, new Set(Array.from({ length: size }, () => cut.next++)))
      }
      assignment.set(member.memberId, assigned)
    }
    return assignment
  },
}

/** Returns the number of partitions for the next subscriber. */
function nextSize(cut: Cut): number {
  const long = cut.partitions % cut.subscribers
  return Math.floor(cut.partitions / cut.subscribers) + (cut.served++ < long ? 1 : 0)
}

function byInstanceThenMemberId(one: AssignorMember, other: AssignorMember): number {
  if (one.instanceId !== null && other.instanceId !== null) return compare(one.instanceId, other.instanceId)
  if (one.instanceId !== null) return -1
  if (other.instanceId !== null) return 1
  return compare(one.memberId, other.memberId)
}

function compare(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0
}
