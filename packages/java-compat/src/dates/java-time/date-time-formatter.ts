import { JavaFormatError } from '../../format-error.ts'
import { TimeZone } from '../../time-zone.ts'
import { monthNames, weekdayNames } from '../calendar.ts'
import { type Element, type Parsed, startsWithIgnoringCase } from './element.ts'
import { fractionElement, nameElement, numberElement, twoDigitYearElement } from './field-elements.ts'
import { type FieldName, resolveFields, toLocalMoment } from './fields.ts'
import { localizedOffsetElement, offsetElement, zoneElement } from './zone-elements.ts'

/** The result of parsing. */
export interface ParsedDateTime {
  /** The milliseconds since 1970-01-01T00:00 on the clocks of the string's zone. */
  readonly localMs: number
  /** The instant, which uses the offset or zone of the string if it has one, and otherwise the default zone. */
  readonly instantMs: number
}

const MAX_PATTERN_LENGTH = 1000
const MAX_DIGITS = 19
const TOKEN = /'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z'[\]{}#]+|./gs

/**
 * `java.time.format.DateTimeFormatter.ofPattern` in US English. `S` is a fraction of a second, `u` the year, `Y` the week
 * year, and `[ ]` encloses an optional section. Parsing ignores letter case, and the whole string must match.
 *
 * @example
 * new DateTimeFormatter('yyyy-MM-dd HH:mm zzz').format(0, TimeZone.of('Asia/Tokyo')) // '1970-01-01 09:00 JST'
 */
export class DateTimeFormatter {
  /** Whether the pattern has a field of the date outside its optional sections. */
  readonly needsDate: boolean
  /** Whether the pattern has a field of the time or a zone outside its optional sections. */
  readonly needsTime: boolean
  readonly #root: Element

  /** @throws JavaFormatError if the pattern is not valid. */
  constructor(pattern: string) {
    if (pattern.length > MAX_PATTERN_LENGTH) {
      throw new JavaFormatError(
        `a date pattern may have ${MAX_PATTERN_LENGTH} characters, and this one has ${pattern.length}`,
      )
    }
    const requiredLetters: string[] = []
    this.#root = compileSection((pattern.match(TOKEN) ?? []).reverse(), pattern, requiredLetters)
    this.needsDate = requiredLetters.some((letter) => DATE_LETTERS.includes(letter))
    this.needsTime = requiredLetters.some((letter) => !DATE_LETTERS.includes(letter))
  }

  format(instantMs: number, zone: TimeZone = TimeZone.utc): string {
    const offsetMs = zone.offsetAt(instantMs)
    return this.#root.print({ moment: toLocalMoment(instantMs + offsetMs), instantMs, offsetMs, zone })
  }

  /** Returns undefined if the string does not match. Fields that the pattern lacks are those of 1970-01-01T00:00. */
  parse(text: string, defaultZone: TimeZone = TimeZone.utc): ParsedDateTime | undefined {
    const parsed: Parsed = { values: {}, zone: undefined, offsetMs: undefined }
    const localMs = this.#root.parse(text, 0, parsed, 0) === text.length ? resolveFields(parsed.values) : undefined
    if (localMs === undefined) return undefined
    const { zone = defaultZone, offsetMs } = parsed
    return { localMs, instantMs: offsetMs === undefined ? zone.toInstant(localMs, 'earlier') : localMs - offsetMs }
  }
}

/**
 * Compiles tokens, which it takes from the end of the list, up to the end of the current section.
 * @param requiredLetters Receives the field letters of the outermost section. An optional section has none.
 */
