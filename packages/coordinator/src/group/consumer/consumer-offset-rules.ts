import type { ErrorName } from '@ottla/protocol'
import { type CommittedOffset, commitTime, commitTimeOrLater } from '../offsets/committed-offset.ts'
import type { CommitAttempt, OffsetRules } from '../offsets/offset-rules.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'

/** The first OffsetCommit version that supports member epochs. */
const MEMBER_EPOCH_VERSION = 9

/** The rules for committing, fetching and expiring the offsets of a consumer group. */
export class ConsumerOffsetRules implements OffsetRules {
  readonly #group: ConsumerGroup

  constructor(group: ConsumerGroup) {
    this.#group = group
  }

  validateCommit({ committer, isTransactional, apiVersion, partitions }: CommitAttempt): ErrorName | undefined {
    const { memberId, instanceId, generation } = committer
    // Non-members, such as admin tools and consumers with manual assignment, may commit while the group is empty.
    if (generation < 0 && this.#group.isEmpty) return undefined
    // Old transactional producers do not send a member id or generation.
    if (isTransactional && generation === -1 && memberId === '' && instanceId === null) return undefined
    const member = this.#group.members.get(memberId)
    if (member === undefined) return 'UNKNOWN_MEMBER_ID'
    const isClassic = member.classic !== undefined
    if (!isTransactional && !isClassic && apiVersion < MEMBER_EPOCH_VERSION) return 'UNSUPPORTED_VERSION'
    if (generation === member.memberEpoch) return undefined
    const stale = staleness(member)
    if (generation > member.memberEpoch) return stale
    // The offset commit has an older member epoch, so it may have raced with the heartbeat that bumped the epoch.
    // Accept it if the member has owned all of its partitions since that older epoch.
    for (const { topicId, partition } of partitions) {
      const epoch = member.assigned.get(topicId)?.get(partition) ?? member.revoking.get(topicId)?.get(partition)
      if (epoch === undefined || generation < epoch) return stale
    }
    return undefined
  }

  validateFetch(memberId: string | null, memberEpoch: number): ErrorName | undefined {
    if (memberId === null && memberEpoch < 0) return undefined
    const member = this.#group.members.get(memberId ?? '')
    if (member === undefined) return 'UNKNOWN_MEMBER_ID'
    return member.memberEpoch === memberEpoch ? undefined : staleness(member)
  }

  validateDelete(): undefined {
    return undefined
  }

  subscription(): (topic: string) => boolean {
    return (topic) => this.#group.subscription.has(topic)
  }

  retentionBase(): ((offset: CommittedOffset) => number) | undefined {
    const { regexes, resolved } = this.#group.subscription
    // Until a regular expression is resolved, its topics look as if no member subscribed to them.
    for (const regex of regexes.keys()) if (!resolved.has(regex)) return undefined
    return this.#group.isEmpty ? commitTimeOrLater(this.#group.changedMs) : commitTime
  }
}

/** Returns the stale epoch error of the protocol that the member uses. */
function staleness({ classic }: ConsumerMember): ErrorName {
  return classic === undefined ? 'STALE_MEMBER_EPOCH' : 'ILLEGAL_GENERATION'
}
