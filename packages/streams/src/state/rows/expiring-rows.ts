import { assert } from '@ottla/platform'
import type { RowKey, RowRange, Rows, RowTable } from './rows.ts'
import { type Segment, SharedSegment } from './shared-segment.ts'

/** A store whose entries expire by stream time. */
export interface Expirable {
  /** Returns the end of the first time segment that ends after a time, or infinity. */
  segmentEndAfter(time: number): number
  /** Expires entries after the limit has advanced. */
  expire(): void
}

/** Holds back the stream time of the stores of a task. */
export interface ExpiryLimit {
  /** The time beyond which the stores must not advance, in milliseconds since 1970. */
  readonly limit: number
  /** Registers a store, whose entries expire when the limit rises. */
  addStore(store: Expirable): void
}

export interface ExpiringRowsOptions {
  readonly retentionMs: number
  readonly expiry?: ExpiryLimit | undefined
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
export class ExpiringRows implements Rows, Expirable {
  readonly marks: Record<string, number>
  readonly #options: ExpiringRowsOptions
  readonly #segmentMs: number
  readonly #segments = new Map<number, Segment>()
  /** The numbers of the segments in ascending order. */
  readonly #order: number[] = []
  /**
   * The table of the segments that were far ahead of the stream time when they were created. A backlog can fill
   * thousands of segments before the watermark passes them, which would be too many tables.
   */
  #ahead: RowTable | undefined
  #sharedCount = 0
  #latest: number
  /** The largest time that was written, which is later than `#latest` while the limit holds that back. */
  #seen: number

  constructor(options: ExpiringRowsOptions) {
    this.#options = options
    this.#segmentMs = Math.max(SEGMENT_MS_MIN, Math.floor(options.retentionMs / 2))
    this.marks = this.#open('marks').marks
    this.#latest = this.marks.latest ?? -1
    this.#seen = Math.max(this.#latest, this.marks.seen ?? -1)
    options.expiry?.addStore(this)
    if (this.marks.hasAhead !== undefined) {
      this.#ahead = this.#open('ahead')
      for (const segment of SharedSegment.list(this.#ahead)) this.#add(segment, new SharedSegment(this.#ahead, segment))
      this.#dropExpired()
    }
    if (this.#seen < 0) return
    const last = Math.min(this.#segmentOf(this.#seen), this.#segmentOf(this.#latest) + 1)
    for (let segment = Math.max(0, this.#firstKeptAt(this.#latest)); segment <= last; segment++) {
      if (!this.#segments.has(segment)) this.#add(segment, this.#open(segment))
    }
  }

  get size(): number {
    let size = this.#ahead?.size ?? 0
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

  /** The largest time that was written. */
  get seen(): number {
    return this.#seen
  }

  advanceTo(time: number): void {
    if (time > this.#seen) {
      this.#seen = time
      if (this.#options.expiry !== undefined) this.marks.seen = time
    }
    this.expire()
  }

  expire(): void {
    // A record that is exactly the grace period before the limit is not late, and needs entries as old as the retention.
    const time = Math.min(this.#seen, (this.#options.expiry?.limit ?? Number.POSITIVE_INFINITY) - 1)
    if (time <= this.#latest) return
    this.#latest = time
    this.marks.latest = time
    this.#dropExpired()
  }

  segmentEndAfter(time: number): number {
    return ((this.#order[this.#indexOf(this.#segmentOf(time))] ?? Number.POSITIVE_INFINITY) + 1) * this.#segmentMs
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
    if (segment < this.#firstKeptAt(this.#latest)) return
    const rows = this.#segments.get(segment) ?? this.#add(segment, this.#create(segment))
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

  /** The start of the oldest time segment that has not expired. */
  get droppedBefore(): number {
    return this.#firstKeptAt(this.#latest) * this.#segmentMs
  }

  /** Whether a segment expires when the stream time moves from `fromMs` to `toMs`. */
  expiresSegment(fromMs: number, toMs: number): boolean {
    // Add 1 to `toMs`, because a record also creates a sliding window that starts one millisecond after its timestamp.
    return toMs > fromMs && this.#firstKeptAt(toMs + 1) > this.#firstKeptAt(fromMs)
  }

  close(): void {
    for (const rows of this.#segments.values()) rows.close()
    this.#ahead?.close()
    this.#segments.clear()
    this.#order.length = 0
  }

  /**
   * Opens the `RowTable` of a time segment. Its name includes the retention, so after a change of the retention the
   * segments start empty and are restored from the changelog.
   */
  #open(part: number | 'marks' | 'ahead'): RowTable {
    return this.#options.open(`${this.#options.retentionMs}/${part}`)
  }

  #hasExpired(time: number): boolean {
    return time <= this.#latest - this.#options.retentionMs
  }

  /**
   * Returns the oldest segment that exists at a stream time. As in Kafka, it is the one with the retention cutoff itself:
   * a session that ends there is hidden, but has not closed yet.
   */
  #firstKeptAt(time: number): number {
    return this.#segmentOf(time - this.#options.retentionMs)
  }

  #segmentsBetween(fromMs: number, toMs: number): Segment[] {
    const numbers = this.#order.slice(this.#indexOf(this.#segmentOf(fromMs)), this.#indexOf(this.#segmentOf(toMs) + 1))
    assert(this.#order.length === this.#segments.size, 'a scan would miss a time segment')
    return numbers.map((segment) => this.#segments.get(segment)!)
  }

  #segmentOf(time: number): number {
    return Math.floor(time / this.#segmentMs)
  }

  /** Returns the position in `#order` of the first segment that is not before this one. */
  #indexOf(segment: number): number {
    let [low, high] = [0, this.#order.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#order[middle]! < segment) low = middle + 1
      else high = middle
    }
    return low
  }

  #create(segment: number): Segment {
    if (this.#options.expiry === undefined || segment <= this.#segmentOf(this.#latest) + 1) return this.#open(segment)
    this.#ahead ??= this.#open('ahead')
    this.marks.hasAhead = 1
    return new SharedSegment(this.#ahead, segment)
  }

  #add(segment: number, rows: Segment): Segment {
    assert(!this.#segments.has(segment), 'a new time segment would replace one with entries')
    if (rows instanceof SharedSegment) this.#sharedCount++
    this.#segments.set(segment, rows)
    this.#order.splice(this.#indexOf(segment), 0, segment)
    return rows
  }

  #dropExpired(): void {
    const shared: Segment[] = []
    while (this.#order.length > 0 && this.#order[0]! < this.#firstKeptAt(this.#latest)) {
      const segment = this.#order.shift()!
      const rows = this.#segments.get(segment)!
      this.#segments.delete(segment)
      if (rows instanceof SharedSegment) shared.push(rows)
      else rows.drop()
    }
    if (shared.length > 0) this.#dropShared(shared)
  }

  #dropShared(expired: Segment[]): void {
    this.#sharedCount -= expired.length
    if (this.#sharedCount > 0) {
      for (const rows of expired) rows.drop()
      return
    }
    this.#ahead?.drop()
    this.#ahead = undefined
    delete this.marks.hasAhead
  }
}
