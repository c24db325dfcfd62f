/**
 * Measures a position's `caughtUpMs`. A busy reader is rarely at the end of its log, so it counts as having caught up
 * with the time at which the log ended where the reader is now. Timestamps cannot show that: records may be old when
 * they are written.
 */
export class CatchUp {
  #caughtUpMs: number
  /** An end offset that the reader has not reached yet, with the time at which the log ended there. */
  #target: { readonly offset: number; readonly timeMs: number } | undefined

  constructor(caughtUpMs: number) {
    this.#caughtUpMs = caughtUpMs
  }

  get caughtUpMs(): number {
    return this.#caughtUpMs
  }

  /** Notes the reader's offset, and an end offset that the log had at `timeMs`. Returns `caughtUpMs`. */
  note(offset: number, endOffset: number, timeMs: number): number {
    const end = { offset: endOffset, timeMs }
    const target = offset >= endOffset ? end : (this.#target ?? end)
    const isReached = offset >= target.offset
    if (isReached) this.#caughtUpMs = Math.max(this.#caughtUpMs, target.timeMs)
    this.#target = isReached ? end : target
    return this.#caughtUpMs
  }
}
