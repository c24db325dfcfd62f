// @module-tag sim
import { describe, expect, it } from 'vitest'
import { failedSeeds } from './failed-seeds.ts'
import { runSeed, runTwice, seedsBetween, swarm } from './swarm.ts'
import type { Workload } from './workload.ts'
import { workloads } from './workloads.ts'

/**
 * The number of seeds to run here per workload. Workloads with 0 or no entry run their seeds in their own test files.
 */
const SEED_COUNTS: Readonly<Record<string, number>> = {
  produce: 30,
  storage: 0,
  compaction: 10,
  metadata: 10,
  groups: 0,
  transactions: 0,
  links: 1,
  balance: 1,
  'sql-windows': 1,
  'sql-flink': 0,
}

/** CI runs only this many of those seeds. It still runs every workload, and all regression seeds. */
const SEED_COUNTS_IN_CI: Readonly<Record<string, number>> = { produce: 10, compaction: 4 }
const COSTLY_WORKLOADS = ['cluster', 'share', 'queue', 'streams', 'processor', 'sql', 'sql-windows', 'links', 'balance']

/** Creates a workload that only runs `step`. */
function workloadOf(step: (seed: number) => Promise<string>): Workload {
  return {
    name: 'test',
    description: '',
    run: async (seed) => ({ seed, traceHash: await step(seed), eventCount: 1, virtualMs: 1, counts: {} }),
  }
}

describe.each(workloads.map((workload) => [workload.name, workload] as const))('%s', (workloadName, workload) => {
  // Several tests look at the same seed, and a run can take seconds.
  const runs = new Map<number, ReturnType<typeof runSeed>>()
  const runOnce = (seed: number) => runs.get(seed) ?? runs.set(seed, runSeed(workload, seed)).get(seed)!

  for (const seed of seedsBetween(0, SEED_COUNTS[workloadName]! - 1)) {
    it(`seed ${seed}`, { tags: seed < (SEED_COUNTS_IN_CI[workloadName] ?? Infinity) ? [] : ['long'] }, async () => {
      const { counts } = await runOnce(seed)
      expect(counts.acknowledged).toBeGreaterThan(0)
    })
  }

  const failed = failedSeeds().filter(({ workload: name }) => name === workload.name)
  it.for(failed)('regression seed $seed: $remark', async ({ seed, situation }) => {
    const { situations = {} } = await runOnce(seed)
    expect(Object.keys(situations), `the seed takes another path now; run pnpm sim reseed ${workloadName}`).toContain(
      situation,
    )
  })

  const tags = COSTLY_WORKLOADS.includes(workloadName) ? ['long'] : []
  it('produces the same run for the same seed', { tags }, async () => {
    const { traceHash } = await runTwice(workload, 1)
    expect((await runOnce(2)).traceHash).not.toBe(traceHash)
  })
})

describe('swarm', () => {
  it('continues after a failure', async () => {
    const workload = workloadOf(async (seed) => {
      if (seed === 2) throw new Error('two is wrong')
      return 'a'
    })
    const outcomes = []
    for await (const outcome of swarm(workload, seedsBetween(1, 3))) outcomes.push(outcome)
    expect(outcomes.map(({ seed, error }) => [seed, error === undefined])).toEqual([
      [1, true],
      [2, false],
      [3, true],
    ])
  })

  it('fails a run with an unhandled rejection', async () => {
    const workload = workloadOf(async () => {
      void Promise.reject(new Error('lost'))
      await new Promise(setImmediate)
      return 'a'
    })
    // Remove vitest's listeners, which would report the rejection as a test failure.
    const listeners = process.listeners('unhandledRejection')
    process.removeAllListeners('unhandledRejection')
    try {
      await expect(runSeed(workload, 1)).rejects.toThrow('no code handled it')
    } finally {
      for (const listener of listeners) process.on('unhandledRejection', listener)
    }
  })

  it('detects two different runs of one seed', async () => {
    let count = 0
    const workload = workloadOf(async () => {
      count += 1
      return String(count)
    })
    await expect(runTwice(workload, 7)).rejects.toThrow('seed 7 gave two runs, 1 and 2')
  })
})
