import type { Flow, Side } from '../flow.ts'
import { type NameFilter, topicFilter } from '../name-filter.ts'
import type { SourceConfig } from '../settings.ts'

/** Creates a filter for the source topics that the flow replicates. */
export function replicatedTopics({ config, policy, aliases }: Flow<SourceConfig>): NameFilter {
  const isChosen = topicFilter(config)
  const isWanted = (topic: string) =>
    isChosen(topic) || (config['heartbeats.replication.enabled'] && policy.isHeartbeats(topic))
  return (topic) => isWanted(topic) && !policy.isInternal(topic) && !policy.cameFrom(topic, aliases.target)
}

/** With some aliases, Kafka's rule against cycles also matches topics that have never been replicated. */
export function warnOfFalseCycles({ policy, aliases, logger }: Flow<SourceConfig>): void {
  const example = `my${aliases.target}topic`
  if (policy.cameFrom(example, aliases.target))
    logger.warn(
      { example },
      'ordinary topics count as cycles and are not replicated; set a longer target.cluster.alias that differs from the source alias',
    )
}

/** Returns the partition count of each topic in a cluster, ordered by name. */
export async function partitionCounts(flow: Flow, side: Side): Promise<Map<string, number>> {
  const topics = await flow.client(side).admin.topics.list()
  return new Map(topics.map(({ name, partitions }) => [name, partitions.length]))
}
