import type { CompressionType } from '@ottla/protocol/compression'
import type { RecordHeader } from '@ottla/protocol/record'

/** A record that a consumer delivers. A missing key is `null`, and so is the value of a tombstone. */
export interface ConsumedRecord<K = Uint8Array, V = Uint8Array> {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /**
   * The producer's or broker's timestamp in milliseconds since the epoch. Values beyond the safe integers are rounded.
   */
  readonly timestampMs: number
  readonly timestampType: 'create' | 'append'
  readonly key: K | null
  readonly value: V | null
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
  readonly producerId: number
  readonly producerEpoch: number
  readonly compression: CompressionType
  readonly isTransactional: boolean
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/** A record's raw key and value. */
export interface RecordBytes {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}
