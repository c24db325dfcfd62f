import type { Client } from '@ottla/client'
import { findCopyEnd, isStandby, partitionKey, readRestoreEpochs } from '@ottla/client/parts'
import { pushAll } from '@ottla/platform'
import type { NewTopic } from '../../engine/cluster.ts'
import { ensureTopic } from './kafka-cluster.ts'
import { commitUnlessRunning, type StartOffsets } from './start-offsets.ts'

type Offsets = StartOffsets['offsets']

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
  const committed = new Set((await admin.groups.committed(groupId)).map(partitionKey))
  const missing = origin.start?.offsets.filter((one) => !committed.has(partitionKey(one))) ?? []
  const offsets: Offsets[number][] = []
  for (const topic of new Set(missing.map((one) => one.topic)))
    pushAll(offsets, await translateStarts(client, topic, missing))
  // This cluster may have fewer brokers, so its own replication factor applies.
  for (const { name, partitions, configs } of committed.size === 0 ? origin.topics : [])
    await ensureTopic(client, { name, partitions, replicationFactor: -1, configs })
  if (offsets.length > 0) await commitUnlessRunning(client, { groupId, offsets })
}

/** A copy can end before the query's start. The records after its end are newer than the query, whatever their offsets. */
async function translateStarts(client: Client, topic: string, starts: Offsets): Promise<Offsets> {
  if (await isStandby(client, [topic]))
    throw new Error(`The query cannot start while a link still copies ${topic}. Promote the topic, or fail it over.`)
  const { id: topicId = '', partitions } = await client.topic(topic, { fresh: true })
  const [restoreEpoch = -1] = await readRestoreEpochs(client, [topic])
  // A restore keeps the topic's id, and a link changes it.
  const before = { topicId: restoreEpoch < 0 ? '' : topicId }
  const offsets: Offsets[number][] = []
  for (const start of starts) {
    if (start.topic !== topic || start.partition >= partitions.length) continue
    const { earliest } = await client.admin.partitions.bounds(start)
    // Without a copy's end, the partition was created in this cluster, or retention has deleted the copied records.
    const end =
      start.offset > earliest ? await findCopyEnd(client, start, before, { topicId, restoreEpoch }) : undefined
    if (start.offset > earliest && end === undefined)
      client.cluster.logger?.warn(
        { ...start, earliest },
        'a moved query reads a whole partition, which is not known to be a copy; it may include records from before the query',
      )
    offsets.push({ ...start, offset: Math.max(earliest, Math.min(start.offset, end ?? earliest)) })
  }
  return offsets
}
