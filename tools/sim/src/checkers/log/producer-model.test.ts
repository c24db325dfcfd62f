// @module-tag sim
import { expect, test } from 'vitest'
import { idleSinceMs } from './producer-model.ts'

test('a producer may expire by an earlier record of its last batch only in a compacted log', () => {
  const records = [20, 10, 30].map((timestampMs) => ({ key: 'k', value: 'v', timestampMs }))
  expect(idleSinceMs({ wasCompacted: false }, { records })).toBe(30)
  expect(idleSinceMs({ wasCompacted: true }, { records })).toBe(10)
})
