import { UsageError } from '@ottla/record-io'

const UNIT_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const

const UNIT_BYTES: ReadonlyMap<string, number> = new Map([
  ['b', 1],
  ...['k', 'm', 'g', 't'].flatMap((prefix, index) => [
    [`${prefix}b`, 1_000 ** (index + 1)] as const,
    [`${prefix}ib`, 1_024 ** (index + 1)] as const,
  ]),
])

/** The units of duration settings, by the last word of the setting's name. */
const DURATION_SUFFIXES = new Map([
  ['ms', { unitMs: UNIT_MS.ms, unit: 'milliseconds' }],
  ['millis', { unitMs: UNIT_MS.ms, unit: 'milliseconds' }],
  ['secs', { unitMs: UNIT_MS.s, unit: 'seconds' }],
  ['seconds', { unitMs: UNIT_MS.s, unit: 'seconds' }],
  ['minutes', { unitMs: UNIT_MS.m, unit: 'minutes' }],
  ['hours', { unitMs: UNIT_MS.h, unit: 'hours' }],
])

/**
 * Matches the names of settings that count bytes, or bytes per second. The suffix `.size` is not enough, because
 * settings such as `group.max.size` count members or threads.
 */
const SIZE_SETTING =
  /\.bytes(\.per\.second|\.between\.snapshots)?$|_byte_rate$|\.throttled\.rate$|(^|\.)(buffer\.(size|memory)|batch\.size|max\.(request|receive)\.size)$/

/**
 * Parses a duration with units to milliseconds. The units are `ms`, `s`, `m`, `h`, `d` and `w`. Returns `undefined` for
 * any other string, including a number without a unit.
 *
 * @example
 * parseDuration('1h30m') // 5_400_000
 */
export function parseDuration(text: string): number | undefined {
  if (!/^(\d+(\.\d+)? ?(ms|[smhdw]) ?)+$/.test(text)) return undefined
  let sumMs = 0
  for (const [, amount, unit] of text.matchAll(/([\d.]+) ?([a-z]+)/g)) {
    sumMs += Number(amount) * UNIT_MS[unit as keyof typeof UNIT_MS]
  }
  // Rounding to microseconds removes the error of binary fractions, so that 1.1h is exactly 3,960,000.
  return Number(sumMs.toFixed(3))
}

/**
 * Parses a size with a unit to bytes. `kB`, `MB`, `GB` and `TB` are powers of 1,000, and `KiB`, `MiB`, `GiB` and `TiB`
 * are powers of 1,024. Returns `undefined` for any other string, including a number without a unit.
 *
 * @example
 * parseSize('1.5 KiB') // 1536
 */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = ''] = /^\+?((?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?) *([a-z]+)$/.exec(text.toLowerCase()) ?? []
  const unitBytes = UNIT_BYTES.get(unit)
  return unitBytes === undefined ? undefined : Math.round(Number(amount) * unitBytes)
}

/**
 * Converts a setting's value with a unit to the plain number that Kafka expects. The setting's name determines whether
 * it is a duration or a size. Other values are returned unchanged, for the broker to validate. Throws a `UsageError`
 * if the unit does not fit the setting.
 *
 * @example
 * expandUnits('retention.ms', '7d') // '604800000'
 * expandUnits('log.retention.hours', '7d') // '168'
 * expandUnits('segment.bytes', '1GiB') // '1073741824'
 */
export function expandUnits(name: string, value: string): string {
  const text = value.trim()
  if (!/^[-+.\d].*[a-z]$/i.test(text)) return value
  const invalid = (problem: string) => new UsageError(`${name}: '${value}' ${problem}`)
  const duration = DURATION_SUFFIXES.get(name.slice(name.lastIndexOf('.') + 1))
  let amount: number | undefined
  if (duration !== undefined) {
    const ms = parseDuration(text)
    if (ms === undefined) throw invalid('is not a duration, such as 500ms, 30s, 15m, 12h, 7d or 2w')
    amount = ms / duration.unitMs
    if (!Number.isInteger(amount)) throw invalid(`has a fraction when converted to ${duration.unit}`)
  } else if (SIZE_SETTING.test(name)) {
    amount = parseSize(text)
    if (amount === undefined) throw invalid('is not a size, such as 1048576, 500kB, 10MiB or 1GiB')
  } else return value
  if (!Number.isSafeInteger(amount)) throw invalid('is too large')
  return String(amount)
}

/** Applies `expandUnits` to each setting. */
export function expandAllUnits(settings: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, expandUnits(name, value)]))
}
