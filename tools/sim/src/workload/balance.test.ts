import { describe } from 'vitest'
import { balanceModelWorkload, balanceWorkload } from './balance.ts'
import { itRunsSeeds } from './seed-tests.ts'

// A seed of `balance` takes several seconds.
describe('balance', () => itRunsSeeds(balanceWorkload, 1, 3))

describe('balance-model', () => itRunsSeeds(balanceModelWorkload, 1, 6))
