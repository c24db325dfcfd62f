import type { RecordHeader } from '@ottla/protocol/record'

/** The topic and the part of the record that a serde is called for. A schema registry derives its subject from them. */
export interface SerdeContext {
  /** The name of the topic. */
  readonly topic: string
  /** Whether the data is a record's key or its value. */
  readonly part: 'key' | 'value'
  /** Set by Streams if only the application itself reads the data, as in a repartition topic. */
  readonly isInternal?: boolean
  /** Set by a producer with the option of this name. */
  readonly strictJson?: boolean
  /**
   * Set by a producer, a consumer or a Streams application with the option of this name. It asks a serde to reject what it would
   * otherwise drop or misread. It must change neither the bytes nor the values.
   */
  readonly strictSchemas?: boolean
}

/**
 * Converts a value to bytes, or to a string that is written as UTF-8. It may be asynchronous, and the records of a
 * topic still keep their order.
 */
export interface Serializer<T> {
  /** Converts a non-null key or value. It may append to `headers`, which are those of the record. */
  serialize(
    value: T,
    context: SerdeContext,
    headers: RecordHeader[],
  ): Uint8Array | string | null | Promise<Uint8Array | string | null>
  /** Copies a key or value whose send has to wait, so that the application may change the original meanwhile. */
  copyValue?(value: unknown): unknown
}

/**
 * Converts bytes to a value, synchronously or with a promise. It is never called for a null key or value. The bytes are
 * a view of the broker's response, so copy them if you keep them.
 */
export interface Deserializer<T> {
  /** Declares that `deserialize` never returns a promise, so that a batch's records can be decoded lazily. */
  readonly isImmediate?: true
  /** Converts a non-null key or value. `headers` are those of the record. */
  deserialize(bytes: Uint8Array, context: SerdeContext, headers: readonly RecordHeader[]): T | Promise<T>
}

/**
 * A serializer together with its deserializer.
 *
 * @example
 * ```ts
 * import { type Serde, topic } from '@ottla/client'
 *
 * const date: Serde<Date> = {
 *   isImmediate: true,
 *   serialize: (value) => value.toISOString(),
 *   deserialize: (bytes) => new Date(new TextDecoder().decode(bytes)),
 * }
 * export const logins = topic('logins', { value: date })
 * ```
 */
export interface Serde<T> extends Serializer<T>, Deserializer<T> {
  /**
   * Asks Streams for the current record's headers in the stores and joins that keep none. These can differ from the
   * headers with which an entry was written, and are empty if there is no current record.
   */
  readonly usesHeaders?: true
  /** Loads whatever the serde needs to work synchronously for this context. The state stores of Streams call it. */
  prepare?(context: SerdeContext): void | Promise<void>
}
