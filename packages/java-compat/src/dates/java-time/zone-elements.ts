import { parseOffsetMs, TimeZone } from '../../time-zone.ts'
import { type Element, type Printed, startsWithIgnoringCase } from './element.ts'

const MAX_OFFSET_MS = 18 * 3_600_000

function splitOffset(offsetMs: number): [sign: string, hours: string, minutes: string, seconds: string] {
  const seconds = Math.abs(offsetMs) / 1000
  const pad = (value: number) => String(Math.floor(value)).padStart(2, '0')
  return [offsetMs < 0 ? '-' : '+', pad(seconds / 3600), pad((seconds / 60) % 60), pad(seconds % 60)]
}

function createOffsetElement(form: RegExp, format: (offsetMs: number) => string): Element {
  return {
    print: ({ offsetMs }) => format(offsetMs),
    parse(text, start, parsed) {
      form.lastIndex = start
      const [match] = form.exec(text) ?? []
      if (match === undefined) return -1
      parsed.offsetMs = /\d/.test(match) ? parseOffsetMs(match) : 0
      return parsed.offsetMs === undefined || Math.abs(parsed.offsetMs) > MAX_OFFSET_MS ? -1 : start + match.length
    },
  }
}

const OFFSET_DIGITS = ['\\d\\d(?:\\d\\d)?', '\\d{4}', '\\d\\d:\\d\\d', '\\d{4}(?:\\d\\d)?', '\\d\\d:\\d\\d(?::\\d\\d)?']

/** The offset of `count` letters `X`: `+01`, `+0100`, `+01:00`, and then the last two again with optional seconds. */
export function offsetElement(count: number, usesZ: boolean): Element {
  const form = new RegExp(`[+-]${OFFSET_DIGITS[count - 1]}${usesZ ? '|Z' : ''}`, 'iy')
  return createOffsetElement(form, (offsetMs) => formatOffset(offsetMs, count, usesZ))
}

function formatOffset(offsetMs: number, count: number, usesZ: boolean): string {
  if (usesZ && offsetMs === 0) return 'Z'
  const [sign, ...parts] = splitOffset(offsetMs)
  const length = count > 3 && parts[2] !== '00' ? 3 : count > 1 || parts[1] !== '00' ? 2 : 1
  return sign + parts.slice(0, length).join(count === 3 || count === 5 ? ':' : '')
}

/** `GMT+1`, or `GMT+01:00` in the full form. */
export function localizedOffsetElement(isFull: boolean): Element {
  const form = isFull ? /GMT(?:[+-]\d\d:\d\d(?::\d\d)?)?/iy : /GMT(?:[+-]\d\d?(?::\d\d){0,2})?/iy
  return createOffsetElement(form, (offsetMs) => {
    const full = offsetMs === 0 ? 'GMT' : `GMT${formatOffset(offsetMs, 5, false)}`
    return isFull ? full : full.replace(/(?<=[+-])0|:00$/g, '')
  })
}

