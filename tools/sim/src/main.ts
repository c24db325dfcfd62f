import { inspect } from 'node:util'
import type { LogLevel } from '@ottla/platform'
import type { LogLine } from '@ottla/platform/simulated'
import { Command, InvalidArgumentError, Option } from 'commander'
import { reseedCommand } from './reseed.ts'
import { runSeed, runTwice, seedsBetween, swarm } from './swarm.ts'
import { sweepCommand } from './sweep/sweep-command.ts'
import type { RunReport, Workload } from './workload.ts'
import { workloads } from './workloads.ts'

export { serveSeeds } from './sweep/serve-seeds.ts'

interface SimOptions {
  seed?: number
  seeds?: { first: number; last: number }
  twice?: boolean
  log?: LogLevel
}

/** The interval between progress reports if seeds are slow. */
const PROGRESS_MS = 10_000

/** Runs the `sim` command and resolves to its exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  let exitCode = 0
  const program = new Command('sim').description('Run complete brokers in a deterministic simulation, one run per seed')
  program.addCommand(
    sweepCommand((code) => {
      exitCode = code
    }),
  )
  program.addCommand(
    reseedCommand(print, () => {
      exitCode = 1
    }),
  )
  for (const workload of workloads) {
    program
      .command(workload.name)
      .description(workload.description)
      .option('--seed <n>', 'run one seed and print its plan and result', parseSeed)
      .option(
        '--seeds <a-b>',
        'run a range of seeds; without --seed or --seeds, run new seeds until stopped',
        parseRange,
      )
      .option('--twice', 'run each seed twice and check that the runs are identical')
      .addOption(
        new Option('--log <level>', 'with --seed, print the logs of the nodes at this level').choices([
          'error',
          'warn',
          'info',
          'debug',
        ]),
      )
      .action(async (options: SimOptions) => {
        exitCode =
          options.seed === undefined ? await runMany(workload, options) : await runOne(workload, options.seed, options)
      })
  }
  await program.parseAsync(argv, { from: 'user' })
  return exitCode
}

async function runOne(workload: Workload, seed: number, { twice, log }: SimOptions): Promise<number> {
  const options = {
    ...(log === undefined ? {} : { logLevel: log }),
    onPlan: (plan: unknown) => print(inspect(plan, { depth: 5, breakLength: 118 })),
    onLog: (lines: readonly LogLine[]) => {
      if (log !== undefined) for (const line of lines) print(textOf(line))
    },
  }
  try {
    const run = twice ? runTwice : runSeed
    const startedAt = performance.now()
    const report = await run(workload, seed, options)
    print(summaryOf(report))
    print(`situations: ${Object.keys(report.situations ?? {}).join(', ') || 'none'}`)
    print(`seed ${seed}: ok in ${Math.round(performance.now() - startedAt)} ms`)
    return 0
  } catch (error) {
    print(`seed ${seed} failed: ${inspect(error)}`)
    return 1
  }
}

async function runMany(workload: Workload, { seeds, twice }: SimOptions): Promise<number> {
  const first = seeds?.first ?? Date.now() % 1_000_000_000
  const startedAt = performance.now()
  const failed: number[] = []
  let count = 0
  let toldAt = startedAt
  const runs = twice ? { ...workload, run: (seed: number) => runTwice(workload, seed) } : workload
  for await (const { seed, error } of swarm(runs, seedsBetween(first, seeds?.last ?? Number.MAX_SAFE_INTEGER))) {
    count += 1
    if (error !== undefined) {
      failed.push(seed)
      print(`seed ${seed} failed: ${inspect(error)}`)
      print(`  again: pnpm sim ${workload.name} --seed ${seed} --log info\n`)
    }
    const isLast = seed === seeds?.last
    const now = performance.now()
    if (isLast || count % 100 === 0 || now - toldAt > PROGRESS_MS) {
      toldAt = now
      const seconds = (now - startedAt) / 1000
      print(`${count} seeds from ${first} on, ${failed.length} failed, ${(count / seconds).toFixed(1)} seeds/s`)
    }
  }
  if (failed.length > 0) print(`failed: ${failed.join(' ')}`)
  return failed.length === 0 ? 0 : 1
}

function summaryOf({ traceHash, eventCount, virtualMs, counts }: RunReport): string {
  const parts = Object.entries(counts).map(([name, count]) => `${count} ${name}`)
  return `${parts.join(', ')}\n${eventCount} events in ${virtualMs} ms of virtual time, trace ${traceHash}`
}

function textOf({ timeMs, node, level, message, fields }: LogLine): string {
  return `${timeMs.toFixed(3).padStart(12)} ${node} ${level} ${message} ${inspect(fields, { breakLength: 500, depth: 1 })}`
}

function print(text: string): void {
  process.stdout.write(`${text}\n`)
}

function parseSeed(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('not an integer')
  return Number(text)
}

function parseRange(text: string): { first: number; last: number } {
  const match = /^(\d{1,15})-(\d{1,15})$/.exec(text)
  if (match === null) throw new InvalidArgumentError('not two integers with a dash between them')
  return { first: Number(match[1]), last: Number(match[2]) }
}
