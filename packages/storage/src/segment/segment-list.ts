import { assert } from '@ottla/platform'
import type { Segment } from './segment.ts'

/**
 * A log's segments, ordered by base offset. The last is the active segment. The list is never empty while the log is
 * open.
 */
export class SegmentList {
  /**
   * Incremented when segments are removed or replaced. A reader must compare it after each await, and retry if it
   * changed.
   */
  version = 0
  readonly #segments: Segment[]

  constructor(segments: readonly Segment[]) {
    this.#segments = [...segments]
  }

  get first(): Segment {
    return this.get(0)
  }

  get active(): Segment {
    return this.get(this.#segments.length - 1)
  }

  /**
   * The last segment whose file exists, which receives the current writes. Later segments in the list have no file yet,
   * because their rolls are still queued.
   */
  get lastCreated(): Segment {
    const segment = this.#segments.findLast(({ isCreated }) => isCreated)
    assert(segment !== undefined, 'a log has at least one segment on disk')
    return segment
  }

  get count(): number {
    return this.#segments.length
  }

  get sizeBytes(): number {
    let sizeBytes = 0
    for (const segment of this.#segments) sizeBytes += segment.sizeBytes
    return sizeBytes
  }

  at(index: number): Segment | undefined {
    return this.#segments[index]
  }

  /** Like `at`, for an index that must exist. */
  get(index: number): Segment {
    const segment = this.#segments[index]
    assert(segment !== undefined, 'the index of a segment is within the log')
    return segment
  }

  /** The segment that would contain `offset`; the first one for an offset before all of them. */
  containing(offset: number): Segment {
    return this.get(this.indexFor(offset))
  }

  /** Returns the next segment, or undefined after the active one. */
  after(segment: Segment): Segment | undefined {
    return this.#segments[this.indexFor(segment.baseOffset) + 1]
  }

  /** Returns the previous segment, or undefined before the first. */
  before(segment: Segment): Segment | undefined {
    return this.#segments[this.indexFor(segment.baseOffset) - 1]
  }

  [Symbol.iterator](): IterableIterator<Segment> {
    return this.#segments[Symbol.iterator]()
  }

  add(segment: Segment): void {
    assert(
      this.#segments.length === 0 || segment.baseOffset > this.active.baseOffset,
      `segment ${segment.baseOffset} after ${this.#segments.at(-1)?.baseOffset}`,
    )
    this.#segments.push(segment)
  }

  removeFirst(): Segment {
    assert(this.#segments.length > 1, 'a log has at least one segment')
    this.version += 1
    return this.#segments.shift()!
  }

  /** Whether these consecutive segments are all still in the list. */
  holds(segments: readonly Segment[]): boolean {
    const first = this.#segments.indexOf(segments[0]!)
    return first >= 0 && segments.every((segment, index) => this.#segments[first + index] === segment)
  }

  /** Replaces consecutive inactive segments. */
  replace(segments: readonly Segment[], replacements: readonly Segment[]): void {
    const first = this.#segments.indexOf(segments[0]!)
    assert(
      this.holds(segments) && first + segments.length < this.#segments.length,
      'only inactive segments in the list are replaced',
    )
    assert(
      replacements[0]?.baseOffset === segments[0]!.baseOffset,
      'a replacement has the base offset of the first segment that it replaces',
    )
    this.version += 1
    this.#segments.splice(first, segments.length)
    for (const [index, segment] of replacements.entries()) this.#segments.splice(first + index, 0, segment)
  }

  /** Removes and returns the segments from `index` onwards. The first segment cannot be removed. */
  removeFrom(index: number): Segment[] {
    assert(index > 0, 'a log has at least one segment')
    this.version += 1
    return this.#segments.splice(index)
  }

  replaceActive(replacement: Segment): void {
    this.version += 1
    this.#segments[this.#segments.length - 1] = replacement
  }

  /** Replaces all segments with one. */
  reset(only: Segment): void {
    this.version += 1
    this.#segments.splice(0, this.#segments.length, only)
  }

  removeActive(): Segment {
    assert(this.#segments.length > 1, 'a log has at least one segment')
    return this.#segments.pop()!
  }

  /** Returns the index of the segment that would contain `offset`, or 0 for an offset before all segments. */
  indexFor(offset: number): number {
    let low = 0
    let high = this.#segments.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#segments[middle]!.baseOffset <= offset) low = middle + 1
      else high = middle
    }
    return Math.max(low - 1, 0)
  }
}
