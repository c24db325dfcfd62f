import type { ErrorName } from '@ottla/protocol'
import type { Committer } from '../offsets/group-offsets.ts'
import type { TopicPartition } from '../offsets/topic-partition.ts'

/** A consumer's group membership, independent of the group protocol. */
export interface Membership {
  /** Joins the group and stays in it until `leave`. */
  start(): void
  /** Leaves the group. A static member keeps its assignment unless `isForGood` is set. */
  leave(reason: string, options?: { readonly isForGood?: boolean }): Promise<void>
  /**
   * The identity for offset commits; `undefined` while not in the group. It is the same object for as long as it is
   * valid.
   */
  readonly committer: Committer | undefined
  /** Whether a classic member is between its JoinGroup request and its SyncGroup response. */
  readonly isJoining?: boolean
  /** Handles the error of a commit that was made as `committer`. */
  learn(errorName: ErrorName, committer: Committer): void
  /** Notifies the group that the subscription has changed. */
  resubscribe(): void
}

/** Applies assignment changes to a consumer. The membership awaits each call before it acknowledges the change. */
export interface AssignmentOwner {
  take(partitions: readonly TopicPartition[]): Promise<void>
  /**
   * Revokes partitions. Resolves after delivery has stopped, processed offsets are committed and `onRevoked` has run.
   */
  revoke(partitions: readonly TopicPartition[]): Promise<void>
  /** Stops all partitions immediately, because another member may already be consuming them. */
  stopAll(): void
  /** Removes the partitions that `stopAll` stopped, and calls `onLost`. */
  loseAll(): Promise<void>
}
