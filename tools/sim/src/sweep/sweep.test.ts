// @module-tag sim
import { expect, it } from 'vitest'
import { type SeedRunner, type SweepOptions, sweep } from './sweep.ts'

const CPU_MS: Readonly<Record<string, number>> = { fast: 1, slow: 10 }

/** Runs a sweep with three fake runners, in which seed 102 of the workload `slow` fails. */
async function runSweep(countMax: number, isStopped: (startedCount: number) => boolean, cpuMsMax = Infinity) {
  const started: string[] = []
  const runner: SeedRunner = {
    run: async (workload, seed) => {
      started.push(`${workload} ${seed}`)
      return { cpuMs: CPU_MS[workload] ?? 0, failure: workload === 'slow' && seed === 102 ? 'lost' : undefined }
    },
    close: () => undefined,
  }
  const options: SweepOptions = {
    workloads: ['fast', 'slow'],
    firstSeed: 100,
    countMax,
    cpuMsMax,
    runners: [runner, runner, runner],
    isStopped: () => isStopped(started.length),
    onResult: () => undefined,
  }
  return { started, results: await sweep(options) }
}

it('runs each seed once and continues after a failure', async () => {
  const { started, results } = await runSweep(4, () => false)
  expect(started.sort()).toEqual(
    ['fast', 'slow'].flatMap((name) => [100, 101, 102, 103].map((seed) => `${name} ${seed}`)),
  )
  expect(results).toEqual([
    { workload: 'fast', count: 4, cpuMs: 4, failedSeeds: [] },
    { workload: 'slow', count: 4, cpuMs: 40, failedSeeds: [102] },
  ])
})

it('shares CPU time evenly, and counts the seeds that were running when it was stopped', async () => {
  const { results } = await runSweep(Number.POSITIVE_INFINITY, (startedCount) => startedCount >= 1_100)
  expect(results.reduce((sum, { count }) => sum + count, 0)).toBe(1_100)
  for (const { cpuMs } of results) expect(Math.abs(cpuMs - 1_000)).toBeLessThanOrEqual(30)
})

it('stops when the seeds have taken their CPU time', async () => {
  const { results } = await runSweep(1_000, () => false, 200)
  const cpuMs = results.reduce((sum, progress) => sum + progress.cpuMs, 0)
  expect(cpuMs).toBeGreaterThanOrEqual(200)
  expect(cpuMs).toBeLessThanOrEqual(230)
})
