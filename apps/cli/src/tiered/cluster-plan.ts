import { findStatelessGroups } from '@ottla/client/service-topics'
import { pushAll } from '@ottla/platform'
import type { RemoteStorage } from '@ottla/tiered-storage'
import {
  ClusterSnapshot,
  findStoredTopics,
  type RestorePlan,
  type SavedGroup,
  type SavedMetadata,
  type SavedRecord,
  type SavedTopic,
  type SnapshotParts,
} from '@ottla/tiered-storage/recovery'
import { InputError, UsageError } from '../errors/report.ts'
import { describeLosses, planPartitions } from './restore.ts'

export interface PlannedTopic extends SavedTopic {
  /** The partitions that have remote segments. */
  readonly plans: readonly RestorePlan[]
  /** The records in the snapshot, by partition. */
  readonly records: readonly (readonly SavedRecord[])[]
}

export interface ClusterPlan extends Omit<SavedMetadata, 'topics'> {
  /** The time of the snapshot's oldest part. */
  readonly savedMs: number
  readonly topics: readonly PlannedTopic[]
  readonly groups: readonly {
    readonly groupId: string
    readonly offsets: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
  }[]
  /** The segments and parts that should be in the store, and are missing or corrupt. */
  readonly losses: readonly string[]
}

/** Finds the snapshot to restore. `ownId` is the id of the new cluster, which writes snapshots to the same store. */
export async function chooseSnapshot(
  storage: RemoteStorage,
  ownId: string,
  wantedId?: string,
): Promise<ClusterSnapshot> {
  const others = (await ClusterSnapshot.list(storage)).filter(({ id }) => id !== ownId)
  if (others.length === 0)
    throw new InputError(
      `${storage.objects.location} has no snapshot of another cluster to restore; check that the lost cluster used this location`,
    )
  const found = others.filter(({ id }) => id === (wantedId ?? id))
  if (found.length === 1) return new ClusterSnapshot(storage, found[0]!.id)
  const choices = others.map(({ id, modifiedMs }) => `${id} (saved ${new Date(modifiedMs).toISOString()})`)
  throw new UsageError(`choose a snapshot with --snapshot, and inspect it with --dry-run: ${choices.join(', ')}`)
}

/** Reads everything that a restore needs from the store, and changes nothing. */
export async function planCluster(storage: RemoteStorage, snapshot: ClusterSnapshot): Promise<ClusterPlan> {
  const losses: string[] = []
  let savedMs = Number.POSITIVE_INFINITY
  const read = async <Name extends keyof SnapshotParts>(name: Name, subject: string) => {
    const part = await snapshot.read(name)
    if (part === undefined) losses.push(`the snapshot lacks ${subject}`)
    savedMs = Math.min(savedMs, part?.savedMs ?? savedMs)
    return part?.content
  }
  const metadata = await read('metadata', 'its metadata')
  if (metadata === undefined) throw new InputError(losses[0]!)
  const stored = new Map((await findStoredTopics(storage)).map((topic) => [topic.topicId, topic]))
  const topics = new Map<string, PlannedTopic>()
  for (const topic of metadata.topics) {
    const { id, name } = topic
    const remote = stored.get(id)
    const plans = remote === undefined ? [] : await planPartitions(storage, remote)
    pushAll(
      losses,
      describeLosses(plans).map((loss) => `${name}, ${loss}`),
    )
    const records = []
    for (let number = 0; topic.hasRecords && remote === undefined && number < topic.partitions; number++) {
      records.push((await read(`records-${id}-${number}`, `the records of ${name}-${number}`)) ?? [])
    }
    // Partitions may have been added since the snapshot.
    const partitions = plans.reduce(
      (most, { info, partition }) => Math.max(most, info?.partitionCount ?? 0, partition.partition + 1),
      topic.partitions,
    )
    topics.set(id, { ...topic, partitions, plans, records })
  }
  const groups = []
  for (let number = 0; number < metadata.offsetsPartitions; number++) {
    for (const group of (await read(`offsets-${number}`, `the groups of __consumer_offsets-${number}`)) ?? []) {
      const offsets = limitOffsets(group, topics)
      if (offsets.length > 0) groups.push({ groupId: group.groupId, offsets })
    }
  }
  const unlisted = [...stored.values()]
    .filter(({ topicId }) => !topics.has(topicId))
    .map(({ topic, topicId }) => `the topic ${topic} with the id ${topicId}, which ottla tiered restore can bring back`)
  const empty = [...topics.values()].filter(({ plans, records }) => plans.length + records.length === 0)
  const { omittedIds, notes } = findStatelessGroups(
    groups.map(({ groupId }) => groupId),
    empty.map(({ name }) => name),
  )
  return {
    ...metadata,
    savedMs,
    topics: [...topics.values()],
    groups: groups.filter(({ groupId }) => !omittedIds.has(groupId)),
    losses,
    omitted: [...metadata.omitted, ...unlisted, ...notes],
  }
}

/** New records reuse the offsets of the lost ones, so a group that stayed beyond the restored end would skip them. */
function limitOffsets({ offsets }: SavedGroup, topics: ReadonlyMap<string, PlannedTopic>) {
  return offsets.flatMap(({ topicId, partition, offset }) => {
    const topic = topics.get(topicId)
    if (topic === undefined || partition >= topic.partitions) return []
    const endOffset = topic.plans.find((plan) => plan.partition.partition === partition)?.endOffset ?? 0
    return [{ topic: topic.name, partition, offset: Math.min(offset, endOffset) }]
  })
}
