import { ToolError } from '@ottla/rig'
import {
  type Contestant,
  makeTopic,
  measured,
  removeTopic,
  settleDisk,
  type Use,
  warmMemory,
  withContestants,
} from '../contest.ts'
import { runConsumeLoad } from '../load/consume-load.ts'
import { type LoadResult, type ProduceLoad, runProduceLoad } from '../load/produce-load.ts'
import { type BuiltBatch, buildBatches, type Workload, workloads } from '../load/workload.ts'
import { chooseRows, inTurn, type ThroughputOptions } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { benchLibrdkafka } from './librdkafka.ts'

export const throughputColumns: readonly Column[] = [
  { measure: 'recordsPerSecond', title: 'records/s', digits: 0, better: 'more' },
  { measure: 'mbPerSecond', title: 'MB/s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'p999Ms', title: 'p99.9 ms', digits: 2, better: 'less' },
  { measure: 'cpuSeconds', title: 'CPU s', digits: 2, better: 'less' },
  { measure: 'cpuSecondsPerGb', title: 'CPU s/GB', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

/** The columns that reveal a regression. */
export const duelColumns: readonly Column[] = throughputColumns.filter(({ measure }) =>
  ['mbPerSecond', 'p99Ms', 'cpuSecondsPerGb', 'residentMb'].includes(measure),
)

type OnRound = (round: Round) => void

const distinctBatches = 8

/** Measures maximum produce throughput with prebuilt batches. */
export async function benchProduce(options: ThroughputOptions, onRound: OnRound): Promise<void> {
  await withContestants(options, async (contestants) => {
    for (const workload of chosen(options)) {
      await produceRounds(contestants, options, workload, onRound)
      if (isForLibrdkafka(options, workload)) await benchLibrdkafka('in', contestants, options, workload, onRound)
    }
  })
}

/** Measures maximum fetch throughput from the page cache. */
export async function benchConsume(options: ThroughputOptions, onRound: OnRound): Promise<void> {
  await withContestants(options, async (contestants) => {
    for (const workload of chosen(options).filter(isForReaders)) {
      await consumeRounds(contestants, options, workload, onRound)
      if (isForLibrdkafka(options, workload)) await benchLibrdkafka('out', contestants, options, workload, onRound)
    }
  })
}

/** Compares produce and fetch throughput with a peer: another Ottla build or Apache Kafka. */
export async function benchDuel(options: ThroughputOptions, onRound: OnRound): Promise<void> {
  if (options.peer === undefined) throw new ToolError('a duel takes two: --peer kafka, or --peer PATH of another build')
  await withContestants(options, async (contestants) => {
    for (const workload of chosen(options)) {
      await produceRounds(contestants, options, workload, onRound)
      if (isForReaders(workload)) await consumeRounds(contestants, options, workload, onRound)
    }
  })
}

async function produceRounds(
  contestants: readonly Contestant[],
  given: ThroughputOptions,
  workload: Workload,
  onRound: OnRound,
): Promise<void> {
  const options = { ...given, partitions: workload.partitions ?? given.partitions }
  const batches = await buildBatches(workload, options.batchBytes, distinctBatches)
  for (const contestant of contestants) await fill(contestant, options, workload, batches, warmUpBytes(options))
  for (let round = 0; round < options.rounds; round++) {
    for (const contestant of inTurn(contestants, round)) {
      const { result, use } = await fill(contestant, options, workload, batches, options.bytes)
      onRound({ row: `in: ${workload.name}`, broker: contestant.name, measures: measuresOf(result, use) })
    }
  }
}

async function consumeRounds(
  contestants: readonly Contestant[],
  given: ThroughputOptions,
  workload: Workload,
  onRound: OnRound,
): Promise<void> {
  const options = { ...given, partitions: workload.partitions ?? given.partitions }
  const batches = await buildBatches(workload, options.batchBytes, distinctBatches)
  const topics = new Map<Contestant, string>()
  for (const contestant of contestants) {
    const topic = await makeTopic(contestant, options.partitions)
    topics.set(contestant, topic)
    await runProduceLoad(contestant.target, produceLoadOf(options, workload, batches, topic, options.bytes))
    await drain(contestant, options, topic, workload)
  }
  await settleDisk()
  for (let round = 0; round < options.rounds; round++) {
    for (const contestant of inTurn(contestants, round)) {
      const work = () => drain(contestant, options, topics.get(contestant)!, workload)
      const { result, use } = await measured(contestant, work)
      onRound({ row: `out: ${workload.name}`, broker: contestant.name, measures: measuresOf(result, use) })
    }
  }
  for (const [contestant, topic] of topics) await removeTopic(contestant, topic)
}

/** Whether to benchmark consuming for this workload. Idempotence does not affect reads. */
function isForReaders({ isIdempotent }: Workload): boolean {
  return isIdempotent === undefined
}

/** Produces to a temporary topic and then deletes it. */
async function fill(
  contestant: Contestant,
  options: ThroughputOptions,
  workload: Workload,
  batches: readonly BuiltBatch[],
  bytes: number,
): Promise<{ result: LoadResult; use: Use }> {
  const topic = await makeTopic(contestant, options.partitions)
  await settleDisk()
  const load = produceLoadOf(options, workload, batches, topic, bytes)
  warmMemory(bytes)
  const outcome = await measured(contestant, () => runProduceLoad(contestant.target, load))
  await removeTopic(contestant, topic)
  return outcome
}

/** Reads a topic from beginning to end. */
export async function drain(
  { target, client }: Contestant,
  options: ThroughputOptions,
  topic: string,
  workload: Workload,
): Promise<LoadResult> {
  const partitions = Array.from({ length: options.partitions }, (_, partition) => partition)
  const ends = await Promise.all(partitions.map((partition) => client.admin.partitions.bounds({ topic, partition })))
  return runConsumeLoad(target, {
    topic,
    partitions: options.partitions,
    connections: options.connections,
    endOffsets: ends.map(({ latest }) => latest),
    recordBytes: workload.recordBytes,
    partitionBytesMax: 1024 * 1024,
    passes: options.passes,
  })
}

export function produceLoadOf(
  options: ThroughputOptions,
  { isIdempotent }: Workload,
  batches: readonly BuiltBatch[],
  topic: string,
  bytes: number,
): ProduceLoad {
  const { partitions, connections, inFlight, acks } = options
  return { topic, partitions, batches, connections, inFlight, acks, bytes, isIdempotent: isIdempotent === true }
}

/** Selects workloads by name. An exact match takes precedence over substring matches. */
function chosen(options: ThroughputOptions): readonly Workload[] {
  const isWhole = (part: string) => workloads.some(({ name }) => name === part)
  return chooseRows(workloads, options, (name, part) => (isWhole(part) ? name === part : name.includes(part)))
}

/**
 * Whether to run the workload with librdkafka. Compressed workloads are skipped, because compression mostly uses the
 * client's CPU.
 */
function isForLibrdkafka(
  { librdkafka, tls }: ThroughputOptions,
  { compression, batchBytes, isIdempotent }: Workload,
): boolean {
  return librdkafka && !tls && compression === 'none' && batchBytes === undefined && isIdempotent === undefined
}

/** Returns a warm-up size that is enough for JIT compilation, but no larger than the measurement. */
function warmUpBytes({ bytes }: ThroughputOptions): number {
  return Math.min(bytes, 500e6)
}

function measuresOf(
  { seconds, records, valueBytes, latencies }: LoadResult,
  { cpuSeconds, residentMb }: Use,
): Measures {
  return {
    recordsPerSecond: records / seconds,
    mbPerSecond: valueBytes / 1e6 / seconds,
    ...latencies.summary(),
    cpuSeconds,
    cpuSecondsPerGb: cpuSeconds === undefined ? undefined : cpuSeconds / (valueBytes / 1e9),
    residentMb,
  }
}
