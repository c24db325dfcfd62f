import { DateTimeFormatter, type ParsedDateTime } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { EvaluationError, quoteExcerpt } from '../types/evaluation-error.ts'

/** Returns the parser for a TIMESTAMP_FORMAT. It throws if the pattern is not valid, and so does the parser for a string. */
export function createTimestampParser(pattern: string): (text: string) => number {
  const formatter = new DateTimeFormatter(pattern)
  return (text) => parseWith(formatter, pattern, text, TimeZone.utc).instantMs
}

export function parseWith(formatter: DateTimeFormatter, pattern: string, text: string, zone: TimeZone): ParsedDateTime {
  const parsed = formatter.parse(text, zone)
  if (parsed === undefined) throw patternMismatch(text, pattern)
  return parsed
}

export function patternMismatch(text: string, pattern: string): EvaluationError {
  return new EvaluationError(`${quoteExcerpt(text)} does not match the pattern ${quoteExcerpt(pattern)}.`)
}
