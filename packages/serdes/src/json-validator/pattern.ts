import { compileLinearRegex, InvalidRegexError, type LinearRegex } from '@ottla/java-compat/linear-regex'
import { isEcmaPattern, type Translation, translatePattern } from '@ottla/java-compat/regex'
import { RULE_MS_MAX, withinLimit } from '../serde/rules/time-limit.ts'

export class InvalidPatternError extends TypeError {}

/** Thrown when a match exceeds its time limit. */
export class SlowPatternError extends RangeError {}

/**
 * The largest estimated number of backtracking steps for which a match runs without a time limit. That is a few
 * milliseconds of work.
 */
const BACKTRACKING_STEPS_MAX = 2_000_000
const LINEAR_STEPS_MAX = 100_000

/**
 * A `pattern` of JSON Schema. It is read as ECMA-262 if valid, and otherwise in Java's dialect, in which many schemas
 * were written.
 *
 * Both the pattern and the string may be untrusted. JavaScript's engine backtracks, so it runs unguarded only if its
 * worst case is small. Otherwise the match runs in linear time or, if RE2 does not support the pattern, under a time
 * limit.
 */
export class Pattern {
  readonly #source: string
  readonly #native: RegExp
  readonly #translation: Translation
  /** The degree of worst-case backtracking: a match takes up to about the string's length to this power in steps. */
  readonly #degree: number
  #linear: LinearRegex | 'unsupported' | undefined

  constructor(source: string) {
    this.#source = source
    try {
      const isEcma = isEcmaPattern(source)
      const translation = translatePattern(source, isEcma ? 'ecma' : 'approximate-java')
      const isAnchored = source.startsWith('^') && !source.includes('|')
      this.#translation = translation
      this.#degree = translation.choices + (isAnchored ? 0 : 1)
      this.#native = isEcma ? new RegExp(source, 'u') : new RegExp(translation.source, translation.flags)
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      const reason = error.message.split(': ').at(-1)
      throw new InvalidPatternError(`the pattern ${JSON.stringify(source)} is not valid: ${reason}`, { cause: error })
    }
  }

  /** An estimate of the work of `test`, for callers that have a budget. */
  stepsOf(text: string): number {
    return Math.min(this.#backtrackingSteps(text), BACKTRACKING_STEPS_MAX)
  }

  /** Whether the pattern matches anywhere in the string. */
  test(text: string): boolean {
    if (this.#backtrackingSteps(text) <= BACKTRACKING_STEPS_MAX) return this.#native.test(text)
    this.#linear ??= compileLinear(this.#translation)
    if (this.#linear !== 'unsupported' && this.#linear.stepsOf(text) <= LINEAR_STEPS_MAX)
      return this.#linear.matches(text)
    try {
      return withinLimit(() => this.#native.test(text))
    } catch (error) {
      if ((error as { code?: string }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
      const message = `the pattern ${JSON.stringify(this.#source)} took more than ${RULE_MS_MAX} ms to match`
      throw new SlowPatternError(message, { cause: error })
    }
  }

  /**
   * Estimates the worst-case number of backtracking steps as the string's length to the power of `#degree`. The length
   * counts as at least 16, so each 0.25 added to the exponent at least doubles the estimate.
   */
  #backtrackingSteps(text: string): number {
    return Math.max(text.length, 16) ** this.#degree
  }
}

function compileLinear({ source, hasClassSets, hasBackReference }: Translation): LinearRegex | 'unsupported' {
  if (hasClassSets || hasBackReference) return 'unsupported'
  try {
    return compileLinearRegex(`(?s:.*)(?:${source.replaceAll('\\u{', '\\x{')})(?s:.*)`, 'The pattern')
  } catch (error) {
    if (error instanceof InvalidRegexError) return 'unsupported'
    throw error
  }
}
