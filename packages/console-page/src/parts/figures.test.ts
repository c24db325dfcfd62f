import { expect, it } from 'vitest'
import { amount, exact, formatRetention, size } from './figures.ts'

it('writes numbers as Intl does for English', () => {
  for (const value of [0, 7, -1, 999, 1000, -1234, 1234.5678, 100_000, 9_007_199_254_740_991]) {
    expect(exact(value)).toBe(value.toLocaleString('en-US'))
  }
  for (const value of [100_000, 123_456, 999_499, 999_500, 1e6, 1_250_000, 7.5e9, 3e12]) {
    expect(amount(value)).toBe(value.toLocaleString('en-US', { notation: 'compact', maximumSignificantDigits: 3 }))
  }
})

it('takes the next unit for a size that rounds up to it', () => {
  expect([0, 999, 1500, 999_999].map(size)).toEqual(['0 B', '999 B', '1.5 kB', '1 MB'])
})

it.each([
  [false, true, 604_800_000, -1, 'retention 7 d'],
  [true, true, 3_600_000, 1e9, 'compacted, retention 1 h or 1 GB per partition'],
  [true, false, 604_800_000, -1, 'compacted'],
  [false, true, -1, -1, 'kept forever'],
])(
  'describes retention with compaction %s, deletion %s, %d ms and %d bytes',
  (isCompacted, isDeleted, ms, bytes, text) => {
    expect(formatRetention({ isCompacted, isDeleted, ms, bytes })).toBe(text)
  },
)
