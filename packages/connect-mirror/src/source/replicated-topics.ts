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

/** Returns the partition count of each topic in a cluster, ordered by name. */
export async function partitionCounts(flow: Flow, side: Side): Promise<Map<string, number>> {
  const client = flow.client(side)
  const topics = await client.retrying(() => client.admin.topics.list())
  return new Map(topics.map(({ name, partitions }) => [name, partitions.length]))
}
