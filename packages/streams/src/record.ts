import type { RecordHeader } from '@ottla/protocol/record'

/** A record that a processor receives and forwards. It is immutable: the `with...` methods return a copy. */
export class StreamRecord<K, V> {
  // The fields are only declared, because initializing them first would double the cost of the constructor.
  /** The key of the record. */
  declare readonly key: K
  /** The value of the record. */
  declare readonly value: V
  /** The timestamp of the record, in milliseconds since 1970. */
  declare readonly timestamp: number
  /** The record's headers. The array is shared with other processors, so copy it before changing it. */
  declare readonly headers: RecordHeader[]

  constructor(key: K, value: V, timestamp: number, headers: RecordHeader[] = []) {
    if (timestamp < 0) throw new RangeError(`a record cannot have the negative timestamp ${timestamp}`)
    // A missing object field is `undefined`, but operators and Kafka only know null.
    this.key = key === undefined ? (null as K) : key
    this.value = value === undefined ? (null as V) : value
    this.timestamp = timestamp
    this.headers = headers
  }

  /** Returns a copy with another key. */
  withKey<K2>(key: K2): StreamRecord<K2, V> {
    return new StreamRecord(key, this.value, this.timestamp, this.headers)
  }

  /** Returns a copy with another value. */
  withValue<V2>(value: V2): StreamRecord<K, V2> {
    return new StreamRecord(this.key, value, this.timestamp, this.headers)
  }

  /** Returns a copy with another timestamp, which must not be negative. */
  withTimestamp(timestamp: number): StreamRecord<K, V> {
    return new StreamRecord(this.key, this.value, timestamp, this.headers)
  }

  /** Returns a copy with other headers. */
  withHeaders(headers: RecordHeader[]): StreamRecord<K, V> {
    return new StreamRecord(this.key, this.value, this.timestamp, headers)
  }
}

/** The topic, partition and offset of an input record. */
export interface RecordMetadata {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
}

/** An update of one key in a table. */
export interface Change<V> {
  readonly newValue: V | null
  /** The previous value. Also null if no downstream processor has asked for old values. */
  readonly oldValue: V | null
  /** False for an out-of-order update of a versioned table. */
  readonly isLatest: boolean
}
