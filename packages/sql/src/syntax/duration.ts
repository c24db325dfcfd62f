import { SqlError } from '../errors.ts'
import type { TimeUnit } from './expression.ts'
import type { TokenReader } from './token-reader.ts'

const UNIT_MS: Readonly<Record<TimeUnit, number>> = {
  MILLISECONDS: 1,
  SECONDS: 1000,
  MINUTES: 60_000,
  HOURS: 3_600_000,
  DAYS: 86_400_000,
}
/** Sums of a few durations and a timestamp must remain safe integers. */
const MAX_DURATION_MS = 2 ** 50

/** Returns the unit that an upper-case word names, in the singular or the plural. */
export function findTimeUnit(word: string): TimeUnit | undefined {
  const plural = word.endsWith('S') ? word : `${word}S`
  return Object.hasOwn(UNIT_MS, plural) ? (plural as TimeUnit) : undefined
}

/** Reads a duration such as `30 SECONDS`, and returns it in milliseconds. */
export function parseDuration(tokens: TokenReader): number {
  const { position } = tokens
  const count = tokens.integer('a duration such as 30 SECONDS')
  const unit = tokens.peek().kind === 'word' ? findTimeUnit(tokens.peek().value) : undefined
  if (unit === undefined) return tokens.fail('MILLISECONDS, SECONDS, MINUTES, HOURS or DAYS')
  tokens.next()
  if (count * UNIT_MS[unit] <= MAX_DURATION_MS) return count * UNIT_MS[unit]
  throw new SqlError('invalid-literal', `The duration ${count} ${unit} is too long.`, { position })
}

/** Converts a string such as `30 seconds` to milliseconds. Returns undefined if it is not a duration. */
export function parseDurationText(text: string): number | undefined {
  const [, count, word] = /^(\d{1,16})\s+([A-Z]+)$/.exec(text.trim().toUpperCase()) ?? []
  const unit = word === undefined ? undefined : findTimeUnit(word)
  return unit === undefined || Number(count) * UNIT_MS[unit] > MAX_DURATION_MS
    ? undefined
    : Number(count) * UNIT_MS[unit]
}

/** Formats milliseconds in the largest unit that divides them. */
export function formatDuration(ms: number): string {
  const [unit, unitMs] = Object.entries(UNIT_MS).findLast(([, size]) => ms % size === 0 && ms >= size) ?? [
    'SECONDS',
    1000,
  ]
  return `${ms / unitMs} ${ms === unitMs ? unit.slice(0, -1) : unit}`
}
