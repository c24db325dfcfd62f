import { expect, it } from 'vitest'
import { type Duration, toMs } from './duration.ts'

it.each([
  ['1.5h', 5_400_000],
  ['1.1h', 3_960_000],
  ['0.7d', 60_480_000],
  ['4.35m', 261_000],
  ['1.001s', 1001],
  ['2.000ms', 2],
])('converts %s exactly', (duration, ms) => {
  expect(toMs(duration as Duration, 'size')).toBe(ms)
})

it.each(['0.5ms', '1.0001s', '1.00000000000000000001s', '-1s', '1e3s', '5', '999999999999d'])(
  'rejects %s',
  (duration) => {
    expect(() => toMs(duration as Duration, 'size')).toThrow(`size: "${duration}" is not a valid duration`)
  },
)

it('names an infinite duration', () => {
  expect(() => toMs(Number.POSITIVE_INFINITY, 'within')).toThrow('within: Infinity is not a valid duration')
})
