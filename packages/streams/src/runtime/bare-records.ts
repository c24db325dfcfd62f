import type { RecordHeader } from '@ottla/protocol/record'

/** A serialized record, as it is read from or written to a broker. */
export interface BareRecord {
  /** The name of the topic. */
  readonly topic: string
  /** The serialized key. */
  readonly key: Uint8Array | null
  /** The serialized value, or null for a tombstone. */
  readonly value: Uint8Array | null
  /** The headers of the record, in their order. A name can occur several times. */
  readonly headers: RecordHeader[]
}

export interface RecordToProcess extends BareRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  /** True for the last input record of an update that was delayed. The task has long finished with that record. */
  readonly isDelayed?: true
}

export interface RecordToWrite extends BareRecord {
  /** The target partition. If undefined, the producer chooses. */
  readonly partition: number | undefined
  /** The timestamp of the record, in milliseconds since 1970. */
  readonly timestamp: number | undefined
}
