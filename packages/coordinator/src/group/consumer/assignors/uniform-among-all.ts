/**
 * The uniform assignor for groups whose members all subscribe to the same topics. Every member gets the same number of
 * partitions, or one more, and keeps its current partitions up to that quota.
 */
import type { Uuid } from '@ottla/protocol'
import type { AssignorInput, AssignorMember, GroupAssignment } from './assignor.ts'
import { PartitionOwners } from './partition-owners.ts'

interface TopicPartition {
  readonly topicId: Uuid
  readonly partition: number
}

export function assignAmongAll(input: AssignorInput): GroupAssignment {
  const members = [...input.members.values()]
  const topicIds = members[0]?.subscribedTopicIds ?? []
  const owners = new PartitionOwners(input, topicIds)
  const assignment = owners.retainAssigned(members)
  const quotas = new Quotas(owners.partitionCount, members.length)
  const revoked: TopicPartition[] = []
  const unfilled: { member: AssignorMember; missing: number }[] = []
  for (const member of members) {
    const assigned = assignment.get(member.memberId)!
    const most = quotas.most()
    const kept = revokeBeyond(assigned, most, revoked)
    const missing = quotas.settle(kept)
    if (missing > 0) unfilled.push({ member, missing })
  }
  const free = owners.unowned()
  let index = 0
  const nextFree = (): TopicPartition => {
    const found = index < free.length ? free[index]! : revoked[index - free.length]!
    index++
    return found
  }
  for (const { member, missing } of unfilled) {
    const assigned = assignment.get(member.memberId)!
    for (let taken = 0; taken < missing; taken++) {
      const { topicId, partition } = nextFree()
      const ofTopic = assigned.get(topicId)
      if (ofTopic !== undefined) ofTopic.add(partition)
      else assigned.set(topicId, new Set([partition]))
    }
  }
  return assignment
}

/** Moves the partitions beyond `most` from `assigned` to `revoked`, and returns how many remain. */
function revokeBeyond(assigned: Map<Uuid, Set<number>>, most: number, revoked: TopicPartition[]): number {
  let kept = 0
  for (const [topicId, partitions] of assigned) {
    if (kept + partitions.size <= most) {
      kept += partitions.size
      continue
    }
    for (const partition of partitions) {
      if (kept < most) {
        kept++
        continue
      }
      partitions.delete(partition)
      revoked.push({ topicId, partition })
    }
    if (partitions.size === 0) assigned.delete(topicId)
  }
  return kept
}

/**
 * Decides which members get one extra partition if the partitions do not divide evenly. Members that already own more
 * than the even share have priority. The remaining extra partitions go to the last members in the list.
 */
class Quotas {
  readonly #even: number
  #extras: number
  #membersLeft: number

  constructor(partitions: number, members: number) {
    this.#even = members === 0 ? 0 : Math.floor(partitions / members)
    this.#extras = members === 0 ? 0 : partitions % members
    this.#membersLeft = members
  }

  /** Returns the number of partitions that the next member may keep. */
  most(): number {
    return this.#extras > 0 ? this.#even + 1 : this.#even
  }

  /** Fixes the quota of the next member, which keeps `kept` partitions, and returns how many more it needs. */
  settle(kept: number): number {
    const most = this.most()
    // If the partitions do not divide evenly, some members get one extra. A member that does not already own an extra
    // partition gets none, as long as there are enough later members to take all the extra ones.
    const leaves = kept < most && this.#membersLeft > this.#extras
    const quota = leaves && most > this.#even ? this.#even : most
    if (quota > this.#even) this.#extras--
    this.#membersLeft--
    return quota - kept
  }
}
