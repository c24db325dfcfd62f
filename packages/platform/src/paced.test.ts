import { expect, it } from 'vitest'
import { paced } from './paced.ts'

it('spreads work over turns in order, and passes on its results and errors', async () => {
  let nowMs = 0
  const turns: (() => void)[] = []
  const clock = { monotonicMs: () => nowMs, afterTurn: (next: () => void) => void turns.push(next) }
  const done: number[] = []
  const results = [0, 1, 2, 3, 4].map((index) =>
    paced(clock, () => {
      nowMs += 6
      done.push(index)
      if (index === 2) throw new Error('failed')
      return index
    }),
  )
  expect(done).toEqual([0, 1])
  turns.shift()!()
  expect(done).toEqual([0, 1, 2, 3])
  turns.shift()!()
  expect(turns).toEqual([])
  await expect(results[2]).rejects.toThrow('failed')
  expect(await results[4]).toBe(4)
})
