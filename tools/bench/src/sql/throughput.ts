import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'
import { type AppProcess, cpuSecondsOf, lastLines, memoryOf } from '@ottla/rig'
import { inTurn } from '../options.ts'
import type { Measures, Round } from '../report.ts'
import type { Engine, EngineSetup, RunningQuery } from './engines.ts'
import { type Input, listPartitions, PARTITION_COUNT } from './input.ts'
import { countAuctions, type Part } from './nexmark.ts'
import { createChecks, type OutputCheck } from './output-check.ts'
import type { Query } from './queries.ts'

export interface Stage extends EngineSetup {
  readonly client: Client
  readonly input: Input
}

/** A running query, whose output has been checked up to `ends`. */
interface Contestant extends RunningQuery {
  readonly name: string
  readonly run: string
  ends: readonly number[]
}

interface Sample {
  readonly timeMs: number
  readonly cpuSeconds: number
  /** The sum of the output topic's end offsets. */
  readonly outputCount: number
}

/** Flink's JVM stays warm from row to row, so the other engines need this long to compile their code too. */
const WARM_UP_SHARE = 2
const SAMPLE_MS = 40
/** An engine is idle in a sample if it has used at most one tick of the 10 ms in which Linux counts CPU time. */
const IDLE_CPU_SECONDS = 0.015
/** A shorter round has too few of these ticks for a rate. */
const MEASURED_CPU_SECONDS_MIN = 0.1
/** The output is read only after this many idle samples, so that the check takes no CPU time from the engine. */
const IDLE_SAMPLE_COUNT = 3
const SILENCE_MS_MAX = 60_000

/**
 * Warms a query up on each engine, and then lets the engines take turns with one backlog for each round. They keep running
 * between rounds, so the measurements of a round are seconds apart, and changes in the machine's speed affect them alike.
 */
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
  const write = async (run: string, part: Part) => {
    await input.write(run, query.sources, part, bidCounts[part]!)
    if (query.usesEventTime) await input.advanceTime(run, query.sources, part, bidCounts[part]!)
  }
  const contestants: Contestant[] = []
  for (const engine of engines) {
    const run = createRunName()
    await input.createTopics([...query.sources, 'out'].map((name) => `${run}-${name}`))
    await write(run, 0)
    const running = await engine.start(query, run)
    resetPeakMemory(running.process.pid)
    const { ends } = await watchOutput(running.process, client, `${run}-out`, checks[0]!)
    contestants.push({ ...running, name: engine.name, run, ends })
  }
  for (let part = 1; part <= rounds; part++) {
    for (const contestant of inTurn(contestants, part - 1)) {
      const { name, run, process: app } = contestant
      // The engine is suspended, so that the measurement covers exactly this backlog and does not compete with its producer.
      process.kill(app.pid, 'SIGSTOP')
      await write(run, part)
      process.kill(app.pid, 'SIGCONT')
      const { samples, ends } = await watchOutput(app, client, `${run}-out`, checks[part]!, contestant.ends)
      contestant.ends = ends
      const peakMb = (await memoryOf(app.pid)).peakBytes / 1e6
      onRound({ row: query.name, broker: name, measures: { ...computeRates(query, bidCount, samples), peakMb } })
    }
  }
  for (const { run, stop } of contestants) {
    await stop()
    await removeRun(stage, run)
  }
}

function computeRates(query: Query, bidCount: number, samples: readonly Sample[]): Measures {
  const count = bidCount + (query.sources.includes('auctions') ? countAuctions(bidCount) : 0)
  const cpuSeconds = samples.at(-1)!.cpuSeconds - samples[0]!.cpuSeconds
  // The last counts wait for the next commit or mini-batch, which says nothing about the engine's speed.
  const seconds = sumSeconds(samples, 'groupsOf' in query.results)
  if (cpuSeconds < MEASURED_CPU_SECONDS_MIN) return {}
  return { perSecond: count / seconds, perCpuSecond: count / cpuSeconds, cpuMicros: (1e6 * cpuSeconds) / count }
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

/** Waits until the output is complete. Returns its end offsets, and the samples up to the arrival of its last record. */
async function watchOutput(
  app: AppProcess,
  client: Client,
  topic: string,
  check: OutputCheck,
  starts: readonly number[] = new Array(PARTITION_COUNT).fill(0),
): Promise<{ samples: Sample[]; ends: number[] }> {
  const samples = [{ timeMs: performance.now(), cpuSeconds: await cpuSecondsOf(app.pid), outputCount: sum(starts) }]
  let [lastGrowth, lastChecked, idleCount] = [0, -1, 0]
  let missing: string | undefined
  for (;;) {
    await delay(SAMPLE_MS)
    app.requireAlive()
    const ends = await client.admin.partitions.offsetsAt(listPartitions(topic), 'latest')
    const sample = { timeMs: performance.now(), cpuSeconds: await cpuSecondsOf(app.pid), outputCount: sum(ends) }
    const previous = samples.at(-1)!
    const hasGrown = sample.outputCount > previous.outputCount
    if (hasGrown) lastGrowth = samples.length
    samples.push(sample)
    idleCount = !hasGrown && isIdle(previous, sample) ? idleCount + 1 : 0
    const isOverdue = sample.timeMs - samples[lastGrowth]!.timeMs > SILENCE_MS_MAX
    if (lastChecked < lastGrowth && (idleCount >= IDLE_SAMPLE_COUNT || isOverdue)) {
      lastChecked = lastGrowth
      missing = await check({ client, topic, starts, ends }).catch((cause: Error) => {
        throw new Error(`${app.name} wrote a wrong result: ${cause.message}`, { cause })
      })
      if (missing === undefined) return { samples: samples.slice(0, lastGrowth + 1), ends }
    }
    if (isOverdue) throw new Error(`${app.name} has stopped writing, but ${missing}:\n${lastLines(app.output, 30)}`)
  }
}

function sumSeconds(samples: readonly Sample[], skipsIdleTime: boolean): number {
  const durationsMs = samples.slice(1).map((sample, index) => {
    const previous = samples[index]!
    const isWaiting = isIdle(previous, sample) && sample.outputCount === previous.outputCount
    return skipsIdleTime && isWaiting ? 0 : sample.timeMs - previous.timeMs
  })
  return sum(durationsMs) / 1000
}

function isIdle(previous: Sample, sample: Sample): boolean {
  return sample.cpuSeconds - previous.cpuSeconds < IDLE_CPU_SECONDS
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** Makes Linux forget the peak that an earlier query has caused in the same process. */
function resetPeakMemory(pid: number): void {
  if (process.platform === 'linux') writeFileSync(`/proc/${pid}/clear_refs`, '5')
}
