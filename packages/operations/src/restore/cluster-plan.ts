import { pushAll } from '@ottla/platform'
import { InputError, UsageError } from '@ottla/record-io'
import type { RemoteStorage } from '@ottla/tiered-storage'
import { ClusterSnapshot, findStoredTopics, type SnapshotParts } from '@ottla/tiered-storage/recovery'
import { planGroups } from './group-plan.ts'
import type { ClusterPlan, PlannedTopic } from './plan.ts'
import { choosePoints } from './restore-point.ts'
import { findPart, planServices } from './service-plan.ts'
import { describeLosses, describeTransactions, planPartitions } from './tiered-topic.ts'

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
export async function planCluster(
  storage: RemoteStorage,
  snapshot: ClusterSnapshot,
  { keepOffsets = [] }: { readonly keepOffsets?: readonly string[] } = {},
): Promise<ClusterPlan> {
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
  const omitted = new Set(metadata.omitted)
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
      const saved = await read(`records-${id}-${number}`, `the records of ${name}-${number}`)
      if (saved === null) omitted.add(`the secrets in ${name}`)
      records.push(saved ?? [])
    }
    const history = topic.mayBeHistory && remote === undefined ? await snapshot.read(`records-${id}-0`) : undefined
    if (history?.content && findPart(name, [history.content]) === 'schema-history') {
      records.push(history.content)
      savedMs = Math.min(savedMs, history.savedMs)
    }
    // Partitions may have been added since the snapshot.
    const partitions = plans.reduce(
      (most, { info, partition }) => Math.max(most, info?.partitionCount ?? 0, partition.partition + 1),
      topic.partitions,
    )
    topics.set(id, { ...topic, partitions, plans, records, part: findPart(name, records) })
  }
  const latest = []
  for (let number = 0; number < metadata.offsetsPartitions; number++)
    latest.push((await read(`offsets-${number}`, `the groups of __consumer_offsets-${number}`)) ?? [])
  const points = await choosePoints(snapshot, topics.values(), metadata.offsetsPartitions)
  const { groups, notes: groupNotes } = planGroups(latest, points, topics, keepOffsets)
  const unlisted = [...stored.values()]
    .filter(({ topicId }) => !topics.has(topicId))
    .map(({ topic, topicId }) => `the topic ${topic} with the id ${topicId}, which ottla tiered restore can bring back`)
  const services = planServices([...topics.values()], groups, metadata.links ?? [])
  const notes = [
    ...describeTransactions([...topics.values()].flatMap(({ plans }) => plans)),
    ...services.notes,
    ...groupNotes,
  ]
  return { ...metadata, ...services, notes, savedMs, losses, omitted: [...omitted, ...unlisted, ...services.omitted] }
}
