/**
 * Regular expressions from peers, with the syntax and semantics of RE2/J, which Kafka uses.
 *
 * Matching time is proportional to the text length times the program size. There is no backtracking, and therefore no
 * lookaround or backreferences. The program size must be limited, because `a{1000}` has seven characters but a thousand
 * instructions. It is estimated before compilation and checked exactly afterwards.
 */
import { RE2JS, RE2JSException, RE2JSSyntaxException } from 're2js'
import { expandedSize } from './expanded-size.ts'

/** The maximum length of a pattern. Compiling a pattern of this length already takes a few tenths of a second. */
export const MAX_PATTERN_LENGTH = 10_000

/**
 * The maximum number of instructions in a compiled pattern. The slowest accepted pattern takes about 150 ms to match
 * the longest topic name.
 */
export const MAX_PROGRAM_SIZE = 5_000

/**
 * The number of regular expression matching steps to run before yielding to the event loop. This many steps take about
 * 10 ms for the slowest pattern; most patterns are a thousand times faster.
 */
export const STEPS_PER_TURN = 100_000

const QUOTED_LENGTH = 200

/** Thrown if a pattern has a syntax error or is too large. */
export class InvalidRegexError extends Error {}

export interface LinearRegex {
  /** The number of instructions in the compiled pattern. */
  readonly programSize: number
  /** The maximum number of steps in `matches`: the program size for each character and for the end of input. */
  stepsOf(text: string): number
  /** Whether the whole text matches. */
  matches(text: string): boolean
}

/**
 * Compiles `pattern`, which `subject` names in the error, as in "Transaction ID pattern".
 * @throws InvalidRegexError if the syntax is invalid or the pattern is too large.
 */
export function compileLinearRegex(pattern: string, subject: string): LinearRegex {
  if (pattern.length > MAX_PATTERN_LENGTH) {
    throw invalid(pattern, subject, `it has ${pattern.length} characters, and the limit is ${MAX_PATTERN_LENGTH}`)
  }
  // Reject the pattern before compiling it only if its estimated size is more than twice the limit, because the
  // estimate ignores the prefixes that alternatives share. This check only bounds compile time; the exact size is
  // checked after compiling.
  if (expandedSize(pattern) > 2 * MAX_PROGRAM_SIZE) throw invalid(pattern, subject, TOO_LARGE)
  const regex = compile(pattern, subject)
  const programSize = regex.programSize()
  if (programSize > MAX_PROGRAM_SIZE) throw invalid(pattern, subject, TOO_LARGE)
  const stepsOf = (text: string) => programSize * (text.length + 1)
  return { programSize, stepsOf, matches: (text) => regex.testExact(text) }
}

const TOO_LARGE = `it takes more than ${MAX_PROGRAM_SIZE} instructions`

function compile(pattern: string, subject: string): RE2JS {
  try {
    return RE2JS.compile(pattern)
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) throw invalid(pattern, subject, error.getDescription(), error)
    if (error instanceof RE2JSException) throw invalid(pattern, subject, error.message, error)
    throw error
  }
}

function invalid(pattern: string, subject: string, reason: string, cause?: unknown): InvalidRegexError {
  const quoted = pattern.length > QUOTED_LENGTH ? `${pattern.slice(0, QUOTED_LENGTH)}...` : pattern
  const text = `${subject} \`${quoted}\` is not a valid regular expression: ${reason}.`
  return new InvalidRegexError(text, { cause })
}
