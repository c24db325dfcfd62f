// @ts-nocheck
import { expect, test } from 'vitest'
import { FollowerChase, HEAD_START_MS } from './follower-chase.ts'

test('keeps local segments for a limited time, and only for a follower that has missed the local start twice', () => {
  let nowMs = 0
  const chase = new FollowerChase({ monotonicMs: () => nowMs })
  const miss = (brokerId, offset) => {
    chase.noteMiss(brokerId, offset)
    return chase.keepsLocalSegments
  }
  expect([miss(2, 0), miss(2, 0), miss(3, 500), miss(2, 500)]).toEqual([false, false, false, true])
  nowMs = HEAD_START_MS - 1
  expect(miss(2, 600)).toBe(true)
  nowMs = HEAD_START_MS
  expect([miss(2, 600), miss(2, 700)]).toEqual([false, true])
})
