import { expect, test } from 'vitest'
import { fitsFloat } from './exact-float.ts'

test('rejects an integer that a float only prints with the same digits', () => {
  expect([123_456_790, 123_456_792, 0.1].map((number) => fitsFloat(number, 32))).toEqual([false, true, true])
})
