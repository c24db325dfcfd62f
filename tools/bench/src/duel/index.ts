import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { succeeded } from '@ottla/client'
import { memoryOf, ToolError } from '@ottla/rig'
import { type Contestant, makeTopic, measured, settleDisk, warmMemory, withContestants } from '../contest.ts'
import { buildFranz, type FranzFlags, runFranz } from '../franz.ts'
import { compilerColumn, computeCompilerPercent, readCompilerSeconds, WARM_COMPILER_PERCENT } from '../jvm-compiler.ts'
import { workloads } from '../load/workload.ts'
import { brokersOf, inTurn, settingsOf, type ThroughputOptions } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { describeCongestionControl, KERNEL_TUNED_BUFFERS } from '../same-network.ts'
import { type DuelRow, duelRows, findRows } from './rows.ts'

export interface DuelOptions extends ThroughputOptions {
  readonly replay?: true
  /** A factor for the number of records in every row. */
  readonly scale: number
  /** The largest number of unmeasured runs before the rounds of a row. */
  readonly warmUps: number
  /** The least time for those runs, for each broker. */
  readonly warmUpSeconds: number
  readonly floor: boolean
}

export const clientDuelColumns: readonly Column[] = [
  { measure: 'recordsPerSecond', title: 'records/s', digits: 0, better: 'more' },
  { measure: 'cpuMs', title: 'broker CPU ms', digits: 0, better: 'less' },
  { measure: 'ofFloor', title: 'times the floor', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'peakMb', title: 'peak MB', digits: 0, better: 'less' },
  compilerColumn,
]

const MEMORY_FOLDER = '/dev/shm'
const PROMPT_DELETION = { 'log.segment.delete.delay.ms': '100', 'log.initial.task.delay.ms': '100' }
const DELETION_TIMEOUT_MS = 60_000

/** A broker counts as warm when a run needs at least this share of the CPU time of the run before it. */
const WARM_SHARE = 0.9
/** A JVM that is still compiling gets up to this many times the warm-up's least time. */
const COMPILING_FACTOR_MAX = 5

/** Whether `--only` selects workloads of replayed batches. Rejects a name that selects nothing. */
export function selectsReplayedBatches(only: readonly string[]): boolean {
  const others = only.filter((name) => findRows([name]).length === 0)
  if (others.length === 0) return false
  if (others.length === only.length && workloads.some(({ name }) => only.some((part) => name.includes(part))))
    return true
  const names = new Set([...duelRows.map(({ name }) => name), ...duelRows.map(({ group }) => `all-${group}`)])
  throw new ToolError(`no row is named ${others.join(' or ')}; choose from ${[...names].join(', ')}`)
}

/** Downloads and compiles everything that the duel needs. */
export async function prepareDuel(options: DuelOptions): Promise<void> {
  if (options.peer === undefined) throw new ToolError('a duel takes two: --peer kafka, or --peer PATH of another build')
  await buildFranz()
  await brokersOf(options)
}

/** Compares two brokers under the load of a real client, franz-go. */
export async function benchClientDuel(options: DuelOptions, onRound: (round: Round) => void): Promise<void> {
  const isExternal = options.bootstrap !== undefined
  const chosen = options.only === undefined ? duelRows : findRows(options.only)
  const rows = chosen.filter(({ usesTls }) => !(usesTls && isExternal))
  const parent = options.folder ?? (existsSync(MEMORY_FOLDER) ? MEMORY_FOLDER : tmpdir())
  const folder = mkdtempSync(join(parent, 'ottla-duel-'))
  // An interrupted run must not leave gigabytes in memory. The retries cover brokers that are still writing.
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))
  const settings = { ...KERNEL_TUNED_BUFFERS, ...PROMPT_DELETION, ...settingsOf(options) }
  const buffers = Object.keys(KERNEL_TUNED_BUFFERS).map((name) => `${name}=${settings[name as keyof typeof settings]}`)
  process.stderr.write(
    `Data: ${parent}. Congestion control: ${describeCongestionControl()}.\n` +
      `Socket buffers of the started brokers: ${buffers.join(', ')} (with -1 the kernel tunes them).\n` +
      (rows.length < chosen.length ? 'The TLS rows are skipped, because --bootstrap names no TLS listener.\n' : ''),
  )
  await withContestants(
    { ...options, folder, ...(rows.some(({ usesTls }) => usesTls) && { tls: true }) },
    async (contestants) => {
      for (const row of rows)
        await runRow(contestants, { ...row, records: Math.ceil(row.records * options.scale) }, options, onRound)
    },
    settings,
  )
}

