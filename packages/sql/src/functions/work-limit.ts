/**
 * Limits the work that expressions do for one row, so that no statement or record can block the server or exhaust its
 * memory. One counter serves all queries, because expressions are evaluated synchronously.
 */
import { EvaluationError } from '../types/evaluation-error.ts'
import type { Value } from '../types/value.ts'

/** The steps that one row may take. A step is one operation in a lambda, one element, or eight characters or bytes. */
export const MAX_STEPS_PER_ROW = 10_000_000

/** The most elements of an array that a function generates or an aggregate collects. */
export const MAX_ELEMENTS = 1_000_000

/** The most characters or bytes of a value that a function builds by repeating or joining its arguments. */
export const MAX_LENGTH = 16 * 1024 * 1024

const STEPS_PER_FAILURE = 1000

let stepsLeft = MAX_STEPS_PER_ROW

export function startRow(): void {
  stepsLeft = MAX_STEPS_PER_ROW
}

export function spendSteps(steps: number): void {
  stepsLeft -= steps
  if (stepsLeft >= 0) return
  stepsLeft = -1
  throw new EvaluationError(`The expressions need more than ${MAX_STEPS_PER_ROW} steps for this row.`)
}

/** Spends the steps for logging a failure, so that one row cannot flood the log. The next `spendSteps` throws. */
export function spendOnFailure(): void {
  stepsLeft -= STEPS_PER_FAILURE
}

/** Spends the steps for a value and for everything that is nested in it. */
export function spendOnValue(value: Value): void {
  if (typeof value === 'string' || value instanceof Uint8Array) {
    spendSteps(value.length >> 3)
  } else if (Array.isArray(value)) {
    spendSteps(value.length)
    for (const element of value) spendOnValue(element)
  } else if (value instanceof Map) {
    spendSteps(value.size)
    for (const [key, item] of value) {
      spendOnValue(key)
      spendOnValue(item)
    }
  }
}

/** Throws if a string or bytes that a function is about to build would be too long. */
export function checkLength(length: number): void {
  if (length <= MAX_LENGTH) return
  throw new EvaluationError(`The result would have ${length} characters or bytes, and the limit is ${MAX_LENGTH}.`)
}

/** Throws if an array that a function is about to build would be too long. */
export function checkElementCount(count: number): void {
  if (count > MAX_ELEMENTS) throw new EvaluationError(`The result would have more than ${MAX_ELEMENTS} elements.`)
}
