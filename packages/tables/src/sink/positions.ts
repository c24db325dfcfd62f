/** The rules for the positions in a table's progress. */
import type { PartitionOffset, TopicPartition } from '@ottla/connect'
import { PermanentError } from '../format/permanent-error.ts'
import type { Progress, TopicProgress } from '../format/progress.ts'
import type { SinkSettings } from './settings.ts'
import type { SourceTopic } from './source-topics.ts'

const GAPS_MAX = 10

type OnGap = SinkSettings['tables.on.gap']

function entryOf(progress: Progress, topic: string): TopicProgress | undefined {
  return progress.topics.find((entry) => entry.topic === topic)
}

export function offsetOf(progress: Progress, { topic, partition }: TopicPartition): number | undefined {
  return entryOf(progress, topic)?.offsets[partition]
}

export function haveSamePositions(one: Progress, other: Progress, partitions: readonly TopicPartition[]): boolean {
  return partitions.every(
    (each) =>
      entryOf(one, each.topic)?.topicId === entryOf(other, each.topic)?.topicId &&
      offsetOf(one, each) === offsetOf(other, each),
  )
}

export function withOffsets(progress: Progress, moved: readonly PartitionOffset[]): Progress {
  const topics = progress.topics.map((entry) => {
    const offsets = { ...entry.offsets }
    for (const { topic, partition, offset } of moved) if (topic === entry.topic) offsets[partition] = offset
    return { ...entry, offsets }
  })
  return { ...progress, topics }
}

export function withGaps(progress: Progress, messages: readonly string[], timestampMs: number): Progress {
  if (messages.length === 0) return progress
  return {
    ...progress,
    gaps: [...(progress.gaps ?? []), ...messages.map((message) => ({ timestampMs, message }))].slice(-GAPS_MAX),
  }
}

/** Returns the nearest offset in the log with a description of the gap, or undefined if the position is in the log. */
export function findGap({ startOffsets, endOffsets }: SourceTopic, { topic, partition, offset }: PartitionOffset) {
  const [start, end] = [startOffsets[partition]!, endOffsets[partition]!]
  if (offset < start)
    return {
      offset: start,
      message: `offsets ${offset} to ${start - 1} of ${topic}-${partition} were deleted before they were read`,
    }
  if (offset > end)
    return {
      offset: end,
      message: `${topic}-${partition} was truncated to offset ${end} after it was read up to offset ${offset}`,
    }
  return undefined
}

export function gapError(subject: string, messages: readonly string[]): PermanentError {
  return new PermanentError(
    `${subject} has a gap: ${messages.join('; ')}. Set tables.on.gap=continue to accept it, or write to a new table`,
  )
}

interface Sources {
  readonly topics: readonly SourceTopic[]
  /** The partitions whose positions must be in the log. */
  readonly checked: readonly TopicPartition[]
  readonly followsGroup: boolean
  readonly onGap: OnGap
}

/** Returns the progress from which the topics can be read, and the gaps between it and the stored one. */
export function reconcile(
  stored: Progress,
  { topics, checked, followsGroup, onGap }: Sources,
): { progress: Progress; gaps: string[] } {
  const entries = new Map(stored.topics.map((entry) => [entry.topic, entry]))
  const gaps: string[] = []
  for (const source of topics) {
    const { topic, topicId, clusterId, startOffsets } = source
    const known = entries.get(topic)
    // A cluster gives its topics IDs when it is upgraded to Kafka 2.8.
    const isReplaced = known !== undefined && (known.clusterId !== clusterId || (known.topicId || topicId) !== topicId)
    if (isReplaced)
      gaps.push(
        `the topic ${topic} was re-created: it had the ID ${known.topicId} in cluster ${known.clusterId}, and has ${topicId} in ${clusterId}`,
      )
    const isNew = known === undefined ? !followsGroup : isReplaced && onGap !== 'keep-offsets'
    const offsets: Record<number, number> = { ...(isNew ? startOffsets : known?.offsets) }
    for (const { partition } of checked.filter((each) => each.topic === topic)) {
      const offset = offsets[partition] ?? (followsGroup ? undefined : 0)
      if (offset === undefined) continue
      const gap = findGap(source, { topic, partition, offset })
      if (gap !== undefined) gaps.push(gap.message)
      offsets[partition] = gap?.offset ?? offset
    }
    entries.set(topic, { ...(!isNew && known), topic, topicId, clusterId, offsets })
  }
  return { progress: { ...stored, topics: [...entries.values()] }, gaps }
}
