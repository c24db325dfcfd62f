import type { ErrorName, Uuid } from '@ottla/protocol'
import type { CommittedOffset } from './committed-offset.ts'

/** The member that commits offsets, as identified in the request. */
export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  /** The generation or the member epoch; -1 for a non-member. */
  readonly generation: number
}

export interface CommitAttempt {
  readonly committer: Committer
  readonly isTransactional: boolean
  /** The version of the OffsetCommit request. Not used for transactional commits. */
  readonly apiVersion: number
  /** All partitions of the commit. */
  readonly partitions: readonly { readonly topicId: Uuid; readonly partition: number }[]
}

/** The rules that each group type applies to commits, fetches, deletion and expiration of its offsets. */
export interface OffsetRules {
  /** Validates a commit as a whole, and returns the error for all of its partitions, if any. */
  validateCommit(attempt: CommitAttempt): ErrorName | undefined
  validateFetch(memberId: string | null, memberEpoch: number): ErrorName | undefined
  validateDelete(): ErrorName | undefined
  /**
   * Returns a predicate for the topics that members subscribe to. If the subscriptions are unknown, all topics count as
   * subscribed.
   */
  subscription(): (topic: string) => boolean
  /**
   * Returns the function that gives the start of an offset's retention time, or `undefined` while no offset may expire.
   */
  retentionBase(): ((offset: CommittedOffset) => number) | undefined
}
