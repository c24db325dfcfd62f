import type { CompressionType } from '@ottla/protocol/compression'
import type { RecordHeader } from '@ottla/protocol/record'

/** A record that a consumer delivers. A missing key is `null`, and so is the value of a tombstone. */
export interface ConsumedRecord<K = Uint8Array, V = Uint8Array> {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
  /**
   * The producer's or broker's timestamp in milliseconds since the epoch. Values beyond the safe integers are rounded.
   */
  readonly timestampMs: number
  /** `create` if the producer has set the timestamp, and `append` if the broker has. */
  readonly timestampType: 'create' | 'append'
  /** The key, or null if the record has none. */
  readonly key: K | null
  /** The value, or null for a tombstone. */
  readonly value: V | null
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: readonly RecordHeader[]
  /** Marks a control record. Only `read` with `includeControl` returns these. */
  readonly isControl?: true
  /** Batch and partition details. Only `read` with `includeOrigin` sets this. */
  readonly origin?: RecordOrigin
}

/** The batch that held a record, and the offsets of its partition when it was fetched. */
export interface RecordOrigin {
  /** The batch's leader epoch. This field, `producerId` and `producerEpoch` are -1 if the batch has none. */
  readonly leaderEpoch: number
  /** The id that the broker has given the producer. */
  readonly producerId: number
  /** The producer's epoch. A higher epoch fences the lower ones. */
  readonly producerEpoch: number
  /** The codec with which the record's batch was compressed. */
  readonly compression: CompressionType
  /** Whether the record was written in a transaction. */
  readonly isTransactional: boolean
  /** The first offset of the partition, at the time of the fetch. */
  readonly logStartOffset: number
  /** The offset up to which all transactions of the partition had ended, at the time of the fetch. */
  readonly lastStableOffset: number
  /** The offset after the partition's last replicated record, at the time of the fetch. */
  readonly highWatermark: number
}

/** A record's raw key and value. */
export interface RecordBytes {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}
