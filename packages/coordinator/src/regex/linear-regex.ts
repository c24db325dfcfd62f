import { compileLinearRegex as compile, InvalidRegexError, type LinearRegex } from '@ottla/java-compat/linear-regex'
import { KafkaError } from '@ottla/protocol'

export { type LinearRegex, MAX_PATTERN_LENGTH, MAX_PROGRAM_SIZE, STEPS_PER_TURN } from '@ottla/java-compat/linear-regex'

/**
 * Compiles a pattern that a client sent. `subject` names it in the error, as in "Transaction ID pattern".
 * @throws KafkaError INVALID_REGULAR_EXPRESSION if the pattern has a syntax error or is too large.
 */
export function compileLinearRegex(pattern: string, subject: string): LinearRegex {
  try {
    return compile(pattern, subject)
  } catch (error) {
    if (!(error instanceof InvalidRegexError)) throw error
    throw new KafkaError('INVALID_REGULAR_EXPRESSION', error.message, { cause: error.cause })
  }
}
