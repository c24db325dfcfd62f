import { expect, test } from 'vitest'
import {
  decodeCheckpoint,
  decodeHeartbeat,
  decodeOffsetSync,
  encodeCheckpoint,
  encodeHeartbeat,
  encodeOffsetSync,
} from './records.ts'

const hex = (text: string) => new Uint8Array(Buffer.from(text, 'hex'))
const offsets = { partition: 3, upstreamOffset: 5_000_000_000, downstreamOffset: 17 }

// The bytes are those that the classes OffsetSync, Checkpoint and Heartbeat of Kafka 4.3.1 write.
test.each([
  [
    'an offset sync',
    encodeOffsetSync,
    decodeOffsetSync,
    { topic: 'örders', ...offsets },
    '0007c3b6726465727300000003',
    '000000012a05f2000000000000000011',
  ],
  [
    'a checkpoint',
    encodeCheckpoint,
    decodeCheckpoint,
    { groupId: 'billing', topic: 'a.örders', ...offsets, metadata: 'note' },
    '000762696c6c696e670009612ec3b6726465727300000003',
    '0000000000012a05f200000000000000001100046e6f7465',
  ],
  [
    'a heartbeat',
    encodeHeartbeat,
    decodeHeartbeat,
    { sourceAlias: 'a', targetAlias: 'b', timestampMs: 1_700_000_000_123 },
    '000161000162',
    '00000000018bcfe5687b',
  ],
])("%s matches Kafka's bytes, and a truncated record is rejected", (_name, encode, decode, item, key, value) => {
  const encoded = encode(item as never)
  expect([encoded.key, encoded.value].map((bytes) => Buffer.from(bytes!).toString('hex'))).toEqual([key, value])
  expect(decode({ key: hex(key), value: hex(value) })).toEqual(item)
  expect(() => decode({ key: hex(key), value: hex(value.slice(0, -2)) })).toThrow()
  expect(() => decode({ key: hex(key), value: null })).toThrow('needs a key and a value')
})

test('rejects a newer version', () => {
  expect(() => decodeHeartbeat({ key: hex('000161000162'), value: hex('00010000018bcfe5687b') })).toThrow('version 1')
})
