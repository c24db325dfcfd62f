// @module-tag sim
import { describe } from 'vitest'
import { consumersWorkload } from './consumers.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('consumers', () => itRunsSeeds(consumersWorkload, 0, 24))
