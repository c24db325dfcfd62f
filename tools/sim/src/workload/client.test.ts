// @module-tag sim
import { describe } from 'vitest'
import { clientWorkload } from './client.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('client', () => itRunsSeeds(clientWorkload, 0, 24))
