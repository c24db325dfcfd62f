import { type OffsetRange, type OffsetRun, OffsetRuns } from '@ottla/coordinator'
import type { Clock, Timer } from '@ottla/platform'

/** Records that one member acquired together, and whose locks expire together. */
interface Lock {
  readonly memberId: string
  readonly ranges: readonly OffsetRange[]
  readonly timer: Timer
  heldCount: number
}

/** The multiplier that packs a lock id and a delivery count into one number. */
const COUNTS = 2 ** 15

/**
 * The acquisition locks of a share partition: which member holds which records, and until when. Its methods take and
 * return ranges of consecutive offsets, each with the delivery count as its `value`.
 */
export class RecordLocks {
  readonly #clock: Pick<Clock, 'setTimer'>
  readonly #onExpired: (runs: readonly OffsetRun[]) => void
  readonly #held = new OffsetRuns()
  readonly #locks = new Map<number, Lock>()
  #nextId = 0

  constructor(clock: Pick<Clock, 'setTimer'>, onExpired: (runs: readonly OffsetRun[]) => void) {
    this.#clock = clock
    this.#onExpired = onExpired
  }

  get count(): number {
    return this.#held.offsetCount
  }

  lock(memberId: string, runs: readonly OffsetRun[], durationMs: number): void {
    if (runs.length === 0) return
    const id = this.#nextId
    this.#nextId += 1
    let heldCount = 0
    for (const { first, last, value } of runs) {
      this.#held.set(first, last, id * COUNTS + Math.min(value, COUNTS - 1))
      heldCount += last - first + 1
    }
    const timer = this.#clock.setTimer(durationMs, () => this.#onExpired(this.#unlockWhole(id)))
    this.#locks.set(id, { memberId, ranges: runs, timer, heldCount })
  }

  /** Returns the first offset in the range that the member does not hold, or `undefined` if it holds all of them. */
  firstNotHeld(memberId: string, first: number, last: number): number | undefined {
    let next = first
    for (const run of this.#held.within(first, last)) {
      if (run.first > next || this.#locks.get(idOf(run))!.memberId !== memberId) return next
      next = run.last + 1
    }
    return next > last ? undefined : next
  }

  /** Unlocks a range, and returns the parts of it that were locked. */
  unlock(first: number, last: number): OffsetRun[] {
    const runs = [...this.#held.within(first, last)]
    this.#held.delete(first, last)
    return runs.map((run) => {
      const lock = this.#locks.get(idOf(run))!
      lock.heldCount -= run.last - run.first + 1
      if (lock.heldCount === 0) {
        lock.timer.cancel()
        this.#locks.delete(idOf(run))
      }
      return { first: run.first, last: run.last, value: run.value % COUNTS }
    })
  }

  unlockMember(memberId: string): OffsetRun[] {
    return [...this.#locks].flatMap(([id, lock]) => (lock.memberId === memberId ? this.#unlockWhole(id) : []))
  }

  #unlockWhole(id: number): OffsetRun[] {
    const { ranges } = this.#locks.get(id)!
    const own = ranges
      .flatMap(({ first, last }) => [...this.#held.within(first, last)])
      .filter((run) => idOf(run) === id)
    return own.flatMap(({ first, last }) => this.unlock(first, last))
  }
}

function idOf({ value }: OffsetRun): number {
  return Math.floor(value / COUNTS)
}
