/** The time that one write may take without counting as a stall. A write to the page cache takes a few microseconds. */
const ALLOWED_MS = 0.25
/** The stall time at which direct writes pause. It is well above the time that a busy machine suspends a thread for. */
const STALL_MS_MAX = 20
/** A pause is this many times as long as the stall, so that a slow disk blocks the thread for 1% of the time. */
const PAUSE_FACTOR = 100
const PAUSE_MS_MAX = 60_000

/**
 * Decides whether files may be written directly on the calling thread instead of on the thread pool.
 *
 * A small write to the page cache costs less than the hand-off to another thread. But the kernel blocks a writer when
 * the disk falls behind, and a network file system may block every write, which would stall all connections. So the
 * time above `ALLOWED_MS` is added up, and fast writes reduce that sum again. At `STALL_MS_MAX`, direct writes pause.
 */
export class DirectWrites {
  #stallMs = 0
  #pausedUntilMs = 0

  isAllowed(nowMs: number): boolean {
    return nowMs >= this.#pausedUntilMs
  }

  /** Records the duration of a direct write. */
  record(startMs: number, endMs: number): void {
    this.#stallMs = Math.max(0, this.#stallMs + endMs - startMs - ALLOWED_MS)
    if (this.#stallMs < STALL_MS_MAX) return
    this.#pausedUntilMs = endMs + Math.min(this.#stallMs * PAUSE_FACTOR, PAUSE_MS_MAX)
    this.#stallMs = 0
  }
}
