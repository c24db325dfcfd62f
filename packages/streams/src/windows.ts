import { type Duration, toMs } from './duration.ts'
import type { Window } from './windowed.ts'

/** Windows whose bounds depend only on a record's timestamp. */
export interface FixedWindows {
  /** The grace period: how long after a window's end late records are still accepted. */
  readonly graceMs: number
  /** The length of each window, in milliseconds. */
  readonly sizeMs: number
  /** Returns all windows that contain a timestamp, earliest first. */
  windowsFor(timestamp: number): Iterable<Window>
}

/**
 * Fixed-size windows: tumbling by default, or hopping with `advanceBy`. They are aligned to the epoch, and their end is
 * exclusive.
 *
 * @example
 * ```ts
 * import { type KGroupedStream, TimeWindows } from '@ottla/streams'
 *
 * declare const clicks: KGroupedStream<string, string>
 * const perMinute = clicks.windowedBy(TimeWindows.ofSizeAndGrace('1m', '10s')).count()
 * const lastFiveMinutes = clicks.windowedBy(TimeWindows.ofSizeWithNoGrace('5m').advanceBy('1m')).count()
 * ```
 */
export class TimeWindows implements FixedWindows {
  /** The length of each window, in milliseconds. */
  readonly sizeMs: number
  /** The time between the starts of two windows, in milliseconds. For tumbling windows, it equals `sizeMs`. */
  readonly advanceMs: number
  /** How long after its end a window still accepts records, in milliseconds. */
  readonly graceMs: number

  /**
   * Creates tumbling windows. Records that arrive more than `grace` after their window's end, in stream time, are
   * dropped.
   */
  static ofSizeAndGrace(size: Duration, grace: Duration): TimeWindows {
    const sizeMs = positive(size, 'the size of a window')
    return new TimeWindows(sizeMs, sizeMs, toMs(grace, 'the grace of a window'))
  }

  /** Creates tumbling windows that drop records once stream time has reached their end. */
  static ofSizeWithNoGrace(size: Duration): TimeWindows {
    return TimeWindows.ofSizeAndGrace(size, 0)
  }

  private constructor(sizeMs: number, advanceMs: number, graceMs: number) {
    this.sizeMs = sizeMs
    this.advanceMs = advanceMs
    this.graceMs = graceMs
  }

  /** Returns hopping windows that start every `advance`, which must not exceed their size. */
  advanceBy(advance: Duration): TimeWindows {
    const advanceMs = positive(advance, 'the advance of windows')
    if (advanceMs > this.sizeMs) {
      throw new RangeError(`windows of ${this.sizeMs} ms that advance by ${advanceMs} ms would leave out records`)
    }
    return new TimeWindows(this.sizeMs, advanceMs, this.graceMs)
  }

  /** Returns all windows that contain a timestamp, earliest first. */
  windowsFor(timestamp: number): Iterable<Window> {
    const { sizeMs, advanceMs } = this
    const earliest = Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs
    if (advanceMs === sizeMs) return [{ startMs: earliest, endMs: earliest + sizeMs }]
    const windows: Window[] = []
    for (let startMs = earliest; startMs <= timestamp; startMs += advanceMs)
      windows.push({ startMs, endMs: startMs + sizeMs })
    return windows
  }
}

/** A single window that starts at a given time and never ends. */
export class UnlimitedWindows implements FixedWindows {
  /** The start of the only window, in milliseconds since 1970. */
  readonly startMs: number
  /** The largest safe integer, because the window never ends. */
  readonly sizeMs: number = Number.MAX_SAFE_INTEGER
  /** 0, because the window never closes. */
  readonly graceMs = 0

  /** Creates a window that starts at the epoch. */
  static of(): UnlimitedWindows {
    return new UnlimitedWindows(0)
  }

  private constructor(startMs: number) {
    this.startMs = startMs
  }

  /** Returns a window that starts at this timestamp. Earlier records are ignored. */
  startOn(startMs: number): UnlimitedWindows {
    if (!(startMs >= 0)) throw new RangeError(`${startMs} is not a valid start of a window`)
    return new UnlimitedWindows(startMs)
  }

  /** Returns the window, unless the timestamp is before its start. */
  *windowsFor(timestamp: number): Iterable<Window> {
    if (timestamp >= this.startMs) yield { startMs: this.startMs, endMs: Number.MAX_SAFE_INTEGER }
  }
}

/**
 * Windows that are aligned to the records: each contains records that are at most a time difference apart. Both bounds
 * are inclusive.
 *
 * @example
 * ```ts
 * import { type KGroupedStream, SlidingWindows } from '@ottla/streams'
 *
 * declare const logins: KGroupedStream<string, string>
 * const recent = logins.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace('30s', '5s')).count()
 * ```
 */
export class SlidingWindows {
  /** The largest difference between the timestamps of two records in a window, in milliseconds. */
  readonly differenceMs: number
  /** How long after its end a window still accepts records, in milliseconds. */
  readonly graceMs: number

