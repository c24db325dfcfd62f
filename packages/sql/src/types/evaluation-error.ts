import { shorten } from '@ottla/platform'

/** An expression cannot be computed for one row. The query logs the error and continues with a null. */
export class EvaluationError extends Error {
  override readonly name = 'EvaluationError'
}

/** Quotes a string from a record for an error message, and shortens it if it is long. */
export function quoteExcerpt(text: string): string {
  return `'${shorten(text, 100)}'`
}

export function divisionByZero(): EvaluationError {
  return new EvaluationError('Division by zero.')
}

/** A DECIMAL has more digits than its type allows. */
export class OverflowError extends EvaluationError {}

/** An operator got a null. ksqlDB logs that, but the null result loses nothing. */
export class NullOperandError extends EvaluationError {}
