import { ToolError } from '@ottla/rig'
import { type Command, Option } from 'commander'
import { type ReplicationOptions, ROUTES, replicate } from './index.ts'

interface Flags extends Omit<ReplicationOptions, 'seeds'> {
  readonly seed: number
  readonly count: number
  readonly minutes?: number
}

export function addReplicationCommand(program: Command, say: (line: string) => void): void {
  const routes = Object.keys(ROUTES)
  program
    .command('replication')
    .description('copy random tables with change data capture through kills and crashes, and compare the copies')
    .option('--seed <number>', 'the first seed', Number, 1)
    .option('--count <count>', 'number of seeds', Number, 1)
    .option('--minutes <minutes>', 'start seeds for this long, instead of --count', Number)
    .addOption(new Option('--routes <name...>', 'the databases to copy').choices(routes).default(routes))
    .option('--no-faults', 'kill neither the worker nor the databases')
    .action(async (flags: Flags) => {
      const counts = { equal: 0, stopped: 0, wrong: 0 }
      const seeds = new Set<number>()
      for await (const { seed, route, faults, outcome, detail } of replicate({ ...flags, seeds: listSeeds(flags) })) {
        say(`seed ${seed}, ${route}: ${outcome}, ${detail} (${faults.join(', ') || 'no fault'})`)
        counts[outcome] += 1
        seeds.add(seed)
      }
      say(
        `${seeds.size} seeds: ${counts.equal} equal copies, ${counts.stopped} stopped for a documented cause, ${counts.wrong} wrong`,
      )
      if (counts.wrong > 0 || seeds.size === 0) throw new ToolError('the replication test failed')
    })
}

function* listSeeds({ seed, count, minutes }: Flags): Generator<number> {
  const endMs = performance.now() + (minutes ?? 0) * 60_000
  for (let index = 0; minutes === undefined ? index < count : performance.now() < endMs; index += 1) yield seed + index
}
