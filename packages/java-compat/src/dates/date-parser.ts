import type { TimeZone } from '../time-zone.ts'
import { DAY_MS, fromEpochDay, monthNames, toEpochDay, weekdayNames, weekdayOf } from './calendar.ts'
import type { PatternField, PatternPart } from './date-pattern.ts'
import { parseZoneAt } from './zone-names.ts'

/** The parsed fields, keyed by pattern letter. */
type Fields = Map<string, number>

interface Parsed {
  readonly value: number
  readonly end: number
}

/** Reads a date as Java's SimpleDateFormat does: leniently, so that the 31st of February is the 3rd of March. */
export function parseDate(
  parts: readonly PatternPart[],
  text: string,
  zone: TimeZone,
  nowMs: number,
): number | undefined {
  const fields: Fields = new Map()
  let position = 0
  for (const part of parts) {
    if ('text' in part) {
      if (!text.startsWith(part.text, position)) return undefined
      position += part.text.length
      continue
    }
    const parsed = parseField(part, text, position)
    if (parsed === undefined) return undefined
    const hasTwoDigits = part.count <= 2 && /^\d\d$/.test(text.slice(position, parsed.end).trim())
    fields.set('yY'.includes(part.letter) && hasTwoDigits ? `${part.letter}y` : part.letter, parsed.value)
    position = parsed.end
  }
  const localMs = localTimeOf(fields, nowMs)
  const offsetMs = fields.get('z') ?? fields.get('Z') ?? fields.get('X')
  return offsetMs === undefined ? zone.toInstant(localMs, 'later') : localMs - offsetMs
}

function parseField(part: PatternField, text: string, position: number): Parsed | undefined {
  const { letter, count, isAbutting } = part
  let start = position
  while (text[start] === ' ' || text[start] === '\t') start++
  if (start >= text.length) return undefined
  if ('ML'.includes(letter) && count > 2) return parseName(monthNames, text, start, 1)
  if (letter === 'E') return parseName(weekdayNames, text, start, 0)
  if (letter === 'G') return parseName(['BC', 'AD'], text, start, 0)
  if (letter === 'a') return parseName(['AM', 'PM'], text, start, 0)
  if ('zZX'.includes(letter)) return parseZoneAt(text, start, letter === 'X' ? count : 0)
  if (isAbutting && position + count > text.length) return undefined
  const number = /-?\d+/y
  number.lastIndex = start
  const [digits] = number.exec(isAbutting ? text.slice(0, position + count) : text) ?? []
  return digits === undefined ? undefined : { value: Number(digits), end: start + digits.length }
}

/** Matches the longest full name or three-letter abbreviation at the position, ignoring case. */
function parseName(names: readonly string[], text: string, start: number, first: number): Parsed | undefined {
  const found = names
    .flatMap((name, index) => [name, name.slice(0, 3)].map((form) => ({ form, value: index + first })))
    .filter(({ form }) => text.slice(start, start + form.length).toLowerCase() === form.toLowerCase())
    .sort((one, other) => other.form.length - one.form.length)[0]
  return found && { value: found.value, end: start + found.form.length }
}

function localTimeOf(fields: Fields, nowMs: number): number {
  const shortYear = fields.get('yy')
  const timeMs = timeOf(fields)
  if (shortYear === undefined) {
    const year = fields.get('y') ?? 1970
    return dateOf(fields, fields.get('G') === 0 ? 1 - year : year) * DAY_MS + timeMs
  }
  const today = fromEpochDay(Math.floor(nowMs / DAY_MS))
  const firstYear = today.year - 80
  const firstMs = toEpochDay({ ...today, year: firstYear }) * DAY_MS + (nowMs - Math.floor(nowMs / DAY_MS) * DAY_MS)
  const year = Math.floor(firstYear / 100) * 100 + shortYear + (shortYear < firstYear % 100 ? 100 : 0)
  const milliseconds = dateOf(fields, year) * DAY_MS + timeMs
  return milliseconds < firstMs ? dateOf(fields, year + 100) * DAY_MS + timeMs : milliseconds
}

function dateOf(fields: Fields, year: number): number {
  const dayOfYear = fields.get('D')
  if (dayOfYear !== undefined && !fields.has('d')) return toEpochDay({ year, month: 1, day: dayOfYear })
  const week = fields.get('w')
  if (week !== undefined && !fields.has('d') && !fields.has('M')) {
    const firstDay = toEpochDay({ year: fields.get('Y') ?? year, month: 1, day: 1 })
    const weekday = (fields.get('u') ?? fields.get('E') ?? 0) % 7
    return firstDay - weekdayOf(firstDay) + 7 * (week - 1) + weekday
  }
  return toEpochDay({ year, month: fields.get('M') ?? fields.get('L') ?? 1, day: fields.get('d') ?? 1 })
}

function timeOf(fields: Fields): number {
  const half = fields.get('h') ?? fields.get('K')
  const hour = fields.get('H') ?? fields.get('k') ?? 0
  const hours =
    half === undefined
      ? fields.has('k') && hour === 24
        ? 0
        : hour
      : (half === 12 ? 0 : half) + 12 * (fields.get('a') ?? 0)
  const minutes = 60 * hours + (fields.get('m') ?? 0)
  return 60_000 * minutes + 1000 * (fields.get('s') ?? 0) + (fields.get('S') ?? 0)
}
