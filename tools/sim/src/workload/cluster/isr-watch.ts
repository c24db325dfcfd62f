import { checkInSyncReplicas } from '../../checkers/in-sync-replicas.ts'
import { ClusterClient } from './cluster-client.ts'
import { type ClusterStage, TOPIC } from './cluster-stage.ts'

const PAUSE_MS = 300

/** Checks the disks of in-sync replicas during the faults, using the ISR from a broker with current metadata. */
export async function watchInSyncReplicas(stage: ClusterStage): Promise<void> {
  const { world, plan, cluster, machines, history } = stage
  const random = world.random.fork('in-sync replicas')
  const client = new ClusterClient(stage, 'watcher')
  while (!stage.isOver) {
    await world.sleep(random.integer(2 * PAUSE_MS))
    const brokerId = random.pick(plan.brokerIds)
    const metadataEnd = stage.metadataEnd
    if (metadataEnd === undefined || !stage.knowsMetadata(brokerId, metadataEnd)) continue
    const ends = stage.partitionIndexes.map((index) => history.endOf(index))
    const topic = (await client.topicsOn(brokerId)).find(({ name }) => name === TOPIC)
    if (topic === undefined || stage.metadataEnd !== metadataEnd) continue
    for (const { partitionIndex, isrNodes } of topic.partitions) {
      // Skip brokers that are down: the controller does not know yet that they lost data.
      const running = isrNodes.filter((id) => machines.isUp(id)).map((id) => cluster.node(id).node)
      checkInSyncReplicas(`${TOPIC}-${partitionIndex}`, running, ends[partitionIndex]!)
    }
  }
}
