import { expect, test } from 'vitest'
import { KeyLocations } from './key-locations.ts'

const value = Buffer.from('{"last":1}')

test('orders records by timestamp only across partitions', () => {
  const keys = new KeyLocations({ monotonicMs: () => 0 })
  expect(keys.accept('k', { partition: 1, timestampMs: 9, value })).toBe(true)
  expect(keys.accept('k', { partition: 1, timestampMs: 5, value: null })).toBe(true)
  expect(keys.accept('k', { partition: 0, timestampMs: 4, value })).toBe(false)
  expect(keys.accept('k', { partition: 0, timestampMs: 6, value })).toBe(true)
})

test('forgets a deleted key, unless a partition still has a value for it', () => {
  let nowMs = 0
  const keys = new KeyLocations({ monotonicMs: () => nowMs })
  for (const key of ['gone', 'split']) keys.accept(key, { partition: 1, timestampMs: 2, value: null })
  keys.accept('split', { partition: 0, timestampMs: 1, value })
  nowMs += 86_400_000
  keys.accept('recent', { partition: 0, timestampMs: 3, value: null })
  expect(['gone', 'split', 'recent'].map((key) => keys.partitionsOf(key))).toEqual([[], [1, 0], [0]])
})
