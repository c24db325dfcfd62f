import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'

/** Identifies the log to which offsets belong. A link changes both IDs, and a restore may change neither. */
export type LogIdentity = {
  /** The id of the cluster that has the log. */
  readonly clusterId?: string | undefined
  /** The id of the topic. It changes if the topic is deleted and created again. */
  readonly topicId?: string | undefined
  /** The first leader epoch after the topic's last restore, or -1 if there was none. */
  readonly restoreEpoch?: number | undefined
}

/** A reader's place in a log. Only the offset is required. `checkPositions` skips the checks of a missing field. */
export interface Position extends TopicPartition, LogIdentity {
  /** The offset of the next record to read. */
  readonly offset: number
  /** The leader epoch of the record before `offset`. It shows a truncation even after the log has grown again. */
  readonly leaderEpoch?: number | undefined
  /** When the reader last had read all records, on the wall clock. A reader that needs no tombstones leaves it out. */
  readonly caughtUpMs?: number | undefined
  /** The number of the topic's partitions that the reader knows. */
  readonly partitionCount?: number | undefined
  /** When the position was stored. A copy whose records are all newer than that is a copy of another topic. */
  readonly storedMs?: number | undefined
}

interface KnownTopics {
  readonly metadata: {
    readonly clusterId?: string | null
    topic(name: string): { readonly id?: string | undefined } | undefined
  }
}

/**
 * Returns false if the identities contradict each other. A missing field contradicts nothing: a cluster gives its topics
 * IDs only when it is upgraded to Kafka 2.8, and the setting of a restore may be unreadable or removed.
 */
export function isSameLog(before: LogIdentity, now: LogIdentity): boolean {
  return (
    isSameId(before.clusterId, now.clusterId) &&
    isSameId(before.topicId, now.topicId) &&
    (now.restoreEpoch ?? -1) <= (before.restoreEpoch ?? Infinity)
  )
}

export function isSameId(before: string | undefined, now: string | undefined): boolean {
  return !before || !now || before === now
}

/** Returns a topic's identity from the cached metadata, which does not show restores. */
export function identityOf({ metadata }: KnownTopics, topic: string): LogIdentity {
  return { clusterId: metadata.clusterId ?? undefined, topicId: metadata.topic(topic)?.id }
}

/**
 * The check for each batch: whether the cached metadata has another log under the topic's name. If so, call
 * `checkPositions`. Readers fetch by the ID in this metadata, so no record of a new topic arrives before it shows.
 */
export function isReplaced(known: KnownTopics, position: LogIdentity & { readonly topic: string }): boolean {
  return !isSameLog(position, identityOf(known, position.topic))
}

/** `isReplaced` for an offset to commit. */
export function isOfReplacedTopic(
  known: KnownTopics,
  { topic, fetchedTopicId }: TopicPartition & { readonly fetchedTopicId?: string | undefined },
): boolean {
  return isReplaced(known, { topic, topicId: fetchedTopicId })
}
