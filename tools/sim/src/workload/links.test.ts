import { describe } from 'vitest'
import { linksWorkload } from './links.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('links', () => itRunsSeeds(linksWorkload, 1, 12))
