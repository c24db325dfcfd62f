import { SimpleDateFormat } from '@ottla/java-compat/dates'
import { EvaluationError, quoteExcerpt } from '../types/evaluation-error.ts'

/** Returns the parser for a TIMESTAMP_FORMAT. It throws if the pattern is not valid, and so does the parser for a string. */
export function createTimestampParser(pattern: string): (text: string) => number {
  const format = new SimpleDateFormat(pattern)
  return (text) => {
    const timeMs = format.parse(text)
    if (timeMs === undefined)
      throw new EvaluationError(`${quoteExcerpt(text)} does not match ${quoteExcerpt(pattern)}.`)
    return timeMs
  }
}
