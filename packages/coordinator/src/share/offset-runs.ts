/** A range of offsets, inclusive at both ends. */
export interface OffsetRange {
  readonly first: number
  readonly last: number
}

export interface OffsetRun extends OffsetRange {
  readonly value: number
}

/** The `last` offset of a range that has no upper end. */
export const LAST_OFFSET = Number.MAX_SAFE_INTEGER - 1

/**
 * The number of array elements for each run (a range of offsets with one value): first offset, last offset and value.
 */
const WIDTH = 3
const PAGE_LENGTH_MAX = 128 * WIDTH

/**
 * A run-length encoded map from offsets to numbers: adjacent offsets with the same value form one run. Runs are stored
 * in pages, which are short sorted arrays of numbers. A change therefore stays cheap even with a million runs, and no
 * object is allocated for a run.
 */
export class OffsetRuns {
  readonly #pages: number[][] = []
  #offsetCount = 0
  #runCount = 0

  get offsetCount(): number {
    return this.#offsetCount
  }

  get runCount(): number {
    return this.#runCount
  }

  /** The lowest offset, or infinity if the map is empty. */
  get lowest(): number {
    return this.#pages[0]?.[0] ?? Number.POSITIVE_INFINITY
  }

  /** Returns the run that contains `offset`, or else the next run above it. */
  from(offset: number): OffsetRun | undefined {
    const page = this.#pages[this.#pageFrom(offset)]
    if (page === undefined) return undefined
    const at = placeFrom(page, offset)
    return { first: page[at]!, last: page[at + 1]!, value: page[at + 2]! }
  }

  /** Yields the runs between two offsets, clipped to that range. The caller may change the map while iterating. */
  *within(first = 0, last = LAST_OFFSET): Generator<OffsetRun> {
    for (let next = first; next <= last;) {
      const run = this.from(next)
      if (run === undefined || run.first > last) return
      yield { first: Math.max(run.first, next), last: Math.min(run.last, last), value: run.value }
      next = run.last + 1
    }
  }

  set(first: number, last: number, value: number): void {
    this.delete(first, last)
    this.#insert(first, last, value)
  }

  delete(first: number, last: number): void {
    if (first > last) return
    for (;;) {
      const index = this.#pageFrom(first)
      const page = this.#pages[index]
      if (page === undefined) return
      const at = placeFrom(page, first)
      const from = page[at]!
      const to = page[at + 1]!
      if (from > last) return
      if (from < first) {
        page[at + 1] = first - 1
        this.#offsetCount -= to - first + 1
        if (to > last) this.#insert(last + 1, to, page[at + 2]!)
      } else if (to > last) {
        page[at] = last + 1
        this.#offsetCount -= last - from + 1
      } else {
        this.#offsetCount -= to - from + 1
        this.#remove(index, at)
      }
      if (to >= last) return
    }
  }

  #remove(index: number, at: number): void {
    const page = this.#pages[index]!
    page.splice(at, WIDTH)
    this.#runCount -= 1
    if (page.length === 0) this.#pages.splice(index, 1)
  }

  /** Inserts offsets that are not in the map, merging them with adjacent runs of the same value. */
  #insert(first: number, last: number, value: number): void {
    this.#offsetCount += last - first + 1
    if (this.#pages.length === 0) {
      this.#pages.push([first, last, value])
      this.#runCount += 1
      return
    }
    const index = Math.min(this.#pageFrom(first), this.#pages.length - 1)
    const page = this.#pages[index]!
    const at = placeFrom(page, first)
    const pageBefore = at === 0 && index > 0 ? this.#pages[index - 1]! : page
    const before = (pageBefore === page ? at : pageBefore.length) - WIDTH
    const joinsAfter = at < page.length && page[at] === last + 1 && page[at + 2] === value
    if (before >= 0 && pageBefore[before + 1] === first - 1 && pageBefore[before + 2] === value) {
      pageBefore[before + 1] = joinsAfter ? page[at + 1]! : last
      if (joinsAfter) this.#remove(index, at)
      return
    }
    if (joinsAfter) {
      page[at] = first
      return
    }
    page.splice(at, 0, first, last, value)
    this.#runCount += 1
    if (page.length <= PAGE_LENGTH_MAX) return
    const half = PAGE_LENGTH_MAX / 2
    this.#pages.splice(index + 1, 0, page.splice(half))
  }

  /** Returns the index of the first page that ends at or above `offset`. */
  #pageFrom(offset: number): number {
    let low = 0
    let high = this.#pages.length
    while (low < high) {
      const middle = (low + high) >>> 1
      const page = this.#pages[middle]!
      if (page[page.length - 2]! < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Returns the position in a page of the first run that ends at or above `offset`. */
function placeFrom(page: readonly number[], offset: number): number {
  let low = 0
  let high = page.length / WIDTH
  while (low < high) {
    const middle = (low + high) >>> 1
    if (page[middle * WIDTH + 1]! < offset) low = middle + 1
    else high = middle
  }
  return low * WIDTH
}
