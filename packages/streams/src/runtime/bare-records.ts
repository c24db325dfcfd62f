import type { RecordHeader } from '@ottla/protocol/record'

/** A serialized record, as it is read from or written to a broker. */
export interface BareRecord {
  readonly topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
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
  readonly timestamp: number | undefined
}
