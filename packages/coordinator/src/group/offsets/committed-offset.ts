import type { Uuid } from '@ottla/protocol'

/**
 * In memory, this leader epoch marks an offset that a cluster link has copied. Clients get -1 instead. So does the record,
 * which has a tagged field for the mark, because Kafka and earlier releases would pass the epoch on to clients.
 */
export const COPIED_OFFSET_EPOCH = -2

export interface OffsetKey {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
}

export interface CommittedOffset {
  readonly offset: number
  readonly leaderEpoch: number | undefined
  readonly metadata: string
  readonly commitTimestampMs: number
  /**
   * Set only if the client requested its own retention time (OffsetCommit versions 2 to 4), or an old record has one.
   */
  readonly expireTimestampMs: number | undefined
  /** The topic's id at the time of the commit, if known. */
  readonly topicId: Uuid
  /** The offset of the commit's record in the log. Of two commits, the one with the higher offset wins. */
  readonly recordOffset: number
}

export const commitTime = (offset: CommittedOffset) => offset.commitTimestampMs

/** Starts the retention in an empty group, to which tools and consumers with manual assignment can still commit. */
export function commitTimeOrLater(emptySinceMs: number): (offset: CommittedOffset) => number {
  return (offset) => Math.max(offset.commitTimestampMs, emptySinceMs)
}
