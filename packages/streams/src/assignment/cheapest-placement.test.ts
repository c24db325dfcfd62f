import { SeededRandom } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { cheapestPlacement } from './cheapest-placement.ts'

function searchAll([row, ...rest]: number[][], sizes: number[]): number {
  if (row === undefined) return 0
  return Math.min(
    ...sizes.flatMap((size, bin) => (size === 0 ? [] : row[bin]! + searchAll(rest, sizes.with(bin, size - 1)))),
  )
}

test('finds the lowest cost that an exhaustive search finds', () => {
  const random = new SeededRandom('placement')
  for (let round = 0; round < 100; round++) {
    const sizes = random.shuffled([0, 1, 1, 2, 2])
    const costs = Array.from({ length: 5 + (round % 2) }, () => [...random.bytes(5)].map((byte) => byte % 20))
    const placed = cheapestPlacement(costs, sizes)
    expect(sizes.every((size, bin) => placed.filter((one) => one === bin).length <= size)).toBe(true)
    expect(placed.reduce((sum, bin, item) => sum + costs[item]![bin]!, 0)).toBe(searchAll(costs, sizes))
  }
})
