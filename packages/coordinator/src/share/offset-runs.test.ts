import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { LAST_OFFSET, OffsetRuns } from './offset-runs.ts'

describe('OffsetRuns', () => {
  it.each([1, 2, 3])('matches an array model, with the minimal number of runs (seed %i)', (seed) => {
    const { random } = new World(seed)
    const runs = new OffsetRuns()
    const model = new Array<number | undefined>(6_000).fill(undefined)
    let runCountMax = 0
    for (let step = 1; step <= 6_000; step += 1) {
      const first = random.integer(model.length)
      const last = Math.min(model.length - 1, first + random.integer(random.chance(0.001) ? 3_000 : 4))
      const value = random.chance(0.2) ? undefined : random.integer(3)
      if (value === undefined) runs.delete(first, last)
      else runs.set(first, last, value)
      model.fill(value, first, last + 1)
      runCountMax = Math.max(runCountMax, runs.runCount)
      if (step % 500 !== 0) continue
      const found = model.map((): number | undefined => undefined)
      for (const run of runs.within()) found.fill(run.value, run.first, run.last + 1)
      expect(found.join()).toBe(model.join())
      expect(runs.offsetCount).toBe(model.filter((each) => each !== undefined).length)
      expect(runs.runCount).toBe(model.filter((each, at) => each !== undefined && each !== model[at - 1]).length)
      expect(runs.lowest).toBe(model.findIndex((each) => each !== undefined))
    }
    // Check that the test created enough offset ranges to fill more than one page of `OffsetRuns`.
    expect(runCountMax).toBeGreaterThan(512)
  })

  it('splits a run that has no upper end', () => {
    const runs = new OffsetRuns()
    runs.set(5, LAST_OFFSET, 0)
    runs.delete(7, 2 ** 40)
    expect([...runs.within(6, 2 ** 40 + 2)]).toEqual([
      { first: 6, last: 6, value: 0 },
      { first: 2 ** 40 + 1, last: 2 ** 40 + 2, value: 0 },
    ])
  })
})
