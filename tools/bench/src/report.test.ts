// @module-tag tools
import { expect, it } from 'vitest'
import { compareFirstWithEach, summarize } from './report.ts'

const columns = [
  { measure: 'rate', title: 'rate', digits: 0, better: 'more' as const },
  { measure: 'cost', title: 'cost', digits: 0, better: 'less' as const },
]

it('computes ratios per round, so that a change in machine speed does not affect them', () => {
  const rounds = [8, 4, 1].flatMap((speed) => [
    { row: 'in', broker: 'ours', measures: { rate: 200 * speed, cost: 1 / speed } },
    { row: 'in', broker: 'peer', measures: { rate: 100 * speed, cost: 3 / speed } },
  ])
  rounds[3] = { row: 'in', broker: 'peer', measures: { rate: 1, cost: 1000 } }
  const [ours, peer] = summarize(rounds, columns)
  expect(ours).toMatchObject({ broker: 'ours', rounds: 3, median: { rate: 800 }, ratio: { rate: 2, cost: 3 } })
  expect(peer?.ratio).toBeUndefined()
})

it('compares the first contestant with each of the others', () => {
  const rounds = Object.entries({ ours: 6, slow: 2, fast: 12 }).map(([broker, rate]) => ({
    row: 'in',
    broker,
    measures: { rate },
  }))
  const ratios = compareFirstWithEach(rounds, columns).map((summary) => summary.ratios)
  expect(ratios).toEqual([{ slow: { rate: 3 }, fast: { rate: 0.5 } }, undefined, undefined])
})

it('omits a broker that did not run a row', () => {
  const rounds = [
    { row: 'in', broker: 'client', measures: { rate: 1 } },
    { row: 'in', broker: 'socket', measures: { rate: 2 } },
    { row: 'both', broker: 'client', measures: { rate: 3 } },
  ]
  const lines = summarize(rounds, columns, false).map(({ row, broker }) => `${row} ${broker}`)
  expect(lines).toEqual(['in client', 'in socket', 'both client'])
})
