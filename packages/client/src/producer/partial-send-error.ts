import { messageOf } from '@ottla/platform'
import { ClientError, recoveryOf } from '../errors.ts'
import type { RecordOutcome } from './produced-record.ts'

/** Thrown if only some records of a `send` were written. `outcomes` has one entry per record, in order. */
export class PartialSendError extends ClientError {
  /** The result of each record, in the order of the call. */
  readonly outcomes: readonly RecordOutcome[]

  constructor(outcomes: readonly RecordOutcome[], first: unknown) {
    const failedCount = outcomes.filter((outcome) => 'error' in outcome).length
    const reason = messageOf(first)
    super('partly-sent', `${failedCount} of ${outcomes.length} records were not written: ${reason}`, {
      cause: first,
      recovery: recoveryOf(first),
    })
    this.name = 'PartialSendError'
    this.outcomes = outcomes
  }
}
