// @module-tag sim
import { SeededRandom } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { itRunsSeeds } from './seed-tests.ts'
import { drawCase } from './sql-fuzz/fuzz-case.ts'
import { RARE_SHAPES } from './sql-fuzz/relation.ts'
import { shrink } from './sql-fuzz/shrink.ts'
import { runCase, sqlFuzzWorkload } from './sql-fuzz.ts'

const SITUATIONS = [...RARE_SHAPES, 'open-state-is-older-than-retention', 'source-has-other-partitioner']

describe('sql-fuzz', () => itRunsSeeds(sqlFuzzWorkload, 1, 150, SITUATIONS))

it('reports a difference from SQLite, and shrinks it to a few records', { tags: 'long' }, async () => {
  const drawn = drawCase(new SeededRandom('sql-fuzz 4'))
  const wrong = { ...drawn, query: { ...drawn.query, lite: `SELECT * FROM (${drawn.query.lite}) WHERE FALSE` } }
  const smallest = await shrink(
    wrong,
    async (one) => (await Promise.allSettled([runCase(1, one)]))[0].status === 'rejected',
  )
  expect(smallest).toMatchObject({ faults: [], serverCount: 1, partitionCount: 1 })
  expect(smallest.records.length).toBeLessThan(4)
  await expect(runCase(1, smallest)).rejects.toThrow("lacks 0 of SQLite's 0 rows")
})
