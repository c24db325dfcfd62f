import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { memoryOf } from '@ottla/rig'
import type { Measures, Round } from '../report.ts'
import type { Engine, EngineSetup } from './engines.ts'
import type { Input } from './input.ts'
import { countAuctions, type Part } from './nexmark.ts'
import { createChecks, type OutputCheck } from './output-check.ts'
import type { Query } from './queries.ts'
import { TimedQuery, type Times, takeTurns } from './turns.ts'

export interface Stage extends EngineSetup {
  readonly client: Client
  readonly input: Input
}

/** The input of the runs that read the same number of bids. Its part 0 is the warm-up. */
interface Backlog {
  readonly runs: string[]
  readonly bidCounts: readonly number[]
  readonly checks: readonly OutputCheck[]
}

/** Flink's JVM stays warm from row to row, so the other engines need this long to compile their code too. */
const WARM_UP_SHARE = 2
/** The SQL server's default. An engine's clock also runs in the others' turns, so it is multiplied by their number. */
const COMMIT_INTERVAL_MS = 2000
/** An engine is suspended while a backlog is written. If it left its group, it would repeat uncommitted results. */
const SESSION_TIMEOUT_MS = 600_000
/** Linux counts CPU time in ticks of 10 ms, and a shorter round has too few of them for a rate. */
const MEASURED_CPU_SECONDS_MIN = 0.1

/** Warms a query up on each engine, and then gives all of them a backlog in each round. */
export async function measureThroughput(
  engines: readonly Engine[],
  query: Query,
  stage: Stage,
  { records, rounds }: { readonly records: number; readonly rounds: number },
  onRound: (round: Round) => void,
): Promise<void> {
  const { client, input } = stage
  const backlogs = new Map<number, Backlog>()
  const entrants = engines.map((engine) => {
    const share = (engine.usesRocksDb ? query.rocksDbShare : undefined) ?? query.share
    const backlog = backlogs.get(share) ?? planBacklog(query, Math.ceil(records * share), rounds)
    backlogs.set(share, backlog)
    const run = createRunName()
    backlog.runs.push(run)
    return { engine, run, ...backlog }
  })
  const write = async (part: Part) => {
    for (const { runs, bidCounts } of backlogs.values()) {
      await input.write(runs, query.sources, part, bidCounts[part]!)
      if (query.usesEventTime) await input.advanceTime(runs, query.sources, part, bidCounts[part]!)
    }
  }
  await input.createTopics(entrants.flatMap(({ run }) => [...query.sources, 'out'].map((name) => `${run}-${name}`)))
  await write(0)
  const intervals = { commitIntervalMs: COMMIT_INTERVAL_MS * engines.length, sessionTimeoutMs: SESSION_TIMEOUT_MS }
  const started = []
  for (const entrant of entrants) {
    const { process: app, stop } = await entrant.engine.start(query, entrant.run, intervals)
    resetPeakMemory(app.pid)
    started.push({ ...entrant, pid: app.pid, stop, timed: new TimedQuery(app, client, `${entrant.run}-out`) })
  }
  await takeTurns(started.map(({ timed, checks }) => timed.turns(checks[0]!)))
  for (let part = 1; part <= rounds; part++) {
    for (const { timed } of started) timed.suspend()
    await write(part)
    const times = await takeTurns(started.map(({ timed, checks }) => timed.turns(checks[part]!)))
    for (const [index, { engine, pid, bidCounts }] of started.entries()) {
      const peakMb = (await memoryOf(pid)).peakBytes / 1e6
      const rates = computeRates(query, bidCounts[part]!, times[index]!)
      onRound({ row: query.name, broker: engine.name, measures: { ...rates, peakMb } })
    }
  }
  for (const { run, stop } of started) {
    await stop()
    await removeRun(stage, run)
  }
}

function planBacklog(query: Query, bidCount: number, rounds: number): Backlog {
  const bidCounts = [WARM_UP_SHARE * bidCount, ...new Array<number>(rounds).fill(bidCount)]
  return { runs: [], bidCounts, checks: createChecks(query, bidCounts) }
}

function computeRates(query: Query, bidCount: number, { cpuSeconds, seconds, busySeconds }: Times): Measures {
  if (cpuSeconds < MEASURED_CPU_SECONDS_MIN) return {}
  const count = bidCount + (query.sources.includes('auctions') ? countAuctions(bidCount) : 0)
  // The last counts wait for the next commit or mini-batch, which says nothing about the engine's speed.
  const perSecond = count / ('groupsOf' in query.results ? busySeconds : seconds)
  return { perSecond, perCpuSecond: count / cpuSeconds, cpuMicros: (1e6 * cpuSeconds) / count }
}

export function createRunName(): string {
  return `bench-${randomUUID().slice(0, 8)}`
}

/** Deletes the topics and the local state of a run. */
export async function removeRun({ client, broker }: Stage, run: string): Promise<void> {
  const names = (await client.admin.topics.list()).map(({ name }) => name).filter((name) => name.includes(run))
  succeeded(await client.admin.topics.delete(names))
  rmSync(join(broker.folder, `${run}-state`), { recursive: true, force: true })
}

/** Makes Linux forget the peak that an earlier query has caused in the same process. */
function resetPeakMemory(pid: number): void {
  if (process.platform === 'linux') writeFileSync(`/proc/${pid}/clear_refs`, '5')
}
