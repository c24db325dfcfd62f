import { isTransientFailure, messageOf, TransientError } from '@ottla/platform'
import type { RecordIterator } from '@ottla/protocol/record'
import { ClientError } from '../../errors.ts'
import { keepBytes } from '../../serde/bytes.ts'
import type { Deserializer, SerdeContext } from '../../serde/index.ts'
import { contextOf } from '../../serde/strictness.ts'
import type { ConsumedRecord } from './consumed-record.ts'
import { originalTopicOf } from './dead-letters.ts'
import { TopicIdStamp } from './topic-id-stamp.ts'

/**
 * What to do with a record whose key or value cannot be deserialized: `stop` throws a `DeserializationError` at that
 * record, `skip` ignores it, and a function receives the raw record before consuming continues. Transient failures,
 * such as a schema registry outage, are always retried instead.
 */
export type UndecodableRecords =
  'stop' | 'skip' | ((record: ConsumedRecord, error: DeserializationError) => void | Promise<void>)

/**
 * Thrown for a record that cannot be deserialized. To skip it, call `consumer.seek({ topic, partition }, offset + 1)`.
 */
export class DeserializationError extends ClientError {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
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
  readonly topicId?: string | undefined
  readonly partition: number
  readonly timestampType: 'create' | 'append'
}

type Decoded<K, V> = ConsumedRecord<K, V> | undefined
type Later<T> = T | null | Promise<T | null>

/** Deserializes the records of one topic. */
export class RecordDecoder<K, V> {
  readonly topic: string
  /** Whether `decode` is always synchronous, so that records can be decoded lazily. */
  readonly isImmediate: boolean
  /** Whether keys and values stay bytes. */
  readonly #isRaw: boolean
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
      readonly strictSchemas?: boolean | undefined
    },
  ) {
    this.topic = topic
    this.#key = options.key
    this.#value = options.value
    this.#keyContext = contextOf(topic, 'key', options)
    this.#valueContext = contextOf(topic, 'value', options)
    this.#undecodable = options.undecodable
    this.#decoderOf = options.decoderOf
    this.#isRaw =
      options.decoderOf === undefined &&
      [options.key, options.value].every((one) => Object.is(one.deserialize, keepBytes))
    this.isImmediate =
      options.key.isImmediate === true && options.value.isImmediate === true && typeof options.undecodable === 'string'
  }

  /** Decodes the record at the cursor. Returns `undefined` for a skipped record. */
  decode(
    cursor: RecordIterator,
    { topicId, partition, timestampType }: RecordOrigin,
  ): Decoded<K, V> | Promise<Decoded<K, V>> {
    const { offset, timestamp: timestampMs, headers, key, value } = cursor
    const raw = { topic: this.topic, partition, offset, timestampMs, timestampType, key, value, headers }
    if (topicId !== undefined) TopicIdStamp.add(raw, topicId)
    return this.#isRaw ? (raw as ConsumedRecord<K, V>) : this.#deserialize(raw)
  }

  /** This runs for every record, so it has no closures, whose scope V8 would allocate at each call. */
  #deserialize(raw: ConsumedRecord): Decoded<K, V> | Promise<Decoded<K, V>> {
    const { headers } = raw
    try {
      const known = this.#decoderOf === undefined ? this : this.#decoderOf(originalTopicOf(headers) ?? raw.topic)
      const key = raw.key === null ? null : known.#key.deserialize(raw.key, known.#keyContext, headers)
      if (isPromise(key)) return this.#finishLater(raw, key, known.#deserializeValueAsync(raw))
      const value = known.#deserializeValue(raw)
      return isPromise(value) ? this.#finishLater(raw, key, value) : replaceBytes(raw, key, value)
    } catch (error) {
      return this.#reject(raw, error)
    }
  }

  #finishLater(raw: ConsumedRecord, key: Later<K>, value: Later<V>): Promise<Decoded<K, V>> {
    return Promise.all([key, value]).then(
      ([key, value]) => replaceBytes<K, V>(raw, key, value),
      (error: unknown) => this.#reject(raw, error),
    )
  }

  #deserializeValue({ value, headers }: ConsumedRecord): Later<V> {
    return value === null ? null : this.#value.deserialize(value, this.#valueContext, headers)
  }

  /** Rejects instead of throwing, which would leave a later rejection of the key's promise unhandled. */
  #deserializeValueAsync(raw: ConsumedRecord): Promise<V | null> {
    return new Promise((resolve) => resolve(this.#deserializeValue(raw)))
  }

  #reject(record: ConsumedRecord, cause: unknown): undefined | Promise<undefined> {
    if (isTransientFailure(cause)) throw new DeserializerUnavailableError(record, cause)
    if (this.#undecodable === 'skip') return undefined
    const error = new DeserializationError(record, cause)
    if (this.#undecodable === 'stop') throw error
    return Promise.resolve(this.#undecodable(record, error)).then(() => undefined)
  }
}

function replaceBytes<K, V>(raw: ConsumedRecord, key: K | null, value: V | null): ConsumedRecord<K, V> {
  const record: { key: unknown; value: unknown } = raw
  record.key = key
  record.value = value
  return record as ConsumedRecord<K, V>
}

export function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function'
}
