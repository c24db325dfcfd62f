import { KafkaError } from '@ottla/protocol'
import type { StreamsGroupHeartbeatRequest } from '@ottla/protocol/messages'

/** The coordinator's view of a Streams application: the topics that each subtopology reads and writes. */
export type Topology = NonNullable<StreamsGroupHeartbeatRequest['topology']>
export type Subtopology = Topology['subtopologies'][number]
export type InternalTopic = Subtopology['stateChangelogTopics'][number]

/** These limits bound the time and the memory that one heartbeat can cost. */
const SUBTOPOLOGY_ID_MAX = 255
const TOPOLOGY_ENTRIES_MAX = 50_000

/** Returns the input topics of a subtopology, whose partitions define its tasks. */
export function inputsOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
}

/** Returns the topics that must exist before tasks are assigned. */
export function requiredTopicsOf({ subtopologies }: Topology): Set<string> {
  return new Set(
    subtopologies.flatMap((one) => [...inputsOf(one), ...one.stateChangelogTopics.map(({ name }) => name)]),
  )
}

/** Returns the co-partition groups: lists of topics that need equal partition counts. */
export function copartitionedTopicsOf(subtopology: Subtopology): string[][] {
  return subtopology.copartitionGroups.map((group) => [
    ...group.sourceTopics.map((index) => subtopology.sourceTopics[index]!),
    ...group.repartitionSourceTopics.map((index) => subtopology.repartitionSourceTopics[index]!.name),
  ])
}

export function invalidTopology(detail: string): KafkaError {
  return new KafkaError('STREAMS_INVALID_TOPOLOGY', detail)
}

/** Validates a topology independently of the existing topics. */
export function checkTopology({ epoch, subtopologies }: Topology): void {
  if (epoch < 0) throw invalidTopology(`The topology epoch is ${epoch}, but cannot be negative.`)
  if (subtopologies.reduce((sum, one) => sum + entriesOf(one), 0) > TOPOLOGY_ENTRIES_MAX) {
    throw invalidTopology(`The topology names more than ${TOPOLOGY_ENTRIES_MAX} topics and copartition groups.`)
  }
  const ids = new Set<string>()
  for (const subtopology of subtopologies) {
    const { subtopologyId: id } = subtopology
    if (id.length > SUBTOPOLOGY_ID_MAX)
      throw invalidTopology(`A subtopology id has over ${SUBTOPOLOGY_ID_MAX} characters.`)
    if (ids.has(id)) throw invalidTopology(`Two subtopologies have the id ${id}.`)
    ids.add(id)
    checkSubtopology(subtopology)
  }
}

function entriesOf(one: Subtopology): number {
  const lists = [one.sourceTopics, one.repartitionSourceTopics, one.repartitionSinkTopics, one.stateChangelogTopics]
  const joined = one.copartitionGroups.flatMap((group) => [group.sourceTopics, group.repartitionSourceTopics])
  return [...lists, one.copartitionGroups, ...joined].reduce((sum, list) => sum + list.length, 0)
}

function checkSubtopology(subtopology: Subtopology): void {
  const { subtopologyId: id, sourceTopics, repartitionSourceTopics } = subtopology
  if (inputsOf(subtopology).length === 0) throw invalidTopology(`Subtopology ${id} reads no topic.`)
  for (const { name, partitions } of subtopology.stateChangelogTopics) {
    if (partitions !== 0) throw invalidTopology(`Changelog topic ${name} cannot have a partition count of its own.`)
  }
  for (const { name, partitions } of repartitionSourceTopics) {
    if (partitions < 0) throw invalidTopology(`Repartition topic ${name} cannot have ${partitions} partitions.`)
  }
  const isValid = subtopology.copartitionGroups.every(
    (group) =>
      group.sourceTopics.every((index) => index in sourceTopics) &&
      group.repartitionSourceTopics.every((index) => index in repartitionSourceTopics),
  )
  if (!isValid)
    throw invalidTopology(`A copartition group of subtopology ${id} refers to a topic that it does not read.`)
}

/**
 * Compares topologies regardless of list order, because different clients build the same topology in different orders.
 */
export function areTopologiesEqual(one: Topology, other: Topology): boolean {
  return one.epoch === other.epoch && canonical(one) === canonical(other)
}

function canonical({ subtopologies }: Topology): string {
  const unordered = (texts: readonly string[]) => `[${texts.toSorted().join()}]`
  const names = (topics: readonly string[]) => unordered(topics.map((name) => JSON.stringify(name)))
  const internal = ({ name, partitions, replicationFactor, topicConfigs }: InternalTopic) =>
    JSON.stringify([name, partitions, replicationFactor]) +
    unordered(topicConfigs.map(({ key, value }) => JSON.stringify([key, value])))
  return unordered(
    subtopologies.map((one) =>
      [
        JSON.stringify(one.subtopologyId),
        names(one.sourceTopics),
        names(one.repartitionSinkTopics),
        unordered(one.repartitionSourceTopics.map(internal)),
        unordered(one.stateChangelogTopics.map(internal)),
        unordered(copartitionedTopicsOf(one).map(names)),
      ].join(),
    ),
  )
}
