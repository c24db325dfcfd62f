import { kafkaJars, ToolError } from '@ottla/rig'
import { buildFranz } from '../franz.ts'
import type { Round } from '../report.ts'
import { describeCongestionControl } from '../same-network.ts'
import { benchFanOut } from './fan-out.ts'
import { JavaClients } from './java-clients.ts'
import { benchExactlyOnce, benchReplicas } from './java-rows.ts'
import { benchManyPartitions, benchPartitions } from './partition-rows.ts'
import { SecuredCluster } from './secured-cluster.ts'
import type { ProductionOptions, Stage } from './stage.ts'

/** The parts in the order in which they run. Transactions are first, because their many requests warm up the most code. */
const parts = {
  transactions: benchExactlyOnce,
  replicas: benchReplicas,
  groups: benchFanOut,
  partitions: benchPartitions,
  'many-partitions': benchManyPartitions,
}
export const productionParts = Object.keys(parts)

/** Checks the options and downloads the clients, which is not possible in the network namespace of the benchmark. */
export async function prepareProduction({ bootstrap, kafkaVersion, only }: ProductionOptions): Promise<void> {
  if (bootstrap !== undefined) throw new ToolError('this command starts its clusters and takes no --bootstrap')
  if (process.platform !== 'linux') throw new ToolError('this command reads /proc, so it runs only on Linux')
  await kafkaJars(kafkaVersion)
  if (only?.some((part) => part !== 'transactions' && part !== 'replicas') ?? true) await buildFranz()
}

/** Measures three brokers under the loads of real clients, which check every record. All parts share the clusters. */
export async function benchProduction(options: ProductionOptions, onRound: (round: Round) => void): Promise<void> {
  process.stderr.write(`Congestion control: ${describeCongestionControl()}.\n`)
  const clusters: SecuredCluster[] = []
  let clients: JavaClients | undefined
  const javaClients = async () => (clients ??= await JavaClients.launch(options.kafkaVersion, options.recordBytes))
  const stage: Stage = { options, clusters, javaClients, onRound }
  try {
    clusters.push(await SecuredCluster.launch(undefined, options))
    if (options.peer !== undefined) clusters.push(await SecuredCluster.launch(options.peer, options))
    for (const [name, bench] of Object.entries(parts)) if (options.only?.includes(name) ?? true) await bench(stage)
  } finally {
    await clients?.dispose()
    await Promise.all(clusters.map((cluster) => cluster.dispose()))
  }
}
