import { uuidFromBytes } from '@ottla/protocol'
import { expect, test } from 'vitest'
import { type DecodedOffset, offsetRecord, readOffset, readOffsetKey } from './group-records.ts'

const key = { groupId: 'billing-€', topic: 'orders', partition: 11 }
const committed = {
  offset: 8_000_000_001,
  leaderEpoch: 7,
  metadata: 'größe=3',
  commitTimestampMs: 1_798_358_400_123,
  expireTimestampMs: undefined,
  topicId: uuidFromBytes(new Uint8Array(16).fill(9), 0),
  recordOffset: -1,
}

test.each([committed, { ...committed, leaderEpoch: undefined, metadata: '' }])(
  'a new offset record carries what a restart would decode from it (%#)',
  (offset) => {
    const record = offsetRecord(key, offset)
    const decoded = record.decoded as DecodedOffset
    expect([decoded.key, decoded.at(42)]).toStrictEqual([
      readOffsetKey(record.key, false),
      readOffset(record.value!, 42),
    ])
  },
)

test('an offset record whose version omits fields must be decoded', () => {
  expect(offsetRecord(key, committed, true).decoded).toBeUndefined()
  expect(offsetRecord(key, { ...committed, expireTimestampMs: 1_798_444_800_000 }).decoded).toBeUndefined()
})
