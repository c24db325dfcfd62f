import type { TimeZone } from '../../time-zone.ts'
import type { FieldValues, LocalMoment } from './fields.ts'

/** The time that is being formatted. */
export interface Printed {
  readonly moment: LocalMoment
  readonly instantMs: number
  readonly offsetMs: number
  readonly zone: TimeZone
}

/** The results of parsing so far. */
export interface Parsed {
  values: FieldValues
  zone: TimeZone | undefined
  offsetMs: number | undefined
}

/** One part of a pattern, such as `yyyy`, a literal or an optional section. */
export interface Element {
  /**
   * The number of digits, if it is fixed. The parser of a directly preceding number leaves that many digits for this
   * element.
   */
  readonly fixedDigits?: number | undefined
  print(printed: Printed): string
  /** Returns the position after the element, or -1 if the text does not match. */
  parse(text: string, start: number, parsed: Parsed, reservedDigits: number): number
}

export function startsWithIgnoringCase(text: string, start: number, expected: string): boolean {
  return (
    text.startsWith(expected, start) ||
    text.slice(start, start + expected.length).toLowerCase() === expected.toLowerCase()
  )
}
