import { assert, type Timer } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { PartitionLog } from '@ottla/storage'
import type { Partition } from '../replica/partition.ts'

/** The state of one partition while this broker follows one leader in one leader epoch. */
export class FollowedPartition {
  readonly partition: Partition
  readonly leaderId: number
  readonly leaderEpoch: number
  /** The append or truncation in progress. The replica's next role change must wait for it. */
  work: Promise<void> | undefined
  /** The backoff timer after which the partition is fetched again. */
  retry: Timer | undefined
  /** The high watermark in the leader's last response. */
  leaderHighWatermark = 0
  /** The number of consecutive errors. */
  failureCount = 0
  /** The log start offset in the last fetch request that listed the partition. */
  reportedStartOffset = -1
  /** Whether that request asked for offset 0, because the log must be copied again. */
  hasReportedDamage = false
  /** Whether the leader has accepted such a request. */
  isDamageKnown = false
  /** The time since which the copy has been waiting for this replica to leave the ELR. */
  eligibleSinceMs: number | undefined
  /** Whether the first log start offset from this leader has been checked. See `ignoredStartOffset`. */
  isStartChecked = false
  /** The leader's log start offset, if it must be ignored because the leader is unaware of the remote records. */
  ignoredStartOffset: number | undefined
  /** The timer after which `ignoredStartOffset` is checked again. */
  startCheck: Timer | undefined
  #isStopped = false

  constructor(partition: Partition) {
    this.partition = partition
    this.leaderId = partition.leaderId
    this.leaderEpoch = partition.leaderEpoch
  }

  get log(): PartitionLog {
    return this.partition.log
  }

  get topicId(): Uuid {
    return this.partition.topicId
  }

  /** The number of committed records that this replica does not have yet. */
  get lag(): number {
    return Math.max(0, this.leaderHighWatermark - this.log.logEndOffset)
  }

  /**
   * Whether this broker has stopped following this leader. From then on, no records from this leader may be appended.
   */
  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Adopts the offsets in a fetch response, after `sizeBytes` of it were appended. */
  adopt(response: { readonly highWatermark: number; readonly logStartOffset: number }, sizeBytes = 0): void {
    assert(!this.#isStopped, 'a follower takes the high watermark only from its current leader')
    const isIgnored = response.logStartOffset === this.ignoredStartOffset
    this.partition.follow(isIgnored ? { ...response, logStartOffset: 0 } : response, sizeBytes)
  }

  end(): void {
    this.#isStopped = true
    this.retry?.cancel()
    this.startCheck?.cancel()
  }
}
