import type { Serde } from '@ottla/client'
import type { Reader } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { traitsOf } from '../serde-calls.ts'
import type { RecordContext } from './state-store.ts'

/** Copies headers that outlive their record. Their values are views, which would keep a whole fetch response in memory. */
export function copyHeaders(headers: readonly RecordHeader[]): RecordHeader[] {
  // Unlike the `slice` of a Buffer, this one copies. The copy of a Buffer is a Buffer again.
  return headers.map(({ key, value }) => ({ key, value: value && Uint8Array.prototype.slice.call(value) }))
}

export function withCopiedHeaders(record: RecordContext): RecordContext {
  return record.headers.length === 0 ? record : { ...record, headers: copyHeaders(record.headers) }
}

/** Stored bytes have their schema id in front. A header with an id describes the input record, and would override it. */
export function withoutSchemaIds(headers: readonly RecordHeader[]): RecordHeader[] {
  return headers.filter(({ key }) => key !== '__key_schema_id' && key !== '__value_schema_id')
}

/**
 * Passes a copy of the current record's headers to a serde that asks for them. Any other serde is returned as it is,
 * because the headers of an unrelated record could change how it reads stored bytes.
 */
export function withCurrentHeaders<T>(serde: Serde<T>, current: () => RecordContext | undefined): Serde<T> {
  if (!serde.usesHeaders) return serde
  const headers = () => withoutSchemaIds(current()?.headers ?? [])
  return {
    ...traitsOf(serde),
    serialize: (value, context) => serde.serialize(value, context, headers()),
    deserialize: (bytes, context) => serde.deserialize(bytes, context, headers()),
  }
}

export function sizeOfHeaders(headers: readonly RecordHeader[]): number {
  return headers.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
}

/** Encodes a record's timestamp, offset, topic, partition and headers in the format of Kafka's buffer changelogs. */
export function writeRecordContext({ timestamp, metadata, headers }: RecordContext): Uint8Array {
  const { topic = '', partition = -1, offset = -1 } = metadata ?? {}
  const name = Buffer.from(topic)
  const head = Buffer.alloc(28 + name.length)
  head.writeBigInt64BE(BigInt(timestamp), 0)
  head.writeBigInt64BE(BigInt(offset), 8)
  head.writeInt32BE(name.length, 16)
  name.copy(head, 20)
  head.writeInt32BE(partition, 20 + name.length)
  head.writeInt32BE(headers.length, 24 + name.length)
  return Buffer.concat([head, ...headers.map(writeHeader)])
}

export function readRecordContext(reader: Reader): RecordContext {
  const int64 = () => Number(Buffer.from(reader.view(8)).readBigInt64BE())
  const timestamp = int64()
  const offset = int64()
  const topic = Buffer.from(reader.view(reader.int32())).toString()
  const partition = reader.int32()
  const headers: RecordHeader[] = []
  for (let left = reader.int32(); left > 0; left--) {
    const key = Buffer.from(reader.view(reader.int32())).toString()
    const size = reader.int32()
    headers.push({ key, value: size < 0 ? null : reader.view(size) })
  }
  return { timestamp, headers, metadata: { topic, partition, offset } }
}

function writeHeader({ key, value }: RecordHeader): Uint8Array {
  const name = Buffer.from(key)
  const bytes = Buffer.alloc(8 + name.length + (value?.length ?? 0))
  bytes.writeInt32BE(name.length, 0)
  name.copy(bytes, 4)
  bytes.writeInt32BE(value?.length ?? -1, 4 + name.length)
  if (value !== null) bytes.set(value, 8 + name.length)
  return bytes
}
