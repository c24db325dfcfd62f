/** A duration in milliseconds, or a string such as `250ms`, `30s`, `5m`, `2h` or `7d`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`

const unitsMs = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const

/** Converts a duration to milliseconds. `what` names the option in the error message. */
export function toMs(duration: Duration, what: string): number {
  if (typeof duration === 'number') {
    if (Number.isSafeInteger(duration) && duration >= 0) return duration
  } else {
    const [, whole, fraction = '', unit] = /^(\d+)(?:\.(\d+))?(ms|s|m|h|d)$/.exec(duration) ?? []
    if (whole !== undefined) {
      // In floating point, 1.1 hours are not an integer number of milliseconds.
      const scaled = BigInt(whole + fraction) * BigInt(unitsMs[unit as keyof typeof unitsMs])
      const scale = 10n ** BigInt(fraction.length)
      const ms = Number(scaled / scale)
      if (scaled % scale === 0n && Number.isSafeInteger(ms)) return ms
    }
  }
  throw new RangeError(
    `${what}: ${typeof duration === 'number' ? duration : JSON.stringify(duration)} is not a valid duration, such as 500, "30s" or "5m"`,
  )
}
