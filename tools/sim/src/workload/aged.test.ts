// @module-tag sim
import { describe } from 'vitest'
import { agedWorkload } from './aged.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('aged', { tags: 'long' }, () => itRunsSeeds(agedWorkload, 1, 3))
