import { BatchView } from '@ottla/protocol/record'
import type { OpenBatch } from '../../consumer/fetch/fetched-chunk.ts'
import type { ConsumedBatch } from '../../consumer/records/consumed-batch.ts'

export type BatchContext = ReturnType<typeof batchContextOf>

/** The header of a record batch, in the form that KafkaJS attaches to each of its messages. */
export function batchContextOf({ bytes, position }: OpenBatch) {
  const view = new BatchView(bytes, position)
  return {
    firstOffset: String(view.baseOffset),
    firstTimestamp: String(view.baseTimestamp),
    partitionLeaderEpoch: view.partitionLeaderEpoch,
    inTransaction: view.isTransactional,
    isControlBatch: view.isControl,
    lastOffsetDelta: view.lastOffsetDelta,
    producerId: String(view.producerId),
    producerEpoch: view.producerEpoch,
    firstSequence: view.baseSequence,
    maxTimestamp: String(view.maxTimestamp),
    timestampType: view.timestampType === 'append' ? 1 : 0,
    magicByte: view.magic,
  }
}

/**
 * Finds the KafkaJS `batchContext` (the record batch header) of each fetched record. The records of one record batch
 * share one such object.
 */
export class BatchContexts {
  readonly #batches: readonly OpenBatch[]
  #index = -1
  #nextOffset = -1
  #context: BatchContext | undefined

  constructor(consumed: ConsumedBatch<Buffer, Buffer>) {
    this.#batches = consumed.recordBatches
  }

  /** Returns the KafkaJS `batchContext` of the record at `offset`. Offsets must be passed in ascending order. */
  at(offset: number): BatchContext | undefined {
    while (offset >= this.#nextOffset && this.#index + 1 < this.#batches.length) {
      this.#index += 1
      const batch = this.#batches[this.#index]!
      this.#nextOffset = batch.nextOffset
      this.#context = batchContextOf(batch)
    }
    return this.#context
  }
}
