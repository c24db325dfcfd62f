// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { streamsWorkload } from './streams.ts'

describe('streams', { tags: 'long' }, () => itRunsSeeds(streamsWorkload, 1, 5))
