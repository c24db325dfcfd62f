import { expect, it } from 'vitest'
import { type BackoffOptions, backoffAfter } from './backoff.ts'
import type { Random } from './random.ts'

const delays = (options?: BackoffOptions) => [1, 2, 3, 4].map((failureCount) => backoffAfter(failureCount, options))
const drawing = (value: number) => ({ float: () => value }) as Random

it('multiplies the delay with each failure, up to the maximum', () => {
  expect(delays()).toEqual([50, 100, 200, 400])
  expect(delays({ backoffMs: 300 })).toEqual([300, 600, 1_000, 1_000])
  expect(delays({ backoffMs: 10, multiplier: 4, backoffMaxMs: 500 })).toEqual([10, 40, 160, 500])
})

it('limits even the first delay to an explicit maximum, but not to the default one', () => {
  expect(delays({ backoffMs: 5_000, backoffMaxMs: 20 })).toEqual([20, 20, 20, 20])
  expect(delays({ backoffMs: 5_000 })).toEqual([5_000, 5_000, 5_000, 5_000])
})

it('adds a fifth of jitter in both directions without exceeding the maximum', () => {
  expect(backoffAfter(1, { backoffMs: 100, random: drawing(0) })).toBeCloseTo(80)
  expect(backoffAfter(1, { backoffMs: 100, random: drawing(1) })).toBeCloseTo(120)
  expect(backoffAfter(1, { backoffMs: 100, backoffMaxMs: 110, random: drawing(1) })).toBe(110)
})

it('returns a number after so many failures that the power overflows', () => {
  expect(backoffAfter(2_000)).toBe(1_000)
  expect(backoffAfter(2_000, { backoffMs: 0 })).toBe(0)
})
