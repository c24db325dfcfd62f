import { isUuid, type Uuid } from '@ottla/protocol'
import {
  asInteger,
  asIntegers,
  asList,
  asObject,
  asString,
  deriveUuid,
  type JsonObject,
  readJson,
  readSettings,
  ShapeError,
  type Source,
} from './znode-json.ts'

export interface StoredTopic {
  readonly name: string
  readonly id: Uuid
  /** Whether ZooKeeper has the id. Before Kafka 2.8 it has none, and the id is derived from the name. */
  readonly hasStoredId: boolean
  readonly isMarkedForDeletion: boolean
  readonly partitions: readonly StoredPartition[]
  readonly settings: ReadonlyMap<string, string>
}

export interface StoredPartition {
  readonly replicas: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
  /** Undefined if the partition has never had a leader. */
  readonly state: PartitionState | undefined
}

export interface PartitionState {
  readonly isr: readonly number[]
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly leaderRecoveryState: number
}

export async function readTopics(source: Source, clusterId: string): Promise<Map<string, StoredTopic>> {
  const marked = new Set(await source.znodes.list('/admin/delete_topics'))
  const names = await source.znodes.list('/brokers/topics')
  const found = await Promise.all(names.map((name) => readTopic(source, clusterId, name, marked.has(name))))
  const topics = new Map(found.flatMap((topic) => (topic === undefined ? [] : [[topic.name, topic] as const])))
  await reportRequestedMoves(source, topics)
  return topics
}

async function readTopic(
  source: Source,
  clusterId: string,
  name: string,
  isMarkedForDeletion: boolean,
): Promise<StoredTopic | undefined> {
  const path = `/brokers/topics/${name}`
  const assignment = await readJson(source, path, parseAssignment)
  if (assignment === undefined) {
    source.findings.obstacle(`topic ${name}`, `${path} has no valid replica assignment; repair or remove the znode`)
    return undefined
  }
  const partitions = assignment.partitions.map(async (partition, index) => ({
    ...partition,
    state: await readJson(source, `${path}/partitions/${index}/state`, parseState),
  }))
  const [settings, ...states] = await Promise.all([readSettings(source, `topics/${name}`), Promise.all(partitions)])
  const id = assignment.id ?? deriveUuid(clusterId, 'topic', name)
  return { name, id, hasStoredId: assignment.id !== undefined, isMarkedForDeletion, partitions: states[0], settings }
}

function parseAssignment(json: JsonObject) {
  const id = json.topic_id === undefined ? undefined : asString(json.topic_id, 'topic_id')
  if (id !== undefined && !isUuid(id)) throw new ShapeError('topic_id is not an id')
  const all = asObject(json.partitions, 'partitions')
  const adding = asObject(json.adding_replicas ?? {}, 'adding_replicas')
  const removing = asObject(json.removing_replicas ?? {}, 'removing_replicas')
  const partitions = Object.keys(all).map((_, index) => ({
    replicas: asIntegers(all[index], `the assignment of partition ${index}`),
    addingReplicas: asIntegers(adding[index] ?? [], 'adding_replicas'),
    removingReplicas: asIntegers(removing[index] ?? [], 'removing_replicas'),
  }))
  if (partitions.length === 0 || partitions.some(({ replicas }) => replicas.length === 0)) {
    throw new ShapeError('the topic has no partitions, or a partition has no replicas')
  }
  return { id, partitions }
}

function parseState(json: JsonObject, znodeVersion: number): PartitionState {
  return {
    isr: asIntegers(json.isr, 'isr'),
    leaderEpoch: asInteger(json.leader_epoch, 'leader_epoch'),
    partitionEpoch: znodeVersion,
    leaderRecoveryState: asInteger(json.leader_recovery_state ?? 0, 'leader_recovery_state'),
  }
}

/**
 * Old tools request reassignments in a znode. From Kafka 2.4, the controller copies a request into the topic's
 * assignment when it starts the move, and only such moves are carried over.
 */
async function reportRequestedMoves(source: Source, topics: ReadonlyMap<string, StoredTopic>): Promise<void> {
  const moves = await readJson(source, '/admin/reassign_partitions', (json) =>
    asList(json.partitions, 'partitions').map((element) => {
      const move = asObject(element, 'a partition')
      return {
        topic: asString(move.topic, 'topic'),
        index: asInteger(move.partition, 'partition'),
        target: asIntegers(move.replicas, 'replicas'),
      }
    }),
  )
  for (const { topic, index, target } of moves ?? []) {
    const partition = topics.get(topic)?.partitions[index]
    if (partition?.replicas.filter((id) => !partition.removingReplicas.includes(id)).join() === target.join()) continue
    source.findings.loss(
      `partition ${topic}-${index}`,
      `the requested reassignment to ${target} is dropped; start it again afterwards`,
    )
  }
}
