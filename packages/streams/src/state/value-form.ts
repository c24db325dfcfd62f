import type { Serde, SerdeContext } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { allocate, copyBytes, readInt64, writeInt64 } from '../bytes.ts'
import { deserializeNow, serializeNow } from '../serde-calls.ts'
import type { RetainingSerde } from './retaining-serde.ts'
import type { LoggedForm } from './rows/stored-rows.ts'
import type { RecordContext } from './state-store.ts'
import { readStoredHeaders, writeStoredHeaders } from './stored-headers.ts'

/** A value with its timestamp. */
export interface ValueAndTimestamp<V> {
  /** The stored value. */
  readonly value: V
  /** The timestamp of the entry, in milliseconds since 1970. */
  readonly timestamp: number
}

/** A value with its timestamp and headers. */
export interface ValueTimestampHeaders<V> extends ValueAndTimestamp<V> {
  /** The headers that are stored with the entry. */
  readonly headers: readonly RecordHeader[]
}

/** The value of a session with its headers. */
export interface AggregationWithHeaders<V> {
  /** The stored value. */
  readonly aggregation: V
  /** The headers that are stored with the entry. */
  readonly headers: readonly RecordHeader[]
}

/**
 * Converts between the three forms of a store entry: the deserialized entry, the stored bytes and the changelog record.
 */
export interface ValueForm<E> {
  /**
   * The name of the value format. It is part of the name under which the store is saved on disk, so a store that
   * changes format is restored from its changelog.
   */
  readonly name: 'plain' | 'timestamped' | 'headers'
  readonly serde: Serde<unknown>
  /** True if queries may ask for headers, although the entries have none. */
  readonly hasEmptyHeaders?: true
  /** Returns whether the record cache may keep the entry in place of its bytes. */
  readonly canRetain?: ((entry: E) => boolean) | undefined
  /** Creates the format with another serde. A format that stores headers does not have it. */
  withSerde?(serde: Serde<unknown>): ValueForm<E>
  toRow(entry: E, context: SerdeContext): Uint8Array | null
  fromRow(row: Uint8Array, topic: string): E
  toLogged(row: Uint8Array | null, record: RecordContext): LoggedForm
  /** Converts a changelog record to the bytes that the store keeps. */
  fromLogged(value: Uint8Array, timestamp: number, headers: RecordHeader[]): Uint8Array
}

const NO_HEADERS: RecordHeader[] = []
const TIMESTAMP_SIZE = 8

/** The storage format that keeps only the value. */
export function plainForm<V>(serde: Serde<V>): ValueForm<V> {
  return {
    name: 'plain',
    serde,
    withSerde: (other) => plainForm(other as Serde<V>),
    toRow: (value, context) => serializeNow(serde, value, context),
    fromRow: (row, topic) => deserializeNow(serde, row, { topic, part: 'value' }),
    toLogged: (row, { timestamp }) => ({ value: row, timestamp, headers: NO_HEADERS }),
    fromLogged: (value) => value,
  }
}

/**
 * The storage format that keeps the timestamp and the value. In the changelog, the timestamp is that of the changelog
 * record.
 */
export function timestampedForm<V>(serde: RetainingSerde<V>): ValueForm<ValueAndTimestamp<V>> {
  return {
    name: 'timestamped',
    serde,
    withSerde: (other) => timestampedForm(other as Serde<V>),
    canRetain: serde.canRetain && (({ value }) => value !== null && serde.canRetain!(value)),
    toRow: ({ value, timestamp }, context) => {
      const bytes = serializeNow(serde, value, context)
      return bytes === null ? null : withTimestamp(bytes, timestamp)
    },
    fromRow: (row, topic) => ({
      value: deserializeNow(serde, row.subarray(TIMESTAMP_SIZE), { topic, part: 'value' }),
      timestamp: timestampOf(row),
    }),
    toLogged: (row, record) =>
      row === null
        ? { value: null, timestamp: record.timestamp, headers: NO_HEADERS }
        : { value: row.subarray(TIMESTAMP_SIZE), timestamp: timestampOf(row), headers: NO_HEADERS },
    fromLogged: (value, timestamp) => withTimestamp(value, timestamp),
  }
}

/**
 * The storage format that keeps headers, timestamp and value. In the changelog, the headers and timestamp are those of
 * the changelog record.
 */
export function headersForm<V>(serde: Serde<V>): ValueForm<ValueTimestampHeaders<V>> {
  return {
    name: 'headers',
    serde,
    toRow: ({ value, timestamp, headers }, context) => {
      // A schema registry serde replaces the header that names the schema. The changed headers are stored, because the
      // serde needs them to read the value.
      const written = [...headers]
      const bytes = serializeNow(serde, value, context, written)
      return bytes === null ? null : Buffer.concat([writeStoredHeaders(written), withTimestamp(bytes, timestamp)])
    },
    fromRow: (row, topic) => {
      const { headers, size } = readStoredHeaders(row)
      const rest = row.subarray(size)
      const value = deserializeNow(serde, rest.subarray(TIMESTAMP_SIZE), { topic, part: 'value' }, headers)
      return { value, timestamp: timestampOf(rest), headers }
    },
    toLogged: (row, record) => {
      if (row === null) return { value: null, timestamp: record.timestamp, headers: record.headers }
      const { headers, size } = readStoredHeaders(row)
      const rest = row.subarray(size)
      return { value: rest.subarray(TIMESTAMP_SIZE), timestamp: timestampOf(rest), headers }
    },
    fromLogged: (value, timestamp, headers) =>
      Buffer.concat([writeStoredHeaders(headers), withTimestamp(value, timestamp)]),
  }
}

/** Like `headersForm`, for sessions, which have no timestamp of their own. */
export function sessionHeadersForm<V>(serde: Serde<V>): ValueForm<AggregationWithHeaders<V>> {
  const form = headersForm(serde)
  return {
    name: form.name,
    serde,
    toRow: ({ aggregation, headers }, context) => form.toRow({ value: aggregation, timestamp: 0, headers }, context),
    fromRow: (row, topic) => {
      const { value, headers } = form.fromRow(row, topic)
      return { aggregation: value, headers }
    },
    toLogged: (row, record) => ({ ...form.toLogged(row, record), timestamp: record.timestamp }),
    fromLogged: form.fromLogged,
  }
}

/** Kafka's `dsl.store.format`. */
export type StoreFormat = 'default' | 'headers'

/**
 * Applies `dsl.store.format`. With `headers`, Kafka's DSL stores empty headers, and only deletions log the headers of
 * their record.
 */
export function inFormat<E>(format: StoreFormat | undefined, form: ValueForm<E>): ValueForm<E> {
  if (format !== 'headers') return form
  return {
    ...form,
    hasEmptyHeaders: true,
    toLogged: (row, record) =>
      row === null ? { value: null, timestamp: record.timestamp, headers: record.headers } : form.toLogged(row, record),
  }
}

function withTimestamp(value: Uint8Array, timestamp: number): Uint8Array {
  const row = allocate(TIMESTAMP_SIZE + value.length)
  writeInt64(row, 0, timestamp)
  copyBytes(value, row, TIMESTAMP_SIZE)
  return row
}

function timestampOf(row: Uint8Array): number {
  return readInt64(row, 0)
}
