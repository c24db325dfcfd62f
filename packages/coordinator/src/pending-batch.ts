import { MemoryPool } from '@ottla/platform'
import { NO_SEQUENCE, RecordBatchBuilder } from '@ottla/protocol/record'
import type { CoordinatorRecord, TransactionalProducer } from './shard.ts'

/** An upper bound on the bytes that a record needs beyond its key and value. */
const RECORD_OVERHEAD_BYTES = 36
/** Most batches fit in this size. They share slabs, because an ArrayBuffer each would cost a native allocation. */
const INITIAL_BYTES = 1_000
const slabs = new MemoryPool(0)

/** Returns an upper bound on the size of the records in a batch, without the batch header. */
export function sizeBoundOf(records: readonly CoordinatorRecord[]): number {
  let sizeBytes = 0
  for (const { key, value } of records) sizeBytes += key.length + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES
  return sizeBytes
}

/** A record batch that is still being filled. */
export class PendingBatch {
  readonly transaction: TransactionalProducer | undefined
  readonly #builder: RecordBatchBuilder

  constructor(transaction: TransactionalProducer | undefined) {
    this.transaction = transaction
    this.#builder = new RecordBatchBuilder(
      transaction === undefined ? {} : { ...transaction, isTransactional: true, baseSequence: NO_SEQUENCE },
      slabs.takeSlice(INITIAL_BYTES),
    )
  }

  get sizeBytes(): number {
    return this.#builder.sizeBytes
  }

  /**
   * Whether the batch accepts records of this transactional producer or, for `undefined`, non-transactional records.
   */
  takes(transaction: TransactionalProducer | undefined): boolean {
    return (
      this.transaction?.producerId === transaction?.producerId &&
      this.transaction?.producerEpoch === transaction?.producerEpoch
    )
  }

  add(record: CoordinatorRecord, timestampMs: number): void {
    this.#builder.append(timestampMs, record.key, record.value)
  }

  build(): Uint8Array {
    return this.#builder.buildSync()
  }
}
