/** No rate is reported before it has been measured for this long. Consumers commit every five seconds by default. */
const MEASURED_MS_MIN = 10_000
/** After a longer pause between two samples, their average says nothing about the present. */
const PAUSE_MS_MAX = 300_000
const MARK_EVERY_MS = 5_000

/** Averages a count over a sliding window, however often it is sampled. */
export class RateMeter {
  readonly #windowMs: number
  /** Earlier totals, oldest first. Only the first can be older than the window. */
  readonly #marks: { readonly atMs: number; readonly total: number }[] = []
  #total = 0
  #lastMs = 0

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /** Whether the measurement covers the whole window. */
  get isFull(): boolean {
    return this.#marks.length > 0 && this.#lastMs - this.#marks[0]!.atMs >= this.#windowMs
  }

  /**
   * Adds the increase since the previous sample, and returns the rate per second, or `undefined` if it is too early to
   * tell. An unknown increase starts the measurement again.
   */
  add(atMs: number, increase: number | undefined): number | undefined {
    const marks = this.#marks
    if (increase === undefined || atMs < this.#lastMs || atMs - this.#lastMs > PAUSE_MS_MAX) marks.length = 0
    this.#total += increase ?? 0
    this.#lastMs = atMs
    if (marks.length === 0 || atMs - marks.at(-1)!.atMs >= MARK_EVERY_MS) marks.push({ atMs, total: this.#total })
    while (marks.length > 1 && atMs - marks[1]!.atMs >= this.#windowMs) marks.shift()
    const measuredMs = atMs - marks[0]!.atMs
    return measuredMs < MEASURED_MS_MIN ? undefined : ((this.#total - marks[0]!.total) * 1000) / measuredMs
  }
}
