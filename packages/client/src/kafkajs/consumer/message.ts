import { bufferOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import type { ConsumedRecord } from '../../consumer/records/consumed-record.ts'
import type { Deserializer } from '../../serde/index.ts'
import type { IHeaders, KafkaMessage } from '../types/messages.ts'
import type { BatchContext } from './batch-context.ts'

/** Deserializes bytes to a `Buffer` without copying. */
export const buffers: Deserializer<Buffer> = { isImmediate: true, deserialize: bufferOf }

export type BufferRecord = ConsumedRecord<Buffer, Buffer>

/** KafkaJS's types omit `magicByte`, `isControlRecord` and `batchContext`, but its messages have them. */
export function messageOf(
  { key, value, timestampMs, offset, headers }: BufferRecord,
  batchContext?: BatchContext,
): KafkaMessage {
  const message = {
    magicByte: batchContext?.magicByte ?? 2,
    attributes: 0,
    timestamp: String(timestampMs),
    offset: String(offset),
    key,
    value,
    headers: headersOf(headers),
    isControlRecord: false,
    batchContext,
  }
  return message
}

/** Converts headers to an object. A repeated name maps to an array. */
function headersOf(headers: readonly RecordHeader[]): IHeaders {
  const found: Record<string, Buffer | Buffer[]> = {}
  for (const { key, value: bytes } of headers) {
    const value = bytes === null ? (null as unknown as Buffer) : bufferOf(bytes)
    const before = Object.hasOwn(found, key) ? found[key] : undefined
    const all = before === undefined ? value : Array.isArray(before) ? [...before, value] : [before, value]
    // Any producer can choose header names, and a plain assignment to `__proto__` would set the object's prototype.
    if (key === '__proto__') Object.defineProperty(found, key, { value: all, enumerable: true, configurable: true })
    else found[key] = all
  }
  return found
}
