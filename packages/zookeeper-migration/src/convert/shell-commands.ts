import {
  ConfigResourceType,
  configKey,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '@ottla/metadata'
import { PRODUCER_ID_BLOCK, type StoredCluster } from '../source/stored-cluster.ts'
import type { StoredTopic } from '../source/topics.ts'
import type { ZnodeReader } from '../zookeeper/znode-reader.ts'

const PRODUCER_IDS_PER_BLOCK = 1000

/**
 * Returns the commands for `zookeeper-shell` that bring topics, ISRs, leader epochs and producer ids in ZooKeeper up
 * to date with the metadata log. Without them, Kafka could elect a replica that lacks records, would reuse producer
 * ids, and would have leader epochs that consumers reject as stale.
 */
export async function toShellCommands(
  image: MetadataImage,
  cluster: StoredCluster,
  znodes: ZnodeReader,
  chroot: string,
): Promise<string[]> {
  const { controllerEpoch, producerIdBlock } = cluster
  // The last command records the offset of the metadata that it came from, in fields that Kafka ignores. A broker that
  // stopped earlier has an older copy of the metadata, which must not overwrite that state.
  if (
    producerIdBlock?.kraft_controller_epoch === controllerEpoch &&
    Number(producerIdBlock.kraft_offset) > image.offset
  )
    return []
  const { commands, remove, ensure, put } = createScript(znodes, chroot)

  const kept = new Map(cluster.topics)
  for (const stored of cluster.topics.values()) {
    const topic = image.topicsByName.get(stored.name)
    // Kafka finishes a pending deletion by itself.
    if (topic === undefined && stored.isMarkedForDeletion) continue
    if (topic !== undefined && !stored.isMarkedForDeletion && (!stored.hasStoredId || topic.id === stored.id)) continue
    for (const root of ['/brokers/topics', '/config/topics', '/admin/delete_topics'])
      await remove(`${root}/${stored.name}`)
    kept.delete(stored.name)
  }
  const usesIds = [...cluster.topics.values()].some(({ hasStoredId }) => hasStoredId)
  for (const topic of image.topicsByName.values()) {
    const stored = kept.get(topic.name)
    const path = `/brokers/topics/${topic.name}`
    const settings = image.configs.get(configKey(ConfigResourceType.TOPIC, topic.name)) ?? new Map<string, string>()
    if (stored === undefined || !isSameSettings(stored.settings, settings)) {
      await put(`/config/topics/${topic.name}`, { version: 1, config: Object.fromEntries(settings) })
    }
    if (stored === undefined || !isSameAssignment(stored, topic))
      await put(path, toAssignment(topic, stored?.hasStoredId ?? usesIds))
    await ensure(`${path}/partitions`)
    for (const [index, { isr, leaderEpoch }] of topic.partitions.entries()) {
      const state = stored?.partitions[index]?.state
      if (state !== undefined && state.leaderEpoch >= leaderEpoch && state.isr.join() === isr.join()) continue
      await ensure(`${path}/partitions/${index}`)
      const epoch = Math.max(leaderEpoch, state?.leaderEpoch ?? 0)
      await put(`${path}/partitions/${index}/state`, {
        controller_epoch: controllerEpoch,
        leader: -1,
        version: 1,
        leader_epoch: epoch,
        isr,
      })
    }
  }
  if (commands.length === 0 && cluster.nextProducerId >= image.nextProducerId) return []
  const next = Math.max(cluster.nextProducerId, image.nextProducerId, PRODUCER_IDS_PER_BLOCK)
  const block = { version: 1, broker: 0, block_start: `${next - PRODUCER_IDS_PER_BLOCK}`, block_end: `${next - 1}` }
  await put(PRODUCER_ID_BLOCK, { ...block, kraft_controller_epoch: controllerEpoch, kraft_offset: image.offset })
  return commands
}

/** Collects shell commands, choosing each by whether its znode will exist when the command runs. */
function createScript(znodes: ZnodeReader, chroot: string) {
  const commands: string[] = []
  const removed: string[] = []
  const exists = async (path: string) =>
    !removed.some((root) => `${path}/`.startsWith(`${root}/`)) && (await znodes.read(path)) !== undefined
  const remove = async (path: string) => {
    if (await exists(path)) commands.push(`deleteall ${chroot}${path}`)
    removed.push(path)
  }
  const ensure = async (path: string) => {
    if (!(await exists(path))) commands.push(`create ${chroot}${path}`)
  }
  // The shell splits its input at spaces, so those in strings are escaped.
  const put = async (path: string, json: object) =>
    commands.push(
      `${(await exists(path)) ? 'set' : 'create'} ${chroot}${path} ${JSON.stringify(json).replaceAll(' ', '\\u0020')}`,
    )
  return { commands, remove, ensure, put }
}

function isSameSettings(left: ReadonlyMap<string, string>, right: ReadonlyMap<string, string>): boolean {
  return left.size === right.size && [...left].every(([name, value]) => right.get(name) === value)
}

type Assignment = Pick<PartitionImage, 'replicas' | 'addingReplicas' | 'removingReplicas'>

function isSameAssignment(stored: StoredTopic, topic: TopicImage): boolean {
  const describe = (partitions: readonly Assignment[]) =>
    JSON.stringify(
      partitions.map(({ replicas, addingReplicas, removingReplicas }) => [replicas, addingReplicas, removingReplicas]),
    )
  return describe(stored.partitions) === describe(topic.partitions)
}

function toAssignment({ id, partitions }: TopicImage, hasId: boolean): object {
  const byPartition = (field: keyof Assignment) =>
    Object.fromEntries(
      partitions.flatMap((partition, index) => (partition[field].length === 0 ? [] : [[index, partition[field]]])),
    )
  return {
    ...(hasId ? { version: 3, topic_id: id } : { version: 2 }),
    partitions: byPartition('replicas'),
    adding_replicas: byPartition('addingReplicas'),
    removing_replicas: byPartition('removingReplicas'),
  }
}
