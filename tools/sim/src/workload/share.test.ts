// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { shareWorkload } from './share.ts'

describe('share', () => {
  // A seed takes a second or two.
  for (let seed = 0; seed < 2; seed += 1) itRunsSeeds(shareWorkload, seed, seed)
})
