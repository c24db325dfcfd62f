import type { StreamsGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { StreamsError } from '../../errors.ts'
import type { Subtopology } from '../../topology/subtopologies.ts'
import type { Instance } from '../instance.ts'

type GroupTopology = NonNullable<StreamsGroupHeartbeatRequest['topology']>

/**
 * An empty list of existing topics, for resolving source nodes to topic names. Only pattern subscriptions need the
 * existing topics, and a streams group does not allow them.
 */
export const NO_TOPICS: ReadonlyMap<string, unknown> = new Map()

/** Throws for a topology that a streams group cannot run, and warns of settings that have no effect in one. */
export function checkStreamsGroupUse({ planner, settings, logger }: Instance): void {
  if (planner.sources.watched === 'all') {
    throw new StreamsError('config', 'group.protocol=streams cannot read topics by pattern: name them, or use classic')
  }
  if (settings.numStandbyReplicas > 0) {
    logger.warn(
      {},
      "num.standby.replicas has no effect with group.protocol=streams: set the group's streams.num.standby.replicas",
    )
  }
  if (settings.rackAwareAssignmentTags.length > 0 || settings.rackAwareAssignmentStrategy !== 'none') {
    logger.warn(
      {},
      "rack.aware.assignment settings have no effect with group.protocol=streams: set the group's streams.rack.aware.assignment.tags",
    )
  }
}

/**
 * Builds the topology that is sent to the group coordinator. It matches Java's exactly, because the coordinator
 * compares the topologies of all members.
 */
export function groupTopologyOf(instance: Instance): GroupTopology {
  const subtopologies = instance.planner.subtopologies.map((one) => groupSubtopologyOf(instance, one))
  return {
    epoch: 0,
    subtopologies: subtopologies.sort((one, other) => (one.subtopologyId < other.subtopologyId ? -1 : 1)),
  }
}

function groupSubtopologyOf({ planner, topology, settings }: Instance, subtopology: Subtopology) {
  const { sources } = planner
  const { id, nodes } = subtopology
  const internalTopic = (name: string, partitions: number, configs: Readonly<Record<string, string>>) => ({
    name,
    partitions,
    replicationFactor: settings.replicationFactor,
    topicConfigs: Object.keys(configs)
      .sort()
      .map((key) => ({ key, value: configs[key]! })),
  })
  const inputs = sources.of(nodes, NO_TOPICS).sort()
  const sourceTopics = inputs.filter((topic) => !sources.isRepartition(topic))
  const repartitions = inputs.filter((topic) => sources.isRepartition(topic))
  const sinks = nodes.flatMap((node) =>
    node.kind === 'sink' && typeof node.topic === 'string' ? [sources.fullName(node.topic)] : [],
  )
  const fixedSizes = planner.fixedRepartitionSizes()
  const indexesIn = (list: readonly string[], topics: readonly string[]) =>
    list.flatMap((topic, index) => (topics.includes(topic) ? [index] : []))
  const joined = topology.copartitioned
    .map((names) =>
      sources.of(
        nodes.filter(({ name }) => names.includes(name)),
        NO_TOPICS,
      ),
    )
    .filter((topics) => topics.length > 0)
  return {
    subtopologyId: String(id),
    sourceTopics,
    sourceTopicRegex: [],
    repartitionSinkTopics: [...new Set(sinks.filter((topic) => sources.isRepartition(topic)))].sort(),
    repartitionSourceTopics: repartitions.map((name) =>
      internalTopic(name, fixedSizes.get(name) ?? 0, planner.repartitionConfigs),
    ),
    stateChangelogTopics: planner
      .changelogsOf(subtopology)
      .map(({ topic, spec }) => internalTopic(topic, 0, planner.changelogConfigs(spec)))
      .sort((one, other) => (one.name < other.name ? -1 : 1)),
    copartitionGroups: joined.map((topics) => ({
      sourceTopics: indexesIn(sourceTopics, topics),
      sourceTopicRegex: [],
      repartitionSourceTopics: indexesIn(repartitions, topics),
    })),
  }
}
