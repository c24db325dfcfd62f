import { apacheKafka, ottla, ToolError } from '@ottla/rig'
import { Argument, type Command, Option } from 'commander'
import { EVENTS, type EventName, type Job } from './job.ts'
import { measure, prepareProject } from './projects.ts'
import { runCell } from './run-cell.ts'
import { formatTable, isUnexpected, judge, type Verdict } from './verdicts.ts'
import { jobs } from './years/index.ts'

type Say = (line: string) => void

interface Flags {
  readonly only?: readonly EventName[]
  readonly parallel: number
  readonly kafka?: string
  readonly packed?: true
}

/** These start first, so that the other cells run while they wait. */
const LONGEST: readonly EventName[] = ['long-outage', 'kill']

export function addJobsCommand(program: Command, say: Say): void {
  program
    .command('jobs')
    .description('put the example jobs through the events of a year, while an observer checks results and status')
    .addArgument(new Argument('[job...]', 'only these jobs').choices(jobs.map(({ name }) => name)))
    .addOption(new Option('--only <event...>', 'only these events').choices(EVENTS))
    .option('--parallel <count>', 'number of cells that run at a time', Number, 4)
    .option('--kafka <version>', 'use this version of Apache Kafka as the broker')
    .option('--packed', 'install each project from packed tarballs, instead of using the workspace')
    .action(async (names: string[], flags: Flags) => {
      const chosen = jobs.filter(({ name }) => names.length === 0 || names.includes(name))
      if (!Number.isInteger(flags.parallel) || flags.parallel < 1)
        throw new ToolError('--parallel takes a positive integer')
      if (flags.kafka !== undefined && chosen.some(({ name }) => name === 'cluster'))
        throw new ToolError("the cluster job runs Ottla's own nodes; name other jobs with --kafka")
      const verdicts = [...(await runYears(chosen, flags, say)), ...chosen.map(judgeSize)]
      const sizes = new Map(chosen.map((job) => [job.name, `${measure(job)} of ${job.size.limit} ${job.size.unit}`]))
      for (const line of ['', ...formatTable(verdicts, sizes)]) say(line)
      const unexpected = verdicts.filter(isUnexpected).map(({ job, event }) => `${job} ${event}`)
      if (unexpected.length > 0)
        throw new ToolError(`these cells differ from failing-cells.ts: ${unexpected.join(', ')}`)
    })
}

function judgeSize(job: Job): Verdict {
  const { limit, unit } = job.size
  return judge(job.name, 'size', measure(job) > limit ? `it has more than ${limit} ${unit}` : undefined)
}

async function runYears(chosen: readonly Job[], flags: Flags, say: Say): Promise<Verdict[]> {
  // Each database server and store registers a listener that stops it.
  process.setMaxListeners(process.getMaxListeners() + 2 * flags.parallel)
  const broker = flags.kafka === undefined ? ottla() : await apacheKafka(flags.kafka)
  const projects: { job: Job; project: string }[] = []
  for (const job of chosen) projects.push({ job, project: await prepareProject(job, flags.packed) })
  const events = [...new Set(flags.only ?? [...LONGEST, ...EVENTS])]
  const queue = events.flatMap((event) => projects.map((project) => ({ ...project, event }))).values()
  const verdicts: Verdict[] = []
  const work = async () => {
    for (const { job, project, event } of queue) {
      const cell = job.year[event]
      if (typeof cell === 'string') {
        verdicts.push({ job: job.name, event, outcome: 'n/a', note: cell })
        continue
      }
      const startMs = performance.now()
      const failure = await runCell(`${job.name}-${event}`, cell, project, broker)
      const message = failure?.message.replace(/\s+/g, ' ')
      const verdict = judge(job.name, event, message)
      verdicts.push(verdict)
      const seconds = Math.round((performance.now() - startMs) / 1000)
      say(
        `${job.name} ${event}: ${verdict.outcome} in ${seconds} s${failure ? `: ${message?.slice(0, 700)} (${failure.logFile})` : ''}`,
      )
    }
  }
  await Promise.all(Array.from({ length: flags.parallel }, work))
  return verdicts
}
