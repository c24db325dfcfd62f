import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { adopt, ToolError } from '@ottla/rig'
import { buildFranz, type FranzResult, formatFlags } from '../franz.ts'
import type { Measures } from '../report.ts'
import { measureCluster, untilIdle } from './cluster-use.ts'
import { measureJavaLoad } from './java-rows.ts'
import type { SecuredCluster } from './secured-cluster.ts'
import { runRounds, type Stage, toMeasures, warmUp } from './stage.ts'

const LOW_RATE = 250
const WARM_UP_RATE = 5_000
const HIGH_RATE = 20_000
const LOAD = { clients: 8, groups: 2, acks: 'all', batchBytes: 16 * 1024 }

type TopicOf = (cluster: SecuredCluster) => string

/** Sends the same keyed records to more and more partitions with three replicas, so that batches are small. */
export async function benchPartitions(stage: Stage): Promise<void> {
  await withTopics(stage, 100, async (topicOf) => {
    await warmUp(stage, 'partitions', (cluster) => measure(stage, cluster, topicOf(cluster), WARM_UP_RATE))
    await withTopics(stage, 12, (small) => runRow(stage, small, 12, LOW_RATE))
    for (const rate of [LOW_RATE, HIGH_RATE]) await runRow(stage, topicOf, 100, rate)
  })
  await withTopics(stage, 1_000, async (topicOf) => {
    await runRow(stage, topicOf, 1_000, LOW_RATE)
    const load = { seconds: stage.options.seconds, rate: LOW_RATE }
    const runJava = (cluster: SecuredCluster) =>
      measureJavaLoad(stage, cluster, 'stream', { ...load, topic: topicOf(cluster) })
    // The first round warms up the clients' JVM.
    for (const cluster of stage.clusters) await runJava(cluster)
    await runRounds(stage, `${nameRow(1_000, LOW_RATE)}, Java's clients`, runJava)
  })
}

/** A part of its own, because creating its logs takes minutes. */
export function benchManyPartitions(stage: Stage): Promise<void> {
  return withTopics(stage, 10_000, (topicOf) => runRow(stage, topicOf, 10_000, LOW_RATE))
}

function nameRow(partitions: number, rate: number): string {
  return `${partitions.toLocaleString('en-US')} partitions, ${rate.toLocaleString('en-US')} records/s`
}

async function runRow(stage: Stage, topicOf: TopicOf, partitions: number, rate: number): Promise<void> {
  await runRounds(stage, nameRow(partitions, rate), (cluster) => measure(stage, cluster, topicOf(cluster), rate))
}

async function withTopics(
  { clusters }: Stage,
  partitions: number,
  use: (topicOf: TopicOf) => Promise<void>,
): Promise<void> {
  const topics = new Map<SecuredCluster, string>()
  for (const cluster of clusters) topics.set(cluster, await cluster.createTopic(partitions, 3))
  await use((cluster) => topics.get(cluster)!)
  for (const [cluster, topic] of topics) await cluster.deleteTopic(topic)
}

async function measure(
  { options, clusters }: Stage,
  { nodes }: SecuredCluster,
  topic: string,
  rate: number,
): Promise<Measures> {
  await untilIdle(clusters.flatMap((cluster) => cluster.nodes))
  const flags = {
    ...LOAD,
    bootstrap: nodes[0]!.bootstrap,
    topic,
    rate,
    seconds: options.seconds,
    recordBytes: options.recordBytes,
  }
  const child = spawn(await buildFranz(), ['steady', ...formatFlags(flags)], { stdio: ['ignore', 'pipe', 'inherit'] })
  adopt(child)
  const closed = once(child, 'close')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const readLine = async () => {
    const { done, value } = await lines.next()
    if (done) throw new ToolError('franz-go failed to run steady')
    return value
  }
  await readLine()
  const use = await measureCluster(nodes, async () => void (await readLine()))
  const { records, seconds, p50Ms, p99Ms, p999Ms }: FranzResult = JSON.parse(await readLine())
  await closed
  return { ...toMeasures(use, records, seconds), p50Ms, p99Ms, p999Ms }
}
