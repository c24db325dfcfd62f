/**
 * The source of time. Only `platform/node` reads the system clocks.
 *
 * `now` is the wall clock, which is used for record timestamps and can jump. `monotonicMs` only moves forward and is
 * used for durations, deadlines and timeouts.
 */
export interface Clock {
  /** Wall-clock time in milliseconds since the Unix epoch, as an integer. */
  now(): number
  /** Fractional milliseconds since an arbitrary point in this process. The value never decreases. */
  monotonicMs(): number
  /** Calls `callback` once after `delayMs`. A timer does not keep the process alive by itself, unless `holdsProcess` is set. */
  setTimer(delayMs: number, callback: () => void, options?: { readonly holdsProcess?: boolean }): Timer
  /**
   * Calls `callback` after the I/O events that are already pending have been handled, like `setImmediate`. Use it to
   * batch work across those events.
   */
  afterTurn(callback: () => void): void
  /**
   * Whether the event loop has recently been idle for much of the time. Short work is then cheaper on the event loop
   * than on another thread.
   */
  hasSpareTime?(): boolean
  /**
   * Resolves after `delayMs`, or rejects with the signal's reason if it is aborted first. Keeps the process alive,
   * because an exit would silently drop the caller's remaining work.
   */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>
}

export interface Timer {
  /** Cancels the timer, so that its callback does not run. Idempotent. */
  cancel(): void
}
