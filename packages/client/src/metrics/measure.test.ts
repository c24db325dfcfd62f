import { expect, it } from 'vitest'
import { Measure } from './measure.ts'

it('reports the average, maximum and rate of the last window, and cumulative totals', () => {
  const measure = new Measure(0)
  for (const value of [10, 40, 10]) measure.record(value)
  expect(measure.read(20_000)).toEqual({ count: 3, sum: 60, average: 20, max: 40, countRate: 0.15, sumRate: 3 })
  // The first window ends here, and is still included until the next one ends.
  expect(measure.read(30_000)).toMatchObject({ average: 20, max: 40 })
  measure.record(4)
  expect(measure.read(40_000)).toMatchObject({ count: 4, average: 16, max: 40 })
  expect(measure.read(60_000)).toMatchObject({ count: 4, sum: 64, average: 4, max: 4 })
  expect(measure.read(90_000)).toMatchObject({ count: 4, average: undefined, max: undefined, countRate: 0 })
})
