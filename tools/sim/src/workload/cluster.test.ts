// @module-tag sim
import { describe } from 'vitest'
import { clusterWorkload } from './cluster.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('cluster', { tags: 'long' }, () => {
  // A seed takes a second or two.
  for (let first = 0; first < 68; first += 4) itRunsSeeds(clusterWorkload, first, first + 3)
})
