/** A failure that a retry cannot fix, such as a rejected login or an unsupported table. It stops the sink's task. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError'
}
