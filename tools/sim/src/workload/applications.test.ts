import { describe } from 'vitest'
import { applicationsWorkload } from './applications.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('applications', () => itRunsSeeds(applicationsWorkload, 0, 99))
