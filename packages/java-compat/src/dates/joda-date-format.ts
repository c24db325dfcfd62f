import { ConfigError } from '@ottla/connect'
import { DAY_MS } from '@ottla/connect/formats'

type Part = (wall: Date) => string

/** What writes a wall time by a Joda-Time pattern, such as `'year'=YYYY/'month'=MM`. Unlike in Java's own, `YYYY` is the year. */
export function pathFormat(pattern: string, locale = 'en'): (wallMs: number) => string {
  const tokens = pattern.match(/'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g) ?? []
  const parts = tokens.map((token) => partOf(token, locale))
  return (wallMs) => {
    const wall = new Date(wallMs)
    return parts.map((part) => part(wall)).join('')
  }
}

const numbers: Readonly<Record<string, (wall: Date) => number>> = {
  Y: (wall) => wall.getUTCFullYear(),
  y: (wall) => wall.getUTCFullYear(),
  M: (wall) => wall.getUTCMonth() + 1,
  d: (wall) => wall.getUTCDate(),
  D: dayOfYear,
  e: (wall) => wall.getUTCDay() || 7,
  x: (wall) => thursdayOf(wall).getUTCFullYear(),
  w: (wall) => Math.ceil(dayOfYear(thursdayOf(wall)) / 7),
  H: (wall) => wall.getUTCHours(),
  h: (wall) => wall.getUTCHours() % 12 || 12,
  m: (wall) => wall.getUTCMinutes(),
  s: (wall) => wall.getUTCSeconds(),
}

function partOf(token: string, locale: string): Part {
  const letter = token[0]!
  if (token === "'") throw new ConfigError('a quote is never closed')
  if (letter === "'") return () => (token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'"))
  if (!/[a-z]/i.test(letter)) return () => token
  if (letter === 'E' || (letter === 'M' && token.length > 2)) {
    const width = token.length > 3 ? 'long' : 'short'
    const names = new Intl.DateTimeFormat(locale, { timeZone: 'UTC', [letter === 'E' ? 'weekday' : 'month']: width })
    return (wall) => names.format(wall)
  }
  const numberOf = numbers[letter]
  if (numberOf === undefined) throw new ConfigError(`the letter ${letter} is not supported; put literal text in quotes`)
  const modulus = /^(YY|yy|xx)$/.test(token) ? 100 : Infinity
  return (wall) => String(numberOf(wall) % modulus).padStart(token.length, '0')
}

function dayOfYear(wall: Date): number {
  return Math.floor((wall.getTime() - Date.UTC(wall.getUTCFullYear(), 0)) / DAY_MS) + 1
}

/** An ISO week belongs to the year of its Thursday. */
function thursdayOf(wall: Date): Date {
  return new Date(wall.getTime() + (4 - (wall.getUTCDay() || 7)) * DAY_MS)
}
