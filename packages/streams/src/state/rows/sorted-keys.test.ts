import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SortedKeys } from './sorted-keys.ts'

const key = fc.string({ unit: fc.constantFrom('a', 'b', '\0', '\xff'), maxLength: 6 })

test('returns the keys of a range in order after any additions and deletions', async () => {
  await fc.assert(
    fc.property(
      fc.array(key),
      fc.array(key, { maxLength: 2000 }),
      fc.array(key),
      key,
      key,
      (first, added, deleted, a, b) => {
        const expected = new Set(first)
        const keys = new SortedKeys(expected)
        for (const one of added) {
          if (!expected.has(one)) keys.add(one)
          expected.add(one)
        }
        for (const one of deleted) {
          keys.delete(one)
          expected.delete(one)
        }
        const [from, to] = a < b ? [a, b] : [b, a]
        const sorted = [...expected].sort((x, y) => (x < y ? -1 : 1))
        const inside = sorted.filter((one) => one >= from && one < to)
        expect([...keys.range({})]).toEqual(sorted)
        expect([...keys.range({ isReverse: true })]).toEqual([...sorted].reverse())
        expect([...keys.range({ from, to })]).toEqual(inside)
        expect([...keys.range({ from, to, isReverse: true })]).toEqual(inside.reverse())
      },
    ),
    { seed: 3, numRuns: 200 },
  )
})

test('stays in order with many keys', () => {
  const keys = new SortedKeys([])
  const all = Array.from({ length: 5000 }, (_, index) => String((index * 7919) % 5000).padStart(4, '0'))
  for (const one of all) keys.add(one)
  expect([...keys.range({})]).toEqual([...all].sort())
})
