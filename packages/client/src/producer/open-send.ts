import type { RecordHeader } from '@ottla/protocol/record'
import type { FieldBytes } from './batching/batch-writer.ts'
import type { ProducedBatch } from './produced-record.ts'

export interface RecordToAppend {
  readonly key: FieldBytes
  readonly value: FieldBytes
  readonly headers: readonly RecordHeader[]
  readonly timestampMs?: number | undefined
  readonly partition?: number | undefined
}

/** A send whose records go into the producer's batches as they arrive, so that nobody has to keep them in a list. */
export interface OpenSend {
  /**
   * Copies a record into its batch. Returns false if the record is unusual, or would have to wait for metadata or
   * memory. The caller must then pass it to `sendInBatches`, which also reports errors.
   */
  append(record: RecordToAppend): boolean
  /** Ends the send, and returns the last result of each partition. A `PartialSendError` has its outcomes in any order. */
  complete(): Promise<ProducedBatch[]>
}
