import { DecodeError } from './decode-error.ts'
import type { MessageCodec, MessageInput } from './message.ts'
import { Reader } from './reader.ts'
import { Writer } from './writer.ts'

/**
 * Encodes the keys and values of records in `__consumer_offsets`, `__transaction_state` and `__share_group_state`.
 *
 * ```
 * key   := type: int16      the record type, which is the codec's `apiKey`
 *          body             at version 0
 * value := version: int16
 *          body             at that version
 * ```
 *
 * A null value is a tombstone. Readers skip records of unknown types, which a newer release wrote.
 */
const KEY_VERSION = 0
/** Most keys and values are those of committed offsets, which fit in this size. */
const INITIAL_BYTES = 128

export function encodeCoordinatorKey<Key>(codec: MessageCodec<Key>, key: MessageInput<Key>): Uint8Array {
  const writer = new Writer(INITIAL_BYTES)
  writer.int16(codec.apiKey!)
  codec.write(writer, key, KEY_VERSION)
  return writer.finish()
}

export function encodeCoordinatorValue<Value>(
  codec: MessageCodec<Value>,
  value: MessageInput<Value>,
  version: number,
): Uint8Array {
  const writer = new Writer(INITIAL_BYTES)
  writer.int16(version)
  codec.write(writer, value, version)
  return writer.finish()
}

/** Returns the type of a coordinator record, which selects the codecs of its key and value. */
export function coordinatorRecordType(key: Uint8Array): number {
  return new Reader(key).int16()
}

/** Decodes a record key. Its record type must match the codec. */
export function decodeCoordinatorKey<Key>(codec: MessageCodec<Key>, key: Uint8Array): Key {
  const reader = new Reader(key)
  const type = reader.int16()
  if (type !== codec.apiKey) throw new DecodeError('bad-value', 0, `type ${type} is not ${codec.name}`)
  return codec.read(reader, KEY_VERSION)
}

/** Decodes a value at the version in its prefix. Throws `UnsupportedVersionError` if that version is too new. */
export function decodeCoordinatorValue<Value>(
  codec: MessageCodec<Value>,
  bytes: Uint8Array,
): { version: number; value: Value } {
  const reader = new Reader(bytes)
  const version = reader.int16()
  return { version, value: codec.read(reader, version) }
}
