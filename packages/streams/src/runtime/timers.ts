import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import type { StreamClock } from '../operators/operator.ts'
import type { SerdeTimerStore } from '../state/timer-store.ts'

/** A store of timers, and the step that gets them. */
export interface TimerSource {
  readonly store: SerdeTimerStore<unknown, unknown>
  /** Undefined for timers by the wall clock. */
  readonly clock: StreamClock | undefined
  /** Takes the next timer from the store, and passes it to its step. */
  fireFirst(atMs: number): MaybePromise<void>
}

/** The most timers that fire in one go. Any number can be due at once, which must not fill one transaction. */
const RUN_LENGTH_MAX = 1000

/** Fires the timers of a task in the order of their times. */
export class Timers {
  /** True if timers of stream time are overdue, and must fire before the next record. */
  isBehind = false
  hasStreamTime = false
  #sources: TimerSource[] = []

  /** True if a timer waits for the wall clock. */
  get needClock(): boolean {
    return this.#sources.some(({ clock, store }) => clock === undefined && store.earliestMs < Number.POSITIVE_INFINITY)
  }

  add(source: TimerSource): void {
    this.#sources.push(source)
    this.hasStreamTime ||= source.clock !== undefined
  }

  clear(): void {
    this.#sources = []
    this.isBehind = false
    this.hasStreamTime = false
  }

  isDueByWallClock(nowMs: number): boolean {
    return this.#findDue(nowMs) !== undefined
  }

  /** Records do not wait for these timers. A run grows with the timers that they have added, so that a store shrinks faster than it grows. */
  fireByWallClock(nowMs: number): MaybePromise<void> {
    let countMax = RUN_LENGTH_MAX
    for (const { store, clock } of this.#sources) {
      if (clock === undefined) countMax += store.addedCount
      store.addedCount = 0
    }
    return this.#fire(nowMs, countMax)
  }

  /** The watermark may keep a timer's clock behind `streamTime`. */
  fireByStreamTime(streamTime: number): MaybePromise<void> {
    for (const { clock } of this.#sources) clock?.advance(streamTime)
    return this.#fire(undefined, RUN_LENGTH_MAX)
  }

  /** `nowMs` is the wall clock, or undefined for the timers of stream time. */
  #fire(nowMs: number | undefined, countMax: number): MaybePromise<void> {
    for (let left = countMax; ; left--) {
      const due = this.#findDue(nowMs)
      if (nowMs === undefined) this.isBehind = due !== undefined
      if (due === undefined || left === 0) return
      const fired = due.fireFirst(due.store.earliestMs)
      if (isPromise(fired)) return this.#pauseAfter(fired, nowMs)
    }
  }

  /** A timer that has waited for a promise ends the run, so that slow ones do not keep a transaction open. */
  #pauseAfter(fired: Promise<void>, nowMs: number | undefined): Promise<void> {
    return fired.then(() => this.#fire(nowMs, 0))
  }

  #findDue(nowMs: number | undefined): TimerSource | undefined {
    let first: TimerSource | undefined
    for (const source of this.#sources) {
      if ((source.clock === undefined) === (nowMs === undefined)) continue
      const { earliestMs } = source.store
      if (earliestMs <= (nowMs ?? source.clock!.time) && (first === undefined || earliestMs < first.store.earliestMs))
        first = source
    }
    return first
  }
}
