import { type Uuid, ZERO_UUID } from '@ottla/protocol'
import type { SegmentName } from '../layouts/layout.ts'
import { parsePartitionInfoKey, partitionInfoPrefix } from '../layouts/partition-info.ts'
import type { TopicIdPartition } from '../metadata/remote-segment.ts'
import type { ObjectEntry } from '../objects/object-store.ts'
import type { RemoteStorage } from '../remote-storage.ts'

/** A topic as the keys in the store show it. A name can occur with several ids, if the topic was created again. */
export interface StoredTopic {
  readonly topic: string
  readonly topicId: Uuid
  /** The complete segments of each partition that has any object. */
  readonly partitions: Map<number, SegmentName[]>
  storedBytes: number
  lastWriteMs: number
}

/** An object that belongs to a partition: part of a segment, or else the partition's info object. */
export interface PartitionObject extends ObjectEntry {
  readonly partition: TopicIdPartition
  readonly segment: SegmentName | undefined
}

/** Lists the objects of one topic or of all topics. Keys that are not of the layout are skipped. */
export async function* listPartitionObjects(
  { objects, layout }: RemoteStorage,
  topic?: string,
): AsyncGenerator<PartitionObject> {
  const isWanted = (partition: TopicIdPartition) => topic === undefined || partition.topic === topic
  for await (const entry of objects.list(layout.prefixOf(topic))) {
    const segment = layout.parseKey(entry.key)
    if (segment !== undefined && isWanted(segment.partition)) yield { ...entry, partition: segment.partition, segment }
  }
  for await (const entry of objects.list(partitionInfoPrefix(layout.prefix, topic))) {
    const partition = parsePartitionInfoKey(layout.prefix, entry.key)
    if (partition !== undefined && isWanted(partition)) yield { ...entry, partition, segment: undefined }
  }
}

/** Finds the topics in the store, or those with one name, without the help of a cluster. */
export async function findStoredTopics(storage: RemoteStorage, topic?: string): Promise<StoredTopic[]> {
  const topics = new Map<string, StoredTopic>()
  for await (const { key, sizeBytes, modifiedMs, partition, segment } of listPartitionObjects(storage, topic)) {
    const name = `${partition.topic} ${partition.topicId}`
    const found = topics.get(name) ?? {
      topic: partition.topic,
      topicId: partition.topicId,
      partitions: new Map(),
      storedBytes: 0,
      lastWriteMs: 0,
    }
    topics.set(name, found)
    found.storedBytes += sizeBytes
    found.lastWriteMs = Math.max(found.lastWriteMs, modifiedMs)
    const segments = found.partitions.get(partition.partition) ?? []
    found.partitions.set(partition.partition, segments)
    if (segment !== undefined && storage.layout.keysOf(segment)[0] === key) segments.push(segment)
  }
  return [...topics].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, found]) => found)
}

/** Lists the complete segments of one partition. */
export async function findStoredSegments(
  { objects, layout }: RemoteStorage,
  partition: TopicIdPartition,
): Promise<SegmentName[]> {
  const sample = layout.keysOf({ partition, startOffset: 0, id: ZERO_UUID })[0]!
  const segments: SegmentName[] = []
  for await (const { key } of objects.list(sample.slice(0, sample.lastIndexOf('/') + 1))) {
    const segment = layout.parseKey(key)
    if (segment !== undefined && layout.keysOf(segment)[0] === key) segments.push(segment)
  }
  return segments
}
