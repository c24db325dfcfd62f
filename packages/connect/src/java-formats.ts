/**
 * Wraps the date and regex parsers of `@ottla/java-compat` so that they throw Connect's errors. The worker needs those,
 * because it reports an error by its class and its `javaClass`.
 */

import { ConfigError, ConnectError } from '@ottla/connect-data'
import { type PatternPart, parseDatePattern } from '@ottla/java-compat/dates'
import { JavaFormatError, JavaPattern as Pattern } from '@ottla/java-compat/regex'

/** Runs a function, and converts a `JavaFormatError` to a `ConnectError`. */
export function withConnectErrors<T>(run: () => T): T {
  try {
    return run()
  } catch (cause) {
    if (!(cause instanceof JavaFormatError)) throw cause
    if (cause.javaClass === 'java.util.regex.PatternSyntaxException') throw new ConfigError(cause.message, { cause })
    throw new ConnectError(cause.message, { cause, javaClass: cause.javaClass })
  }
}

/** @deprecated Use `parseDatePattern` from `@ottla/java-compat/dates`. */
export function parsePattern(pattern: string): readonly PatternPart[] {
  return withConnectErrors(() => parseDatePattern(pattern))
}

/** A regular expression in Java's syntax. Throws a `ConfigError` if it is not valid or not supported. */
export class JavaPattern {
  readonly #pattern: Pattern
  /** Matches only a whole string. */
  readonly whole: RegExp

  constructor(pattern: string) {
    this.#pattern = withConnectErrors(() => new Pattern(pattern))
    this.whole = this.#pattern.whole
  }

  /** Whether the whole string matches. */
  matches(text: string): boolean {
    return this.whole.test(text)
  }

  /** Replaces the first match, using Java's replacement syntax. */
  replaceFirst(text: string, replacement: string): string {
    return withConnectErrors(() => this.#pattern.replaceFirst(text, replacement))
  }

  /** Replaces all matches, using Java's replacement syntax. */
  replaceAll(text: string, replacement: string): string {
    return withConnectErrors(() => this.#pattern.replaceAll(text, replacement))
  }
}
