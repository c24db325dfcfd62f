import { type Client, isRetriableError, succeeded } from '@ottla/client'
import { listStreamsOwners } from '@ottla/client/internal'
import { toRetriableIfFenced } from '@ottla/client/parts'
import { KafkaError } from '@ottla/protocol'
import { StreamsError } from '../errors.ts'
import type { Instance } from './instance.ts'
import type { InternalTopicSpec, TaskPlan } from './topic-plan.ts'

/**
 * Plans the tasks from fresh metadata and creates their internal topics. In a streams group the coordinator creates the
 * topics instead.
 */
export async function prepareTopics({ client, planner, settings }: Instance): Promise<readonly TaskPlan[]> {
  const topics = await client.admin.topics.list()
  const existing = new Map(topics.map(({ name, partitions }) => [name, partitions.length]))
  const { tasks, internalTopics } = planner.plan(existing)
  if (settings.groupProtocol === 'streams') return tasks
  await makeTopics(client, internalTopics, { existing, replicationFactor: settings.replicationFactor })
  const timeoutMs = settings.consumer.defaultApiTimeoutMs
  await Promise.all(internalTopics.map(({ name }) => client.cluster.topic(name, { timeoutMs })))
  return tasks
}

/** Creates missing internal topics. Throws if an existing one has the wrong partition count. */
async function makeTopics(
  client: Client,
  topics: readonly InternalTopicSpec[],
  { existing, replicationFactor }: { existing: ReadonlyMap<string, number>; replicationFactor: number },
): Promise<void> {
  for (const { name, partitions } of topics) {
    const found = existing.get(name)
    if (found !== undefined && found !== partitions) throw partitionCountError(name, found, partitions)
  }
  const missing = topics.filter(({ name }) => !existing.has(name))
  if (missing.length === 0) return
  const asked = missing.map(({ name, partitions, configs }) => ({
    name,
    partitions,
    configs,
    ...(replicationFactor > 0 && { replicationFactor }),
  }))
  for (const { topic, error: reported } of await client.admin.topics.create(asked)) {
    const error = toRetriableIfFenced(reported)
    // Another instance may have created the topic first.
    if (error === undefined || (error instanceof KafkaError && error.errorName === 'TOPIC_ALREADY_EXISTS')) continue
    if (isRetriableError(error)) throw error
    throw new StreamsError('topology', `could not create the internal topic ${topic}: ${error.message}`, {
      cause: error,
    })
  }
}

/**
 * Throws if an input of these tasks has more partitions than their changelogs, so that keys have moved away from their
 * state. The next rebalance would fail too, but it waits for a metadata refresh, while producers move the keys at once.
 */
export async function checkInputPartitions({ client, planner }: Instance, tasks: readonly TaskPlan[]): Promise<void> {
  const changelogByInput = new Map<string, string>()
  for (const { inputs, changelogs } of tasks) {
    const changelog = changelogs.find(({ isSource }) => !isSource)
    if (changelog === undefined) continue
    for (const { topic } of inputs)
      if (!planner.sources.isRepartition(topic)) changelogByInput.set(topic, changelog.topic)
  }
  if (changelogByInput.size === 0) return
  const topics = succeeded(await client.admin.topics.describe([...new Set([...changelogByInput].flat())]))
  const counts = new Map(topics.map(({ topic, partitions }) => [topic, partitions.length]))
  for (const [input, changelog] of changelogByInput) {
    const [needed, found] = [counts.get(input)!, counts.get(changelog)!]
    if (needed > found) throw partitionCountError(changelog, found, needed)
  }
}

function partitionCountError(name: string, found: number, partitions: number): StreamsError {
  return new StreamsError(
    'topology',
    `the internal topic ${name} has ${found} partitions, but the application needs ${partitions}: reset the application to start over (ottla streams reset, or reset() of KafkaStreams). If a source has gained partitions, a key's old and new records are in different ones, so first add repartition() before the store`,
  )
}

/** Returns the topics that the topology reads into global stores or writes by name, apart from its internal topics. */
function listGlobalAndOutputTopics({ topology, planner }: Instance): Set<string> {
  const topics = new Set<string>()
  for (const { isGlobal, sourceTopic } of topology.stores.values()) if (isGlobal && sourceTopic) topics.add(sourceTopic)
  for (const node of topology.nodes.values())
    if (node.kind === 'sink' && typeof node.topic === 'string') topics.add(planner.sources.fullName(node.topic))
  for (const { topic, isSource } of planner.subtopologies.flatMap((one) => planner.changelogsOf(one)))
    if (!isSource) topics.delete(topic)
  return new Set([...topics].filter((topic) => !planner.sources.isRepartition(topic)))
}

/** A reset without the topology has only names and committed offsets to go by, so only the application can know this. */
export function warnOfInternalNames(instance: Instance): void {
  const { applicationId, stagingTopic } = instance.settings
  for (const topic of listGlobalAndOutputTopics(instance))
    if (topic !== stagingTopic && listStreamsOwners(topic).includes(applicationId))
      instance.logger.warn(
        { topic },
        'a global or output topic is named like an internal one, so ottla streams reset can delete it: rename it, or use reset() of KafkaStreams',
      )
}

/** An unnamed store is numbered by its place in the topology, so adding a step before it gives it a new, empty changelog. */
export async function reportOrphanedChangelogs(instance: Instance): Promise<void> {
  const { client, planner, settings, gaps } = instance
  const prefix = `${settings.applicationId}-`
  const used = new Set(planner.subtopologies.flatMap((one) => planner.changelogsOf(one)).map(({ topic }) => topic))
  for (const topic of listGlobalAndOutputTopics(instance)) used.add(topic)
  const orphans = [...client.metadata.snapshot.topics.keys()].filter(
    (name) =>
      name.startsWith(prefix) && name.endsWith('-changelog') && !used.has(name) && !planner.sources.nodeOf(name),
  )
  if (orphans.length === 0) return
  // The topics of the application `orders-eu` also begin with `orders-`.
  const groups = await client.admin.groups.list()
  const others = groups.flatMap(({ groupId }) => (groupId.startsWith(prefix) ? `${groupId}-` : []))
  for (const subject of orphans)
    if (!others.some((other) => subject.startsWith(other))) gaps.report({ code: 'STORE_ORPHANED', subject })
}
