/** The number and length of a quota's sample windows, such as `quota.window.num` and `quota.window.size.seconds`. */
export interface Windows {
  readonly count: number
  readonly sizeMs: number
}

export function windowsOf(count: number, sizeSeconds: number): Windows {
  return { count, sizeMs: sizeSeconds * 1_000 }
}

interface Window {
  readonly startMs: number
  lastUsedMs: number
  amount: number
}

/** The largest throttle time, because `throttle_time_ms` is an int32. */
export const THROTTLE_MS_MAX = 2 ** 31 - 1

/**
 * A rate measured over the last few sample windows (KIP-13). A window opens at the first use after the previous one
 * ends. Missing windows count as empty, so a new client may burst up to the allowance of all windows but one.
 */
export class WindowedRate {
  readonly #windows: Windows
  /** The windows that have not expired, oldest first. */
  readonly #open: Window[] = []

  constructor(windows: Windows) {
    this.#windows = windows
  }

  record(amount: number, nowMs: number): void {
    const newest = this.#open.at(-1)
    if (newest !== undefined && nowMs - newest.startMs < this.#windows.sizeMs) {
      newest.amount += amount
      newest.lastUsedMs = nowMs
      return
    }
    this.#expire(nowMs)
    this.#open.push({ startMs: nowMs, lastUsedMs: nowMs, amount })
  }

  perSecond(nowMs: number): number {
    return (this.#amount(nowMs) / this.#spanMs(nowMs)) * 1_000
  }

  /**
   * Returns the delay that would bring the rate down to `limit` per second if `extra` were recorded now, or 0 if it is
   * within the limit.
   */
  throttleMs(limit: number, nowMs: number, extra = 0): number {
    const neededMs = ((this.#amount(nowMs) + extra) / limit) * 1_000
    const excessMs = Math.round(neededMs - this.#spanMs(nowMs))
    return excessMs > 0 ? Math.min(excessMs, THROTTLE_MS_MAX) : 0
  }

  #amount(nowMs: number): number {
    this.#expire(nowMs)
    let sum = 0
    for (const { amount } of this.#open) sum += amount
    return sum
  }

  #spanMs(nowMs: number): number {
    const { count, sizeMs } = this.#windows
    const passedMs = nowMs - (this.#open[0]?.startMs ?? nowMs)
    const missingCount = Math.max(0, count - 1 - Math.floor(passedMs / sizeMs))
    return Math.max(1, passedMs + missingCount * sizeMs)
  }

  #expire(nowMs: number): void {
    const { count, sizeMs } = this.#windows
    while (this.#open.length > 0 && nowMs - this.#open[0]!.lastUsedMs >= count * sizeMs) this.#open.shift()
  }
}
