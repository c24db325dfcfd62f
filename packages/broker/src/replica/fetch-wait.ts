import { assert, type Clock, type Timer } from '@ottla/platform'
import type { ReadLimit } from '@ottla/storage'
import type { Partition, PartitionWatcher } from './partition.ts'

/**
 * A fetch that found too little and waits: until enough bytes have come, something about its partitions
 * changed, its time is over, or its owner gave up. An append costs it an addition, not a read.
 *
 * A reader of committed data waits for the last stable offset. While that moves with the high watermark, the same
 * addition does. Where a transaction held it back, the bytes behind it were not counted: then the wait ends with
 * `isUnsure`, and the fetch has to read again.
 */
export class FetchWait implements PartitionWatcher {
  readonly ownerId: number
  /** It ended because its time was over. */
  isExpired = false
  readonly #partitions: readonly WaitedPartition[]
  readonly #onEnd: () => void
  readonly #timer: Timer
  #missingBytes: number
  /** Of readers of committed data. */
  readonly #committed: CommittedView | undefined
  #isUnsure = false
  #isOver = false

  constructor(options: {
    ownerId: number
    partitions: readonly WaitedPartition[]
    missingBytes: number
    maxWaitMs: number
    /** Up to where the fetch reads. */
    limit: ReadLimit
    clock: Clock
    onEnd: () => void
  }) {
    this.ownerId = options.ownerId
    this.#partitions = options.partitions
    this.#missingBytes = options.missingBytes
    this.#committed = options.limit === 'last-stable' ? { stableOffsets: new Map(), heldBack: new Set() } : undefined
    this.#onEnd = options.onEnd
    this.#timer = options.clock.setTimer(options.maxWaitMs, () => {
      this.isExpired = true
      this.end()
    })
    for (const { partition } of this.#partitions) {
      partition.watch(this, options.limit)
      if (this.#committed === undefined) continue
      const { lastStableOffset, highWatermark } = partition.log
      this.#committed.stableOffsets.set(partition, lastStableOffset)
      if (lastStableOffset < highWatermark) this.#committed.heldBack.add(partition)
    }
  }

  /** It ended because there may be enough, not because there is. */
  get isUnsure(): boolean {
    return this.#isUnsure
  }

  onNewBytes(partition: Partition, sizeBytes: number): void {
    if (this.#committed !== undefined && this.#isHeldBack(partition, this.#committed)) return
    const waited = this.#partitions.find((each) => each.partition === partition)
    assert(waited !== undefined, 'a fetch is notified only by the partitions that it waits for')
    this.#missingBytes -= Math.min(sizeBytes, waited.maxBytes)
    if (this.#missingBytes <= 0) this.end()
  }

  /** True where what came is not simply more to read. */
  #isHeldBack(partition: Partition, { stableOffsets, heldBack }: CommittedView): boolean {
    const { lastStableOffset, highWatermark } = partition.log
    if (lastStableOffset === highWatermark && !heldBack.has(partition)) return false
    heldBack.add(partition)
    const offsetAtStart = stableOffsets.get(partition)
    assert(offsetAtStart !== undefined, 'a fetch is notified only by the partitions that it waits for')
    if (lastStableOffset > offsetAtStart) {
      this.#isUnsure = true
      this.end()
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
    for (const { partition } of this.#partitions) partition.unwatch(this)
    this.#onEnd()
  }
}

interface CommittedView {
  /** The last stable offset of each partition when the wait began. */
  readonly stableOffsets: Map<Partition, number>
  /** Partitions where it has stayed behind the high watermark. */
  readonly heldBack: Set<Partition>
}

export interface WaitedPartition {
  readonly partition: Partition
  readonly maxBytes: number
}
