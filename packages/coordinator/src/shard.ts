/**
 * A coordinator stores its state as records in a partition of an internal topic. A shard is that state in memory.
 *
 *   operation(shard)  ->  records + response        reads the state and does not change it
 *   shard.replay(record)                            changes the state and makes no decisions
 *
 * A restart replays the log, so all state that must survive has to be in records. Only transient state, such as pending
 * requests and the time of a member's last heartbeat, may exist in memory alone.
 */
export interface CoordinatorRecord {
  /** The record key, prefixed with the record type; see `encodeCoordinatorKey`. */
  readonly key: Uint8Array
  /** `null` for a tombstone. */
  readonly value: Uint8Array | null
  /** The content of a new record, which saves `replay` from decoding it. It must equal what decoding would return. */
  readonly decoded?: unknown
}

/** The result of an operation: the records to write and the response. */
export interface Outcome<Response> {
  /** The records, written atomically as one batch. */
  readonly records: readonly CoordinatorRecord[]
  /** The response, sent once these records and all earlier ones are committed. */
  readonly response: Response | Promise<Response>
  /** Whether the records are independent of each other, and so may be split over several batches. */
  readonly isDivisible?: boolean
  /** The producer whose transaction the records belong to. They take effect when it commits. */
  readonly transaction?: TransactionalProducer
  /**
   * The verification guard from `PartitionRuntime.beginVerification`. The records are rejected if the transaction has
   * ended since the guard was created.
   */
  readonly guard?: TransactionGuard
  /** Called once the records are committed, for example to respond to other requests or set timers. */
  readonly committed?: () => void
  /** The fallback if the records do not fit into a batch. Without it, the operation fails. */
  readonly insteadIfTooLarge?: () => Outcome<Response>
}

export interface TransactionalProducer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** A snapshot of how many transactions had ended in a partition when a verification began. */
export interface TransactionGuard {
  /**
   * An identity token that changes each time the shard is loaded. `endCount` can be compared only while this token
   * stays the same.
   */
  readonly owner: object
  readonly endCount: number
  /** Whether the guarded transaction's marker will have a higher producer epoch (transaction version 2). */
  readonly raisesEpoch?: boolean
}

export type Operation<State, Response> = (shard: State) => Outcome<Response>

/** A record with its position in the log. */
export interface ReplayedRecord extends CoordinatorRecord {
  /** The record's offset. For a new record, this is the offset that it will get. */
  readonly offset: number
  readonly timestampMs: number
  /** The producer, if the record belongs to a transaction. */
  readonly transaction: TransactionalProducer | undefined
}

export interface Shard {
  /** Applies a record to the state. Throws if it cannot be decoded, after which the shard must be discarded. */
  replay(record: ReplayedRecord): void
  /** Commits or discards the records of a producer's transaction. */
  replayTransactionEnd(producer: TransactionalProducer, result: 'COMMIT' | 'ABORT'): void
  /** Called after the whole log has been replayed. The shard may now set timers. */
  loaded(): void
  /** Called when the shard is unloaded. It must respond to all pending requests and leave no timers. */
  unloaded(): void
}
