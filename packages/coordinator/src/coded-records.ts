import { encodeCoordinatorKey, encodeCoordinatorValue, type MessageCodec, type MessageInput } from '@ottla/protocol'
import type { CoordinatorRecord } from './shard.ts'

/**
 * Encodes a coordinator record. Newer record types stay at version 0, because later releases add only tagged fields.
 */
export function codedRecord<Key, Value>(
  keyCodec: MessageCodec<Key>,
  key: MessageInput<Key>,
  valueCodec: MessageCodec<Value>,
  value: MessageInput<Value>,
  version = 0,
): CoordinatorRecord & { readonly value: Uint8Array } {
  return { key: encodeCoordinatorKey(keyCodec, key), value: encodeCoordinatorValue(valueCodec, value, version) }
}

export function tombstone<Key>(codec: MessageCodec<Key>, key: MessageInput<Key>): CoordinatorRecord {
  return { key: encodeCoordinatorKey(codec, key), value: null }
}
