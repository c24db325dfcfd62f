const NONE = '–'
const twoDigits = (value: number) => String(value).padStart(2, '0')

/** Formats a number with all its digits. Avoids `Intl`, whose first use delays the first paint. */
export function exact(value: number | undefined): string {
  if (value === undefined) return NONE
  return String(Number(value.toFixed(3))).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','))
}

/** Formats a number with three digits and a unit. Each unit is 1,000 times the previous one. */
function scaled(value: number, units: readonly string[]): string {
  const rounded = Number(value.toPrecision(3))
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(rounded, 1)) / 3))
  return `${Number((rounded / 1000 ** power).toPrecision(3))}${units[power]}`
}

/** Formats a count exactly up to 99,999, and larger counts with a unit, as in `123K`. */
export function amount(value: number | undefined): string {
  if (value === undefined) return NONE
  return value < 100_000
    ? exact(value < 10 ? Math.round(value * 10) / 10 : Math.round(value))
    : scaled(value, ['', 'K', 'M', 'B', 'T'])
}

/** Formats a figure that may be only a lower bound. A lower bound of 0 says nothing. */
export function atLeast(
  value: number | undefined,
  isPartial: boolean,
  format: (value: number) => string = amount,
): string {
  if (value === undefined) return NONE
  if (!isPartial) return format(value)
  return value === 0 ? 'unknown' : `≥ ${format(value)}`
}

export function counted(count: number, noun: string): string {
  return `${exact(count)} ${noun}${count === 1 ? '' : 's'}`
}

export function rate(perSecond: number | undefined): string {
  return perSecond === undefined ? NONE : `${amount(perSecond)}/s`
}

export function size(bytes: number | undefined): string {
  return bytes === undefined ? NONE : scaled(bytes, [' B', ' kB', ' MB', ' GB', ' TB', ' PB'])
}

/** Formats a duration in its two largest units, as in `3 min 20 s`. */
export function duration(exactSeconds: number): string {
  if (exactSeconds < 10) return `${Math.round(exactSeconds * 10) / 10} s`
  const seconds = Math.round(exactSeconds)
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ] as const
  const first = parts.findIndex(([count]) => count > 0)
  return parts
    .slice(first, first + 2)
    .flatMap(([count, unit]) => (count > 0 ? `${count} ${unit}` : []))
    .join(' ')
}

export function timeOfDay(ms: number): string {
  const date = new Date(ms)
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(':')
}

/** Formats in the browser's time zone. A timestamp outside the range of dates is shown as a number. */
export function dateTime(ms: number): string {
  const date = new Date(ms)
  if (ms < 0 || Number.isNaN(date.getTime())) return ms === -1 ? NONE : String(ms)
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())} ${timeOfDay(ms)}`
}

/** Describes how long a topic keeps its messages. A negative limit means that there is none. */
export function formatRetention(retention: { isCompacted: boolean; isDeleted: boolean; ms: number; bytes: number }) {
  const { isCompacted, isDeleted, ms, bytes } = retention
  const limits = [ms >= 0 && duration(ms / 1000), bytes >= 0 && `${size(bytes)} per partition`].filter(Boolean)
  if (!isDeleted || limits.length === 0) return isCompacted ? 'compacted' : 'kept forever'
  return `${isCompacted ? 'compacted, ' : ''}retention ${limits.join(' or ')}`
}
