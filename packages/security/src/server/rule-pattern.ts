import { JavaFormatError, JavaPattern } from '@ottla/java-compat/regex'
import { SecurityConfigError } from '../security-config-error.ts'

/** Compiles the regular expression of a mapping rule. Unsupported syntax is rejected, so that no rule changes its meaning. */
export function compileRulePattern(pattern: string, setting: string): JavaPattern {
  try {
    return new JavaPattern(pattern)
  } catch (cause) {
    if (!(cause instanceof JavaFormatError)) throw cause
    throw new SecurityConfigError(`${setting}: ${cause.message}`, { cause })
  }
}

/** Applies the `L` or `U` at the end of a rule. */
export function inLetterCase(text: string, flag: string | undefined): string {
  if (flag === 'L') return text.toLowerCase()
  return flag === 'U' ? text.toUpperCase() : text
}
