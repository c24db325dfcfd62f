import { expect, it } from 'vitest'
import { maxOf, minOf, pushAll, spliceAll } from './long-lists.ts'

it('takes a list that is too long for the arguments of a call', () => {
  const long = Array.from({ length: 500_000 }, (_, index) => index)
  expect(() => Math.max(...long)).toThrow(RangeError)
  const list = [-1, -2, -3]
  spliceAll(list, 1, 1, long)
  expect([list[0], list[1], list.at(-2), list.at(-1)]).toEqual([-1, 0, 499_999, -3])
  pushAll(list, long)
  expect([list.length, minOf(list), maxOf(list)]).toEqual([1_000_002, -3, 499_999])
})

it('agrees with Math for an empty list and for NaN', () => {
  expect([maxOf([]), minOf([]), maxOf([1, Number.NaN, 2])]).toEqual([Math.max(), Math.min(), Number.NaN])
})
