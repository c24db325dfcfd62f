// @module-tag sim
import { describe } from 'vitest'
import { processorWorkload } from './processor.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('processor', () => itRunsSeeds(processorWorkload, 1, 4, ['dead-letter-rolls-back']))
