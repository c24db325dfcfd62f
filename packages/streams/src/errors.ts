/**
 * The category of a `StreamsError`:
 *
 * - `topology`: the topology is invalid, or does not match its topics
 * - `config`: a setting is invalid
 * - `serde`: serialization or deserialization failed, or a serde is missing
 * - `processing`: a user function or processor failed
 * - `state`: a state store failed, or the application is in the wrong state for the call
 * - `assignment`: the group could not assign tasks, or an instance has shut the application down
 * - `production`: the brokers rejected a record
 * - `gap`: a task has stopped at a gap, as `task.on.gap` or `onGap` asked
 * - `timeout`: no commit has succeeded within `task.timeout.ms`
 */
export type StreamsErrorKind =
  'topology' | 'config' | 'serde' | 'processing' | 'state' | 'assignment' | 'production' | 'timeout' | 'gap'

/** The error class of this package. `kind` is its category, and `cause` the underlying error, if any. */
export class StreamsError extends Error {
  /** The name of the error's class. */
  override readonly name = 'StreamsError'
  /** The kind of failure, for code that must tell errors apart. */
  readonly kind: StreamsErrorKind

  constructor(kind: StreamsErrorKind, message: string, options?: ErrorOptions) {
    super(message, options)
    this.kind = kind
  }
}
