import type { TopicToCreate } from '@ottla/client'
import type { Properties } from '../config/config-def.ts'
import { withPrefix } from '../config/properties.ts'
import { ConnectorOffsets } from '../storage/connector-offsets.ts'
import { TopicOffsetStore } from '../storage/offset-store.ts'
import { TopicLog } from '../storage/topic-log.ts'
import { isExactlyOnce, type WorkerParts } from './worker-parts.ts'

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

/** Opens a source's offsets, in the worker's store or in the connector's own topic. The caller must close them. */
export async function openOffsets(parts: WorkerParts, connector: Properties): Promise<ConnectorOffsets> {
  const { clients, offsets: shared } = parts
  const { logger } = parts.platform
  const options = { connector: connector.name ?? '', shared, logger }
  const name = ownTopicOf(parts, connector)
  if (name === undefined) return new ConnectorOffsets({ ...options, own: undefined })
  const { client } = clients.lease('producer', connector, { 'client.id': `connector-offsets-${connector.name}` })
  const topic = { ...internalTopic(parts, 'offset'), name }
  const own = new TopicOffsetStore(name, (apply) => new TopicLog({ client, topic, logger }, apply))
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
