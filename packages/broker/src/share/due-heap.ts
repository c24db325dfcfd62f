import type { OffsetRun } from '@ottla/coordinator'

/** Each entry is three numbers: the due time, the first offset, and the length and value packed together. */
const WIDTH = 3
const VALUES = 2 ** 21
const DUE = 0
const FIRST = 1
const REST = 2
const ENTRIES_MIN = 64
const PAGE_BITS = 12
const PAGE_ENTRIES = 1 << PAGE_BITS

/**
 * A binary heap of offset ranges of delayed records, ordered by due time, at 24 bytes per range. It is stored in
 * fixed-size pages, because a single array that grows by doubling would create as much garbage as it holds. Only the
 * first page starts small.
 */
export class DueHeap {
  readonly #pages = [new Float64Array(ENTRIES_MIN * WIDTH)]
  #size = 0
  #offsetCount = 0

  get size(): number {
    return this.#size
  }

  get offsetCount(): number {
    return this.#offsetCount
  }

  /** The earliest due time, or Infinity if the heap is empty. */
  get nextDueMs(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#get(0, DUE)
  }

  /**
   * Adds a range of consecutive offsets to the heap. The range must be within one record batch, and its `value` must be
   * below 2^21.
   */
  push(dueMs: number, { first, last, value }: OffsetRun): void {
    this.#makeRoom()
    let index = this.#size
    while (index > 0) {
      const parent = (index - 1) >>> 1
      if (this.#get(parent, DUE) <= dueMs) break
      this.#move(parent, index)
      index = parent
    }
    this.#set(index, dueMs, first, (last - first) * VALUES + value)
    this.#size += 1
    this.#offsetCount += last - first + 1
  }

  /** Removes and returns the offset range that is due first. The heap must not be empty. */
  pop(): OffsetRun {
    const run = this.#runAt(0)
    this.#size -= 1
    this.#offsetCount -= run.last - run.first + 1
    const size = this.#size
    const dueMs = this.#get(size, DUE)
    let index = 0
    for (let child = 1; child < size; child = index * 2 + 1) {
      if (child + 1 < size && this.#get(child + 1, DUE) < this.#get(child, DUE)) child += 1
      if (dueMs <= this.#get(child, DUE)) break
      this.#move(child, index)
      index = child
    }
    this.#move(size, index)
    // Keep one spare page, so that a size that hovers at a page boundary does not allocate repeatedly.
    if (this.#pages.length > (size >>> PAGE_BITS) + 2) this.#pages.pop()
    return run
  }

  /**
   * Returns, in ascending order, the offsets that are due after `fromMs` and no later than `toMs`. Ranges of more than
   * `runMax` consecutive offsets are skipped. Heap entries that are due after `toMs` are not searched.
   */
  offsetsDue(
    fromMs: number,
    toMs: number,
    limits: { readonly runMax: number; readonly countMax: number },
  ): Float64Array {
    const offsets: number[] = []
    const toVisit = [0]
    while (toVisit.length > 0 && offsets.length < limits.countMax) {
      const index = toVisit.pop()!
      if (index >= this.#size || this.#get(index, DUE) > toMs) continue
      toVisit.push(index * 2 + 1, index * 2 + 2)
      const { first, last } = this.#runAt(index)
      if (this.#get(index, DUE) <= fromMs || last - first >= limits.runMax) continue
      for (let offset = first; offset <= last; offset += 1) offsets.push(offset)
    }
    return new Float64Array(offsets).sort()
  }

  #runAt(index: number): OffsetRun {
    const first = this.#get(index, FIRST)
    const rest = this.#get(index, REST)
    return { first, last: first + Math.floor(rest / VALUES), value: rest % VALUES }
  }

  #get(index: number, field: number): number {
    return this.#pages[index >>> PAGE_BITS]![(index & (PAGE_ENTRIES - 1)) * WIDTH + field]!
  }

  #set(index: number, dueMs: number, first: number, rest: number): void {
    const page = this.#pages[index >>> PAGE_BITS]!
    const at = (index & (PAGE_ENTRIES - 1)) * WIDTH
    page[at + DUE] = dueMs
    page[at + FIRST] = first
    page[at + REST] = rest
  }

  #move(from: number, to: number): void {
    this.#set(to, this.#get(from, DUE), this.#get(from, FIRST), this.#get(from, REST))
  }

  #makeRoom(): void {
    const pages = this.#pages
    if (this.#size === pages.length * PAGE_ENTRIES) pages.push(new Float64Array(PAGE_ENTRIES * WIDTH))
    else if (this.#size < PAGE_ENTRIES && this.#size * WIDTH === pages[0]!.length) {
      const larger = new Float64Array(pages[0]!.length * 2)
      larger.set(pages[0]!)
      pages[0] = larger
    }
  }
}
