// @ts-nocheck
import { expect, it } from 'vitest'
import { Progress } from './progress.ts'

it('stops at the first unprocessed record, in whatever order records finish', () => {
  const progress = new Progress()
  expect(progress.handledUpTo(5)).toBe(5)
  for (const offset of [5, 6, 9, 10]) progress.begin(offset)
  progress.finish(6)
  progress.finish(10)
  expect([progress.handledUpTo(11), progress.activeCount]).toEqual([5, 2])
  progress.finish(5)
  expect([progress.handledUpTo(11), progress.activeCount]).toEqual([9, 1])
  progress.finish(9)
  expect([progress.handledUpTo(11), progress.activeCount]).toEqual([11, 0])
})

it('retains only unfinished records', () => {
  const progress = new Progress()
  for (let offset = 0; offset < 10_000; offset += 1) {
    progress.begin(offset)
    if (offset > 0) progress.finish(offset - 1)
    expect(progress.handledUpTo(offset + 1)).toBe(offset)
  }
  expect(progress.activeCount).toBe(1)
})
