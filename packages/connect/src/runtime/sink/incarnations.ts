/** Keeps the names that sinks build from offsets unique when offsets repeat, and unchanged when records only move. */
import type { Client, Consumer } from '@ottla/client'
import { findCopyEnd, isSameLog, readRestoreEpochs, type TopicOrigin } from '@ottla/client/parts'
import type { TaskScope } from '../task-scope.ts'

/** Returns the `incarnation` of a record. */
export type IncarnationAt = (partition: number, offset: number) => string | undefined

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
  ids: TopicOrigin,
): Promise<IncarnationAt> {
  const { client, topic } = reader
  const [restoreEpoch] = await readRestoreEpochs(client, [topic])
  const now = { ...ids, ...(restoreEpoch !== undefined && { restoreEpoch }) }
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
  const [clusterId = now.clusterId, topicId = now.topicId] =
    committed.find(({ metadata }) => metadata.includes('/'))?.metadata.split('/') ?? []
  const last = stored ?? { firstName: ownName ?? topicId, origin: { clusterId, topicId }, name: topicId, copies: [] }
  const isRecreated = last.origin.clusterId === now.clusterId && last.origin.topicId !== now.topicId
  const ends: number[] = []
  for (const one of isRecreated ? [] : partitions) {
    const offset = committed.find(({ partition }) => partition === one.partition)?.offset ?? 0
    const end = await findCopyEnd(client, { ...one, offset }, last.origin, now)
    if (end === undefined) break
    ends.push(end)
  }
  const copies = (ends.length === 0 ? [] : [...last.copies, { name: last.name, ends }]).map((copy) => ({
    name: copy.name,
    ends: ends.map((end, partition) => Math.min(end, copy.ends[partition] ?? 0)),
  }))
  const name = (now.restoreEpoch ?? -1) < 0 ? now.topicId : `${now.topicId}-${now.restoreEpoch}`
  return { firstName: last.firstName, origin: now, name, copies }
}
