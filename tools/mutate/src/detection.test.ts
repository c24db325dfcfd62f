// @module-tag tools
import { expect, it } from 'vitest'
import { detect } from './detection.ts'
import type { Test } from './test-run.ts'
import type { Mutation } from './typed-source.ts'

const mutations = Array.from(
  { length: 8 },
  (_, start) => ({ path: 'a.ts', start, unit: { start, end: start + 1 } }) as Mutation,
)
const tests = ['a', 'b', 'c'].map((id) => ({ id, durationMs: 1, reached: new Set(mutations) }))
const file = { path: 'a.test.ts', tests, overheadMs: 1 }

async function detectWith(fails: (id: string, applied: number[], isFirst: boolean) => boolean) {
  const findFailed = async (_: unknown, chosen: readonly Test[], applied: readonly Mutation[]) => {
    const starts = applied.map(({ start }) => start)
    return chosen.filter(({ id }, index) => fails(id, starts, index === 0)).slice(0, 1)
  }
  return (await detect({ findFailed, hasHung: false }, file, mutations)).map(({ start }) => start)
}

it('finds the mutations of a group that make a test fail alone', async () => {
  const causes: Record<string, number[][]> = { a: [[2], [7]], b: [[0, 5]], c: [[4]] }
  const fails = (id: string, applied: number[]) => causes[id]!.some((all) => all.every((one) => applied.includes(one)))
  expect(await detectWith(fails)).toEqual([2, 7, 4])
})

it('does not count a test that fails because the test before it was left out', async () => {
  expect(await detectWith((id, applied, isFirst) => id === 'b' && (isFirst || applied.includes(3)))).toEqual([3])
})

it('stops if a test fails without any mutation', async () => {
  await expect(detectWith(() => true)).rejects.toThrow('a.test.ts now fails without any mutation')
})
