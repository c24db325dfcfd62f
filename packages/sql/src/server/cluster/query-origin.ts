import type { Client } from '@ottla/client'
import type { NewTopic } from '../../engine/cluster.ts'
import { ensureTopic } from './kafka-cluster.ts'
import { commitStartOffsets, type StartOffsets } from './start-offsets.ts'

/** Kafka's default. An older query can lack offsets because they have expired, and must not count its input again. */
const OFFSETS_RETENTION_MS = 7 * 86_400_000

/** The topics and offsets that a new query got outside the command topic. */
export interface QueryOrigin {
  readonly clusterId: string | null | undefined
  readonly timeMs: number
  readonly topics: readonly NewTopic[]
  readonly start?: StartOffsets | undefined
}

/**
 * Completes a query that was created just before a failover. A link copies its command at once, but topics and offsets
 * only at intervals. Without them, it would skip its input so far, and write to a topic with the default settings.
 */
export async function completeMovedQuery(client: Client, groupId: string, origin: QueryOrigin): Promise<void> {
  const { admin, clock, metadata } = client
  if (origin.clusterId === metadata.clusterId || clock.now() - origin.timeMs > OFFSETS_RETENTION_MS) return
  if ((await admin.groups.committed(groupId)).length > 0) return
  // This cluster may have fewer brokers, so its own replication factor applies.
  for (const { name, partitions, configs } of origin.topics)
    await ensureTopic(client, { name, partitions, replicationFactor: -1, configs })
  if (origin.start === undefined) return
  const offsets = origin.start.offsets.map(async ({ offset, ...place }) => {
    const { earliest, latest } = await admin.partitions.bounds(place)
    return { ...place, offset: Math.max(earliest, Math.min(offset, latest)) }
  })
  await commitStartOffsets(client, { groupId, offsets: await Promise.all(offsets) })
}
