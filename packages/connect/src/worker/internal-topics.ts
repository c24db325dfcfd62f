import type { TopicToCreate } from '@ottla/client'
import type { Platform } from '@ottla/platform'
import { type Properties, parseConfig } from '../config/config-def.ts'
import { withPrefix } from '../config/properties.ts'
import { distributedSettings } from '../settings/distributed-settings.ts'
import { ConnectorOffsets } from '../storage/connector-offsets.ts'
import { ensureCompactedTopic } from '../storage/ensure-topic.ts'
import { TopicOffsetStore } from '../storage/offset-store.ts'
import { TopicLog } from '../storage/topic-log.ts'
import { isExactlyOnce, type WorkerParts, workerBase } from './worker-parts.ts'

/**
 * Returns the specification of an internal topic. Other worker settings with the same prefix become topic configs
 * (KIP-605).
 */
export function internalTopic(
  { properties, distributed }: Pick<WorkerParts, 'properties' | 'distributed'>,
  kind: 'config' | 'offset' | 'status',
): TopicToCreate {
  const {
    topic: _topic,
    partitions: _partitions,
    'replication.factor': _replicas,
    'file.filename': _file,
    ...configs
  } = withPrefix(properties, `${kind}.storage.`)
  return {
    name: distributed?.[`${kind}.storage.topic`] ?? '',
    partitions: kind === 'config' ? 1 : (distributed?.[`${kind}.storage.partitions`] ?? -1),
    replicationFactor: distributed?.[`${kind}.storage.replication.factor`] ?? -1,
    configs,
  }
}

/** Creates the missing internal topics of a distributed worker, and yields each topic with whether it is new. */
export async function* createInternalTopics(
  given: Properties,
  platform: Platform,
): AsyncGenerator<{ name: string; isNew: boolean }> {
  // As in Kafka, the settings that only a running worker needs may be missing.
  const unused = { 'group.id': '-', 'key.converter': '-', 'value.converter': '-' }
  const { properties, clients } = workerBase({ properties: { ...unused, ...given }, plugins: [] }, platform)
  const distributed = parseConfig(distributedSettings, properties)
  const client = clients.ofWorker('connect-internal-topics')
  try {
    for (const kind of ['offset', 'config', 'status'] as const) {
      const topic = internalTopic({ properties, distributed }, kind)
      yield { name: topic.name, isNew: await ensureCompactedTopic(client, topic) }
    }
  } finally {
    await client.close()
  }
}

/** Opens a source's offsets, in the worker's store or in the connector's own topic. The caller must close them. */
export async function openOffsets(parts: WorkerParts, connector: Properties): Promise<ConnectorOffsets> {
  const { clients, offsets: shared } = parts
  const { logger } = parts.platform
  const options = { connector: connector.name ?? '', shared, logger }
  const name = ownTopicOf(parts, connector)
  if (name === undefined) return new ConnectorOffsets({ ...options, own: undefined })
  const { client } = clients.lease('producer', connector, { 'client.id': `connector-offsets-${connector.name}` })
  const topic = { ...internalTopic(parts, 'offset'), name }
  const mayCreate = parts.distributed?.['internal.topics.automatic.creation.enable']
  const own = new TopicOffsetStore(name, (apply) => new TopicLog({ client, topic, mayCreate, logger }, apply))
  try {
    await own.log.start()
  } catch (error) {
    await own.log.stop()
    throw error
  }
  return new ConnectorOffsets({ ...options, own })
}

function ownTopicOf(parts: WorkerParts, connector: Properties): string | undefined {
  const { distributed, clients, config } = parts
  if (distributed === undefined) return undefined
  const sharedTopic = distributed['offset.storage.topic']
  const named = connector['offsets.storage.topic']?.trim()
  const isSameCluster =
    clients.settings('producer', connector).client['bootstrap.servers'] === config['bootstrap.servers']
  if (isSameCluster) return named === sharedTopic ? undefined : named
  // A transaction cannot span clusters, so the offsets must be stored in the same cluster as the records.
  return named ?? (isExactlyOnce(parts) ? sharedTopic : undefined)
}
