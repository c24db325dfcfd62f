/**
 * Tracks which delivered records of one partition are processed. Records may finish in any order; the committable
 * offset is that of the first unfinished one.
 */
export class Progress {
  /** The start offsets of the deliveries, in order. Entries before `#first` are finished. */
  #open: number[] = []
  #first = 0
  readonly #done = new Set<number>()
  #abandonedCount = 0

  /** Records the delivery of a record or batch that starts at this offset. */
  begin(offset: number): void {
    this.#open.push(offset)
  }

  /** Marks the delivery that started at this offset as processed. */
  finish(offset: number): void {
    if (this.#open[this.#first] !== offset) {
      this.#done.add(offset)
      return
    }
    this.#first += 1
    while (this.#done.delete(this.#open[this.#first]!)) this.#first += 1
    if (this.#first === this.#open.length) {
      // A single delivery is the usual case, and `pop` is the fastest way to empty the array.
      if (this.#first === 1) this.#open.pop()
      else this.#open = []
      this.#first = 0
    } else if (this.#first > 1_000) {
      this.#open = this.#open.slice(this.#first)
      this.#first = 0
    }
  }

  /** Records that the application left its loop without finishing a delivery. */
  abandon(): void {
    this.#abandonedCount += 1
  }

  /** Undoes `abandon` before the delivery is marked as processed after all. */
  readopt(): void {
    this.#abandonedCount -= 1
  }

  /** The number of deliveries that the application is processing. */
  get activeCount(): number {
    return this.#open.length - this.#first - this.#done.size - this.#abandonedCount
  }

  /** Returns the offset before which all records are processed, given the next offset to deliver. */
  handledUpTo(position: number): number {
    return this.#open[this.#first] ?? position
  }
}
