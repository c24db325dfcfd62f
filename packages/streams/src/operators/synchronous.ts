import { isPromise } from '../maybe-promise.ts'
import { ProcessingFailure } from './processing-failure.ts'

/**
 * Wraps a user function that must be synchronous, and fails the task if it returns a promise. The exception handler is
 * not called, because this is a programming error and would skip every record.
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
  // A rejection becomes the cause of this error instead of an unhandled rejection.
  promise.then(undefined, (cause: unknown) => {
    failure.cause = cause
  })
  return failure
}
