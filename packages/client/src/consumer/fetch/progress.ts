import { assert } from '@ottla/platform'

/**
 * Tracks which delivered records of one partition are processed. Records may finish in any order; the committable
 * offset is that of the first unfinished one.
 */
export class Progress {
  /** The id of the topic that the offsets refer to, once a fetch has succeeded. */
  topicId: string | undefined
  clusterId: string | undefined
  /** The offset that the application has last committed explicitly. */
  confirmedOffset = 0
  /** Whether the application has moved the position, and so no longer wants the records that wait for a handler. */
  isReplacedBySeek = false
  /** Whether `run` has left a record to the partition's next owner, so that it must not start later ones. */
  isReleased = false
  /** The highest offset that a handler of a `run` by key has received. */
  highestStarted = -1
  /**
   * The start offset of each record or batch that was passed to the application, in order. Entries before the index
   * `#first` are processed.
   */
  #open: number[] = []
  #first = 0
  readonly #done = new Set<number>()
  #abandonedCount = 0

  /** Records the delivery of a record or batch that starts at this offset. */
  begin(offset: number): void {
    this.#open.push(offset)
  }

  /** Replaces the unfinished delivery that starts at the first of these offsets with one for each of them. */
  split(offsets: readonly number[]): void {
    const index = this.#open.indexOf(offsets[0]!, this.#first)
    assert(index >= 0, 'records were split after they had been finished')
    this.#open = this.#open.slice(0, index).concat(offsets, this.#open.slice(index + 1))
  }

  /** Marks the delivered record or batch that starts at this offset as processed. */
  finish(offset: number): void {
    if (this.#open[this.#first] !== offset) {
      this.#done.add(offset)
      return
    }
    this.#first += 1
    while (this.#done.size > 0 && this.#done.delete(this.#open[this.#first]!)) this.#first += 1
    if (this.#first === this.#open.length) {
      // Usually the array holds only one offset, and `pop` is the fastest way to empty it.
      if (this.#first === 1) this.#open.pop()
      else this.#open = []
      this.#first = 0
    } else if (this.#first > 1_000) {
      this.#open = this.#open.slice(this.#first)
      this.#first = 0
    }
  }

  /** Notes that the application left its loop without finishing the current record or batch. */
  abandon(): void {
    this.#abandonedCount += 1
  }

  /** Undoes `abandon`, for an abandoned record or batch that is about to be marked as processed after all. */
  undoAbandon(): void {
    this.#abandonedCount -= 1
  }

  /** The number of delivered records or batches that the application is processing. */
  get activeCount(): number {
    return this.#open.length - this.#first - this.#done.size - this.#abandonedCount
  }

  /** Returns the offset of the first unfinished record that is not among `excluded`. */
  findUnfinished(excluded: readonly number[]): number | undefined {
    return this.#open.find(
      (offset, index) => index >= this.#first && !this.#done.has(offset) && !excluded.includes(offset),
    )
  }

  /** Returns the offset before which all records are processed, given the next offset to deliver. */
  handledUpTo(position: number): number {
    return this.#open[this.#first] ?? position
  }
}
