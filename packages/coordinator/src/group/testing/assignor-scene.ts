import { type Uuid, uuidFromBytes } from '@ottla/protocol'
import type {
  AssignorInput,
  AssignorMember,
  GroupAssignment,
  PartitionAssignor,
} from '../consumer/assignors/assignor.ts'

/** A group member in an assignor test. Topics are identified by number. */
export interface SceneMember {
  readonly memberId: string
  readonly instanceId?: string
  readonly topics: readonly number[]
}

/** Returns a pseudo-random topic id for a topic number, so that id order is unrelated to number order. */
export function topicId(number: number): Uuid {
  const bytes = new Uint8Array(16)
  for (let index = 0; index < 16; index++) bytes[index] = Math.imul(number + 1, 0x9e3779b1 + 0x85ebca6b * index) >>> 13
  return uuidFromBytes(bytes)
}

export function assignorInput(
  members: readonly SceneMember[],
  partitions: readonly number[],
  assigned: GroupAssignment = new Map(),
): AssignorInput {
  const counts = new Map(partitions.map((count, number) => [topicId(number), count]))
  const subscriptions = new Set(
    members.map((member) => [...new Set(member.topics)].sort((one, other) => one - other).join()),
  )
  const seen = members.map((member): [string, AssignorMember] => [
    member.memberId,
    {
      memberId: member.memberId,
      instanceId: member.instanceId ?? null,
      rackId: null,
      subscribedTopicIds: new Set(member.topics.map(topicId)),
      assigned: assigned.get(member.memberId) ?? new Map(),
    },
  ])
  return {
    members: new Map(seen),
    subscriptionType: subscriptions.size <= 1 ? 'homogeneous' : 'heterogeneous',
    partitionCount: (id) => counts.get(id) ?? -1,
  }
}

/**
 * Returns the owner of each partition. Throws if a partition has two owners, or its owner does not subscribe to the
 * topic.
 */
export function ownersOf(input: AssignorInput, assignment: GroupAssignment): Map<string, string> {
  const owners = new Map<string, string>()
  for (const [memberId, assigned] of assignment) {
    for (const [id, partitions] of assigned) {
      for (const partition of partitions) {
        const name = `${id}-${partition}`
        if (owners.has(name)) throw new Error(`${name} is assigned to both ${owners.get(name)} and ${memberId}`)
        if (!input.members.get(memberId)!.subscribedTopicIds.has(id)) throw new Error(`${memberId} has ${name} unasked`)
        owners.set(name, memberId)
      }
    }
  }
  return owners
}

/** Returns the total number of partitions in all subscribed topics. */
export function wantedPartitions(input: AssignorInput): number {
  const ids = new Set([...input.members.values()].flatMap((member) => [...member.subscribedTopicIds]))
  return [...ids].reduce((sum, id) => sum + Math.max(input.partitionCount(id), 0), 0)
}

export function loadsOf(assignment: GroupAssignment): number[] {
  return [...assignment.values()].map((assigned) => {
    return [...assigned.values()].reduce((sum, partitions) => sum + partitions.size, 0)
  })
}

/** Returns the assignment of a group that has no previous assignment. */
export function settled(
  assignor: PartitionAssignor,
  members: readonly SceneMember[],
  partitions: readonly number[],
): GroupAssignment {
  return assignor.assign(assignorInput(members, partitions))
}

/** Returns the partitions that have a different owner in the two assignments. */
export function moved(before: Map<string, string>, after: Map<string, string>): string[] {
  return [...before].filter(([name, owner]) => after.has(name) && after.get(name) !== owner).map(([name]) => name)
}
