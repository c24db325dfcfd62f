import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'
import { type AppProcess, cpuSecondsOf, lastLines, memoryOf } from '@ottla/rig'
import type { Measures } from '../report.ts'
import type { Engine, EngineSetup } from './engines.ts'
import { type Input, listPartitions, PARTITION_COUNT } from './input.ts'
import { countAuctions, type Part } from './nexmark.ts'
import { createChecks, type OutputCheck } from './output-check.ts'
import type { Query } from './queries.ts'

export interface Stage extends EngineSetup {
  readonly client: Client
  readonly input: Input
}

/** A query with the number of bids and the expected results of each part of its input. */
export interface Work {
  readonly query: Query
  readonly bidCounts: readonly [warmUp: number, measured: number]
  readonly checks: readonly OutputCheck[]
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
/** The output is read only after this many idle samples, so that the check takes no CPU time from the engine. */
const IDLE_SAMPLE_COUNT = 3
const SILENCE_MS_MAX = 60_000

export function prepareWork(query: Query, records: number): Work {
  const bidCounts = [Math.ceil(records * query.share * WARM_UP_SHARE), Math.ceil(records * query.share)] as const
  return { query, bidCounts, checks: createChecks(query, bidCounts) }
}

/**
 * Runs a query over the warm-up input, and then measures it over a backlog. The engine's process is suspended while the
 * backlog is written, so the measurement covers exactly those records and does not compete with the producer.
 */
export async function measureThroughput(engine: Engine, work: Work, stage: Stage): Promise<Measures> {
  const { query, bidCounts, checks } = work
  const { client, input } = stage
  const run = createRunName()
  const write = async (part: Part) => {
    await input.write(run, query.sources, part, bidCounts[part])
    if (query.usesEventTime) await input.advanceTime(run, query.sources, part, bidCounts[part])
  }
  await input.createTopics([...query.sources, 'out'].map((name) => `${run}-${name}`))
  await write(0)
  const running = await engine.start(query, run)
  const app = running.process
  resetPeakMemory(app.pid)
  const warmUp = await watchOutput(app, client, `${run}-out`, checks[0]!)

  process.kill(app.pid, 'SIGSTOP')
  await write(1)
  process.kill(app.pid, 'SIGCONT')
  const { samples } = await watchOutput(app, client, `${run}-out`, checks[1]!, warmUp.ends)
  const peakMb = (await memoryOf(app.pid)).peakBytes / 1e6
  await running.stop()
  await removeRun(stage, run)

  const count = bidCounts[1] + (query.sources.includes('auctions') ? countAuctions(bidCounts[1]) : 0)
  const cpuSeconds = samples.at(-1)!.cpuSeconds - samples[0]!.cpuSeconds
  // The last counts wait for the next commit or mini-batch, which says nothing about the engine's speed.
  const seconds = sumSeconds(samples, 'groupsOf' in query.results)
  return { perSecond: count / seconds, perCpuSecond: count / cpuSeconds, cpuMicros: (1e6 * cpuSeconds) / count, peakMb }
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
