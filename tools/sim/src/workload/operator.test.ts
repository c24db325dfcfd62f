// @module-tag sim
import { describe } from 'vitest'
import { operatorWorkload } from './operator.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('operator', { tags: 'long' }, () => itRunsSeeds(operatorWorkload, 1, 8))