  /** Creates sliding windows that accept late records for the grace period. */
  static ofTimeDifferenceAndGrace(difference: Duration, grace: Duration): SlidingWindows {
    const graceMs = toMs(grace, 'the grace of a window')
    return new SlidingWindows(toMs(difference, 'the time difference of sliding windows'), graceMs)
  }

  /** Creates sliding windows without a grace period. */
  static ofTimeDifferenceWithNoGrace(difference: Duration): SlidingWindows {
    return SlidingWindows.ofTimeDifferenceAndGrace(difference, 0)
  }

  private constructor(differenceMs: number, graceMs: number) {
    this.differenceMs = differenceMs
    this.graceMs = graceMs
  }
}

/**
 * Windows that grow as long as records of their key arrive within an inactivity gap.
 *
 * @example
 * ```ts
 * import { type KGroupedStream, SessionWindows } from '@ottla/streams'
 *
 * declare const clicks: KGroupedStream<string, string>
 * const perVisit = clicks.windowedBy(SessionWindows.ofInactivityGapAndGrace('30m', '1m')).count()
 * ```
 */
export class SessionWindows {
  /** The pause that ends a session, in milliseconds. */
  readonly gapMs: number
  /** How long after its end a window still accepts records, in milliseconds. */
  readonly graceMs: number

  /** Creates session windows that accept late records for the grace period. */
  static ofInactivityGapAndGrace(gap: Duration, grace: Duration): SessionWindows {
    return new SessionWindows(toMs(gap, 'the inactivity gap of a session'), toMs(grace, 'the grace of a session'))
  }

  /** Creates session windows without a grace period. */
  static ofInactivityGapWithNoGrace(gap: Duration): SessionWindows {
    return SessionWindows.ofInactivityGapAndGrace(gap, 0)
  }

  private constructor(gapMs: number, graceMs: number) {
    this.gapMs = gapMs
    this.graceMs = graceMs
  }
}

function positive(duration: Duration, what: string): number {
  const ms = toMs(duration, what)
  if (ms > 0) return ms
  throw new RangeError(`${what} has to be greater than zero`)
}

/**
 * The window of a stream-stream join: how far apart the timestamps of two joined records may be.
 *
 * @example
 * ```ts
 * import { JoinWindows } from '@ottla/streams'
 *
 * // The right record must follow the left one by at most 15 minutes, and may arrive 5 minutes late.
 * const window = JoinWindows.ofTimeDifferenceAndGrace('15m', '5m').before(0)
 * ```
 */
export class JoinWindows {
  /** How much earlier than the left record the right one may be. `afterMs` is how much later. */
  readonly beforeMs: number
  /** How much later than this stream's record the other one may be, in milliseconds. */
  readonly afterMs: number
  /** How long after its end a window still accepts records, in milliseconds. */
  readonly graceMs: number
  /** True if a left or outer join emits an unmatched record at once, instead of when its window closes. */
  readonly isEager: boolean

  /**
   * Creates a symmetric window for an eager join, like Java's deprecated `JoinWindows.of`. A left or outer join emits a
   * record with null as soon as it has no match, and again with each match that arrives later. The grace period is 24
   * hours less the window.
   */
  static of(difference: Duration): JoinWindows {
    const differenceMs = toMs(difference, 'the time difference of a join')
    return new JoinWindows(differenceMs, differenceMs, Math.max(0, toMs('24h', 'a day') - 2 * differenceMs), true)
  }

  /** Creates a symmetric join window that accepts late records for the grace period. */
  static ofTimeDifferenceAndGrace(difference: Duration, grace: Duration): JoinWindows {
    const differenceMs = toMs(difference, 'the time difference of a join')
    return new JoinWindows(differenceMs, differenceMs, toMs(grace, 'the grace of a join'))
  }

  /** Creates a symmetric join window without a grace period. */
  static ofTimeDifferenceWithNoGrace(difference: Duration): JoinWindows {
    return JoinWindows.ofTimeDifferenceAndGrace(difference, 0)
  }

  private constructor(beforeMs: number, afterMs: number, graceMs: number, isEager = false) {
    if (beforeMs + afterMs < 0) throw new RangeError('a join window cannot end before it starts')
    this.beforeMs = beforeMs
    this.afterMs = afterMs
    this.isEager = isEager
    this.graceMs = graceMs
  }

  /** The sum of `beforeMs` and `afterMs`. */
  get sizeMs(): number {
    return this.beforeMs + this.afterMs
  }

  /** Sets how many milliseconds earlier the right record may be. A negative value requires it to be later. */
  before(ms: number): JoinWindows {
    return new JoinWindows(ms, this.afterMs, this.graceMs, this.isEager)
  }

  /** Sets how many milliseconds later the right record may be. A negative value requires it to be earlier. */
  after(ms: number): JoinWindows {
    return new JoinWindows(this.beforeMs, ms, this.graceMs, this.isEager)
  }
}
