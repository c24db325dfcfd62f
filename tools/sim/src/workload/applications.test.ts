// @module-tag sim
import { describe } from 'vitest'
import { applicationsWorkload } from './applications.ts'
import { itRunsSeeds } from './seed-tests.ts'

describe('applications', () => itRunsSeeds(applicationsWorkload, 0, 99))

describe('a KafkaJS handler that outlives its consumer', () => itRunsSeeds(applicationsWorkload, 204_985, 204_985))
