import { SMALL_WRITE_BYTES_MAX } from '../../disk/disk.ts'
import { availableCores } from '../cpu-quota.ts'

/** The time that one write may take without counting as a stall. A small write to the page cache takes microseconds. */
const ALLOWED_MS = 0.25
/** A large write may take this much longer for each byte, which is a rate of 1 GB/s. */
const ALLOWED_MS_PER_BYTE = 1e-6
/** The stall time at which direct writes pause. It is well above the time that a busy machine suspends a thread for. */
const STALL_MS_MAX = 20
/** A pause is this many times as long as the stall, so that a slow disk blocks the thread for 1% of the time. */
const PAUSE_FACTOR = 100
const PAUSE_MS_MAX = 60_000
/** The share of the thread's time that large writes may take. */
const SHARE_WITH_FEW_CORES = 0.6
const SHARE_WITH_SPARE_CORES = 0.1
/** How far large writes may run ahead of their share of the time. This bounds the delay of other connections. */
const BURST_MS = 2

/**
 * Decides whether files may be written directly on the calling thread instead of on the thread pool.
 *
 * A small write to the page cache costs less than the hand-off to another thread. A large one saves CPU time too,
 * because its bytes are still in this core's cache, but another core could do it in parallel. So large writes get only
 * a share of the thread's time, which is small if the machine has cores to spare.
 */
export class DirectWrites {
  readonly #smallStalls = new Stalls()
  readonly #largeStalls = new Stalls()
  #coreCount: number | undefined
  /** The time at which the large writes so far are within their share. */
  #largePaidAtMs = 0

  constructor(coreCount?: number) {
    this.#coreCount = coreCount
  }

  isAllowed(nowMs: number, sizeBytes: number): boolean {
    if (this.#smallStalls.isPaused(nowMs)) return false
    if (sizeBytes <= SMALL_WRITE_BYTES_MAX) return true
    return !this.#largeStalls.isPaused(nowMs) && this.#largePaidAtMs <= nowMs + BURST_MS
  }

  /** Records the duration of a direct write. */
  record(startMs: number, endMs: number, sizeBytes: number): void {
    const durationMs = endMs - startMs
    if (sizeBytes <= SMALL_WRITE_BYTES_MAX) {
      this.#smallStalls.add(durationMs - ALLOWED_MS, endMs)
      return
    }
    this.#largeStalls.add(durationMs - ALLOWED_MS - sizeBytes * ALLOWED_MS_PER_BYTE, endMs)
    // Counting the cores reads files, so it is left out of the startup.
    this.#coreCount ??= availableCores()
    const share = this.#coreCount > 2 ? SHARE_WITH_SPARE_CORES : SHARE_WITH_FEW_CORES
    this.#largePaidAtMs = Math.max(this.#largePaidAtMs, startMs) + durationMs / share
  }
}

/**
 * Detects a slow disk. The kernel blocks a writer when the disk falls behind, and a network file system may block every
 * write, which would stall all connections. So the excess time of writes is added up, and fast writes reduce that sum
 * again. At `STALL_MS_MAX`, direct writes pause.
 */
class Stalls {
  #stallMs = 0
  #pausedUntilMs = 0

  isPaused(nowMs: number): boolean {
    return nowMs < this.#pausedUntilMs
  }

  add(excessMs: number, nowMs: number): void {
    this.#stallMs = Math.max(0, this.#stallMs + excessMs)
    if (this.#stallMs < STALL_MS_MAX) return
    this.#pausedUntilMs = nowMs + Math.min(this.#stallMs * PAUSE_FACTOR, PAUSE_MS_MAX)
    this.#stallMs = 0
  }
}