/** A region, its abbreviations, and its names in standard and daylight time. Java parses each of them as that region. */
const NAMED_ZONES: readonly (readonly [region: string, abbreviations: string, standard: string, daylight?: string])[] =
  [
    ['UTC', 'UTC', 'Coordinated Universal Time'],
    ['GMT', 'GMT', 'Greenwich Mean Time'],
    ['America/Los_Angeles', 'PST PDT', 'Pacific Standard Time', 'Pacific Daylight Time'],
    ['America/Denver', 'MST MDT', 'Mountain Standard Time', 'Mountain Daylight Time'],
    ['America/Chicago', 'CST CDT', 'Central Standard Time', 'Central Daylight Time'],
    ['America/New_York', 'EST EDT', 'Eastern Standard Time', 'Eastern Daylight Time'],
    ['America/Halifax', 'AST ADT', 'Atlantic Standard Time', 'Atlantic Daylight Time'],
    ['America/Anchorage', 'AKST AKDT', 'Alaska Standard Time', 'Alaska Daylight Time'],
    ['Pacific/Honolulu', 'HST', 'Hawaii-Aleutian Standard Time'],
    ['Europe/London', 'BST', 'British Summer Time'],
    ['Europe/Lisbon', 'WET WEST', 'Western European Standard Time', 'Western European Summer Time'],
    ['Europe/Paris', 'CET CEST', 'Central European Standard Time', 'Central European Summer Time'],
    ['Europe/Bucharest', 'EET EEST', 'Eastern European Standard Time', 'Eastern European Summer Time'],
    ['Europe/Moscow', 'MSK', 'Moscow Standard Time'],
    ['Africa/Johannesburg', 'SAST', 'South Africa Standard Time'],
    ['Asia/Kolkata', 'IST', 'India Standard Time'],
    ['Asia/Singapore', 'SGT', 'Singapore Standard Time'],
    ['Asia/Hong_Kong', 'HKT', 'Hong Kong Standard Time'],
    ['Asia/Tokyo', 'JST', 'Japan Standard Time'],
    ['Asia/Seoul', 'KST', 'Korean Standard Time'],
    ['Australia/Sydney', 'AEST AEDT', 'Australian Eastern Standard Time', 'Australian Eastern Daylight Time'],
    ['Pacific/Auckland', 'NZST NZDT', 'New Zealand Standard Time', 'New Zealand Daylight Time'],
  ]

const ZONE_NAMES = NAMED_ZONES.flatMap(([region, abbreviations, ...names]) =>
  abbreviations.split(' ').map((short, index) => ({ region, short, long: names[index]! })),
)

const ZONE_ID = /(?:UTC?|GMT)?[+-]\d\d:\d\d(?::\d\d)?|[A-Z]\w{0,30}(?:\/[\w+-]{1,30}){0,2}/iy
const MAX_CACHED = 1000

/** The id of a zone, or its short or long name. Every style also parses ids and offsets. */
export function zoneElement(style: 'id' | 'short' | 'long'): Element {
  const zones = new Map<string, TimeZone | undefined>()
  const names = new Map<string, string>()
  const remember = <T>(cache: Map<string, T>, key: string, create: () => T): T => {
    if (cache.size >= MAX_CACHED) cache.clear()
    if (!cache.has(key)) cache.set(key, create())
    return cache.get(key) as T
  }
  return {
    print(printed) {
      const { zone, offsetMs, moment } = printed
      if (/^[+-]/.test(zone.id)) return formatOffset(offsetMs, 5, true)
      if (style === 'id' || /^(GMT|UTC?)[+-]/.test(zone.id)) return zone.id
      return remember(names, `${zone.id} ${moment.year} ${offsetMs}`, () => findZoneName(printed, style))
    },
    parse(text, start, parsed) {
      ZONE_ID.lastIndex = start
      const [id = ''] = ZONE_ID.exec(text) ?? []
      const isMatch = (name: string) => name.length >= id.length && startsWithIgnoringCase(text, start, name)
      const named = style === 'id' ? undefined : ZONE_NAMES.find((entry) => isMatch(entry[style]))
      const region = named?.region ?? id
      parsed.zone = region === '' ? undefined : remember(zones, region, () => TimeZone.find(region))
      if (parsed.zone === undefined) return -1
      return start + (named === undefined || style === 'id' ? id : named[style]).length
    },
  }
}

function findZoneName({ zone, instantMs, offsetMs }: Printed, style: 'short' | 'long'): string {
  const format = new Intl.DateTimeFormat('en-US', { timeZone: zone.id, timeZoneName: 'long' })
  const long = format.formatToParts(instantMs).find(({ type }) => type === 'timeZoneName')?.value ?? ''
  if (style === 'long') return long
  return ZONE_NAMES.find((entry) => entry.long === long)?.short ?? `GMT${formatOffset(offsetMs, 5, false)}`
}
