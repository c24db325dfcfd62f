// @module-tag sim
import { describe } from 'vitest'
import { queueWorkload } from './queue.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('queue', () => {
  for (let seed = 0; seed < 2; seed += 1) itRunsSeeds(queueWorkload, seed, seed)
})