function compileSection(tokens: string[], pattern: string, requiredLetters?: string[]): Element {
  const invalid = (problem: string) =>
    new JavaFormatError(`${JSON.stringify(pattern)} is not a valid date pattern: ${problem}`)
  const compileField = (token = '') => {
    const element = LETTERS[token[0] ?? '']?.(token.length)
    if (element === undefined) throw invalid(`${token || 'p'} is not a supported field; put literal text in quotes`)
    requiredLetters?.push(token[0]!)
    return element
  }
  const elements: Element[] = []
  for (let token = tokens.pop(); token !== undefined; token = tokens.pop()) {
    if (token === ']' && requiredLetters === undefined) break
    if (token === "'") throw invalid('a quote is never closed')
    if (']{}#'.includes(token)) throw invalid(`${token} must be in quotes`)
    if (token === '[') elements.push(optionalElement(compileSection(tokens, pattern)))
    else if (token[0] === 'p') elements.push(paddedElement(token.length, compileField(tokens.pop())))
    else if (/^[a-zA-Z]/.test(token)) elements.push(compileField(token))
    else if (token[0] !== "'") elements.push(literalElement(token))
    else elements.push(literalElement(token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'")))
  }
  return sequenceElement(elements)
}

function literalElement(literal: string): Element {
  return {
    print: () => literal,
    parse: (text, start) => (startsWithIgnoringCase(text, start, literal) ? start + literal.length : -1),
  }
}

function sequenceElement(elements: readonly Element[]): Element {
  const reserved = elements.map(() => 0)
  for (let i = elements.length - 1; i > 0; i--) {
    const digits = elements[i]!.fixedDigits
    if (digits !== undefined) reserved[i - 1] = digits + reserved[i]!
  }
  return {
    print(printed) {
      let text = ''
      for (const element of elements) text += element.print(printed)
      return text
    },
    parse(text, start, parsed) {
      let position = start
      for (let i = 0; i < elements.length && position >= 0; i++) {
        position = elements[i]!.parse(text, position, parsed, reserved[i]!)
      }
      return position
    },
  }
}

function optionalElement(section: Element): Element {
  return {
    print: section.print,
    parse(text, start, parsed) {
      const attempt = { ...parsed, values: { ...parsed.values } }
      const end = section.parse(text, start, attempt, 0)
      if (end < 0) return start
      Object.assign(parsed, attempt)
      return end
    },
  }
}

function paddedElement(width: number, element: Element): Element {
  return {
    print: (printed) => element.print(printed).padStart(width),
    parse(text, start, parsed) {
      const content = text.slice(start, start + width).replace(/^ +/, '')
      return start + width <= text.length && element.parse(content, 0, parsed, 0) === content.length
        ? start + width
        : -1
    },
  }
}

/** Creates the element for a number of repetitions of a letter, or returns undefined if there are too many. */
type Letter = (count: number) => Element | undefined

const smallNumber =
  (name: FieldName): Letter =>
  (count) =>
    count > 2 ? undefined : numberElement(name, count, count === 1 ? MAX_DIGITS : 2)

const longNumber =
  (name: FieldName): Letter =>
  (count) =>
    count > MAX_DIGITS ? undefined : numberElement(name, count, MAX_DIGITS)

const year =
  (name: FieldName): Letter =>
  (count) => {
    if (count === 2) return twoDigitYearElement(name)
    return count > MAX_DIGITS ? undefined : numberElement(name, count, MAX_DIGITS, count >= 4)
  }

/** Up to three letters select the short names, four the full names, and five the first character of each. */
const named =
  (name: FieldName, full: readonly string[], short = full.map((text) => text.slice(0, 3))): Letter =>
  (count) =>
    count > 5 ? undefined : nameElement(name, count < 4 ? short : count === 4 ? full : full.map((text) => text[0]!))

const numberOrName =
  (name: FieldName, full: readonly string[], short?: string[]): Letter =>
  (count) =>
    (count > 2 ? named(name, full, short) : smallNumber(name))(count)

const month = numberOrName('month', monthNames)
const weekday = numberOrName('weekday', weekdayNames)
const quarter = numberOrName(
  'quarter',
  ['1st quarter', '2nd quarter', '3rd quarter', '4th quarter'],
  ['Q1', 'Q2', 'Q3', 'Q4'],
)

const DATE_LETTERS = 'GuyYQqMLwWFDdEec'

const LETTERS: Readonly<Record<string, Letter>> = {
  G: named('era', ['Before Christ', 'Anno Domini'], ['BC', 'AD']),
  u: year('year'),
  y: year('yearOfEra'),
  Y: year('weekYear'),
  Q: quarter,
  q: quarter,
  M: month,
  L: month,
  w: (count) => (count > 2 ? undefined : numberElement('week', count, 2)),
  W: (count) => (count > 1 ? undefined : numberElement('weekOfMonth', 1, 1)),
  F: (count) => (count > 1 ? undefined : numberElement('weekdayInMonth', 1, MAX_DIGITS)),
  D: (count) => (count > 3 ? undefined : numberElement('dayOfYear', count, count === 1 ? MAX_DIGITS : 3)),
  d: smallNumber('day'),
  E: named('weekday', weekdayNames),
  e: weekday,
  c: (count) => (count === 2 ? undefined : weekday(count)),
  a: (count) => (count > 1 ? undefined : nameElement('halfDay', ['AM', 'PM'])),
  H: smallNumber('hour'),
  k: smallNumber('clockHour'),
  K: smallNumber('halfDayHour'),
  h: smallNumber('halfDayClockHour'),
  m: smallNumber('minute'),
  s: smallNumber('second'),
  S: (count) => (count > 9 ? undefined : fractionElement(count)),
  A: longNumber('milliOfDay'),
  n: longNumber('nano'),
  N: longNumber('nanoOfDay'),
  V: (count) => (count === 2 ? zoneElement('id') : undefined),
  z: (count) => (count > 4 ? undefined : zoneElement(count === 4 ? 'long' : 'short')),
  O: (count) => (count === 1 || count === 4 ? localizedOffsetElement(count === 4) : undefined),
  X: (count) => (count > 5 ? undefined : offsetElement(count, true)),
  x: (count) => (count > 5 ? undefined : offsetElement(count, false)),
  Z: (count) => {
    if (count < 4) return offsetElement(2, false)
    return count === 4 ? localizedOffsetElement(true) : count === 5 ? offsetElement(5, true) : undefined
  },
}
