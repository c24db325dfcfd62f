interface Point {
  readonly endOffset: number
  /** When this end offset was first and last observed. */
  readonly firstSeenMs: number
  lastSeenMs: number
}

/**
 * The maximum number of end offset samples. It is enough for one hour of a busy partition that is sampled every 15
 * seconds.
 */
const POINTS_MAX = 240

/**
 * Recent samples of a partition's end offset. They are used to estimate when an offset was written, without reading the
 * record or trusting producer timestamps.
 */
export class OffsetHistory {
  /** The samples, oldest first, with increasing offsets. */
  readonly #points: Point[] = []

  constructor(endOffset: number, nowMs: number) {
    this.add(endOffset, nowMs)
  }

  get endOffset(): number {
    return this.#points.at(-1)!.endOffset
  }

  /** The time of the oldest sample. Offsets too old for `writtenMs` were written before it. */
  get startMs(): number {
    return this.#points[0]!.firstSeenMs
  }

  /** Adds a sample. A caller that tracks many partitions passes a smaller `pointsMax`. */
  add(endOffset: number, nowMs: number, pointsMax = POINTS_MAX): void {
    const points = this.#points
    // An unclean leader election can move the end offset back.
    while (points.length > 0 && this.endOffset > endOffset) points.pop()
    const last = points.at(-1)
    if (last?.endOffset === endOffset) last.lastSeenMs = nowMs
    else points.push({ endOffset, firstSeenMs: nowMs, lastSeenMs: nowMs })
    while (points.length > Math.min(pointsMax, POINTS_MAX)) points.shift()
  }

  /**
   * Estimates when `offset` was written by interpolating between the surrounding samples. Returns `undefined` if either
   * is missing.
   */
  writtenMs(offset: number): number | undefined {
    const index = this.#points.findLastIndex(({ endOffset }) => endOffset <= offset)
    const before = this.#points[index]
    const after = this.#points[index + 1]
    if (before === undefined || after === undefined) return undefined
    const share = (offset + 1 - before.endOffset) / (after.endOffset - before.endOffset)
    return before.lastSeenMs + share * (after.firstSeenMs - before.lastSeenMs)
  }
}
