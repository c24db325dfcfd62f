// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { tieredWorkload } from './tiered.ts'

describe('tiered', () => {
  // A seed takes less than a second.
  itRunsSeeds(tieredWorkload, 1, 4)
})
