import { expect, it } from 'vitest'
import { Pacer } from './pacer.ts'

it('spaces records evenly, catches up after a late timer, and does not burst after a pause', () => {
  const pacer = new Pacer(100)
  expect([0, 0, 25, 25, 5_000, 5_000].map((nowMs) => pacer.delayMs(1, nowMs))).toEqual([0, 10, 0, 5, 0, 10])
})
