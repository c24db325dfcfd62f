import { inOrder, type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { StreamClock, TimedOperator } from '../operators/operator.ts'
import type { Expirable, ExpiryLimit } from '../state/rows/expiring-rows.ts'

/** The prefix of processor metadata entries that hold an operator's stream time. */
export const CLOCK_PREFIX = 'time:'
/** The processor metadata entry with the task's watermark. */
export const WATERMARK_KEY = 'watermark:'
/** The prefix of the entries with the smallest timestamp that a step may still emit for input that it has processed. */
export const HELD_PREFIX = `${CLOCK_PREFIX}held:`

interface TimedStep {
  readonly step: string
  readonly operator: TimedOperator
  /** The steps with state that receive the operator's results within the task. */
  readonly readers: readonly string[]
}

class Clock implements StreamClock {
  readonly steps = new Set<string>()
  time: number
  seen: number
  limit: number
  /** The watermark of the inputs that reach its steps, and how far `advance` has followed it. */
  target = -1
  reached = -1

  constructor(time: number, seen: number, limit: number) {
    this.time = time
    this.seen = seen
    this.limit = limit
  }

  timeAfter(timestamp: number): number {
    return Math.max(this.time, Math.min(timestamp, this.limit))
  }

  advance(timestamp: number): void {
    if (timestamp > this.seen) this.seen = timestamp
    this.time = this.timeAfter(timestamp)
  }
}

/**
 * The clocks of a task. The stream time of each operator and store is the largest timestamp that it has seen, but at
 * most the task's watermark. See docs/internals/watermarks.md.
 */
export class EventTime implements ExpiryLimit {
  /** The largest timestamp processed so far, or -1 before the first record. */
  streamTime = -1
  /** Infinite if the task has no watermark. */
  watermark: number
  /** True if the clocks advance to the watermark even without records, because a later step waits for the results. */
  followsWatermark = false
  /** True if the watermark has advanced a clock since the last commit. */
  hasUncommitted = false
  /** True if a record may have closed a window since the operators last emitted all of their due results. */
  hasNewRecords = false
  readonly isLimited: boolean
  readonly #metadata: Map<string, number>
  readonly #clocks = new Map<string, Clock>()
  /** The clocks and operators in the order of the topology. */
  readonly #timed: (Clock | TimedStep)[] = []
  readonly #stores: Expirable[] = []
  /** The watermark of the steps that wait for the results of an earlier step. */
  #innerWatermark = Number.POSITIVE_INFINITY

  constructor(metadata: Map<string, number>, isLimited: boolean) {
    this.#metadata = metadata
    this.isLimited = isLimited
    this.watermark = isLimited ? -1 : Number.POSITIVE_INFINITY
  }

  /** The stream time that punctuations and stores see. After a crash, a restored store can be ahead of it. */
  get limit(): number {
    return Math.min(this.watermark, this.#innerWatermark, this.streamTime)
  }

  get hasExpiringStores(): boolean {
    return this.#stores.length > 0
  }

  /** True if a larger watermark would advance a clock. */
  get isHeldBack(): boolean {
    const keepsTime = this.#timed.length > 0 || this.#stores.length > 0
    return keepsTime && (this.followsWatermark || this.streamTime > this.watermark)
  }

  /** True if results may be waiting for the emit interval, which only another record would check. */
  get mayHaveDueResults(): boolean {
    return this.hasNewRecords && this.#timed.some((timed) => !(timed instanceof Clock))
  }

  /** True if `advance` has yet to move a clock to the watermark of its own steps. */
  get hasClockBehind(): boolean {
    return this.#timed.some((timed) => timed instanceof Clock && timed.reached < timed.target)
  }

  /** Sets the watermarks of single steps, by their names. Their clocks may then pass the watermark of the task. */
  aimSteps(watermarks: ReadonlyMap<string, number>): void {
    for (const clock of this.#clocks.values())
      clock.target = Math.min(...[...clock.steps].map((step) => watermarks.get(step) ?? -1))
  }

  addStore(store: Expirable): void {
    this.#stores.push(store)
  }

  addOperator(timed: TimedStep): void {
    this.#timed.push(timed)
  }

  clock(step: string, name: string, lowerBound: number): StreamClock {
    const key = CLOCK_PREFIX + name
    const known = this.#clocks.get(key)
    known?.steps.add(step)
    if (known !== undefined) return known
    // Without a committed value, the operator's stream time starts at `lowerBound`, capped at the task's stream time.
    // The task's stream time is -1 after an offset reset, so old timestamps in the stores cannot close windows whose
    // records are processed again.
    const time = this.#metadata.get(key) ?? Math.min(lowerBound, this.limit)
    const seen = this.#metadata.get(`${key}/seen`) ?? (this.followsWatermark ? time : -1)
    const clock = new Clock(time, seen, this.watermark)
    clock.steps.add(step)
    this.#clocks.set(key, clock)
    this.#timed.push(clock)
    return clock
  }

  /** Continues from a commit. An instance without watermarks has let the clocks reach its stream time. */
  resume(streamTime: number, watermark: number | undefined): void {
    this.streamTime = streamTime
    this.hasNewRecords = streamTime >= 0
    if (this.isLimited) this.watermark = watermark ?? streamTime
  }

  /**
   * Moves the watermark towards `target`, but past at most one time segment of a store, which bounds the results of one
   * call. `run` runs an operator and flushes the caches, so that its results arrive before later clocks advance.
   */
  advance(
    target: number,
    run: (step: string, act: () => MaybePromise<void>) => MaybePromise<void>,
  ): MaybePromise<void> {
    const towards = (from: number, to: number) =>
      Math.min(to, ...this.#stores.map((store) => store.segmentEndAfter(from)))
    const next = towards(this.watermark, target)
    this.hasUncommitted = true
    this.hasNewRecords = false
    const emitted = inOrder(this.#timed, (timed) => {
      if (!(timed instanceof Clock)) return run(timed.step, () => timed.operator.emitDue())
      timed.reached = Math.max(timed.reached, next, towards(Math.max(timed.reached, this.watermark), timed.target))
      timed.limit = Math.min(
        timed.reached,
        this.#oldestHeldFor((step) => timed.steps.has(step)),
      )
      timed.time = timed.timeAfter(this.followsWatermark && timed.seen >= 0 ? timed.reached : timed.seen)
    })
    // The stores expire last, because the operators have read closed windows from them.
    return whenReady(emitted, () => {
      this.#innerWatermark = Math.max(
        Math.min(this.watermark, this.#innerWatermark),
        this.#oldestHeldFor(() => true),
      )
      this.watermark = next
      for (const store of this.#stores) store.expire()
    })
  }

  /** Raises the watermark of a task that it does not hold back. */
  raise(watermark: number): void {
    this.watermark = watermark
    for (const clock of this.#clocks.values()) clock.limit = watermark
  }

  /** Writes the clocks to the processor metadata. */
  save(): void {
    const metadata = this.#metadata
    const setIf = (isSet: boolean, key: string, value: number) =>
      isSet ? metadata.set(key, value) : metadata.delete(key)
    for (const [key, { time, seen }] of this.#clocks) {
      metadata.set(key, time)
      setIf(seen > time, `${key}/seen`, seen)
    }
    setIf(
      this.isLimited,
      WATERMARK_KEY,
      Math.floor(this.followsWatermark ? Math.min(this.watermark, this.#innerWatermark) : this.limit),
    )
    for (const timed of this.#timed) {
      if (timed instanceof Clock) continue
      const oldest = (this.isLimited ? timed.operator.oldestHeld?.() : undefined) ?? Number.POSITIVE_INFINITY
      setIf(oldest < Number.POSITIVE_INFINITY, HELD_PREFIX + timed.step, Math.max(-1, Math.floor(oldest)))
    }
  }

  /** Forgets the operators, which a task that stops has closed. */
  stop(): void {
    this.#clocks.clear()
    this.#timed.length = 0
  }

  /** Returns the smallest timestamp that operators may still emit to some steps of this task. */
  #oldestHeldFor(isReader: (step: string) => boolean): number {
    // An operator that waits for its own next record could stop the later steps for ever.
    const awaited = this.followsWatermark ? this.#timed : []
    return Math.min(
      ...awaited.flatMap((timed) =>
        timed instanceof Clock || !timed.readers.some(isReader) ? [] : (timed.operator.oldestHeld?.() ?? []),
      ),
    )
  }
}
