import { expect, it } from 'vitest'
import { runSeed, seedsBetween } from '../swarm.ts'
import type { Workload } from '../workload.ts'

const SEEDS_PER_TEST = 25

/** Declares tests for a range of seeds. Seeds are fast, so each test runs several, which must reach `required` situations. */
export function itRunsSeeds(workload: Workload, first: number, last: number, required: readonly string[] = []): void {
  for (let from = first; from <= last; from += SEEDS_PER_TEST) {
    const to = Math.min(from + SEEDS_PER_TEST - 1, last)
    it(`seeds ${from} to ${to}`, async () => {
      const reached = new Set<string>()
      let acknowledged = 0
      for (const seed of seedsBetween(from, to)) {
        try {
          const { counts, situations = {} } = await runSeed(workload, seed)
          acknowledged += counts.acknowledged!
          for (const name of Object.keys(situations)) reached.add(name)
        } catch (error) {
          const again = `pnpm sim ${workload.name} --seed ${seed} --log info`
          throw new Error(`seed ${seed} failed; again: ${again}`, { cause: error })
        }
      }
      expect(acknowledged).toBeGreaterThan(0)
      expect(required.filter((name) => !reached.has(name))).toEqual([])
    })
  }
}
