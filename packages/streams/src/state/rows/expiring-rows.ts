import type { RowKey, RowRange, Rows, RowTable } from './rows.ts'

export interface ExpiringRowsOptions {
  readonly retentionMs: number
  /** Returns the timestamp in a serialized key that determines when its entry expires. */
  readonly timeOf: (key: RowKey) => number
  /**
   * Opens the `RowTable` that holds the entries of one time segment, or the one that holds the store's `marks` (numbers
   * that it needs after a restart).
   */
  readonly open: (part: string) => RowTable
}

/** The minimum segment length, so that a short retention does not create many segments. */
const SEGMENT_MS_MIN = 60_000

/**
 * Binary key-value entries that expire by time, stored in time segments. Expired entries are hidden even before their
 * segment is dropped.
 */
export class ExpiringRows implements Rows {
  readonly marks: Record<string, number>
  readonly #options: ExpiringRowsOptions
  readonly #segmentMs: number
  /** The segments by number, oldest first. */
  readonly #segments = new Map<number, RowTable>()
  #latest: number
  #newestSegment: number

  constructor(options: ExpiringRowsOptions) {
    this.#options = options
    this.#segmentMs = Math.max(SEGMENT_MS_MIN, Math.floor(options.retentionMs / 2))
    this.marks = this.#open('marks').marks
    this.#latest = this.marks.latest ?? -1
    this.#newestSegment = this.#segmentOf(this.#latest)
    if (this.#latest < 0) return
    const first = this.#segmentOf(Math.max(0, this.expiredBefore + 1))
    for (let segment = first; segment <= this.#segmentOf(this.#latest); segment++) {
      this.#segments.set(segment, this.#open(segment))
    }
  }

  get size(): number {
    let size = 0
    for (const rows of this.#segments.values()) size += rows.size
    return size
  }

  get(key: RowKey): Uint8Array | undefined {
    const time = this.#options.timeOf(key)
    return this.#hasExpired(time) ? undefined : this.#segments.get(this.#segmentOf(time))?.get(key)
  }

  /** The stream time of the store. */
  get latest(): number {
    return this.#latest
  }

  advanceTo(time: number): void {
    if (time <= this.#latest) return
    this.#latest = time
    this.marks.latest = time
    this.#dropExpired()
  }

  set(key: RowKey, value: Uint8Array): void {
    this.advanceTo(this.#options.timeOf(key))
    this.stage(key, value)
  }

  stage(key: RowKey, value: Uint8Array): void {
    const time = this.#options.timeOf(key)
    const segment = this.#segmentOf(time)
    // An entry that has already expired is still stored if its time segment exists, because a session that expires
    // immediately still has a final result to emit.
    if (this.#hasExpired((segment + 1) * this.#segmentMs - 1)) return
    let rows = this.#segments.get(segment)
    if (rows === undefined) {
      rows = this.#open(segment)
      this.#segments.set(segment, rows)
      if (segment < this.#newestSegment) this.#sortSegments()
      else this.#newestSegment = segment
    }
    rows.set(key, value)
  }

  delete(key: RowKey): void {
    this.#segments.get(this.#segmentOf(this.#options.timeOf(key)))?.delete(key)
  }

  *range(range: RowRange): Iterable<readonly [RowKey, Uint8Array]> {
    const { fromMs = 0, toMs = Number.POSITIVE_INFINITY } = range
    const segments = this.#segmentsBetween(fromMs, toMs)
    for (const rows of range.isReverse ? segments.reverse() : segments) {
      for (const row of rows.range(range)) {
        const time = this.#options.timeOf(row[0])
        if (time >= fromMs && time <= toMs && !this.#hasExpired(time)) yield row
      }
    }
  }

  /** Returns the entries in a time range, earliest first, including expired entries whose time segment still exists. */
  byTime(fromMs: number, toMs: number): (readonly [RowKey, Uint8Array])[] {
    const { timeOf } = this.#options
    const found: (readonly [RowKey, Uint8Array])[] = []
    for (const rows of this.#segmentsBetween(fromMs, toMs)) {
      for (const row of rows.range({})) {
        const time = timeOf(row[0])
        if (time >= fromMs && time <= toMs) found.push(row)
      }
    }
    return found.sort(([a], [b]) => timeOf(a) - timeOf(b))
  }

  /** The retention cutoff: the store's stream time minus its retention. */
  get expiredBefore(): number {
    return this.#latest - this.#options.retentionMs
  }

  /** Whether a segment expires when the stream time moves from `fromMs` to `toMs`. */
  expiresSegment(fromMs: number, toMs: number): boolean {
    const firstKept = (time: number) => this.#segmentOf(time - this.#options.retentionMs + 1)
    // Add 1 to `toMs`, because a record also creates a sliding window that starts one millisecond after its timestamp.
    return toMs > fromMs && firstKept(toMs + 1) > firstKept(fromMs)
  }

  close(): void {
    for (const rows of this.#segments.values()) rows.close()
    this.#segments.clear()
  }

  /**
   * Opens the `RowTable` of a time segment. Its name includes the retention, so after a change of the retention the
   * segments start empty and are restored from the changelog.
   */
  #open(part: number | 'marks'): RowTable {
    return this.#options.open(`${this.#options.retentionMs}/${part}`)
  }

  #hasExpired(time: number): boolean {
    return time <= this.#latest - this.#options.retentionMs
  }

  #segmentsBetween(fromMs: number, toMs: number): RowTable[] {
    const [first, last] = [this.#segmentOf(fromMs), this.#segmentOf(toMs)]
    const found: RowTable[] = []
    this.#segments.forEach((rows, segment) => {
      if (segment >= first && segment <= last) found.push(rows)
    })
    return found
  }

  #segmentOf(time: number): number {
    return Math.floor(time / this.#segmentMs)
  }

  #dropExpired(): void {
    for (const [segment, rows] of this.#segments) {
      if (!this.#hasExpired((segment + 1) * this.#segmentMs - 1)) return
      rows.drop()
      this.#segments.delete(segment)
    }
  }

  /** Restores the segment order after a late record has created an older segment. */
  #sortSegments(): void {
    const sorted = [...this.#segments].sort(([a], [b]) => a - b)
    this.#segments.clear()
    for (const [segment, rows] of sorted) this.#segments.set(segment, rows)
  }
}
