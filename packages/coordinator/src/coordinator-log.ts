import type { ErrorName } from '@ottla/protocol'
import type { LoggedProducer } from './transactional-producers.ts'

/** A coordinator's interface to the log of one partition of its internal topic. */
export interface CoordinatorLog {
  /**
   * Reads complete, committed batches starting at `offset`; the result is empty at the end of the log. The bytes are
   * valid only until the next call. Rejects if the log cannot be read.
   */
  read(offset: number): Promise<readonly Uint8Array[]>
  startOffset(): Promise<number>
  /** Returns the log's producer state. Call it after the whole log has been read. */
  producers(): Promise<readonly LoggedProducer[]>
  /** Returns the log end offset. It may be beyond the last readable record if compaction removed the tail. */
  nextOffset(): Promise<number>
  /** Appends complete batches, and resolves once they are committed. The log assigns the offsets. */
  append(batches: Uint8Array): Promise<AppendOutcome>
  /** Returns the topic's `max.message.bytes`. */
  batchBytesMax(): number
}

export interface AppendOutcome {
  readonly errorName: ErrorName
  readonly baseOffset: number
}
