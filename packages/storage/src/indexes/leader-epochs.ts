import type { EpochEntry } from '../files/checkpoint.ts'

/**
 * The leader epoch cache (KIP-101): the start offset of each epoch, in increasing order. It does no I/O. When `isDirty`
 * is set, the caller must rewrite `leader-epoch-checkpoint`.
 */
export class LeaderEpochs {
  isDirty: boolean
  #entries: EpochEntry[] = []
  /** Whether a caller may hold the array, which must then be copied before a change. */
  #isShared = false

  constructor(entries: readonly EpochEntry[] = []) {
    for (const entry of entries) this.assign(entry.epoch, entry.startOffset)
    this.isDirty = this.#entries.length !== entries.length
  }

  get entries(): readonly EpochEntry[] {
    this.#isShared = true
    return this.#entries
  }

  /** The latest epoch, or -1 if there is none. */
  get latestEpoch(): number {
    return this.#entries.at(-1)?.epoch ?? -1
  }

  /**
   * Records that the batch at `offset` has `epoch`, and returns true if that starts the epoch. Conflicting entries are
   * removed, because the log is authoritative after a truncation.
   */
  assign(epoch: number, offset: number): boolean {
    if (epoch < 0) return false
    const last = this.#entries.at(-1)
    if (last !== undefined && last.epoch === epoch && last.startOffset <= offset) return false
    const keptCount = this.#entries.findLastIndex((entry) => entry.epoch < epoch && entry.startOffset < offset) + 1
    if (this.#isShared) this.#entries = this.#entries.slice()
    this.#isShared = false
    this.#entries.length = keptCount
    this.#entries.push({ epoch, startOffset: offset })
    this.isDirty = true
    return true
  }

  /** Copies the entries of another copy of the same log, including epochs that have no records. */
  takeOver({ entries }: LeaderEpochs): void {
    const isSame =
      entries.length === this.#entries.length &&
      entries.every(({ epoch, startOffset }, index) => {
        const own = this.#entries[index]!
        return own.epoch === epoch && own.startOffset === startOffset
      })
    if (isSame) return
    this.#entries = [...entries]
    this.isDirty = true
  }

  /** Returns the epoch of the record at `offset`, or -1 if it is unknown. */
  epochAt(offset: number): number {
    let low = 0
    for (let high = this.#entries.length; low < high;) {
      const middle = (low + high) >>> 1
      if (this.#entries[middle]!.startOffset <= offset) low = middle + 1
      else high = middle
    }
    return low === 0 ? -1 : this.#entries[low - 1]!.epoch
  }

  /** Whether a batch's epoch, which no checksum covers, differs in exactly one bit from the epoch at its offset. */
  isFlipped(epoch: number, offset: number): boolean {
    const known = this.epochAt(offset)
    const bits = known ^ epoch
    return known >= 0 && bits !== 0 && (bits & (bits - 1)) === 0
  }

  /**
   * Returns the largest epoch at or below `epoch`, and the offset after its last record. Returns undefined if `epoch`
   * is -1 or newer than the latest epoch, or if the cache is empty.
   */
  endOffsetFor(epoch: number, logEndOffset: number): { epoch: number; endOffset: number } | undefined {
    if (epoch === -1 || this.#entries.length === 0 || epoch > this.latestEpoch) return undefined
    if (epoch === this.latestEpoch) return { epoch, endOffset: logEndOffset }
    const next = this.#entries.findIndex((entry) => entry.epoch > epoch)
    const endOffset = this.#entries[next]!.startOffset
    // An epoch older than all known epochs ends where the first known epoch starts.
    return { epoch: next === 0 ? epoch : this.#entries[next - 1]!.epoch, endOffset }
  }

  /** Removes the epochs that start at or after `endOffset`. */
  truncateFromEnd(endOffset: number): void {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset)
    if (kept.length === this.#entries.length) return
    this.#entries = kept
    this.isDirty = true
  }

  /** Removes the epochs before the one that contains `startOffset`, and moves that epoch's start to `startOffset`. */
  truncateFromStart(startOffset: number): void {
    const holding = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset)
    if (holding < 0 || this.#entries[0]!.startOffset === startOffset) return
    this.#entries = [{ epoch: this.#entries[holding]!.epoch, startOffset }, ...this.#entries.slice(holding + 1)]
    this.isDirty = true
  }
}
