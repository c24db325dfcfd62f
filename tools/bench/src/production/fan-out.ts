import { ToolError } from '@ottla/rig'
import { type FranzFlags, type FranzResult, runFranz } from '../franz.ts'
import type { Measures } from '../report.ts'
import { measureCluster, untilIdle } from './cluster-use.ts'
import { countDiskReadBytes, evictTopic } from './page-cache.ts'
import type { SecuredCluster } from './secured-cluster.ts'
import { runAtFullAndHalfLoad, runRounds, type Stage, toMeasures, withFilledTopics, withTopic } from './stage.ts'

const GROUPS = 10
const BATCH_BYTES = 64 * 1024

/**
 * One producer and ten consumer groups use the partitions of one broker, without TLS, so that both brokers can use
 * sendfile. The client is franz-go, because ten Java consumers would need twice as much CPU time as the broker.
 */
export async function benchFanOut(stage: Stage): Promise<void> {
  const { seconds, backlogBytes, recordBytes } = stage.options
  const rate = await runAtFullAndHalfLoad(stage, 'ten groups', (cluster, rate) =>
    measure(stage, cluster, { seconds, rate }),
  )
  const records = Math.ceil(backlogBytes / recordBytes)
  const fill = (cluster: SecuredCluster, topic: string) => runTail(stage, cluster, { topic, records, rate: 0 })
  await withFilledTopics(stage, 1, fill, (backlogs) =>
    runRounds(stage, 'ten groups, half load, one more from disk', async (cluster) => {
      const [backlog, node] = [backlogs.get(cluster)!, cluster.nodes[0]!]
      evictTopic(node, backlog)
      const readBefore = countDiskReadBytes(node)
      const measures = await measure(stage, cluster, { rate, backlog, records })
      // The end of the backlog may be in Ottla's tail cache.
      if (countDiskReadBytes(node) - readBefore < 0.8 * backlogBytes) {
        throw new ToolError(
          `${cluster.name} read the backlog from memory; use a --folder on a disk, or more --backlog-bytes`,
        )
      }
      // A broker that serves the backlog sooner gets fewer new records meanwhile, so divide by all records that it sent.
      const sentAtTail = measures.produced! * GROUPS
      return { ...measures, brokerMicros: (measures.brokerMicros! * sentAtTail) / (sentAtTail + records) }
    }),
  )
}

async function measure(stage: Stage, cluster: SecuredCluster, flags: FranzFlags): Promise<Measures> {
  return withTopic(cluster, 1, async (topic) => {
    await untilIdle(stage.clusters.flatMap(({ nodes }) => nodes))
    let result!: FranzResult
    const use = await measureCluster(cluster.nodes, async () => {
      result = await runTail(stage, cluster, { topic, groups: GROUPS, ...flags })
    })
    const { records, seconds, backlogSeconds, p50Ms, p99Ms, p999Ms } = result
    const backlogMbPerSecond = backlogSeconds && stage.options.backlogBytes / 1e6 / backlogSeconds
    return { ...toMeasures(use, records, seconds), produced: records, p50Ms, p99Ms, p999Ms, backlogMbPerSecond }
  })
}

function runTail({ options }: Stage, { nodes }: SecuredCluster, flags: FranzFlags): Promise<FranzResult> {
  const { recordBytes } = options
  return runFranz('tail', {
    bootstrap: nodes[0]!.bootstrap,
    acks: 'all',
    batchBytes: BATCH_BYTES,
    recordBytes,
    ...flags,
  })
}
