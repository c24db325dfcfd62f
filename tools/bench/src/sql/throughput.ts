import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { memoryOf } from '@ottla/rig'
import type { Measures, Round } from '../report.ts'
import type { Engine, EngineSetup } from './engines.ts'
import type { Input } from './input.ts'
import { countAuctions, type Part } from './nexmark.ts'
import { createChecks } from './output-check.ts'
import type { Query } from './queries.ts'
import { TimedQuery, type Times, takeTurns } from './turns.ts'

export interface Stage extends EngineSetup {
  readonly client: Client
  readonly input: Input
}

/** Flink's JVM stays warm from row to row, so the other engines need this long to compile their code too. */
const WARM_UP_SHARE = 2
/** The SQL server's default. An engine's clock also runs in the others' turns, so it is multiplied by their number. */
const COMMIT_INTERVAL_MS = 2000
/** An engine is suspended while a backlog is written. If it left its group, it would repeat uncommitted results. */
const SESSION_TIMEOUT_MS = 600_000
/** Linux counts CPU time in ticks of 10 ms, and a shorter round has too few of them for a rate. */
const MEASURED_CPU_SECONDS_MIN = 0.1

/** Warms a query up on each engine, and then gives all of them the same backlog in each round. */
export async function measureThroughput(
  engines: readonly Engine[],
  query: Query,
  stage: Stage,
  { records, rounds }: { readonly records: number; readonly rounds: number },
  onRound: (round: Round) => void,
): Promise<void> {
  const { client, input } = stage
  const bidCount = Math.ceil(records * query.share)
  const bidCounts = [WARM_UP_SHARE * bidCount, ...new Array<number>(rounds).fill(bidCount)]
  const checks = createChecks(query, bidCounts)
  const runs = engines.map(createRunName)
  const write = async (part: Part) => {
    await input.write(runs, query.sources, part, bidCounts[part]!)
    if (query.usesEventTime) await input.advanceTime(runs, query.sources, part, bidCounts[part]!)
  }
  await input.createTopics(runs.flatMap((run) => [...query.sources, 'out'].map((name) => `${run}-${name}`)))
  await write(0)
  const intervals = { commitIntervalMs: COMMIT_INTERVAL_MS * engines.length, sessionTimeoutMs: SESSION_TIMEOUT_MS }
  const started = []
  for (const [index, engine] of engines.entries()) {
    const run = runs[index]!
    const { process: app, stop } = await engine.start(query, run, intervals)
    resetPeakMemory(app.pid)
    started.push({ name: engine.name, run, pid: app.pid, stop, timed: new TimedQuery(app, client, `${run}-out`) })
  }
  await takeTurns(started.map(({ timed }) => timed.turns(checks[0]!)))
  for (let part = 1; part <= rounds; part++) {
    for (const { timed } of started) timed.suspend()
    await write(part)
    const times = await takeTurns(started.map(({ timed }) => timed.turns(checks[part]!)))
    for (const [index, { name, pid }] of started.entries()) {
      const peakMb = (await memoryOf(pid)).peakBytes / 1e6
      onRound({ row: query.name, broker: name, measures: { ...computeRates(query, bidCount, times[index]!), peakMb } })
    }
  }
  for (const { run, stop } of started) {
    await stop()
    await removeRun(stage, run)
  }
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
