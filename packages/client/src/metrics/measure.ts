/** Averages, maxima and rates cover at least the last 30 seconds, as in the Java clients. */
const WINDOW_MS = 30_000

interface Mark {
  readonly atMs: number
  readonly count: number
  readonly sum: number
}

export interface MeasureReading {
  /** The cumulative number of samples. */
  readonly count: number
  readonly sum: number
  /** The average over the window; `undefined` if it has no samples. */
  readonly average: number | undefined
  readonly max: number | undefined
  /** Samples per second over the window. */
  readonly countRate: number
  readonly sumRate: number
}

/** The count, sum and maximum of samples. Recording only updates three numbers; statistics are computed on `read`. */
export class Measure {
  #count = 0
  #sum = 0
  #max = Number.NEGATIVE_INFINITY
  /** The largest sample of the previous time window, which starts at `#older` and ends at `#newer`. */
  #maxBefore = Number.NEGATIVE_INFINITY
  #older: Mark
  #newer: Mark

  /** `sum` is the amount counted before measuring began. It is included in the total, but not in any rate. */
  constructor(nowMs: number, sum = 0) {
    this.#sum = sum
    this.#older = { atMs: nowMs, count: 0, sum }
    this.#newer = this.#older
  }

  record(value: number): void {
    this.#count += 1
    this.#sum += value
    if (value > this.#max) this.#max = value
  }

  /** Sets the sum from a counter that is kept elsewhere. */
  advanceTo(sum: number): void {
    this.#count += 1
    this.#sum = sum
  }

  read(nowMs: number): MeasureReading {
    if (nowMs - this.#newer.atMs >= WINDOW_MS) {
      this.#older = this.#newer
      this.#newer = { atMs: nowMs, count: this.#count, sum: this.#sum }
      this.#maxBefore = this.#max
      this.#max = Number.NEGATIVE_INFINITY
    }
    const count = this.#count - this.#older.count
    const sum = this.#sum - this.#older.sum
    const seconds = Math.max(nowMs - this.#older.atMs, 1) / 1_000
    return {
      count: this.#count,
      sum: this.#sum,
      average: count === 0 ? undefined : sum / count,
      max: count === 0 ? undefined : Math.max(this.#max, this.#maxBefore),
      countRate: count / seconds,
      sumRate: sum / seconds,
    }
  }
}
