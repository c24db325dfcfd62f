import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'
import { NODE_IDS, ottlaFile, ottlaNode, type ThreeNodes } from '@ottla/rig'
import { restartInTurn } from '../cluster/faults.ts'
import { outageLine } from '../cluster/report.ts'
import { until } from '../cluster/topic.ts'
import { underLoad } from '../cluster/under-load.ts'
import type { ClusterReport, Workload } from '../cluster/workload.ts'

export interface OldRelease {
  readonly revision: string
  readonly description: string
  /** Whether the release supports partition replication. */
  readonly hasReplicas: boolean
}

export const oldReleases: readonly OldRelease[] = [
  { revision: '42bee441', description: 'the first release with a quorum', hasReplicas: false },
  { revision: 'b9a7409d', description: 'the first release with replicas', hasReplicas: true },
  { revision: '76000ce1', description: 'a later release with replicas', hasReplicas: true },
  { revision: '535c6d43', description: 'a release with the whole platform', hasReplicas: true },
  { revision: '0.2.0', description: 'a release with tiered storage', hasReplicas: true },
  { revision: '0.3.0', description: 'a release with cluster links', hasReplicas: true },
  { revision: '0.4.0', description: 'a release with network threads', hasReplicas: true },
  { revision: '0.5.0', description: 'a release with gaps and exact copies', hasReplicas: true },
  { revision: '0.6.0', description: 'a release whose brokers step aside', hasReplicas: true },
]

/** A downtime longer than the broker session timeout, so that other nodes take over. */
const DOWN_MS = 6_000

/**
 * Upgrades three nodes from an old build one at a time under load. If the old build supports replication, they are also
 * downgraded and upgraded again. Otherwise replicas are added after the upgrade. Finally each node is killed in turn.
 */
export function upgradeUnderLoad(
  oldFile: string,
  { hasReplicas }: OldRelease,
  say: (line: string) => void,
): Promise<ClusterReport> {
  const files = new Map(NODE_IDS.map((id) => [id, oldFile]))
  const replicationFactor = hasReplicas ? NODE_IDS.length : 1
  return underLoad(
    { programOf: (node) => ottlaNode(node, () => files.get(node.id)!), replicationFactor, say },
    async (nodes, workload) => {
      const step = async (name: string, run: () => Promise<void>) => {
        say(name)
        await run()
        say(`   ${outageLine(workload.outages.takeRecent())}`)
      }
      const rollTo = (file: string) => () => restartInTurn(nodes, workload, (id) => files.set(id, file))
      await step('upgrade, node by node', rollTo(ottlaFile()))
      if (hasReplicas) {
        await step('back to the old build', rollTo(oldFile))
        await step('upgrade again', rollTo(ottlaFile()))
      } else await step('three replicas for every partition', () => addReplicas(workload.client))
      await step('kill each node in turn', () => killInTurn(nodes, workload))
    },
  )
}

async function addReplicas(client: Client): Promise<void> {
  const topics = await client.metadata.refresh(await client.anyConnection(), null)
  const moves = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, replicas }) => ({
      topic: name,
      partition,
      replicas: [...new Set([...replicas, ...NODE_IDS])],
    })),
  )
  succeeded(await client.admin.partitions.move(moves))
  await until('the new replicas are in sync', async () => (await client.admin.partitions.moves()).length === 0)
}

async function killInTurn(nodes: ThreeNodes, workload: Workload): Promise<void> {
  for (const node of nodes.all) {
    await node.kill()
    await delay(DOWN_MS)
    await node.start()
    await workload.untilWhole()
  }
}
