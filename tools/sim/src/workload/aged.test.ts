import { describe } from 'vitest'
import { agedWorkload } from './aged.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('aged', () => itRunsSeeds(agedWorkload, 1, 3))
