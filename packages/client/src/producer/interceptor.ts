import type { ProducedRecord } from './produced-record.ts'
import type { RecordToSend } from './queued-send.ts'

/** Observes or changes records before they are sent and sees their outcomes, for example for tracing and counting. */
export interface ProducerInterceptor {
  /** Called before serialization. Returns the record, or a replacement for it. */
  onSend?(record: RecordToSend<unknown, unknown>, topic: string): RecordToSend<unknown, unknown>
  /** Called once per record, in order, with its partition and offset or its error. An error that it throws is logged. */
  onSettled?(
    record: RecordToSend<unknown, unknown>,
    topic: string,
    outcome:
      | ProducedRecord
      | {
          /** Why the record was not written. */
          readonly error: unknown
        },
  ): void
}
