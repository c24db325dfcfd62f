import type { ConsumedRecord } from '@ottla/client'
import type { ConnectSchema, ConnectValue } from '@ottla/connect-data'

/** A record header with its deserialized value. `schema` is null for a schemaless value. */
export interface ConnectHeader {
  /** The name of the header. */
  readonly key: string
  /** The schema of the value, or null if it has none. */
  readonly schema: ConnectSchema | null
  /** The value of the header. */
  readonly value: ConnectValue
  /** The bytes from which the default converter guessed the value. A guess can lose data: `007` and `7:30` become 7. */
  readonly inferredFrom?: Uint8Array | null
}

/** The fields that source and sink records have in common. */
export interface ConnectRecord<K = ConnectValue, V = ConnectValue> {
  /** The name of the topic. */
  readonly topic: string
  /** The partition, or null to let the producer choose. */
  readonly partition: number | null
  /** The key's schema, or null for a schemaless key. */
  readonly keySchema: ConnectSchema | null
  /** The key, or null if the record has none. */
  readonly key: K
  /** The schema of the value, or null if it has none. */
  readonly valueSchema: ConnectSchema | null
  /** The value, or null for a tombstone. */
  readonly value: V
  /** Milliseconds since the Unix epoch, or null if the record has no timestamp. */
  readonly timestamp: number | null
  /** The headers in order. A key may occur more than once. */
  readonly headers: readonly ConnectHeader[]
}

/** A record that was read from a topic and is delivered to a sink task. */
export interface SinkRecord<K = ConnectValue, V = ConnectValue> extends ConnectRecord<K, V> {
  /** Marks a record that was read from a topic. */
  readonly kind: 'sink'
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
  /** Whether the producer or the broker has set the timestamp. */
  readonly timestampType: TimestampType
  /**
   * The topic that the record was read from, before any transforms. Offsets are committed by original topic, partition
   * and offset.
   */
  readonly originalTopic: string
  /** The partition from which the record was read, even if a transform has changed `partition`. */
  readonly originalPartition: number
  /** The offset from which the record was read. */
  readonly originalOffset: number
  /**
   * Tells the record from one with the same offset in an earlier topic of that name, or from one that a failover or a
   * restore has lost. Only a task with `identifiesByOffset` gets it.
   */
  readonly incarnation?: string
  /** The record before conversion. Only a sink from `defineTrackingSink` gets it. */
  readonly consumed?: ConsumedRecord
  /** The error of a converter or transform, in which case the key and the value are null. See `defineTrackingSink`. */
  readonly error?: Error
}

/** Whether a record's timestamp was set by the producer (`CreateTime`) or by the broker (`LogAppendTime`). */
export type TimestampType = 'NoTimestampType' | 'CreateTime' | 'LogAppendTime'

/**
 * A source partition, such as `{ file: 'orders.csv' }`, or a source offset, such as `{ line: 42 }`. Both are stored as
 * JSON.
 */
export type SourcePosition = Readonly<Record<string, ConnectValue>>

/** A record that a source task has read and that will be written to a topic. */
export interface SourceRecord<K = ConnectValue, V = ConnectValue> extends ConnectRecord<K, V> {
  /** Marks a record that a source has returned. */
  readonly kind: 'source'
  /** Identifies what the record was read from, such as a file or a table, as plain JSON. */
  readonly sourcePartition: SourcePosition | null
  /**
   * The record's position there, as plain JSON. After a restart, `context.offsetOf` returns the last one that was
   * stored.
   */
  readonly sourceOffset: SourcePosition | null
}

/**
 * A record as `poll` returns it. Only `topic` is required. Other fields default to null, and headers to none. The key
 * and value may have any type, because the converter validates them.
 */
export type SourceRecordInput = Partial<SourceRecord<unknown, unknown>> & {
  /** The topic to write the record to. */
  readonly topic: string
}

/** Completes a SourceRecordInput by filling in the defaults, as the worker does after `poll`. */
export function sourceRecord(input: SourceRecordInput): SourceRecord {
  return {
    kind: 'source',
    topic: input.topic,
    partition: input.partition ?? null,
    keySchema: input.keySchema ?? null,
    key: (input.key ?? null) as ConnectValue,
    valueSchema: input.valueSchema ?? null,
    value: (input.value ?? null) as ConnectValue,
    timestamp: input.timestamp ?? null,
    headers: input.headers ?? [],
    sourcePartition: input.sourcePartition ?? null,
    sourceOffset: input.sourceOffset ?? null,
  }
}

/** The start of a change event's header that ends with a column's name, and has its former name as the value. */
export const RENAME_HEADER = '__ottla.renamed.'

/** The header of an update that is older than its table's snapshot. If the snapshot lacks the row, a later event removes it. */
export const REPEATED_HEADER = '__ottla.repeated'

/** Returns the topic for a name that has the record's offset. It is `TOPIC~ID` if the topic was re-created. */
export function uniqueTopicOf(record: SinkRecord, topic = record.originalTopic): string {
  return record.incarnation === undefined ? topic : `${topic}~${record.incarnation}`
}
