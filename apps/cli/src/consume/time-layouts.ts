import { isoTime } from '@ottla/record-io'

type Field = (time: Date, iso: string) => string

/** Extracts a field from an ISO time. Positions count from the end, because the year varies in length. */
const isoPart =
  (from: number, to: number): Field =>
  (_time, iso) =>
    iso.slice(from, to)

function named(options: Intl.DateTimeFormatOptions): Field {
  let format: Intl.DateTimeFormat | undefined
  return (time) => {
    format ??= new Intl.DateTimeFormat('en-US', { ...options, timeZone: 'UTC' })
    return Number.isNaN(time.getTime()) ? '' : format.format(time)
  }
}

/** The fields of C's `strftime`. Times are in UTC. */
const strftimeFields: Readonly<Record<string, Field>> = {
  '%Y': isoPart(0, -20),
  '%y': isoPart(-22, -20),
  '%m': isoPart(-19, -17),
  '%d': isoPart(-16, -14),
  '%F': isoPart(0, -14),
  '%H': isoPart(-13, -11),
  '%I': (time) => String(time.getUTCHours() % 12 || 12).padStart(2, '0'),
  '%p': (time) => (time.getUTCHours() < 12 ? 'AM' : 'PM'),
  '%M': isoPart(-10, -8),
  '%S': isoPart(-7, -5),
  '%T': isoPart(-13, -5),
  '%L': isoPart(-4, -1),
  '%b': named({ month: 'short' }),
  '%B': named({ month: 'long' }),
  '%a': named({ weekday: 'short' }),
  '%A': named({ weekday: 'long' }),
  '%s': (time) => String(Math.floor(time.getTime() / 1000)),
  '%z': () => '+0000',
  '%Z': () => 'UTC',
  '%%': () => '%',
}

/** Maps the parts of Go's reference time to `strftime` fields. Longer parts come before their prefixes. */
const goParts: readonly (readonly [example: string, strftime: string])[] = [
  ['%', '%%'],
  ['2006', '%Y'],
  ['January', '%B'],
  ['Jan', '%b'],
  ['Monday', '%A'],
  ['Mon', '%a'],
  ['MST', '%Z'],
  ['Z07:00', 'Z'],
  ['Z0700', 'Z'],
  ['-07:00', '+00:00'],
  ['-0700', '%z'],
  ['.000', '.%L'],
  ['.999', '.%L'],
  ['01', '%m'],
  ['02', '%d'],
  ['15', '%H'],
  ['03', '%I'],
  ['04', '%M'],
  ['05', '%S'],
  ['06', '%y'],
  ['PM', '%p'],
]

/** Compiles a `strftime` layout. Returns `undefined` if it has an unknown field. */
export function strftimeLayout(layout: string): ((timestampMs: number) => string) | undefined {
  if (layout.match(/%.?/gs)?.some((field) => strftimeFields[field] === undefined)) return undefined
  return (timestampMs) => {
    const time = new Date(timestampMs)
    const iso = isoTime(timestampMs)
    return layout.replace(/%./gs, (field) => strftimeFields[field]!(time, iso))
  }
}

/**
 * Compiles a Go time layout. Returns `undefined` if it has unsupported digits, such as Go's fields without a leading
 * zero.
 */
export function goLayout(layout: string): ((timestampMs: number) => string) | undefined {
  let translated = ''
  for (let at = 0; at < layout.length;) {
    const [example, field] = goParts.find(([part]) => layout.startsWith(part, at)) ?? [layout[at]!, undefined]
    if (field === undefined && /\d/.test(example)) return undefined
    translated += field ?? example
    at += example.length
  }
  return strftimeLayout(translated)
}
