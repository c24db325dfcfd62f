import type { Measures } from '../report.ts'
import { measureCluster, untilIdle } from './cluster-use.ts'
import type { JavaLoad } from './java-clients.ts'
import type { SecuredCluster } from './secured-cluster.ts'
import {
  runAtFullAndHalfLoad,
  runRounds,
  type Stage,
  toMeasures,
  warmUp,
  withFilledTopics,
  withTopic,
} from './stage.ts'

const WORKERS = 16
const RECORDS_PER_TRANSACTION = 10
/** The input of the transactions lasts a whole round if no worker exceeds this rate. */
const WORKER_TRANSACTIONS_PER_SECOND_MAX = 500

/** One producer writes with `acks=all` to three replicas, and one consumer reads the records as they arrive. */
export async function benchReplicas(stage: Stage): Promise<void> {
  const { seconds } = stage.options
  await runAtFullAndHalfLoad(stage, 'three replicas', (cluster, rate) =>
    withTopic(cluster, 3, (topic) => measureJavaLoad(stage, cluster, 'stream', { topic, seconds, rate })),
  )
}

/** Several applications copy a topic, and commit their consumer offsets in the same transactions as their output. */
export async function benchExactlyOnce(stage: Stage): Promise<void> {
  const { seconds } = stage.options
  const records = Math.ceil(seconds * WORKER_TRANSACTIONS_PER_SECOND_MAX * RECORDS_PER_TRANSACTION)
  const load = { seconds, workers: WORKERS, recordsPerTransaction: RECORDS_PER_TRANSACTION }
  const fill = (cluster: SecuredCluster, topic: string) => measureJavaLoad(stage, cluster, 'stream', { topic, records })
  await withFilledTopics(stage, 3, fill, async (inputs) => {
    const run = (cluster: SecuredCluster) =>
      withTopic(cluster, 3, (output) =>
        measureJavaLoad(stage, cluster, 'transactions', { ...load, input: inputs.get(cluster)!, output }),
      )
    await warmUp(stage, 'exactly-once transactions', run)
    await runRounds(stage, 'exactly-once transactions', run)
  })
}

export async function measureJavaLoad(
  { clusters, javaClients }: Stage,
  cluster: SecuredCluster,
  name: JavaLoad['name'],
  loadArguments: JavaLoad['arguments'],
): Promise<Measures> {
  const clients = await javaClients()
  const load = { name, arguments: loadArguments, connection: cluster.secured }
  const [{ count, seconds, ...latencies }, use] = await clients.run(load, async (work) => {
    await untilIdle([clients, ...clusters.flatMap(({ nodes }) => nodes)])
    return measureCluster(cluster.nodes, work)
  })
  return { ...latencies, ...toMeasures(use, count, seconds) }
}
