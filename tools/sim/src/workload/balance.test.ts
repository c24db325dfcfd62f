// @module-tag sim
import { describe, expect, it } from 'vitest'
import { runSeed } from '../swarm.ts'
import { balanceModelWorkload, balanceWorkload } from './balance.ts'
import { itRunsSeeds } from './seed-tests.ts'

// A seed of `balance` takes several seconds.
describe('balance', () => {
  describe('whole runs', { tags: 'long' }, () => itRunsSeeds(balanceWorkload, 1, 4))

  it('loses no record if a broker is dead, a second is killed and a third is isolated', async () => {
    let plan: unknown
    const { counts } = await runSeed(balanceWorkload, 24, { onPlan: (drawn) => (plan = drawn) })
    expect(plan).toMatchObject({
      turns: [{}, { outage: 'killed', faults: expect.arrayContaining(['isolate', 'kill']) }, {}],
    })
    expect(counts['outages without a promise of progress']).toBe(1)
  })
})

describe('balance-model', () => itRunsSeeds(balanceModelWorkload, 1, 6))
