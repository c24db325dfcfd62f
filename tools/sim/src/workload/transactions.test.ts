// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { transactionsWorkload } from './transactions.ts'

describe('transactions', () => itRunsSeeds(transactionsWorkload, 0, 24))
describe('transactions', { tags: 'long' }, () => itRunsSeeds(transactionsWorkload, 25, 49))
