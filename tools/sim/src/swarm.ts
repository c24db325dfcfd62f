import { countSituations } from '@ottla/platform'
import { watchForLoop } from './loop-watchdog.ts'
import type { RunOptions, RunReport, Workload } from './workload.ts'

export type SeedOutcome = { readonly seed: number } & (
  | { readonly report: RunReport; readonly error?: undefined }
  | { readonly report?: undefined; readonly error: unknown }
)

/** Runs a workload once per seed, sequentially, and continues after failures. */
export async function* swarm(
  workload: Workload,
  seeds: Iterable<number>,
  options: RunOptions = {},
): AsyncGenerator<SeedOutcome> {
  for (const seed of seeds) {
    try {
      yield { seed, report: await runSeed(workload, seed, options) }
    } catch (error) {
      yield { seed, error }
    }
  }
}

/** Runs one seed. An unhandled rejection fails the run, because it would crash a real process. */
export async function runSeed(workload: Workload, seed: number, options: RunOptions = {}): Promise<RunReport> {
  const unhandled: unknown[] = []
  const onUnhandled = (error: unknown) => unhandled.push(error)
  process.on('unhandledRejection', onUnhandled)
  const stopWatching = watchForLoop(`${workload.name} ${seed}`)
  try {
    const [report, situations] = await countSituations(() =>
      workload.run(seed, options).catch((error: unknown) => {
        // Prefer an earlier unhandled rejection, which probably caused this error.
        if (unhandled.length === 0) throw error
      }),
    )
    // A broker survives such an error, and an injected disk fault would excuse its log line.
    if ('unexpected-error-in-background' in situations) throw new Error('background work failed; see --log error')
    if (unhandled.length > 0 || report === undefined) {
      throw new Error('a promise was rejected and no code handled it', { cause: unhandled[0] })
    }
    return { ...report, situations }
  } finally {
    stopWatching()
    process.off('unhandledRejection', onUnhandled)
  }
}

/** Runs a seed twice and checks that both runs are identical. */
export async function runTwice(workload: Workload, seed: number, options: RunOptions = {}): Promise<RunReport> {
  const first = await runSeed(workload, seed, options)
  const second = await runSeed(workload, seed)
  if (first.traceHash === second.traceHash) return first
  throw new Error(`seed ${seed} gave two runs, ${first.traceHash} and ${second.traceHash}`)
}

export function* seedsBetween(first: number, last: number): IterableIterator<number> {
  for (let seed = first; seed <= last; seed += 1) yield seed
}
