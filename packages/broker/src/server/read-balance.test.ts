import { expect, it } from 'vitest'
import { ReadBalance } from './read-balance.ts'

function favorsThreadAfter(balance: ReadBalance, count: number, sizeBytes: number, compressedBytes = 0): boolean {
  for (let index = 0; index < count; index++) balance.add(sizeBytes, compressedBytes)
  return balance.favorsThread
}

it.each([
  ['one record', 300, 0, false],
  ['two batches of 16 KB', 33_000, 0, false],
  ['six batches of 16 KB', 98_000, 0, true],
  ['a compressed batch of 5 KB', 5_100, 5_000, false],
  ['a compressed batch of 40 KB', 40_100, 40_000, true],
])('decides where to read a stream of requests with %s', (_name, sizeBytes, compressedBytes, expected) => {
  expect(favorsThreadAfter(new ReadBalance(), 1_000, sizeBytes, compressedBytes)).toBe(expected)
})

it('changes its decision only after a run of other requests, however long the earlier run was', () => {
  const balance = new ReadBalance()
  expect(favorsThreadAfter(balance, 10_000, 300)).toBe(false)
  expect(favorsThreadAfter(balance, 1, 1_000_000)).toBe(false)
  expect(favorsThreadAfter(balance, 1, 1_000_000)).toBe(true)
  expect(favorsThreadAfter(balance, 10_000, 1_000_000)).toBe(true)
  expect(favorsThreadAfter(balance, 16, 300)).toBe(true)
  expect(favorsThreadAfter(balance, 1, 300)).toBe(false)
})
