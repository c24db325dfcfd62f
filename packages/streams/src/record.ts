import type { RecordHeader } from '@ottla/protocol/record'

/** What a processor gets and forwards. It stays as it is: the `with...` methods give another one. */
export class StreamRecord<K, V> {
  readonly key: K
  readonly value: V
  readonly timestamp: number
  /** Shared with the other processors that get the record; who wants to change them copies them. */
  readonly headers: RecordHeader[]

  constructor(key: K, value: V, timestamp: number, headers: RecordHeader[] = []) {
    if (timestamp < 0) throw new RangeError(`a record cannot be of the time ${timestamp}`)
    // A missing field of an object is `undefined`. Operators and Kafka only know null.
    this.key = key === undefined ? (null as K) : key
    this.value = value === undefined ? (null as V) : value
    this.timestamp = timestamp
    this.headers = headers
  }

  withKey<K2>(key: K2): StreamRecord<K2, V> {
    return new StreamRecord(key, this.value, this.timestamp, this.headers)
  }

  withValue<V2>(value: V2): StreamRecord<K, V2> {
    return new StreamRecord(this.key, value, this.timestamp, this.headers)
  }

  withTimestamp(timestamp: number): StreamRecord<K, V> {
    return new StreamRecord(this.key, this.value, timestamp, this.headers)
  }

  withHeaders(headers: RecordHeader[]): StreamRecord<K, V> {
    return new StreamRecord(this.key, this.value, this.timestamp, headers)
  }
}

/** Where the record came from that is being worked on. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** How the value of a key in a table changed. */
export interface Change<V> {
  readonly newValue: V | null
  /** Null too where no processor behind asked for old values. */
  readonly oldValue: V | null
  /** False where a versioned table sorted a late record in behind a newer one. */
  readonly isLatest: boolean
}
