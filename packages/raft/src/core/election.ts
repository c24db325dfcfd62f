import { assert } from '@ottla/platform'
import { formatReplicaKey, isReplica, type ReplicaKey } from './replica-key.ts'

/** The durable election state. It is written to `quorum-state` before any other node can observe it. */
export interface Election {
  readonly epoch: number
  /** The leader's node ID, or -1 if it is unknown. */
  readonly leaderId: number
  /** The candidate that this node voted for in the epoch. A leader has voted for itself. */
  readonly vote: ReplicaKey | undefined
}

export const NO_LEADER = -1

export const FIRST_ELECTION: Election = Object.freeze({ epoch: 0, leaderId: NO_LEADER, vote: undefined })

/** Asserts that `next` does not lower the epoch, or change a vote or a known leader within an epoch. */
export function checkElection(last: Election, next: Election): void {
  assert(next.epoch >= last.epoch, `raft: the epoch decreased from ${last.epoch} to ${next.epoch}`)
  if (next.epoch > last.epoch) return
  assert(
    last.leaderId === NO_LEADER || next.leaderId === last.leaderId,
    `raft: the leader of epoch ${next.epoch} changed from ${last.leaderId} to ${next.leaderId}`,
  )
  if (last.vote === undefined) return
  assert(
    next.vote !== undefined && isReplica(last.vote, next.vote),
    `raft: the vote for ${formatReplicaKey(last.vote)} in epoch ${next.epoch} would be forgotten`,
  )
}

export function isSameElection(left: Election, right: Election): boolean {
  return (
    left.epoch === right.epoch &&
    left.leaderId === right.leaderId &&
    left.vote?.id === right.vote?.id &&
    left.vote?.directoryId === right.vote?.directoryId
  )
}
