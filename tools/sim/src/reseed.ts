import { readFileSync, writeFileSync } from 'node:fs'
import { Argument, Command } from 'commander'
import { type FailedSeed, failedSeeds, formatFailedSeed, SEEDS_FILE } from './failed-seeds.ts'
import { seedsBetween, swarm } from './swarm.ts'
import { parseInteger } from './sweep/sweep-command.ts'
import type { Workload } from './workload.ts'
import { workloads } from './workloads.ts'

interface ReseedOptions {
  readonly from: number
  readonly count: number
  readonly path: string
  readonly print: (line: string) => void
}

export function reseedCommand(print: ReseedOptions['print'], onFailed: () => void): Command {
  const names = workloads.map(({ name }) => name)
  return new Command('reseed')
    .description('replace the seeds in seeds.txt that no longer reach their situations')
    .addArgument(new Argument('[workloads...]', 'the workloads to check (default: all)').choices(names))
    .option('--from <seed>', 'the first seed to try', parseInteger(0), 1)
    .option('--count <n>', 'give up after this many seeds of a workload', parseInteger(1), 5_000)
    .action(async (chosen: string[], flags: Pick<ReseedOptions, 'from' | 'count'>) => {
      for (const workload of workloads.filter(({ name }) => chosen.length === 0 || chosen.includes(name))) {
        if (!(await reseed(workload, { ...flags, path: SEEDS_FILE, print }))) onFailed()
      }
    })
}

/**
 * Replays a workload's regression seeds, and replaces each seed that no longer triggers its rare situation. A failing
 * seed is kept, because it has found a bug. Returns whether all situations have a seed and no run has failed.
 */
export async function reseed(workload: Workload, { from, count, path, print }: ReseedOptions): Promise<boolean> {
  const entries = failedSeeds(path).filter((entry) => entry.workload === workload.name)
  let hasFailure = false
  async function* situationsOf(seeds: Iterable<number>) {
    for await (const { seed, report, error } of swarm(workload, seeds)) {
      hasFailure ||= report === undefined
      if (report === undefined) print(`${workload.name} ${seed} failed: ${error}`)
      else yield { seed, reached: report.situations ?? {} }
    }
  }

  const stale = new Set<FailedSeed>()
  for await (const { seed, reached } of situationsOf(new Set(entries.map((entry) => entry.seed)))) {
    for (const entry of entries) if (entry.seed === seed && !(entry.situation in reached)) stale.add(entry)
  }
  const listStale = () => [...stale].map(({ situation }) => situation).join(', ') || 'none'
  if (entries.length > 0)
    print(`${workload.name}: replayed ${entries.length}, situations to search for: ${listStale()}`)

  for await (const { seed, reached } of situationsOf(stale.size === 0 ? [] : seedsBetween(from, from + count - 1))) {
    for (const entry of stale) {
      const isTaken = entries.some((other) => other.seed === seed && other.situation === entry.situation)
      if (isTaken || !(entry.situation in reached)) continue
      const next = { ...entry, seed }
      // Save at once, so that an interrupted search keeps its results.
      writeFileSync(
        path,
        readFileSync(path, 'utf8').replace(formatFailedSeed(entry), () => formatFailedSeed(next)),
      )
      print(`${workload.name} ${seed} replaces ${entry.seed} for ${entry.situation}`)
      entries.push(next)
      stale.delete(entry)
    }
    if (stale.size === 0) break
  }
  if (stale.size > 0) print(`${workload.name}: no seed reached ${listStale()}; continue with --from ${from + count}`)
  return stale.size === 0 && !hasFailure
}
