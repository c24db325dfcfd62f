import { shorten } from '@ottla/platform'
import { formatType, type SqlType } from '../types/sql-type.ts'

/** A value in a record does not fit its column. The message names the column and the position inside it. */
export class ColumnError extends Error {
  override readonly name = 'ColumnError'
  readonly #problem: string
  /** The steps from the row to the value, such as `->ITEMS[2]->PRICE`. */
  #path = ''

  constructor(problem: string) {
    super(problem)
    this.#problem = problem
  }

  /** Adds the enclosing field, element or map entry to the message of a `ColumnError`, and returns the error. */
  static within(error: unknown, step: { field: string } | { index: number } | { key: unknown }): unknown {
    if (!(error instanceof ColumnError)) return error
    if ('field' in step) error.#path = `->${step.field}${error.#path}`
    else error.#path = `[${'index' in step ? step.index + 1 : `'${shorten(String(step.key), 40)}'`}]${error.#path}`
    error.message = `Column ${error.#path.replace(/^->/, '')}: ${error.#problem}`
    return error
  }
}

/**
 * Creates the error for a value of the wrong kind, such as "a string". The value itself is left out, because the
 * processing log holds users' data only if the operator asks for it.
 */
export function mismatchError(found: string, type: SqlType): ColumnError {
  return new ColumnError(`${found} cannot be converted to ${type.kind === 'STRUCT' ? 'a STRUCT' : formatType(type)}.`)
}
