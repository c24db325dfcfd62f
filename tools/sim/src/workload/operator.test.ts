import { describe } from 'vitest'
import { operatorWorkload } from './operator.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('operator', () => itRunsSeeds(operatorWorkload, 1, 8))
