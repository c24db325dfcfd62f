import { messageOf } from '@ottla/platform'

/** A failure that a retry cannot fix, such as a rejected login or an unsupported table. It stops the sink's task. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError'
}

/** Runs a decoder, and names the file in its error. */
export function decodeFile<Result>(path: string, decode: () => Result): Result {
  try {
    return decode()
  } catch (cause) {
    throw new PermanentError(`cannot read ${path}: ${messageOf(cause)}`, { cause })
  }
}
