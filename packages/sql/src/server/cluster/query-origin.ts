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
  /** The id of each source topic. */
  readonly inputIds?: Readonly<Record<string, string>> | undefined
}

/** Returns the ids of those topics that exist. */
export async function readTopicIds(client: Client, topics: readonly string[]): Promise<Record<string, string>> {
  const outcomes = await client.admin.topics.describe(topics)
  return Object.fromEntries(outcomes.flatMap((one) => (one.error === undefined && one.id ? [[one.topic, one.id]] : [])))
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
  const inputs = new Set(missing.map((one) => one.topic))
  for (const topic of inputs)
    if (await isStandby(client, [topic]))
      throw new Error(`The query cannot start while a link still copies ${topic}. Promote the topic, or fail it over.`)
  // This cluster may have fewer brokers, so its own replication factor applies.
  for (const { name, partitions, configs } of committed.size === 0 ? origin.topics : [])
    await ensureTopic(client, { name, partitions, replicationFactor: -1, configs })
  const offsets: Offsets[number][] = []
  for (const topic of inputs) pushAll(offsets, await translateStarts(client, topic, missing, origin))
  if (offsets.length > 0) await commitUnlessRunning(client, { groupId, offsets })
}

/** A copy can end before the query's start. The records after its end are newer than the query, whatever their offsets. */
async function translateStarts(client: Client, topic: string, starts: Offsets, origin: QueryOrigin): Promise<Offsets> {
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
    if (start.offset > earliest && end === undefined) await checkAllNewer(client, start, origin)
    offsets.push({ ...start, offset: Math.max(earliest, Math.min(start.offset, end ?? earliest)) })
  }
  return offsets
}

/** Another tool may have copied the partition with other offsets. Only the operator knows where the query starts then. */
async function checkAllNewer(client: Client, start: Offsets[number], origin: QueryOrigin): Promise<void> {
  const { topic, partition, offset } = start
  for await (const { timestampMs } of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
    if (timestampMs >= origin.timeMs) break
    const command = `ottla groups reset-offsets ${origin.start?.groupId} --topic ${topic} --to-datetime ${new Date(origin.timeMs).toISOString()} --execute`
    throw new Error(
      `The query was to start at offset ${offset} of ${topic}-${partition} in another cluster. This partition is not known to be a copy, and has older records. Set the start, for example with: ${command}`,
    )
  }
  client.cluster.logger?.warn(
    { topic, partition },
    'a moved query reads a whole partition, because that starts after the query',
  )
}
