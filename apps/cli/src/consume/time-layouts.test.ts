import { expect, it } from 'vitest'
import { strftimeLayout } from './time-layouts.ts'

it('formats numeric and named fields in UTC', () => {
  expect(strftimeLayout('%A %d %b %Y %T.%L')!(Date.UTC(2026, 0, 31, 23, 5, 9, 7))).toBe(
    'Saturday 31 Jan 2026 23:05:09.007',
  )
})

it('does not throw for a timestamp outside the range of Date', () => {
  expect(() => strftimeLayout('%F %b')!(2 ** 62)).not.toThrow()
})
