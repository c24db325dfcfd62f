import { expect, it } from 'vitest'
import { topic } from '../serde/topic.ts'
import { QueuedSend } from './queued-send.ts'

const NOW_MS = 1_800_000_000_000
const TIME_MS = 1_767_225_600_123

function getTimestamp(timestampMs: unknown) {
  const records = [{ value: 'v', timestampMs: timestampMs as number }]
  return new QueuedSend(topic('orders') as never, records, {} as never).getTimestamp(NOW_MS)
}

it.each([TIME_MS, TIME_MS + 0.75, `${TIME_MS}`, BigInt(TIME_MS), new Date(TIME_MS)])(
  'accepts the timestamp %o',
  (given) => {
    expect(getTimestamp(given)).toBe(TIME_MS)
  },
)

it.each([undefined, null])('uses the current time for %s', (given) => {
  expect(getTimestamp(given)).toBe(NOW_MS)
})

it.each([Number.NaN, Number.POSITIVE_INFINITY, '2026-01-01', '', new Date('never')])(
  'rejects the timestamp %o',
  (given) => {
    expect(() => getTimestamp(given)).toThrow('timestampMs of record 0 for orders')
  },
)
