/** Keeps the names that sinks build from offsets unique when offsets repeat, and unchanged when records only move. */

import type { Client, Consumer } from '@ottla/client'
import { checkPositions, isSameLog, type TopicOrigin } from '@ottla/client/parts'
import type { TaskScope } from '../../task-scope.ts'
import { type IncarnationAt, parseOrigin } from '../sink-partitions.ts'

/** The logs that have had a topic's name. All connectors share it, because a new one may have an old one's destination. */
type History = {
  readonly firstName: string
  readonly origin: TopicOrigin
  readonly name: string
  /** The logs from which records were copied, the oldest first, with the end of those records in each partition. */
  readonly copies: { readonly name: string; readonly ends: number[] }[]
}

interface Reader {
  readonly client: Client
  readonly consumer: Consumer
  readonly topic: string
}

export async function loadIncarnations(
  { host, spec }: TaskScope,
  reader: Reader,
  now: TopicOrigin,
): Promise<IncarnationAt> {
  const { topic } = reader
  const key = { history_of: topic, servers: spec.connector['consumer.override.bootstrap.servers'] ?? '' }
  const ownKey = { kafka_topic: topic }
  const ownName = (await host.readOffset(ownKey))?.first_topic_id as string | undefined
  let history = (await host.readNote(key)) as History | null
  if (history === null || !isSameLog(history.origin, now)) {
    history = await extend(reader, history, now, ownName)
    await host.storeNote({ partition: key, offset: history })
  }
  const { copies, name, firstName } = history
  // Workers of earlier releases know only the connector's own entry.
  if (ownName === undefined) await host.storeOffsets([{ partition: ownKey, offset: { first_topic_id: firstName } }])
  return (partition, offset) => {
    const found = copies.find(({ ends }) => offset < (ends[partition] ?? 0))?.name ?? name
    return found === (ownName ?? firstName) ? undefined : found
  }
}

async function extend(
  { client, consumer, topic }: Reader,
  stored: History | null,
  now: TopicOrigin,
  ownName: string | undefined,
): Promise<History> {
  const partitions = (client.metadata.topic(topic)?.partitions ?? []).map((_, partition) => ({ topic, partition }))
  const committed = await consumer.committed(partitions)
  // If the worker's store has stayed behind in a move, the group's offsets name the earlier topic.
  const [{ clusterId = now.clusterId, topicId = now.topicId } = {}] = committed.flatMap(
    ({ metadata }) => parseOrigin(metadata) ?? [],
  )
  const last = stored ?? { firstName: ownName ?? topicId, origin: { clusterId, topicId }, name: topicId, copies: [] }
  // From beyond the end, the verdict on any copy is that it has moved.
  const beyond = partitions.map((one) => ({ ...one, ...last.origin, offset: Number.MAX_SAFE_INTEGER }))
  const verdicts = isSameLog(last.origin, now) ? [] : await checkPositions(client.cluster, beyond)
  const ends = verdicts.flatMap((verdict) => (verdict.kind === 'moved' ? verdict.copyEnd : []))
  const copies = (ends.length === 0 ? [] : [...last.copies, { name: last.name, ends }]).map((copy) => ({
    name: copy.name,
    ends: ends.map((end, partition) => Math.min(end, copy.ends[partition] ?? 0)),
  }))
  const name = (now.restoreEpoch ?? -1) < 0 ? now.topicId : `${now.topicId}-${now.restoreEpoch}`
  return { firstName: last.firstName, origin: now, name, copies }
}
