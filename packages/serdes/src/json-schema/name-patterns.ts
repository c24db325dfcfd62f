import { compileLinearRegex, InvalidRegexError, type LinearRegex } from '@ottla/java-compat'
import type { Comparer } from './comparer.ts'

/** Steps of a regular expression that take as long as the comparison of two small schemas. */
const STEPS_PER_COMPARISON = 100

/**
 * Whether names of properties match patterns, in linear time. A pattern that needs more than RE2 has, such as look-ahead, matches
 * no name here: it can be registered, and a property is compared as if the pattern were not there.
 */
export class NamePatterns {
  readonly #compiled = new Map<string, LinearRegex | undefined>()

  matches(pattern: string, name: string, comparer: Comparer): boolean {
    if (!this.#compiled.has(pattern)) {
      comparer.countStep(1 + pattern.length)
      this.#compiled.set(pattern, compile(pattern))
    }
    const regex = this.#compiled.get(pattern)
    if (regex === undefined) return false
    comparer.countStep(Math.ceil(regex.stepsOf(name) / STEPS_PER_COMPARISON))
    return regex.matches(name)
  }
}

function compile(pattern: string): LinearRegex | undefined {
  try {
    // A name matches where any part of it does.
    return compileLinearRegex(`(?s:.*)(?:${pattern})(?s:.*)`, 'Pattern of properties')
  } catch (error) {
    if (error instanceof InvalidRegexError) return undefined
    throw error
  }
}
