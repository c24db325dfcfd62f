import { messageOf } from '@ottla/platform'

/** A failure that a retry cannot fix, such as a rejected login or an unsupported table. It stops the sink's task. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError'
}

/** The task does not repeat the request, but the worker may restart the task later. */
export class RejectedLoginError extends PermanentError {
  readonly failureClass = 'login'
}

/** Runs a decoder, and names the file in its error. */
export function decodeFile<Result>(path: string, decode: () => Result): Result {
  try {
    return decode()
  } catch (cause) {
    throw new PermanentError(`cannot read ${path}: ${messageOf(cause)}`, { cause })
  }
}
