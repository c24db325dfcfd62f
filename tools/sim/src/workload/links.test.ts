// @module-tag sim
import { describe } from 'vitest'
import { linksWorkload } from './links.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('links', { tags: 'long' }, () => itRunsSeeds(linksWorkload, 1, 12))
