import { expect, test } from 'vitest'
import { createTimeHeader, takeEventTime } from './time-header.ts'

test.each([0, 9, 10, 1_709_987_696_000, Number.MAX_SAFE_INTEGER])(
  'the header has the digits of %i, and is removed when read',
  (timeMs) => {
    const other = { key: 'trace', value: null }
    const headers = [createTimeHeader(timeMs), other]
    expect(`${Buffer.from(headers[0]!.value!)}`).toBe(`${timeMs}`)
    expect([takeEventTime(headers), headers]).toEqual([timeMs, [other]])
  },
)

test.each(['', '-1', '1e3', '9'.repeat(17)])('a header with the value "%s" is not a time', (text) => {
  const headers = [{ key: 'ottla.time', value: Buffer.from(text) }]
  expect([takeEventTime(headers), headers.length]).toEqual([undefined, 1])
})
