import { expect, it } from 'vitest'
import { inRounds } from './in-rounds.ts'

it('never repeats a key within a request, and returns results in item order', async () => {
  const requests: string[][] = []
  const answers = await inRounds(
    ['a1', 'b1', 'a2', 'a3', 'b2'],
    (item) => item[0]!,
    async (distinct) => {
      requests.push(distinct)
      return distinct.map((item) => item.toUpperCase())
    },
  )
  expect(requests).toEqual([['a1', 'b1'], ['a2', 'b2'], ['a3']])
  expect(answers).toEqual(['A1', 'B1', 'A2', 'A3', 'B2'])
})
