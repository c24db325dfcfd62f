import type { ErrorName } from '@ottla/protocol'
import { type CommittedOffset, commitTime, commitTimeOrLater } from '../offsets/committed-offset.ts'
import type { CommitAttempt, OffsetRules } from '../offsets/offset-rules.ts'
import type { TopicView } from '../topic-view.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { taskId } from './tasks.ts'
import { inputsOf } from './topology.ts'

/** The first OffsetCommit version that supports member epochs. */
const MEMBER_EPOCH_VERSION = 9

/** The rules for committing, fetching and expiring the offsets of a streams group. */
export class StreamsOffsetRules implements OffsetRules {
  readonly #group: StreamsGroup
  readonly #topics: () => TopicView

  constructor(group: StreamsGroup, topics: () => TopicView) {
    this.#group = group
    this.#topics = topics
  }

  validateCommit(attempt: CommitAttempt): ErrorName | undefined {
    const { memberId, instanceId, generation: epoch } = attempt.committer
    const isAnonymous = attempt.isTransactional && epoch === -1 && memberId === '' && instanceId === null
    if (isAnonymous || (epoch < 0 && this.#group.isEmpty)) return undefined
    const member = this.#group.members.get(memberId)
    if (member === undefined) return 'UNKNOWN_MEMBER_ID'
    if (!attempt.isTransactional && attempt.apiVersion < MEMBER_EPOCH_VERSION) return 'UNSUPPORTED_VERSION'
    const isValid = epoch === member.memberEpoch || (epoch < member.memberEpoch && this.#hasOwnedSince(member, attempt))
    return isValid ? undefined : 'STALE_MEMBER_EPOCH'
  }

  validateFetch(memberId: string | null, memberEpoch: number): ErrorName | undefined {
    if (memberId === null && memberEpoch < 0) return undefined
    const known = this.#group.members.get(memberId ?? '')?.memberEpoch
    if (known === memberEpoch) return undefined
    return known === undefined ? 'UNKNOWN_MEMBER_ID' : 'STALE_MEMBER_EPOCH'
  }

  validateDelete(): undefined {
    return undefined
  }

  subscription(): (topic: string) => boolean {
    const read = this.#group.isEmpty ? new Map() : this.#subtopologyByTopic()
    return (topic) => read.has(topic)
  }

  retentionBase(): (offset: CommittedOffset) => number {
    return this.#group.isEmpty ? commitTimeOrLater(this.#group.changedMs) : commitTime
  }

  /**
   * A commit may race with the heartbeat that bumps the epoch. It is accepted for tasks that the member has owned since
   * the commit's epoch.
   */
  #hasOwnedSince({ activeSince }: StreamsMember, { committer, partitions }: CommitAttempt): boolean {
    const readers = this.#subtopologyByTopic()
    return partitions.every(({ topicId, partition }) => {
      const subtopologyId = readers.get(this.#topics().nameOf(topicId) ?? '')
      const since = subtopologyId === undefined ? undefined : activeSince.get(taskId(subtopologyId, partition))
      return since !== undefined && since <= committer.generation
    })
  }

  #subtopologyByTopic(): Map<string, string> {
    const subtopologies = this.#group.topology?.subtopologies ?? []
    return new Map(subtopologies.flatMap((one) => inputsOf(one).map((topic) => [topic, one.subtopologyId])))
  }
}
