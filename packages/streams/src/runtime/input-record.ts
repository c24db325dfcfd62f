import type { Serde, TopicPartition } from '@ottla/client'
import type { RecordCursor, RecordHeader } from '@ottla/protocol/record'
import type { RecordToProcess } from './task-host.ts'
import { takeEventTime } from './time-header.ts'

/** A serde that can read a key or a value inside its record batch, which saves creating a view of each. */
export interface InPlaceSerde<T> extends Serde<T> {
  /**
   * Like `deserialize` for `bytes.subarray(start, end)`, but synchronous. If it returns undefined, `deserialize` is
   * called. The bytes never change afterwards.
   */
  deserializeAt?(bytes: Uint8Array, start: number, end: number): T | undefined
  /**
   * Does the work of a whole task that has only filters, value maps and a sink, and keeps the bytes of keys. It returns
   * the result's value, which the next call may overwrite, or the number of the filter that drops the record. It has no
   * effects, and returns undefined if the steps must process the record.
   */
  readonly transcode?: ((record: RecordCursor) => Uint8Array | number | undefined) | undefined
}

/** A fetched record that creates the views of its key and value on demand. */
export class InputRecord implements RecordToProcess {
  // The fields are only declared, because initializing them first would double the cost of the constructor.
  declare readonly origin: TopicPartition
  declare readonly cursor: Pick<RecordCursor, 'bytes' | 'view'>
  declare readonly offset: number
  declare readonly timestamp: number
  declare readonly headers: RecordHeader[]
  declare readonly keyPosition: number
  /** The size is -1 for null. */
  declare readonly keySize: number
  declare readonly valuePosition: number
  declare readonly valueSize: number

  constructor(origin: TopicPartition, cursor: RecordCursor) {
    this.origin = origin
    this.cursor = cursor
    this.offset = cursor.offset
    // Each record has its own array, because processors may change it.
    this.headers = cursor.headers as RecordHeader[]
    this.timestamp = takeEventTime(this.headers) ?? cursor.timestamp
    this.keyPosition = cursor.keyPosition
    this.keySize = cursor.keySize
    this.valuePosition = cursor.valuePosition
    this.valueSize = cursor.valueSize
  }

  get topic(): string {
    return this.origin.topic
  }

  get partition(): number {
    return this.origin.partition
  }

  get key(): Uint8Array | null {
    return this.keySize < 0 ? null : this.cursor.view(this.keyPosition, this.keySize)
  }

  get value(): Uint8Array | null {
    return this.valueSize < 0 ? null : this.cursor.view(this.valuePosition, this.valueSize)
  }
}

/** Returns the size of a record's key and value together. */
export function sizeOfInput(record: RecordToProcess): number {
  return record instanceof InputRecord
    ? Math.max(0, record.keySize) + Math.max(0, record.valueSize)
    : (record.key?.length ?? 0) + (record.value?.length ?? 0)
}
