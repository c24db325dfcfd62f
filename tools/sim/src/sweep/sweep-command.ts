import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { constants, setPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { availableCores } from '@ottla/platform/node'
import { Argument, Command, InvalidArgumentError } from 'commander'
import { workloads } from '../workloads.ts'
import { sweep, type WorkloadProgress } from './sweep.ts'
import { WorkerProcess } from './worker-process.ts'

interface SweepFlags {
  readonly for?: number
  readonly cpu?: number
  readonly count?: number
  readonly from: number
  readonly jobs: number
  readonly lowPriority?: boolean
}

/** The bundle that `bin/sim.js` builds and runs. */
const BUNDLE = join(import.meta.dirname, '..', '..', 'dist', 'main.bundle.js')
/**
 * Node flags for the workers. Every core already runs a worker, so parallel garbage collection would only add overhead.
 * Pauses do not matter in simulated time, and code that one seed leaves unused is needed by a later one.
 */
const WORKER_FLAGS = [
  '--single-threaded-gc',
  '--no-incremental-marking',
  '--initial-old-space-size=700',
  '--no-flush-bytecode',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
]
const PROGRESS_MS = 60_000
const MS_PER_UNIT: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

export function sweepCommand(onDone: (exitCode: number) => void): Command {
  const names = workloads.map(({ name }) => name)
  return new Command('sweep')
    .description('run seeds of several workloads on all cores, and report the ranges and failures')
    .addArgument(new Argument('[workloads...]', 'the workloads to run (default: all)').choices(names))
    .option('--for <duration>', 'stop after this time, such as 90s, 30m or 8h; Ctrl-C also stops', parseDuration)
    .option('--cpu <duration>', 'stop after this much CPU time, however busy the machine is', parseDuration)
    .option('--count <n>', 'stop after this many seeds of each workload', parseInteger(1))
    .option('--from <seed>', 'the first seed of each workload', parseInteger(0), Date.now() % 1_000_000_000)
    .option('--jobs <n>', 'the number of worker processes', parseInteger(1), availableCores())
    .option('--low-priority', 'run at the lowest CPU priority')
    .action(async (chosen: string[], flags: SweepFlags) => {
      onDone(await runSweep(chosen.length > 0 ? [...new Set(chosen)] : names, flags))
    })
}

async function runSweep(names: readonly string[], flags: SweepFlags): Promise<number> {
  // The workers inherit this process's priority.
  if (flags.lowPriority) setPriority(constants.priority.PRIORITY_LOW)
  // Run a copy of the bundle, so that all seeds use the same code even if the sources change during the sweep.
  const directory = mkdtempSync(join(tmpdir(), 'ottla-sweep-'))
  const copy = join(directory, 'sim.mjs')
  copyFileSync(BUNDLE, copy)
  const script = `(await import(${JSON.stringify(pathToFileURL(copy).href)})).serveSeeds()`
  const runners = Array.from(
    { length: flags.jobs },
    () => new WorkerProcess([...WORKER_FLAGS, '--input-type=module', '--eval', script]),
  )
  let endMs = performance.now() + (flags.for ?? Number.POSITIVE_INFINITY)
  const stop = () => {
    endMs = 0
  }
  process.once('SIGINT', stop).once('SIGTERM', stop)
  const reportedAtMs = new Map(names.map((name) => [name, performance.now()]))
  const totals = new Map(names.map((name) => [name, new Map<string, number>()]))
  print(`sweeping ${names.join(', ')} from seed ${flags.from}, jobs: ${flags.jobs}`)
  try {
    const results = await sweep({
      workloads: names,
      firstSeed: flags.from,
      countMax: flags.count ?? Number.POSITIVE_INFINITY,
      cpuMsMax: flags.cpu ?? Number.POSITIVE_INFINITY,
      runners,
      isStopped: () => performance.now() >= endMs,
      onResult: ({ workload, count, cpuMs, failedSeeds }, seed, { failure, counts = {} }) => {
        const sums = totals.get(workload)!
        for (const [name, amount] of Object.entries(counts)) sums.set(name, (sums.get(name) ?? 0) + amount)
        if (failure !== undefined) {
          print(`${workload} ${seed} failed: ${failure}\n  replay: pnpm sim ${workload} --seed ${seed} --log info\n`)
        }
        if (performance.now() - (reportedAtMs.get(workload) ?? 0) < PROGRESS_MS) return
        reportedAtMs.set(workload, performance.now())
        print(
          `${workload}: ${count} seeds so far, ${failedSeeds.length} failed, ${Math.round(cpuMs / 1000)} CPU seconds`,
        )
      },
    })
    for (const progress of results) {
      print(formatProgress(progress, flags.from))
      const sums = [...totals.get(progress.workload)!].map(([name, sum]) => `${sum} ${name}`)
      if (sums.length > 0) print(`  in total: ${sums.join(', ')}`)
    }
    print(`to continue: --from ${flags.from + Math.max(...results.map(({ count }) => count))}`)
    return results.some(({ failedSeeds }) => failedSeeds.length > 0) ? 1 : 0
  } finally {
    for (const runner of runners) runner.close()
    rmSync(directory, { recursive: true })
  }
}

export function formatProgress({ workload, count, cpuMs, failedSeeds }: WorkloadProgress, firstSeed: number): string {
  if (count === 0) return `${workload}: no seeds`
  const failed = failedSeeds.length === 0 ? 'none' : failedSeeds.toSorted((left, right) => left - right).join(' ')
  const rate = cpuMs > 0 ? `, ${((count / cpuMs) * 1000).toFixed(1)} per CPU second` : ''
  return `${workload}: seeds ${firstSeed}-${firstSeed + count - 1} (${count}${rate}), failed: ${failed}`
}

export function parseDuration(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?)([smhd])$/.exec(text) ?? []
  const unitMs = MS_PER_UNIT[unit]
  if (unitMs === undefined) throw new InvalidArgumentError('Expected a number with the unit s, m, h or d, such as 30m.')
  return Number(amount) * unitMs
}

export function parseInteger(min: number): (text: string) => number {
  return (text) => {
    if (!/^\d{1,15}$/.test(text) || Number(text) < min)
      throw new InvalidArgumentError(`Expected an integer of at least ${min}.`)
    return Number(text)
  }
}

function print(text: string): void {
  process.stdout.write(`${text}\n`)
}
