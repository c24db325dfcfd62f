const DURATION =
  /^([-+]?)P(?!$)(?:([-+]?\d+)D)?(?:T(?!$)(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?)(\d+)(?:[.,](\d{0,9}))?S)?)?$/i

/**
 * Parses an ISO 8601 duration of days, hours, minutes and seconds like `Duration.parse(text).toMillis()`.
 * Returns `undefined` if the string is not such a duration. The result may be negative.
 *
 * @example
 * parseDurationMs('P1DT12H') // 129_600_000
 */
export function parseDurationMs(text: string): number | undefined {
  const match = DURATION.exec(text)
  if (match === null) return undefined
  const [, sign, days = 0, hours = 0, minutes = 0, secondsSign = '', seconds = 0, fraction = ''] = match
  const wholeMinutes = (BigInt(days) * 24n + BigInt(hours)) * 60n + BigInt(minutes)
  const nanos = wholeMinutes * 60_000_000_000n + BigInt(`${secondsSign}${seconds}${fraction.padEnd(9, '0')}`)
  const ms = (sign === '-' ? -nanos : nanos) / 1_000_000n
  return ms === BigInt.asIntN(64, ms) ? Number(ms) : undefined
}
