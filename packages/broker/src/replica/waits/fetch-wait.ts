import { assert, type Clock, type Timer } from '@ottla/platform'
import type { ReadLimit } from '@ottla/storage'
import type { Partition, PartitionWatcher } from '../partition.ts'
import type { AskedPartition } from '../replicas.ts'
import type { AppendGroup } from './append-group.ts'

/**
 * A fetch that is waiting for `minBytes`. The wait ends when enough bytes have arrived, a partition changes, it times
 * out, or its connection cancels it. Each append only updates a byte counter and does not read the log.
 *
 * A read_committed fetch waits for the last stable offset, and uses the same counter while that offset equals the high
 * watermark. Bytes after the start of an open transaction are not counted. In that case the wait ends with
 * `needsRecheck` when the last stable offset advances, and the fetch must read again.
 */
export class FetchWait implements PartitionWatcher {
  readonly ownerId: number
  /** Whether the wait timed out. */
  isExpired = false
  /** The size limit of each partition. */
  readonly #partitions = new Map<Partition, number>()
  readonly #limit: ReadLimit
  readonly #onEnd: () => void
  readonly #timer: Timer
  #missingBytes: number
  /** Set only for read_committed fetches. */
  readonly #committed: CommittedView | undefined
  #needsRecheck = false
  #isOver = false

  constructor(options: {
    ownerId: number
    partitions: readonly WaitedPartition[]
    missingBytes: number
    maxWaitMs: number
    /** The offset that the fetch may read up to: the log end offset, the high watermark or the last stable offset. */
    limit: ReadLimit
    clock: Clock
    onEnd: () => void
  }) {
    this.ownerId = options.ownerId
    this.#limit = options.limit
    this.#missingBytes = options.missingBytes
    this.#committed = options.limit === 'last-stable' ? { stableOffsets: new Map(), heldBack: new Set() } : undefined
    this.#onEnd = options.onEnd
    this.#timer = options.clock.setTimer(options.maxWaitMs, () => {
      this.isExpired = true
      this.end()
    })
    for (const { partition, maxBytes } of options.partitions) {
      this.#partitions.set(partition, maxBytes)
      partition.watch(this, options.limit)
      if (this.#committed === undefined) continue
      const { lastStableOffset, highWatermark } = partition.log
      this.#committed.stableOffsets.set(partition, lastStableOffset)
      if (lastStableOffset < highWatermark) this.#committed.heldBack.add(partition)
    }
  }

  /** Adds a partition that had no records after `fetchOffset` and no open transaction when the wait began. */
  add(partition: Partition, { maxBytes, fetchOffset }: AskedPartition): void {
    this.#partitions.set(partition, maxBytes)
    this.#committed?.stableOffsets.set(partition, fetchOffset)
    partition.watch(this, this.#limit)
  }

  /** Whether the wait ended without an exact byte count, so that the fetch must read again to see if it has enough. */
  get needsRecheck(): boolean {
    return this.#needsRecheck
  }

  onNewBytes(partition: Partition, sizeBytes: number, group?: AppendGroup): void {
    if (this.#committed !== undefined && this.#isHeldBack(partition, this.#committed, group)) return
    const maxBytes = this.#partitions.get(partition)
    assert(maxBytes !== undefined, 'a fetch is notified only by the partitions that it waits for')
    this.#missingBytes -= Math.min(sizeBytes, maxBytes)
    if (this.#missingBytes <= 0) this.#endAfter(group)
  }

  #endAfter(group: AppendGroup | undefined): void {
    if (group === undefined) this.end()
    else group.hold(this)
  }

  /**
   * Whether an open transaction holds the last stable offset back, so that new bytes cannot be counted as readable.
   * Also ends the wait if the last stable offset has advanced.
   */
  #isHeldBack(partition: Partition, { stableOffsets, heldBack }: CommittedView, group?: AppendGroup): boolean {
    const { lastStableOffset, highWatermark } = partition.log
    if (lastStableOffset === highWatermark && !heldBack.has(partition)) return false
    heldBack.add(partition)
    const offsetAtStart = stableOffsets.get(partition)
    assert(offsetAtStart !== undefined, 'a fetch is notified only by the partitions that it waits for')
    if (lastStableOffset > offsetAtStart) {
      this.#needsRecheck = true
      this.#endAfter(group)
    }
    return true
  }

  onChanged(): void {
    this.end()
  }

  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#timer.cancel()
    for (const partition of this.#partitions.keys()) partition.unwatch(this)
    this.#onEnd()
  }
}

interface CommittedView {
  /** The last stable offset of each partition when the wait began. */
  readonly stableOffsets: Map<Partition, number>
  /** Partitions whose last stable offset has been below the high watermark during the wait. */
  readonly heldBack: Set<Partition>
}

export interface WaitedPartition {
  readonly partition: Partition
  readonly maxBytes: number
}
