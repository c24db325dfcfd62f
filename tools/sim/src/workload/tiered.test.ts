import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { tieredWorkload } from './tiered.ts'

describe('tiered', () => {
  // A seed takes a few seconds.
  itRunsSeeds(tieredWorkload, 1, 1)
})
