import { RUNS_SLOW_TESTS } from '@ottla/rig'
import { expect, it } from 'vitest'
import { runSeed, seedsBetween } from '../swarm.ts'
import type { Workload } from '../workload.ts'

const SEEDS_PER_TEST = 25

/** Returns a range of seeds, or only its first third unless OTTLA_TEST_ALL is set. */
export function seedsToTest(first: number, last: number): number[] {
  const seeds = [...seedsBetween(first, last)]
  return RUNS_SLOW_TESTS ? seeds : seeds.slice(0, Math.ceil(seeds.length / 3))
}

/** Declares tests for a range of seeds. Seeds are fast, so each test runs several. */
export function itRunsSeeds(workload: Workload, first: number, lastOfAll: number): void {
  const last = seedsToTest(first, lastOfAll).at(-1)!

  for (let from = first; from <= last; from += SEEDS_PER_TEST) {
    const to = Math.min(from + SEEDS_PER_TEST - 1, last)
    it(`seeds ${from} to ${to}`, async () => {
      let acknowledged = 0
      for (const seed of seedsBetween(from, to)) {
        try {
          const { counts } = await runSeed(workload, seed)
          acknowledged += counts.acknowledged!
        } catch (error) {
          const again = `pnpm sim ${workload.name} --seed ${seed} --log info`
          throw new Error(`seed ${seed} failed; again: ${again}`, { cause: error })
        }
      }
      expect(acknowledged).toBeGreaterThan(0)
    })
  }
}
