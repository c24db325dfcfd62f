import type { ErrorName } from '@ottla/protocol'
import { type CommittedOffset, commitTime, commitTimeOrLater } from '../offsets/committed-offset.ts'
import type { CommitAttempt, OffsetRules } from '../offsets/offset-rules.ts'
import type { ClassicGroup } from './classic-group.ts'
import { validateMember } from './member-check.ts'
import { UNKNOWN_MEMBER_ID } from './responses.ts'

export class ClassicOffsetRules implements OffsetRules {
  readonly #group: ClassicGroup

  constructor(group: ClassicGroup) {
    this.#group = group
  }

  validateCommit({ committer, isTransactional }: CommitAttempt): ErrorName | undefined {
    const { memberId, instanceId, generation } = committer
    const group = this.#group
    if (group.state === 'Dead') return 'COORDINATOR_NOT_AVAILABLE'
    // Non-members, such as admin tools and consumers with manual assignment, may commit while the group is empty.
    if (generation < 0 && group.state === 'Empty') return undefined
    if (generation >= 0 || memberId !== UNKNOWN_MEMBER_ID || instanceId !== null) {
      const rejection = validateMember(group, memberId, instanceId)
      if (rejection !== undefined) return rejection
      if (generation !== group.generation) return 'ILLEGAL_GENERATION'
    } else if (!isTransactional) {
      return 'UNKNOWN_MEMBER_ID'
    }
    // A commit is rejected while the group waits for the leader's assignment. The member already knows the new
    // generation, and will commit again once it has its assignment.
    if (!isTransactional && group.state === 'CompletingRebalance') return 'REBALANCE_IN_PROGRESS'
    return undefined
  }

  validateFetch(): ErrorName | undefined {
    return this.#group.state === 'Dead' ? 'GROUP_ID_NOT_FOUND' : undefined
  }

  validateDelete(): ErrorName | undefined {
    const { state, usesConsumerProtocol } = this.#group
    if (state === 'Dead') return 'GROUP_ID_NOT_FOUND'
    return state === 'Empty' || usesConsumerProtocol ? undefined : 'NON_EMPTY_GROUP'
  }

  subscription(): (topic: string) => boolean {
    const topics = this.#group.subscribedTopics()
    const { usesConsumerProtocol } = this.#group
    return topics === undefined ? () => usesConsumerProtocol : (topic) => topics.has(topic)
  }

  /**
   * Returns the function that gives the start of an offset's retention time, or `undefined` if no offset may expire. In
   * an empty group, it starts no earlier than the group became empty. In a simple group, which only stores offsets, it
   * starts at each commit. A stable group loses only the offsets of topics that no member subscribes to. Nothing
   * expires during a rebalance, because the subscriptions are unknown.
   */
  retentionBase(): ((offset: CommittedOffset) => number) | undefined {
    const { protocolType, state, stateSinceMs, usesConsumerProtocol } = this.#group
    if (protocolType === null) return state === 'Empty' ? commitTime : undefined
    if (state === 'Empty') return stateSinceMs === undefined ? commitTime : commitTimeOrLater(stateSinceMs)
    return usesConsumerProtocol && state === 'Stable' ? commitTime : undefined
  }
}
