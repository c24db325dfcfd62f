import type { Uuid } from '@ottla/protocol'
import { demand } from '../violation.ts'

/** A group member, as seen by the ownership checker. */
export interface Owner {
  readonly name: string
  readonly groupId: string
  readonly instanceId: string | null
  readonly memberId: string
  readonly generation: number
  /** The partitions that the member owns, and since when. */
  readonly held: ReadonlyMap<string, Possession>
}

export interface Possession {
  readonly sinceMs: number
  /** Distinguishes a deleted topic from a new one with the same name. */
  readonly topicId: Uuid | undefined
  /** The number of the owner's earlier join requests that got no response. */
  readonly lostJoinsBefore: number
}

/** The assignment that a group leader made in one rebalance. */
export interface Round {
  readonly id: string
  readonly groupId: string
  readonly generation: number
  readonly memberIds: ReadonlySet<string>
  readonly assignment: ReadonlyMap<string, readonly string[]>
}

/**
 * Checks partition ownership: a rebalance assigns no partition twice, and no member takes a partition that another
 * member of that rebalance still owns. A removed member may keep consuming until it finds out, but its commits are
 * rejected.
 */
export class Ownership {
  readonly #rounds = new Map<string, Round>()
  readonly #owners = new Set<Owner>()

  begun(round: Round): void {
    const owners = new Map<string, string>()
    for (const [memberId, partitions] of round.assignment) {
      for (const partition of partitions) {
        const other = owners.get(partition)
        demand(other === undefined, () => `${round.id}: ${partition} goes to ${other} and to ${memberId}`)
        owners.set(partition, memberId)
      }
    }
    this.#rounds.set(round.id, round)
  }

  enter(owner: Owner): void {
    this.#owners.add(owner)
  }

  leave(owner: Owner): void {
    this.#owners.delete(owner)
  }

  ownersIn(groupId: string): Owner[] {
    return [...this.#owners].filter((owner) => owner.groupId === groupId)
  }

  /**
   * Checks that `owner` takes partitions from a rebalance of its own generation, and that no other member still owns
   * them.
   */
  takes(owner: Owner, roundId: string, partitions: readonly string[]): void {
    const round = this.#rounds.get(roundId)
    demand(
      round !== undefined,
      () => `${owner.name} was given an assignment of a round that no member has led: ${roundId}`,
    )
    demand(
      round.groupId === owner.groupId && round.generation === owner.generation,
      () =>
        `${owner.name} of ${owner.groupId}, generation ${owner.generation}, was given the assignment of` +
        ` ${round.groupId}, generation ${round.generation}`,
    )
    const counts = (other: Owner) => this.#countsIn(round, owner, other)
    this.#demandFree(owner, { partitions: partitions.map((name) => ({ name, topicId: undefined })), counts })
  }

  /**
   * Checks that no other member still owns the partitions that the coordinator has assigned to `owner`. `isMember`
   * tests membership and, optionally, that the member's epoch is current, because a member may act on an outdated
   * assignment.
   */
  takesOfCoordinator(
    owner: Owner,
    partitions: readonly { readonly name: string; readonly topicId: Uuid | undefined }[],
    isMember: (owner: Owner, isWhereItThinks: boolean) => boolean,
  ): void {
    if (!isMember(owner, true)) return
    const counts = (other: Owner) => isMember(other, other.instanceId !== null)
    this.#demandFree(owner, { partitions, counts })
  }

  #demandFree(
    owner: Owner,
    taking: {
      readonly partitions: readonly { readonly name: string; readonly topicId: Uuid | undefined }[]
      readonly counts: (other: Owner) => boolean
    },
  ): void {
    for (const other of this.#owners) {
      if (other === owner || other.groupId !== owner.groupId || !taking.counts(other)) continue
      for (const { name, topicId } of taking.partitions) {
        const held = other.held.get(name)
        // A delayed earlier request may have released the partition on the other member's behalf.
        if (held === undefined || held.lostJoinsBefore > 0) continue
        if (topicId !== undefined && held.topicId !== undefined && topicId !== held.topicId) continue
        demand(
          false,
          () =>
            `${owner.name} takes ${name} in generation ${owner.generation}, and ${other.name} (generation` +
            ` ${other.generation}) has it since ${held.sinceMs.toFixed(3)} ms`,
        )
      }
    }
  }

  #countsIn(round: Round, owner: Owner, other: Owner): boolean {
    // A member may act on its assignment late, after the group has moved to a newer generation.
    if (!round.memberIds.has(other.memberId) || other.generation > round.generation) return false
    if (other.instanceId === null) return true
    // A static member stays in the group when it misses a rebalance. If two processes share an instance ID, one is
    // fenced.
    return other.instanceId !== owner.instanceId && other.generation === round.generation
  }
}
