import type { Uuid } from '@ottla/protocol'
import type { AssignorInput, AssignorMember, GroupAssignment } from './assignor.ts'

const NOBODY = -1

/** Tracks the owner of each partition of the subscribed topics. Members are identified by their index in a list. */
export class PartitionOwners {
  readonly #byTopic = new Map<Uuid, Int32Array>()
  readonly partitionCount: number

  /** Unknown topics are treated as having no partitions. */
  constructor(input: AssignorInput, topicIds: Iterable<Uuid>) {
    let partitionCount = 0
    for (const topicId of topicIds) {
      if (this.#byTopic.has(topicId)) continue
      const partitions = Math.max(input.partitionCount(topicId), 0)
      this.#byTopic.set(topicId, new Int32Array(partitions).fill(NOBODY))
      partitionCount += partitions
    }
    this.partitionCount = partitionCount
  }

  get topicIds(): Iterable<Uuid> {
    return this.#byTopic.keys()
  }

  /** Returns the owner of each partition of a topic, or -1 if it has none. */
  of(topicId: Uuid): Int32Array {
    return this.#byTopic.get(topicId)!
  }

  /**
   * Copies the members' current assignments, restricted to their subscriptions and sorted by partition. Partitions that
   * do not exist are dropped. A partition with two owners stays with the first, so that a corrupt assignment does not
   * persist.
   */
  retainAssigned(members: readonly AssignorMember[]): GroupAssignment {
    const assignment: GroupAssignment = new Map()
    members.forEach((member, index) => {
      const retained = new Map<Uuid, Set<number>>()
      for (const [topicId, partitions] of member.assigned) {
        const owners = this.#byTopic.get(topicId)
        if (owners === undefined || !member.subscribedTopicIds.has(topicId)) continue
        const mine = [...partitions]
          .filter((partition) => owners[partition] === NOBODY)
          .sort((one, other) => one - other)
        for (const partition of mine) owners[partition] = index
        if (mine.length > 0) retained.set(topicId, new Set(mine))
      }
      assignment.set(member.memberId, retained)
    })
    return assignment
  }

  /** Lists the partitions without an owner, topic by topic. */
  unowned(): { topicId: Uuid; partition: number }[] {
    const found: { topicId: Uuid; partition: number }[] = []
    for (const [topicId, owners] of this.#byTopic) {
      owners.forEach((owner, partition) => {
        if (owner === NOBODY) found.push({ topicId, partition })
      })
    }
    return found
  }
}
