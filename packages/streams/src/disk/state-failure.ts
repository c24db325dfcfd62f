import { messageOf } from '@ottla/platform'
import { StreamsError } from '../errors.ts'

/** The files of a task cannot be read or written. Exception handlers cannot skip the record that hit this error. */
export class StateFailure extends StreamsError {
  /**
   * True if the files are corrupt. Closing the task's state then deletes them, and the state is restored from the
   * changelogs.
   */
  readonly isCorruption: boolean

  static corrupt(path: string, reason: string): StateFailure {
    return new StateFailure(`${path} is corrupt: ${reason}`, true)
  }

  static from(cause: unknown): StateFailure {
    if (cause instanceof StateFailure) return cause
    const reason = messageOf(cause)
    return new StateFailure(`the state on disk failed: ${reason}`, false, { cause })
  }

  private constructor(message: string, isCorruption: boolean, options?: ErrorOptions) {
    super('state', message, options)
    this.isCorruption = isCorruption
  }
}
