import { isPromise } from '../maybe-promise.ts'
import { ProcessingFailure } from './processing-failure.ts'

/**
 * Wraps a function of the application whose result is needed at once. A promise would be taken for a value, so it fails
 * the task. No exception handler is asked: the mistake is in the program, and would skip every record.
 */
export function synchronous<A extends unknown[], R>(role: string, fn: (...args: A) => R): (...args: A) => R {
  return (...args) => {
    const result = fn(...args)
    if (isPromise(result)) throw notSynchronous(role, result)
    return result
  }
}

/** Like `synchronous`, for a function that returns null for "no value". `undefined` means the same. */
export function synchronousOrNull<A extends unknown[], R>(
  role: string,
  fn: (...args: A) => R | null,
): (...args: A) => R | null {
  const checked = synchronous(role, fn)
  return (...args) => checked(...args) ?? null
}

export function notSynchronous(role: string, promise: Promise<unknown>): ProcessingFailure {
  const failure = new ProcessingFailure(
    'processing',
    `${role} returned a promise, but must be synchronous. Do asynchronous work in a step of a stream, such as mapValues`,
  )
  // A rejection belongs to this failure, and must not also end the process.
  promise.then(undefined, (cause: unknown) => {
    failure.cause = cause
  })
  return failure
}
