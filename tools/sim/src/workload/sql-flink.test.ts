// @module-tag sim
import { describe } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { FORMS } from './sql-flink/queries.ts'
import { sqlFlinkWorkload } from './sql-flink.ts'

const SITUATIONS = FORMS.map((form) => `flink-${form}`)

describe('sql-flink', () => itRunsSeeds(sqlFlinkWorkload, 1, FORMS.length, SITUATIONS))
