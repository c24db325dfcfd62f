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
  /** The last log start offset that is on disk, while a later one from the leader is being written. */
  #storedStartOffset: number | undefined
  #adoptedStartOffset = 0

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

  /** The log start offset to report. The leader completes DeleteRecords by it, so it must survive a crash. */
  get startOffset(): number {
    return Math.min(this.log.servedStartOffset, this.#storedStartOffset ?? Number.POSITIVE_INFINITY)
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

  /** Adopts the offsets in a fetch response, after `sizeBytes` of it were appended. `onStored` says that `startOffset` has moved. */
  adopt(
    response: { readonly highWatermark: number; readonly logStartOffset: number },
    sizeBytes = 0,
    onStored?: (followed: FollowedPartition) => void,
  ): void {
    assert(!this.#isStopped, 'a follower takes the high watermark only from its current leader')
    const isIgnored = response.logStartOffset === this.ignoredStartOffset
    const { log } = this
    const before = log.servedStartOffset
    this.partition.follow(isIgnored ? { ...response, logStartOffset: 0 } : response, sizeBytes)
    const after = log.servedStartOffset
    if (after === before) return
    this.#storedStartOffset ??= before
    // A failed write is logged. The start is reported nevertheless, or a full disk would block every DeleteRecords.
    void log.checkpointLogStart().then(() => {
      this.#storedStartOffset = after < this.#adoptedStartOffset ? after : undefined
      onStored?.(this)
    })
    this.#adoptedStartOffset = after
  }

  end(): void {
    this.#isStopped = true
    this.retry?.cancel()
    this.startCheck?.cancel()
  }
}
