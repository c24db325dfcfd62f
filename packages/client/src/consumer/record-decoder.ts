import { isTransientFailure, messageOf, TransientError } from '@ottla/platform'
import type { RecordHeader, RecordIterator } from '@ottla/protocol/record'
import { ClientError } from '../errors.ts'
import type { Deserializer, SerdeContext } from '../serde/index.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import { originalTopicOf } from './failed-records.ts'

/**
 * What to do with a record whose key or value cannot be deserialized: `stop` throws a `DeserializationError` at that
 * record, `skip` ignores it, and a function receives the raw record before consuming continues. Transient failures,
 * such as a schema registry outage, are always retried instead.
 */
export type UndecodableRecords =
  | 'stop'
  | 'skip'
  | ((record: ConsumedRecord, error: DeserializationError) => void | Promise<void>)

/**
 * Thrown for a record that cannot be deserialized. To skip it, call `consumer.seek({ topic, partition }, offset + 1)`.
 */
export class DeserializationError extends ClientError {
  readonly topic: string
  readonly partition: number
  readonly offset: number

  constructor({ topic, partition, offset }: { topic: string; partition: number; offset: number }, cause: unknown) {
    const why = messageOf(cause)
    super('deserialization', `${topic}-${partition} at offset ${offset} cannot be deserialized: ${why}`, { cause })
    this.name = 'DeserializationError'
    this.topic = topic
    this.partition = partition
    this.offset = offset
  }
}

/** A deserializer failed for a transient reason. The record must be read again later. */
export class DeserializerUnavailableError extends TransientError {
  readonly offset: number

  constructor({ topic, partition, offset }: { topic: string; partition: number; offset: number }, cause: unknown) {
    const reason = messageOf(cause)
    super(`${topic}-${partition} at offset ${offset} cannot be deserialized at the moment: ${reason}`, { cause })
    this.offset = offset
  }
}

/** The partition and timestamp type of the batch being decoded. */
export interface RecordOrigin {
  readonly partition: number
  readonly timestampType: 'create' | 'append'
}

/** Deserializes the records of one topic. */
export class RecordDecoder<K, V> {
  readonly topic: string
  /** Whether `decode` is always synchronous, so that records can be decoded lazily. */
  readonly isImmediate: boolean
  readonly #key: Deserializer<K>
  readonly #value: Deserializer<V>
  readonly #keyContext: SerdeContext
  readonly #valueContext: SerdeContext
  readonly #undecodable: UndecodableRecords
  readonly #decoderOf: ((topic: string) => RecordDecoder<K, V>) | undefined

  constructor(
    topic: string,
    options: {
      /** Returns the decoder for retry records, whose headers name their original topic. */
      readonly decoderOf?: (topic: string) => RecordDecoder<K, V>
      readonly key: Deserializer<K>
      readonly value: Deserializer<V>
      readonly undecodable: UndecodableRecords
    },
  ) {
    this.topic = topic
    this.#key = options.key
    this.#value = options.value
    this.#keyContext = { topic, part: 'key' }
    this.#valueContext = { topic, part: 'value' }
    this.#undecodable = options.undecodable
    this.#decoderOf = options.decoderOf
    this.isImmediate =
      options.key.isImmediate === true && options.value.isImmediate === true && typeof options.undecodable === 'string'
  }

  /** Decodes the record at the cursor. Returns `undefined` for a skipped record. */
  decode(
    cursor: RecordIterator,
    { partition, timestampType }: RecordOrigin,
  ): ConsumedRecord<K, V> | undefined | Promise<ConsumedRecord<K, V> | undefined> {
    const { offset, timestamp: timestampMs, headers, key: keyBytes, value: valueBytes } = cursor
    const { topic } = this
    const original = this.#decoderOf === undefined ? undefined : originalTopicOf(headers)
    const known = original === undefined || original === topic ? this : this.#decoderOf!(original)
    try {
      const key = keyBytes === null ? null : known.#key.deserialize(keyBytes, known.#keyContext, headers)
      const value = valueBytes === null ? null : known.#deserializeValue(valueBytes, headers, isPromise(key))
      if (!isPromise(key) && !isPromise(value)) {
        return { topic, partition, offset, timestampMs, timestampType, key, value, headers }
      }
      return Promise.all([key, value]).then(
        ([key, value]) => ({ topic, partition, offset, timestampMs, timestampType, key, value, headers }),
        (error: unknown) =>
          this.#reject(
            { topic, partition, offset, timestampMs, timestampType, key: keyBytes, value: valueBytes, headers },
            error,
          ),
      )
    } catch (error) {
      return this.#reject(
        { topic, partition, offset, timestampMs, timestampType, key: keyBytes, value: valueBytes, headers },
        error,
      )
    }
  }

  /**
   * Deserializes the value. While the key is still being deserialized asynchronously, an exception is returned as a
   * rejected promise, because throwing would leave a later rejection of the key's promise unhandled.
   */
  #deserializeValue(bytes: Uint8Array, headers: readonly RecordHeader[], isKeyPending: boolean): V | Promise<V> {
    if (!isKeyPending) return this.#value.deserialize(bytes, this.#valueContext, headers)
    return new Promise((resolve) => resolve(this.#value.deserialize(bytes, this.#valueContext, headers)))
  }

  #reject(record: ConsumedRecord, cause: unknown): undefined | Promise<undefined> {
    if (isTransientFailure(cause)) throw new DeserializerUnavailableError(record, cause)
    if (this.#undecodable === 'skip') return undefined
    const error = new DeserializationError(record, cause)
    if (this.#undecodable === 'stop') throw error
    return Promise.resolve(this.#undecodable(record, error)).then(() => undefined)
  }
}

export function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function'
}