async function runRow(
  contestants: readonly Contestant[],
  row: DuelRow,
  options: DuelOptions,
  onRound: (round: Round) => void,
): Promise<void> {
  // A consumer reads the same topic in every round. A producer gets a new topic each time.
  const filledTopics = new Map<Contestant, string>()
  for (const contestant of row.command === 'consume' ? contestants : []) {
    const topic = await makeTopic(contestant, row.partitions ?? 1)
    await runFranz('produce', flagsOf(contestant, row, topic))
    filledTopics.set(contestant, topic)
  }
  let storedBytes = 0
  const run = async (contestant: Contestant): Promise<Measures> => {
    const topic = filledTopics.get(contestant) ?? (await makeTopic(contestant, row.partitions ?? 1))
    const measures = await measureRun(contestant, row, topic)
    storedBytes ||= measureLogs(contestant, topic)
    if (!filledTopics.has(contestant)) await removeWithFiles(contestant, topic)
    return measures
  }
  for (const contestant of contestants) await warmUp(() => run(contestant), options)
  for (let round = 0; round < options.rounds; round++) {
    const runs = new Map<string, Measures>()
    for (const contestant of inTurn(contestants, round)) runs.set(contestant.name, await run(contestant))
    const floorMs = options.floor ? await measureFloor(contestants.at(-1)!, row, storedBytes) : undefined
    for (const [broker, measures] of runs)
      onRound({
        row: row.name,
        broker,
        measures: { ...measures, ofFloor: floorMs && measures.cpuMs && measures.cpuMs / floorMs },
      })
  }
  for (const [contestant, topic] of filledTopics) await removeWithFiles(contestant, topic)
}

/**
 * Repeats a run until its CPU time stops falling, and until a JVM's compilers are nearly idle. The first does not imply
 * the second, because a JVM compiles at a steady cost for many short runs.
 */
async function warmUp(run: () => Promise<Measures>, { warmUps, warmUpSeconds }: DuelOptions): Promise<void> {
  const startMs = performance.now()
  let previousMs = Number.POSITIVE_INFINITY
  for (let count = 0; count < warmUps; count++) {
    const { cpuMs = 0, compilerPercent = 0 } = await run()
    const leastMs = 1000 * warmUpSeconds * (compilerPercent < WARM_COMPILER_PERCENT ? 1 : COMPILING_FACTOR_MAX)
    if (cpuMs >= previousMs * WARM_SHARE && performance.now() >= startMs + leastMs) return
    previousMs = cpuMs
  }
}

async function measureRun(contestant: Contestant, row: DuelRow, topic: string): Promise<Measures> {
  const { pid, folder } = contestant
  if (!folder?.startsWith(MEMORY_FOLDER)) await settleDisk()
  // The client takes some of the freed pages too.
  if (row.command === 'produce') warmMemory(2 * row.records * Number(row.flags?.recordBytes ?? 1_000))
  // Writing 5 resets the peak of the process's resident memory, so that each run reports its own.
  if (pid !== undefined && process.platform === 'linux') writeFileSync(`/proc/${pid}/clear_refs`, '5')
  const compilerBefore = pid === undefined ? 0 : readCompilerSeconds(pid)
  const { result, use } = await measured(contestant, () => runFranz(row.command, flagsOf(contestant, row, topic)))
  const cpuSeconds = result.brokerCpuSeconds ?? use.cpuSeconds
  const compilerSeconds = pid === undefined ? 0 : readCompilerSeconds(pid) - compilerBefore
  const compilerPercent = use.cpuSeconds && computeCompilerPercent(compilerSeconds, use.cpuSeconds)
  return {
    // The latency row sends at a fixed rate.
    recordsPerSecond: row.command === 'latency' ? undefined : result.records / result.seconds,
    // The driver times a shorter span than this function does, so the compilers' time is left out as a share.
    cpuMs: cpuSeconds === undefined ? undefined : 1000 * cpuSeconds * (1 - (compilerPercent ?? 0) / 100),
    compilerPercent,
    p99Ms: result.p99Ms,
    peakMb: pid === undefined ? undefined : (await memoryOf(pid)).peakBytes / 1024 / 1024,
  }
}

/** Returns the CPU time of a minimal server that only moves the same bytes between its sockets and a file. */
async function measureFloor(contestant: Contestant, row: DuelRow, storedBytes: number): Promise<number | undefined> {
  warmMemory(storedBytes)
  const flags = { ...flagsOf(contestant, row, ''), like: row.command, folder: contestant.folder, storedBytes }
  const { brokerCpuSeconds } = await runFranz('floor', flags)
  return brokerCpuSeconds && brokerCpuSeconds * 1000
}

function measureLogs({ folder }: Contestant, topic: string): number {
  const list = (path: string, isWanted: (name: string) => boolean) =>
    readdirSync(path)
      .filter(isWanted)
      .map((name) => join(path, name))
  return (folder === undefined ? [] : list(join(folder, 'data'), (name) => name.startsWith(topic)))
    .flatMap((partition) => list(partition, (name) => name.endsWith('.log')))
    .reduce((sum, file) => sum + statSync(file).size, 0)
}

function flagsOf({ target, plainTarget = target, pid }: Contestant, row: DuelRow, topic: string): FranzFlags {
  const { bootstrap, authority }: { bootstrap: string; authority?: string } = row.usesTls ? target : plainTarget
  return { bootstrap, authority, topic, records: row.records, brokerPid: pid, ...row.flags }
}

/** Deletes a topic and waits until its files are gone, so that their deletion is not part of the next run. */
async function removeWithFiles({ client, folder, name }: Contestant, topic: string): Promise<void> {
  succeeded(await client.admin.topics.delete([topic]))
  const deadline = performance.now() + DELETION_TIMEOUT_MS
  while (folder !== undefined && readdirSync(join(folder, 'data')).some((entry) => entry.startsWith(topic))) {
    if (performance.now() > deadline) throw new Error(`${name} did not remove the files of ${topic} within a minute`)
    await delay(20)
  }
}
