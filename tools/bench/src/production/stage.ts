import { compilerColumn, computeCompilerPercent, WARM_COMPILER_PERCENT } from '../jvm-compiler.ts'
import { type CommonOptions, inTurn } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { median } from '../statistics.ts'
import type { ClusterUse } from './cluster-use.ts'
import type { JavaClients } from './java-clients.ts'
import type { SecuredCluster } from './secured-cluster.ts'

export interface ProductionOptions extends CommonOptions {
  readonly seconds: number
  readonly warmUpSeconds: number
  readonly recordBytes: number
  readonly backlogBytes: number
  readonly only?: readonly string[]
}

export const productionColumns: readonly Column[] = [
  { measure: 'perSecond', title: 'per s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 1, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 1, better: 'less' },
  { measure: 'p999Ms', title: 'p99.9 ms', digits: 1, better: 'less' },
  { measure: 'backlogMbPerSecond', title: 'disk MB/s', digits: 0, better: 'more' },
  { measure: 'brokerMicros', title: 'brokers µs', digits: 1, better: 'less' },
  { measure: 'residentMb', title: 'brokers MB', digits: 0, better: 'less' },
  compilerColumn,
]

export interface Stage {
  readonly options: ProductionOptions
  readonly clusters: readonly SecuredCluster[]
  /** Starts the JVM of the clients on first use. */
  readonly javaClients: () => Promise<JavaClients>
  readonly onRound: (round: Round) => void
}

type Run = (cluster: SecuredCluster) => Promise<Measures>

const PARTITIONS = 12
/** A cluster is not warm while a round needs less than this share of the CPU time per operation of all earlier rounds. */
const WARM_CPU_SHARE = 0.95

/** Repeats a round on each cluster until the cluster is warm, or until its time is up. */
export async function warmUp({ clusters, options }: Stage, row: string, run: Run): Promise<void> {
  for (const cluster of clusters) {
    let lowestMicros = Number.POSITIVE_INFINITY
    for (const endMs = performance.now() + options.warmUpSeconds * 1000; performance.now() < endMs;) {
      const { perSecond = 0, brokerMicros = 0, compilerPercent = 0 } = await run(cluster)
      const figures = `${perSecond.toFixed(0)} per s, ${brokerMicros.toFixed(1)} µs, ${compilerPercent.toFixed(0)} JIT %`
      process.stderr.write(`${row}, ${cluster.name}: warming up, ${figures}\n`)
      if (compilerPercent < WARM_COMPILER_PERCENT && brokerMicros > WARM_CPU_SHARE * lowestMicros) break
      lowestMicros = Math.min(lowestMicros, brokerMicros)
    }
  }
}

/** Runs and reports the rounds of one row, and returns the results of each cluster. */
export async function runRounds({ clusters, options, onRound }: Stage, row: string, run: Run): Promise<Measures[][]> {
  const results = new Map(clusters.map((cluster) => [cluster, [] as Measures[]]))
  for (let round = 0; round < options.rounds; round++) {
    for (const cluster of inTurn(clusters, round)) {
      const measures = await run(cluster)
      results.get(cluster)!.push(measures)
      onRound({ row, broker: cluster.name, measures })
    }
  }
  return [...results.values()]
}

/**
 * Measures the highest rate, and then the latency at half of the slower cluster's rate, so that both have the same load.
 * Returns that half. `run` gets a rate of 0 for the highest rate.
 */
export async function runAtFullAndHalfLoad(
  stage: Stage,
  row: string,
  run: (cluster: SecuredCluster, rate: number) => Promise<Measures>,
): Promise<number> {
  await warmUp(stage, row, (cluster) => run(cluster, 0))
  const results = await runRounds(stage, row, (cluster) => run(cluster, 0))
  const rate = Math.ceil(Math.min(...results.map((rounds) => median(rounds.map(({ perSecond }) => perSecond!)))) / 2)
  // Smaller batches take other paths through the clients and the brokers, so the first round is not reported.
  for (const cluster of stage.clusters) await run(cluster, rate)
  await runRounds(stage, `${row}, half load`, (cluster) => run(cluster, rate))
  return rate
}

/** Runs `use` with a new topic, and deletes the topic afterwards. */
export async function withTopic<T>(
  cluster: SecuredCluster,
  replicas: 1 | 3,
  use: (topic: string) => Promise<T>,
): Promise<T> {
  const topic = await cluster.createTopic(PARTITIONS, replicas)
  const result = await use(topic)
  await cluster.deleteTopic(topic)
  return result
}

/** Runs `use` with a filled topic in each cluster, and deletes the topics afterwards. */
export async function withFilledTopics(
  { clusters }: Stage,
  replicas: 1 | 3,
  fill: (cluster: SecuredCluster, topic: string) => Promise<unknown>,
  use: (topics: ReadonlyMap<SecuredCluster, string>) => Promise<unknown>,
): Promise<void> {
  const topics = new Map<SecuredCluster, string>()
  for (const cluster of clusters) {
    topics.set(cluster, await cluster.createTopic(PARTITIONS, replicas))
    await fill(cluster, topics.get(cluster)!)
  }
  await use(topics)
  for (const [cluster, topic] of topics) await cluster.deleteTopic(topic)
}

/** Converts a cluster's resource use to the columns of a round with `count` records or transactions. */
export function toMeasures(
  { cpuSeconds, compilerSeconds, residentMb }: ClusterUse,
  count: number,
  seconds: number,
): Measures {
  return {
    perSecond: count / seconds,
    brokerMicros: (cpuSeconds * 1e6) / count,
    residentMb,
    compilerPercent: computeCompilerPercent(compilerSeconds, cpuSeconds + compilerSeconds),
  }
}
