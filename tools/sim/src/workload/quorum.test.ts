// @module-tag sim
import { describe } from 'vitest'
import { quorumWorkload } from './quorum.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('quorum', () => itRunsSeeds(quorumWorkload, 0, 24))
