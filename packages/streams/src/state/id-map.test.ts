// @ts-nocheck
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { IdMap } from './id-map.ts'

const ids = [1, -1, 2 ** 32, 5e12, -5e12].flatMap((step) => Array.from({ length: 40 }, (_, index) => step * index))
const keys = [...ids, Number.MAX_SAFE_INTEGER, 2 ** 53, 0.5, Number.NaN, Number.POSITIVE_INFINITY, '1', 1n]

test('finds the same values as a Map, while it grows and after it is cleared', async () => {
  const steps = fc.array(fc.tuple(fc.nat(200), fc.constantFrom(...keys)), { size: 'max', maxLength: 400 })
  await fc.assert(
    fc.property(steps, (all) => {
      const maps = [new IdMap(), new Map()]
      for (const map of maps) {
        for (const [value, key] of all) {
          if (value === 0) map.clear()
          else map.set(key, value)
        }
      }
      const [found, expected] = maps.map((map) => keys.map((key) => map.get(key)))
      expect(found).toEqual(expected)
    }),
    { seed: 1, numRuns: 100 },
  )
})
